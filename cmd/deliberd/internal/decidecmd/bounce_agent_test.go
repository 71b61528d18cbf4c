package decidecmd

import (
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/bounce"
)

// Scripts read these variables by the names in docs/reference/bounce.md.
func TestACommandFindsItsTurnInTheEnvironment(t *testing.T) {
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("the command is for a POSIX shell")
	}
	run, err := bounce.Start(bounce.Config{Passes: 4, Agents: []string{"ada", "ben"}}, "A contract.\n")
	if err != nil {
		t.Fatal(err)
	}
	run.Pass = 2
	const command = `echo "$BOUNCE_PASS,$BOUNCE_PASSES,$BOUNCE_ATTEMPT,$BOUNCE_AGENT,$BOUNCE_ROLE,$BOUNCE_FINAL"`
	answer := bounceShellAgent(command, time.Minute)(t.Context(), run)
	if want := "2,4,1,ben,composer,false"; strings.TrimSpace(answer.output) != want {
		t.Errorf("the command answers %+v, want the output %q", answer, want)
	}
}
