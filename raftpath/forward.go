package raftpath

import (
	"context"
	"encoding/binary"
)

// Each request of the forward protocol goes to the part that handles it.

// serveForward answers other nodes' requests.
func (p *Path) serveForward(ctx context.Context, from string, request []byte) ([]byte, error) {
	if len(request) == 0 {
		return nil, errRequest
	}
	switch body := request[1:]; request[0] {
	case askSubmit, askUrgent:
		watched := request[0] == askUrgent && p.isVoter(from)
		x := p.running()
		if x == nil {
			return nil, notLeader("")
		}
		return p.admission.serveSubmit(ctx, x.lead, from, body, watched)
	case askRead:
		index, err := p.reads.leaderIndex(ctx)
		if err != nil {
			return nil, err
		}
		return binary.BigEndian.AppendUint64(nil, index), nil
	case askStanding:
		return p.serveStanding(body), nil
	case askElected:
		return p.serveElected(body)
	case askSucceed:
		return p.serveSucceed(from, body)
	case askTail:
		if err := p.tails.enter(from, maxPeerTails); err != nil {
			return nil, err
		}
		defer p.tails.leave(from)
		return p.state.serveTail(body)
	case askWitness:
		return nil, p.watched.serve(from, body)
	case askRecent:
		return nil, p.stamps.serve(from)
	}
	return nil, errRequest
}

// maxPeerTails is how many requests for a tail a peer may have open. Each reads up to a batch of entries.
const maxPeerTails = 1
