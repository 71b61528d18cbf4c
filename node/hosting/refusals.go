package hosting

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/machine"
)

// A refused message leaves no trace in the replicated state, so each node remembers the refusals that it has given.
const (
	maxRefusals      = 16   // of one participant; the older half then goes
	maxRefused       = 2048 // participants
	maxRefusalDetail = 300  // characters
)

// shownRefusal is an item of the key "refusals" of a feed.
type shownRefusal struct {
	coalition.Refusal
	At string `json:"at"`
}

func refusedKey(who a2a.Caller) string { return who.CoalitionID + "/" + who.Participant }

// noteRefusal wakes only the sender's own sessions.
func (s *Service) noteRefusal(to a2a.Caller, why coalition.Refusal, at machine.Stamp) {
	why.Detail.Message = member.Printable(why.Detail.Message, maxRefusalDetail)
	s.mu.Lock()
	defer s.mu.Unlock()
	all, _ := s.refused.Get(refusedKey(to))
	if slices.ContainsFunc(all, func(old shownRefusal) bool { return old.Ref == why.Ref && old.Code == why.Code }) {
		return
	}
	if len(all) == maxRefusals {
		all = all[maxRefusals/2:]
	}
	s.refused.Add(refusedKey(to), append(slices.Clip(all), shownRefusal{why, time.UnixMilli(int64(at)).UTC().Format(time.RFC3339)}))
	s.watchers.wake(refusedKey(to))
}

// refusalsOf lists a viewer's own refusals, the oldest first.
func (s *Service) refusalsOf(viewer a2a.Caller) (json.RawMessage, error) {
	s.mu.Lock()
	all, _ := s.refused.Peek(refusedKey(viewer))
	s.mu.Unlock()
	if all == nil {
		return json.RawMessage("[]"), nil
	}
	return json.Marshal(all)
}
