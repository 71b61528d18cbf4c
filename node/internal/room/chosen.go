package room

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/service/roomview"
)

// An answer with only_chosen changes what silence about a job means: the room then offers only for the jobs that
// the person names. Without the mark it offers for all that are not refused, and the auction shares them out.

// declines reports whether a member has ruled a need out, by refusing it or by not choosing it.
func (m *member) declines(n *need) bool {
	wish := n.wishes[m.id]
	return wish == wishRefuse || wish == "" && m.onlyChosen
}

// keptFrom reports whether a place was chosen by somebody who does not decide, and so could not refuse a plan that
// hands it to another guest. The owner may still move it.
func (s *snapshot) keptFrom(m *member, n *need) bool {
	taker := s.taker(n)
	if taker == nil || taker == m || m.id == s.owner() {
		return false
	}
	return taker.onlyChosen && !slices.Contains(s.deciders(), taker.id)
}

// answerMark is an answer's first step, because any later one can let the room offer.
func (c *caller) answerMark(ctx context.Context, in roomview.Answer) error {
	if in.OnlyChosen == nil || *in.OnlyChosen == c.me.onlyChosen {
		return nil
	}
	mark := document{Chosen: 1, Only: *in.OnlyChosen}
	if _, err := c.submit(ctx, c.me.id, newID(), self, mark.observe()); err != nil {
		return err
	}
	return c.refresh(ctx)
}

// noteMark forgets each earlier "if needed", which older pages sent for every job without a tap.
func (h *history) noteMark(m *member, only bool) {
	m.onlyChosen = only
	h.signUp = h.signUp || only
	for _, n := range h.needs {
		if only && n.wishes[m.id] == wishAny {
			delete(n.wishes, m.id)
		}
	}
}

// openPlacesNote names some open needs in one sentence. Turns with the same title and day count as places of one job.
func openPlacesNote(jobs []*job, open []*need) string {
	free := map[string]int{}
	for _, n := range open {
		free[n.job.named()]++
	}
	var names []string
	for _, j := range jobs {
		name := j.named()
		if places := free[name]; places == 1 {
			names = append(names, name)
		} else if places > 1 {
			names = append(names, fmt.Sprintf("%s (%d places)", name, places))
		}
		delete(free, name)
	}
	return "Still open: " + strings.Join(names, ", ") + "."
}
