package loss

import "testing"

func TestAWriteToAnUnknownNameDestroysTheWorkThatItMayMatch(t *testing.T) {
	d := newDesk(t)
	t.Setenv("DOCS", d.Path("app/docs"))
	t.Setenv("TMPDIR", t.TempDir())
	for want, lines := range map[string][]string{
		"": {
			`make > "$LOG"`, `make > "$TMPDIR/notes.md"`, `make > /tmp/out.$$`, `make > "${TMPDIR:-/tmp}/$(date).md"`,
			`L=run-$(date +%s).txt; export L; make 2>&1 | tee "$L"`, `d=$(mktemp -d -p .); cp clean.go "$d/notes.md"`,
			`d=$(mktemp -d 2>/dev/null || mktemp -d -t x); make > "$d/$(date)"`, `f=$(mktemp); make > "$f"; make | tee "$f"`,
			`OUT=clean.go; source env.sh; make > $OUT`, `OUT=notes.md; OUT=$(date).txt; make > "$OUT"`,
			`if make; then O=/dev/null; else O=build.txt; fi; make > "$O"`, `D=docs; source env.sh; cp clean.go "$D"`,
			`ls | while read f; do cat "$f" > "$f.new"; make >> "$f"; make | tee -a "$f"; cp -n clean.go "$f"; done`,
			`ls | while read f; do mv "$f" "$f.old"; sed -i s/a/b/ "$f"; sort -o "$f" "$f"; done`,
			`echo x > "$(git rev-parse --show-toplevel)/clean.go"`, `echo x > "$(date)/debug.log"`, `echo x > 'src/$(a)'`,
			`show() { cat "$1"; }; save() { make > "$1"; }; show notes.md; save $OUT`, `(OUT=notes.md); make > "$OUT"`,
			`ls | xargs -I{} cp {} {}.new`, `make > "dist/$(date)"`, `make > "$(date).txt"`, `make > "${1%.c}"`,
		},
		"destroy notes.md": {
			`OUT=notes.md; source .venv/bin/activate; make test > $OUT`, `make > "${OUT:-notes.md}"`, `make > "${OUT:="notes.md"}"`,
			`if make; then O=/dev/null; else O=notes.md; fi; make | tee "$O"`, `N=notes; . env.sh; dd of="${N:?}.md"`,
			`O=notes.md; y=$((1/0)); O=clean.go` + "\n" + `curl -o "$O" http://localhost/`,
			`O=../notes.md; source env.sh; cd src && cp clean.go "$O"`, `for f in notes.md $MORE; do make > "$f"; done`,
		},
		"destroy docs/Bücher.md": {`make > "$DOCS/Bücher.md"`, `D=link; . env.sh; mv clean.go "$D/Bücher.md"`},
		"destroy": {
			`git ls-files | while read f; do sed s/a/b/ "$f" > "$f"; done`, `for f in $(ls); do make > "${f%.txt}.md"; done`,
			`echo x > "$(git rev-parse --show-toplevel)/src/edited.go"`, `make | sudo tee "src/$(date)"`,
			`save() { make > "$1"; }; save "link/$(date)"`, `ls | xargs -I{} cp clean.go {}`, `ln -sf clean.go "$(date)"`,
			`find . -name '*.md' -exec sh -c 'echo > {}' \;`, `f=$(ls); mv clean.go "$f"`, "make > `date`ed`date`.go",
		},
	} {
		for _, line := range lines {
			d.expect(shell(line), want)
		}
	}
	_, change := d.expect(shell(`rm notes.md; make > "src/$(date)"`), "destroy notes.md")
	if !change.MayLoseMore {
		t.Error("the list of lost files counts as complete")
	}
}

func TestAnUnknownNameMayMatchTheRunsOwnWork(t *testing.T) {
	d := newDesk(t)
	d.run("echo 1 > run1.csv")
	d.expect(shell(`make > "run$(date).csv"`), "")
	d.Write("app/run2.csv", "a person's results\n")
	approved, _ := d.expect(shell(`make > "run$(date).csv"`), "destroy")
	approved.Passed(t.Context())
	d.expect(shell("rm run2.csv"), "destroy run2.csv")
}

func TestGitAnswersForLiteralWordsInALineThatIsNotParsed(t *testing.T) {
	d := newDesk(t)
	for _, before := range []string{
		`export PATH="$HOME/go/bin:$PATH"`, `export PATH=${PATH}:bin`, `export A=$B`, "SECONDS=0",
		`s=$(date +%s); echo $(($(date +%s)-s))`, `rc=("${PIPESTATUS[@]}")`, "((PIPESTATUS[0] == 0))",
		`[[ $(date +%s) -gt 1 ]]`, `: "${A:=1}"`,
	} {
		d.expect(shell(before+"; rm -rf dist clean.go; find src -name 'clean.*' -delete"), "")
		d.expect(shell(before+"; rm -rf dist notes.md"), "destroy notes.md")
	}
	for _, before := range []string{
		"export PATH=bin", "$CMD", `cd "$(date)"`, "SECONDS=$A", "IFS=,", "shopt -s dotglob", "((A)); cd .", "export GIT_DIR=$A",
	} {
		d.expect(shell(before+"; rm clean.go"), "destroy")
	}
	d.expect(shell("f=clean.go; ((A)); rm $f"), "destroy")
	d.expect(tool("PowerShell", "command", "rm clean.go"), "destroy")
}
