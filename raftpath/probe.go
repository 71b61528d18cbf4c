package raftpath

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// ProbeClock measures how far a member's clock is ahead of this machine's, without a
// running [Path]. The host must have a member's identity.
func ProbeClock(ctx context.Context, host *p2p.Host, id string) (ahead time.Duration, err error) {
	for range 2 { // the first call includes the handshake, which would skew the result
		asked := time.Now()
		reply, err := host.Call(ctx, id, p2p.Forward, []byte{wire.AskStanding})
		if err != nil {
			return 0, err
		}
		s, err := wire.DecodeStanding(reply)
		if err != nil {
			return 0, err
		}
		ahead = wire.Millis(s.Clock - machine.Stamp(asked.Add(time.Since(asked)/2).UnixMilli()))
	}
	return ahead, nil
}
