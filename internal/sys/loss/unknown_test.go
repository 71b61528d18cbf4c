package loss

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func TestAWriteToAnUnknownNameDestroysTheWorkThatItMayMatch(t *testing.T) {
	d := newDesk(t)
	t.Setenv("DOCS", d.Path("app/docs"))
	t.Setenv("NOTES", "notes.md")
	t.Setenv("TMPDIR", t.TempDir())
	for want, lines := range map[string][]string{
		"": {
			`make > "$LOG"`, `make > "$TMPDIR/notes.md"`, `make > /tmp/out.$$`, `make > "${TMPDIR:-/tmp}/$(whoami).md"`,
			`L=run-$(date +%s).txt; export L; make 2>&1 | tee "$L"`, `d=$(mktemp -d -p .); cp clean.go "$d/notes.md"`,
			`d=$(mktemp -d 2>/dev/null || mktemp -d -t x); make > "$d/$(whoami)"`, `f=$(mktemp); make > "$f"; make | tee "$f"`,
			`OUT=clean.go; source env.sh; make > $OUT`, `OUT=notes.md; OUT=$(whoami).txt; make > "$OUT"`,
			`if make; then O=/dev/null; else O=build.txt; fi; make > "$O"`, `D=docs; source env.sh; cp clean.go "$D"`,
			`ls | while read f; do cat "$f" > "$f.new"; make >> "$f"; make | tee -a "$f"; cp -n clean.go "$f"; done`,
			`ls | while read f; do mv "$f" "$f.old"; sed -i s/a/b/ "$f"; sort -o "$f" "$f"; done`,
			`echo x > "$(git rev-parse --show-toplevel)/clean.go"`, `echo x > "$(whoami)/debug.log"`, `echo x > 'src/$(a)'`,
			`show() { cat "$1"; }; save() { make > "$1"; }; show notes.md; save $OUT`, `(OUT=notes.md); make > "$OUT"`,
			`ls | xargs -I{} cp {} {}.new`, `make > "dist/$(whoami)"`, `make > "$(whoami).txt"`, `make > "${1%.c}"`,
			`for f in src/c{1..40}.go; do mv "$f.tmp" "$f"; done`, `for f in {1..40}.go; do make > "${f%.go}.txt"; done`,
			`for a in x y z $(ls); do for b in 1 2 3 $(ls); do make > "/tmp/$a-$b"; done; done`,
			`o=(a.txt b.txt); for f in "${o[@]}"; do make > "$f"; done; make > "${o[1]}"`, `f=notes.md; cp $f "${f/no/}"`,
			`make > "$(date +%F).md"`, `for i in $(seq 2); do make > "$i.md"; done`,
			`U=http://localhost/a.txt; curl -o "$(basename "$U")" "$U"`,
			`t=$(realpath $(mktemp)); make > "$t"`, `make > "$(basename "$1")"`,
			`f=notes.md; make > ${f:r}.txt`, `make >>! notes.md`, `make >! clean.go`, `make >!`,
			`t=$(mktemp); make > "$t"; mv "$t" clean.go; rm copy.go`, `mv clean.go "clean-$$.go"; rm copy.go`,
			`printf -v f 'run-%02d.md' $?; make > "$f"`, `d=dist; printf -v f '%s/%s' "$d" a.md; make > "$f"`,
			`x=clean.go; mapfile -d x < list; make > "$x"`, `printf -v f '%(%F)T.md' -1; make > "$f"`,
			`mv "$(whoami)" other.go`, `echo > "$(tty)"`, `cp notes.md "$(whoami)/"`, `find dist -name '*.js' -exec truncate -s 0 {} \;`,
		},
		"destroy notes.md": {
			`OUT=notes.md; source .venv/bin/activate; make test > $OUT`, `make > "${OUT:-notes.md}"`, `make > "${OUT:="notes.md"}"`,
			`if make; then O=/dev/null; else O=notes.md; fi; make | tee "$O"`, `N=notes; . env.sh; dd of="${N:?}.md"`,
			`O=notes.md; y=$((1/0)); O=clean.go` + "\n" + `curl -o "$O" http://localhost/`,
			`O=../notes.md; source env.sh; cd src && cp clean.go "$O"`, `for f in notes.md $MORE; do make > "$f"; done`,
			`o=(a.txt notes.md); make > "${o[1]}"`, `f=nodes.md; cp clean.go "${f/d/t}"`, `f=nxoxtes.md; make > "${f//x}"`,
			`n=no; . env.sh; make > "$n"tes.md`, `f=a/notes.c; make > "$(basename $f .c).md"`, `make > "$(realpath notes.md)"`,
			`if [ -z "$NOTES" ]; then NOTES=x.txt; fi; make > "$NOTES"`, `[ -z "$NOTES" ] || NOTES=x.txt; make > "$NOTES"`,
			`f=notes.txt; make > ${f:r}.md`, `f=a/notes.c; cp clean.go "$f:t:r.md"`, `f=notes.md/a/b; make > "${f:h:h:a}"`,
			`make >! notes.md; ls`, `make 2>!notes.md`, `make &>! "$NOTES"`, `make >&! notes.md|cat`,
			`printf -vf '%s.md' notes; make > "$f"`, `f=clean.go; n=no; printf -v f -- '%stes%s.md' $n; make > "$f"`,
			`f=notes.md; log() { local f=$1; echo "$f"; }; log hi; make > "$f"`, `f=notes.md; log() { :; }; f=x log; make > "$f"`,
			`log() { local NOTES=x; }; log; make > "$NOTES"`, `log() { . env.sh; }; save() { log a; make > "$1"; }; save notes.md`,
			`make > "notes$NONE.md"`, `make > "notes${NONE:+-x}.md"`,
			`f=notes.txt; . env.sh; make > "${f%.*}.md"`, `find . -name 'no*.md' -exec cp clean.go {} \;`,
		},
		"destroy docs/Bücher.md": {`make > "$DOCS/Bücher.md"`, `D=link; . env.sh; mv clean.go "$D/Bücher.md"`},
		"destroy": {
			`mapfile -t F < list; for f in "${F[@]}"; do make > "$f"; done`, `readarray -t F < list; make > "${F[0]}"`,
			`mapfile -t < list; make > "${MAPFILE[0]}"`, `ls | while read -r; do make > "$REPLY"; done`,
			`read -ra F < list; make > "${F[0]}"`, `printf -v f '%s.md' "$(ls)"; make > "$f"`,
			`mapfile -d x < list; make > "$MAPFILE"`, `read -d x < list; make > "$REPLY"`, `read -aF < list; make > "$F"`,
			`git ls-files | while read f; do sed s/a/b/ "$f" > "$f"; done`, `for f in $(ls); do make > "${f%.txt}.md"; done`,
			`echo x > "$(git rev-parse --show-toplevel)/src/edited.go"`, `make | sudo tee "src/$(whoami)"`,
			`save() { make > "$1"; }; save "link/$(whoami)"`, `ls | xargs -I{} cp clean.go {}`, `ln -sf clean.go "$(whoami)"`,
			`find . -name '*.md' -exec sh -c 'echo > {}' \;`, `find new -type f -exec sh -c 'cp "$0" src/' {} \;`,
			`make > "$(find docs -name '*.md')"`, `make > "$(find . -name docs)/Bücher.md"`,
			`find docs -type f | xargs -n1 sh -c 'cp clean.go "$0"'`, `find new -type f -exec sh -c 'for f; do mv "$f" src/; done' sh {} +`,
			`f=$(ls); mv clean.go "$f"`, `R="$(dirname "$0")/.."; make > "$R//./notes.md"`, `mv "$(ls)" gen/; rm -r gen`,
			`cd src; make > "e$(whoami)"`, `cd src; make > "no$(whoami)"`,
			`f=xnotes; make > "${f:1}.md"`, `f=notes.c; make > "${f%.[ch]}.md"`,
			`f=notes.c; make > "${f/.*/.md}"`, `f=NOTES; make > "${f:l}.md"`,
			`for f in **/*.go; do make > "$f"; done`, `for f in src/{1..40}.go src/edited.go; do make > "$f"; done`,
			"make > `whoami`ed`whoami`.go",
		},
	} {
		for _, line := range lines {
			d.expect(shell(line), want)
		}
	}
	_, change := d.expect(shell(`rm notes.md; make > "src/$(whoami)"`), "destroy notes.md")
	if !change.MayLoseMore {
		t.Error("the list of lost files counts as complete")
	}
}

func TestAnUnknownNameMayMatchATrackedLog(t *testing.T) {
	d := newDesk(t)
	d.Git("app", "add -f debug.log")
	d.Write("app/debug.log", "a person's additions\n")
	d.expect(shell(`make > "$(whoami).log"`), "destroy")
}

func TestAnUnknownNameMayMatchTheRunsOwnWork(t *testing.T) {
	testmode.E2E(t)
	d := newDesk(t)
	d.run("echo 1 > run1.csv")
	d.expect(shell(`make > "run$(whoami).csv"`), "")
	d.Write("app/run2.csv", "a person's results\n")
	d.expect(shell(`for ((i=1; i<3; i++)); do make > "run$i.csv"; done`), "destroy")
	approved, _ := d.expect(shell(`make > "run$(whoami).csv"`), "destroy")
	approved.Passed(t.Context())
	d.expect(shell("rm run2.csv"), "destroy run2.csv")
}

func TestManyMatchesOfAnUnknownNameLeaveTimeForTheOtherParts(t *testing.T) {
	d := newDesk(t)
	d.Write("app/.gitignore", "")
	for i := range maxMatched + 1 {
		d.Write(fmt.Sprintf("app/node_modules/%d.cached", i), "x")
		d.Write(fmt.Sprintf("app/empty/%d.empty", i), "")
	}
	d.expect(shell(`make > "$(whoami).cached"; make > "$(whoami)1.empty"`), "")
	found, _ := d.expect(shell(strings.Repeat(`make > "$(whoami)1.empty"; make > "$(whoami).empty"; `, 20)+"ls > notes.md"),
		"destroy notes.md")
	if found.stock.entries > maxMatched {
		t.Errorf("%d files were examined", found.stock.entries)
	}
	d.expect(shell(`make > "$(whoami).empty"`), "destroy")
	const many = `if a; then e=a; elif b; then e=b; elif c; then e=c; else e=d; fi;` +
		` for i in {1..32}; do make > "$(whoami)$i.$e"; done; `
	d.expect(shell(many), "")
	d.expect(shell(strings.Repeat(many, 5)), "destroy")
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
		"export PATH=bin", "$CMD", `cd "$(whoami)"`, "SECONDS=$A", "IFS=,", "shopt -s dotglob", "((A)); cd .", "export GIT_DIR=$A",
		"export PATH=$PATH_OLD",
	} {
		d.expect(shell(before+"; rm clean.go"), "destroy")
	}
	d.expect(shell("f=notes.md; ((A)); mv $f moved.md; rm moved.md"), "destroy")
	d.expect(shell("f=clean.go; ((A)); rm $f"), "destroy")
	d.expect(shell("f=notes.md; y=${f:1:-50}; f=clean.go\nrm $f"), "destroy") // bash skips the second assignment
	d.expect(shell("f=notes.md; y=${f:1:-50}; f=clean.go\nbash <<< \"rm $f\""), "destroy")
	d.Git("app", "init -q --bare bare")
	call, _ := d.examine(shell("git -C bare checkout -- clean.go"))
	if agentcall.About(call.Parts[0]).Literal {
		t.Error("git counts as literal in a bare repository, whose configuration may name a program")
	}
	d.expect(tool("PowerShell", "command", "rm clean.go"), "destroy")
}
