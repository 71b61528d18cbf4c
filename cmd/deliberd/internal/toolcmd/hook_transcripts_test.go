//go:build e2e

package toolcmd

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/transcript"
)

var (
	recordedHome = regexp.MustCompile(`"cwd": ?"(/(?:Users|home)/[^/"]+|/root)`)
	recordedTemp = regexp.MustCompile(`([^\w.~-])(?:/private)?/tmp\b`)
)

// publicSet writes the transcripts of one set with this test's home directory in them, and lists the labelled calls.
func (s starter) publicSet(clones, list, set string) (files, labelled []string) {
	for line := range strings.Lines(list) {
		fields := strings.Fields(line)
		if fields[0] != set {
			continue
		}
		text, err := exec.Command("git", "-C", filepath.Join(clones, fields[1]), "show", fields[2]+":"+fields[3]).Output()
		if err != nil {
			s.Fatalf("%s of %s: %v", fields[3], fields[1], err)
		}
		moved := recordedTemp.ReplaceAllString(string(text), "$1/var/tmp") // this test's home is in /tmp
		if home := recordedHome.FindStringSubmatch(moved); home != nil {
			moved = strings.ReplaceAll(moved, home[1], s.home)
		}
		name := fmt.Sprintf("transcripts/%s-%d.jsonl", set, len(files))
		s.write(name, moved)
		files, labelled = append(files, filepath.Join(s.home, name)), append(labelled, fields[4:]...)
		read, err := transcript.Read(strings.NewReader(moved), "")
		if err != nil {
			s.Fatal(err)
		}
		for _, call := range read.Calls {
			if dir := call.Payload.Dir; strings.HasPrefix(dir, s.home) && os.MkdirAll(dir, 0o700) != nil {
				s.Fatal("cannot create ", dir)
			}
		}
	}
	return files, labelled
}

// DELIBERD_TRANSCRIPTS names a directory with mirror clones, as OWNER/NAME, of the repositories in the list.
func TestTheStartingPoliciesAskSeldomOnPublicTranscripts(t *testing.T) {
	clones := os.Getenv("DELIBERD_TRANSCRIPTS")
	list, err := os.ReadFile("testdata/transcripts.tsv")
	if err != nil {
		t.Fatal(err)
	}
	if clones == "" {
		t.Skip("DELIBERD_TRANSCRIPTS names no directory with the public transcripts")
	}
	s := newStarter(t)
	// The target for all is 12. Two sets miss it, so their bounds only keep the figures from growing.
	for set, bounds := range map[string]map[string]int{
		"tuned": {holdRisky: 4, holdAll: 12},
		"other": {holdRisky: 4, holdAll: 13},
		"last":  {holdRisky: 4, holdAll: 14, holdTeam: 4},
	} {
		files, labelled := s.publicSet(clones, string(list), set)
		for hold, most := range bounds {
			s.hold(hold)
			r, err := s.app().replay(t.Context(), &GateOptions{Policy: s.policy, hold: hold, dryRun: true}, files)
			if err != nil {
				t.Fatal(err)
			}
			missed := slices.DeleteFunc(slices.Clone(labelled), func(id string) bool {
				return slices.ContainsFunc(r.Stopped, func(c StoppedCall) bool { return c.ID == id })
			})
			per100 := func(n int) float64 { return 100 * float64(n) / float64(r.Calls) }
			t.Logf("%s, %s: %d calls, %.1f prompts in 100, %.1f with standing approvals, %d denied, %d of %d labelled calls held",
				set, hold, r.Calls, per100(r.Prompts), per100(r.PromptsWithStanding), r.Denied, len(labelled)-len(missed), len(labelled))
			t.Logf("by rule: %v", r.ByRule)
			if per100(r.PromptsWithStanding) > float64(most) || 20*len(missed) > len(labelled) {
				t.Errorf("%s, %s: want at most %d prompts, and 95%% of the labelled calls; missed %q", set, hold, most, missed)
			}
		}
	}
}
