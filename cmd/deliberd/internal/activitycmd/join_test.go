package activitycmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
)

func TestVectorsOfJoiningCallsToDecisions(t *testing.T) {
	cases := vectors.As[[]struct {
		Name  string
		Items []activity.Item
		Lines []string
	}](t, vectors.LoadIn(t, "testdata", "join"))
	for _, c := range cases {
		var lines []string
		for _, it := range joined(c.Items) {
			line := fmt.Sprintln(it.Kind, it.TimeMS, cmp.Or(it.Call, &activity.Row{}).Call, it.Run, it.Project)
			lines = append(lines, strings.Join(strings.Fields(line), " "))
		}
		if !slices.Equal(lines, c.Lines) {
			t.Errorf("%s: got %q, want %q", c.Name, lines, c.Lines)
		}
	}
}
