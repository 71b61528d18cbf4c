package loss

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Each line also runs, so that the real programs confirm which work it loses.
func TestACommandOfFindDestroysTheWorkThatItReaches(t *testing.T) {
	work := []string{"docs/Bücher.md", "notes.md", "src/edited.go"}
	for want, lines := range map[string][]string{
		"": {
			`find src -type d -exec cp clean.go {} \;`, `find . -type d | xargs -I{} cp clean.go {}`,
			`find . -name docs -exec cp clean.go {} \;`, `find . -type d -exec cp notes.md {} \;`,
			`find src -name '*.go' -type d -exec cp clean.go {} \;`, `find src -type d -exec truncate -s0 {} \;`,
			`find src \( -type d -name a -o -type d -name src \) -exec cp clean.go {} \;`,
			`find src -empty -exec cp clean.go {} \;`, `find . -name 'clean.*' -exec cp copy.go {} \;`,
		},
		"destroy src/edited.go": {
			`find src ! -type d -exec cp copy.go {} \;`, `find src -not -type d -exec truncate -s0 {} +`,
			`find src \( -type d -o -type f \) -exec cp copy.go {} \;`, `find src -type d,f -exec cp copy.go {} \;`,
			`find src -type f ! -empty -exec cp copy.go {} \;`, `find src -empty -o -type f -exec cp copy.go {} \;`,
			`find src -type d -exec cp new/edited.go {} \;`, `find . -name src -exec ln -sf new/edited.go {} \;`,
			`find . -name src -exec cp -r new/. {} \;`, `find src -type d | xargs -I{} cp -rT new {}`,
			`find . -name src -exec cp new/* {} \;`, `F=$(ls new/*); find . -name src -exec cp "$F" {} \;`,
			`find . -name src -execdir cp -r new/. {} \;`, `find . -name src -exec rsync -a --delete docs/ {} \;`,
			`find . -name src -type d -prune -exec rm -r {} +`, `find src -type f ! -empty -delete`,
		},
		"destroy docs/Bücher.md notes.md": {
			`find . -type d -name node_modules -prune -o -name '*.md' -exec cp clean.go {} \;`,
			`find . \( -name clean.go -o -name '*.md' \) -exec truncate -s0 {} \;`,
		},
	} {
		for _, line := range lines {
			t.Run(line, func(t *testing.T) {
				d := newDesk(t)
				d.expect(shell(line), want)
				if _, err := exec.LookPath("rsync"); err != nil && strings.Contains(line, "rsync") {
					t.Skip("rsync is not installed")
				}
				cmd := exec.Command("sh", "-c", line)
				cmd.Dir = d.Path("app")
				out, _ := cmd.CombinedOutput() // the command fails for some of the files
				for _, file := range work {
					content, _ := os.ReadFile(d.Path("app/" + file))
					if lost := string(content) != "work in "+file+"\n"; lost != strings.Contains(want, file) {
						t.Errorf("%s: lost is %v, want %q\n%s", file, lost, want, out)
					}
				}
			})
		}
	}
}
