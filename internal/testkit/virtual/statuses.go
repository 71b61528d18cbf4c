//go:build byzantine

package virtual

import (
	"sync"

	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/p2p"
)

// statuses are what the honest voters tell the Byzantine ones. The adversary chooses moves by them.
type statuses struct {
	mu     sync.Mutex
	latest map[*voter]views.Status
	unread []told // by the checkers
}

type told struct {
	by *voter
	views.Status
}

// overhear notes the statuses that an honest node sends to Byzantine ones, and changes nothing.
func (c *cluster) overhear(v *voter, p *process) {
	var hearers []string
	for _, i := range c.plan.Byzantine {
		hearers = append(hearers, c.voters[i].id)
	}
	p.Parts().Host.Divert(p2p.BFT, hearers, func(_ string, frame []byte) [][]byte {
		if m, err := views.Decode(frame); err == nil && m.Status != nil && p.ctx.Err() == nil {
			c.statuses.add(v, *m.Status)
		}
		return [][]byte{frame}
	})
}

func (s *statuses) add(v *voter, status views.Status) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.latest == nil {
		s.latest = map[*voter]views.Status{}
	}
	s.latest[v], s.unread = status, append(s.unread, told{v, status})
}

func (s *statuses) of(v *voter) views.Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.latest[v]
}

func (s *statuses) take() (all []told) {
	s.mu.Lock()
	defer s.mu.Unlock()
	all, s.unread = s.unread, nil
	return all
}
