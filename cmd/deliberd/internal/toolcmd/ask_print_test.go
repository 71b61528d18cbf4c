package toolcmd

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/panel"
)

func TestAskWarnsOfAVerdictThatTheHeadCountDoesNotCarry(t *testing.T) {
	t.Parallel()
	for want, heads := range map[string][]int{"more models hold": {1, 2}, "head count is tied": {2, 1, 2}, "nobody checked": {1}, "no majority": {2, 1, 1}, "": {2, 1}} {
		r := &panel.Result{Decision: panel.Decision{Answer: new("a")}}
		for _, n := range heads {
			r.Ranking, r.Turnout.Models = append(r.Ranking, panel.Ranked{Models: make([]string, n)}), r.Turnout.Models+n
		}
		if got := caveat(r); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("heads %v: got %q, want %q", heads, got, want)
		}
	}
}
