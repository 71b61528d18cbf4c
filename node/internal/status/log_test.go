// A lasting problem must not fill the log.

package status

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api"
)

func TestAProblemIsLoggedWhenItBeginsAndEnds(t *testing.T) {
	var out strings.Builder
	log, logged := slog.New(slog.NewTextHandler(&out, nil)), healthLog{}
	two := []api.Problem{{Code: "x", Message: "one"}, {Code: "x", Message: "two"}}
	for _, present := range [][]api.Problem{nil, two, two, nil, nil} {
		logged.update(t.Context(), log, slog.LevelWarn, present)
	}
	if strings.Count(out.String(), "WARN") != 2 || strings.Count(out.String(), "has ended") != 1 {
		t.Error(out.String())
	}
}
