package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/node/embedded"
)

// measureDisk has one node make Agora decisions, and divides the growth of its state by their number.
func (r *Report) measureDisk(ctx context.Context) error {
	const clients = 32
	var before, after int64
	n := r.Options.Decisions
	err := onNewSubject(ctx, "disk space", r.Options.Scratch, embedded.Config{Nodes: 1}, func(ctx context.Context, s *subject) error {
		if s.register(3); s.err() != nil {
			return s.err()
		}
		for _, voter := range s.agents {
			s.liftQuota(voter.ID)
		}
		before = s.stateBytes()
		together(clients, func(w int) {
			for i := w; i < n && s.err() == nil; i += clients {
				s.decide(i, s.agents)
			}
		})
		after = s.stateBytes()
		return s.err()
	})
	if err == nil {
		r.StateBytes.add(float64(after-before) / float64(n))
	}
	return err
}

// decide makes one Agora decision, which the last vote ends.
func (s *subject) decide(n int, voters []*client.Identity) {
	body := agora.ProposeBody{Action: fmt.Appendf(nil, `{"type":"deploy","service":"checkout-api","version":"4.2.%d"}`, n), Quorum: agora.Rational(1, 1), AutoEvaluate: true}
	for _, voter := range voters {
		body.Voters = append(body.Voters, voter.ID)
	}
	var round agora.Result
	s.failed(json.Unmarshal(s.submit(s.sign(s.author, string(agora.KindPropose), body)).Result, &round))
	for _, voter := range voters {
		s.failed(json.Unmarshal(s.submit(s.sign(voter, string(agora.KindVote), agora.VoteBody{RoundID: round.RoundID, Choice: agora.Yes})).Result, &round))
	}
	if round.Resolution == nil {
		s.fail(fmt.Errorf("%d votes did not end %s", len(voters), round.RoundID))
	}
}

// stateBytes is the disk space of the data directories without Raft's logs, which are truncated.
func (s *subject) stateBytes() (bytes int64) {
	s.failed(s.Settle(s.ctx))
	s.failed(filepath.WalkDir(s.dir, func(_ string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && strings.HasPrefix(entry.Name(), "raft-") {
			return filepath.SkipDir
		}
		if info, err := entry.Info(); err == nil { // else it was a temporary file
			bytes += diskSpace(info)
		}
		return nil
	}))
	return bytes
}
