package raftpath

import (
	"context"
	"encoding/binary"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Each request of the forward protocol goes to the part that handles it.

// serveForward answers other nodes' requests.
func (p *Path) serveForward(ctx context.Context, from string, request []byte) ([]byte, error) {
	if len(request) == 0 {
		return nil, wire.ErrRequest
	}
	switch body := request[1:]; request[0] {
	case wire.AskSubmit, wire.AskUrgent:
		watched := request[0] == wire.AskUrgent && p.isVoter(from)
		x := p.running()
		if x == nil {
			return nil, wire.NotLeader("")
		}
		return p.admission.Serve(ctx, x.lead, from, body, watched)
	case wire.AskRead:
		index, err := p.reads.LeaderIndex(ctx)
		if err != nil {
			return nil, err
		}
		return binary.BigEndian.AppendUint64(nil, index), nil
	case wire.AskStanding:
		return p.serveStanding(body), nil
	case wire.AskElected:
		return p.serveElected(body)
	case wire.AskSucceed:
		return p.serveSucceed(from, body)
	case wire.AskTail:
		if err := p.tails.Enter(from, maxPeerTails); err != nil {
			return nil, err
		}
		defer p.tails.Leave(from)
		return p.state.ServeTail(body)
	case wire.AskWitness:
		return nil, p.watched.Serve(from, body)
	case wire.AskRecent:
		return nil, p.stamps.Serve(from)
	}
	return nil, wire.ErrRequest
}

// maxPeerTails is how many requests for a tail a peer may have open. Each reads up to a batch of entries.
const maxPeerTails = 1
