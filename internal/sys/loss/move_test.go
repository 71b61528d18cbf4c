package loss

import (
	"os"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func TestFilesOfOneNameThatFindMovesReplaceEachOther(t *testing.T) {
	d := newDesk(t)
	d.Write("app/src/old/edited.go", "a committed file\n")
	d.Git("app", "add src/old")
	d.Write("app/docs/old/Bücher.md", "work in docs/Bücher.md\n")
	for want, lines := range map[string][]string{
		"": {
			`find src -name 'clean.*' -exec mv {} flat/ \;`, `find src -name '*.go' -exec mv -n {} flat/ \;`,
			`find docs -name '*.md' -exec mv {} flat/ \;`, `find src -type d -name old -exec mv {} flat/ \;`,
			`find src -maxdepth 1 -name '*.go' -exec mv {} flat/ \;`, `find src -name '*.go'; mv "$D/edited.go" flat/`,
			`find src -name '*.go' -exec mv {} flat/{} \;`, `find src -type f | while read f; do mv "$f" "$(dirname "$f")/a/"; done`,
			`find src -type f | grep clean | xargs -I{} mv {} flat/`, `find src | wc -l; for f in $(ls *.log); do mv "$f" flat/; done`,
			`A=a-$(date +%s).tgz; find src -type f | xargs tar czf "$A" && mv "$A" flat/`,
			`t=$(mktemp); find src > "$t"; mv "$t" flat/`, `find src; ls *.log | xargs -I{} mv {} flat/`,
			`find src | sort | grep log | xargs -I{} mv {} flat/`, `find src -type f | xargs grep -l log | xargs -I{} mv {} flat/`,
			`find src | while read f; do mv "$LOG" flat/; done`,
			`find src -exec mv {}/a.log flat/ \;`,
			`find src -empty -exec mv {} flat/ \;`, `find src -name '*.go'; mv clean.go flat/`,
			`find src -name '*.go' -exec mv {} {}.new \;`, `find src -name '*.go' -exec git mv {} flat/ \;`,
		},
		"destroy src/edited.go": {
			`find src -name '*.go' -exec mv {} flat/ \;`, `mkdir flat && find src -type f -exec mv {} flat \;`,
			`find src -name '*.go' | xargs -I% mv % flat/`, `find src -name '*.go' -print0 | xargs -0 mv -t flat`,
			`for f in $(find src -name '*.go'); do mv "$f" flat/; done`, `find src -type f | sort | xargs -I{} mv {} flat/`,
			`find src -type f -exec mv {} flat/ \; 2>/dev/null`, `find src -type f -exec sh -c 'mv "$1" flat/' sh {} \;`,
			`find src -type f -print0 2>/dev/null | while IFS= read -r -d '' f; do echo "$f"; mv "${f}" flat/; done`,
			`find src -type f 2>/dev/null | xargs -I{} mv {} flat/`,
			`find src -name '*.go' | while read f; do mv "$f" flat/; done`, `mv $(find ./src -name '*.go') flat/`,
		},
	} {
		for _, line := range lines {
			d.expect(shell(line), want)
		}
	}
}

func TestWorkIsFollowedThroughAMoveOfWhatFindSelects(t *testing.T) {
	testmode.E2E(t)
	for line, lost := range map[string]string{
		`find docs -name '*.md' -exec mv {} build/ \;`:              "build/Bücher.md",
		`find . -type d -name docs -prune -exec mv {} build \;`:     "build/docs/Bücher.md",
		`find docs -type f | while read f; do mv "$f" build/; done`: "build/Bücher.md",
	} {
		t.Run(line, func(t *testing.T) {
			d := newDesk(t)
			d.Write("app/.git/info/exclude", "build\n")
			if err := os.Mkdir(d.Path("app/build"), 0o755); err != nil {
				t.Fatal(err)
			}
			d.expect(shell(line+"; rm -r build"), "destroy docs/Bücher.md")
			d.run(line)
			d.expect(shell("rm -r build"), "destroy "+lost)
		})
	}
}

func TestWorkThatFindMayMoveIsFollowedToBothPlaces(t *testing.T) {
	d := newDesk(t)
	for _, line := range []string{
		`mv notes.md dist/; find . -maxdepth 1 -name '*.md' -exec mv {} src/ \; ; rm dist/notes.md`,
		`mv notes.md x; find . -name 'n*.md' -exec mv {} big/ \; ; echo hi > x`,
		`mv notes.md src/a.md; find src -name '*.md' -exec mv {} big/ \; ; rm big/a.md`,
		`find . -name 'n*.md' -size +1M -exec mv {} big/ \; ; mv notes.md x; rm x`,
		`find . -name 'n*.md' -exec mv {} big/ \; ; mv big small; rm -r small`,
	} {
		d.expect(shell(line), "destroy notes.md")
	}
}

func TestFilesThatFindMovesMayDifferIfTheyAreTooLargeToCompare(t *testing.T) {
	d := newDesk(t)
	d.Write("app/a/data.csv", strings.Repeat("a", maxContent+1))
	d.Write("app/b/data.csv", strings.Repeat("b", maxContent+1))
	d.expect(shell(`find a b -type f -exec mv {} flat/ \;`), "destroy a/data.csv b/data.csv")
	d.expect(shell(`find a ./a -type f -exec mv {} flat/ \;`), "")
}
