package loss

import (
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// expectAndRun also runs the line, so that the real programs confirm which work it loses.
func (d desk) expectAndRun(line, want string) {
	d.Helper()
	d.expect(shell(line), want)
	if runtime.GOOS != "linux" {
		d.Skip("the lines use the options of GNU's programs")
	}
	if _, err := exec.LookPath("rsync"); err != nil && strings.Contains(line, "rsync") {
		d.Skip("rsync is not installed")
	}
	cmd := exec.Command("sh", "-c", line)
	cmd.Dir = d.Path("app")
	out, _ := cmd.CombinedOutput() // a command may fail for some of its files
	for _, file := range []string{"docs/Bücher.md", "notes.md", "src/edited.go"} {
		content, _ := os.ReadFile(d.Path("app/" + file))
		if lost := string(content) != "work in "+file+"\n"; lost != strings.Contains(want, file) {
			d.Errorf("%s: lost is %v, want %q\n%s", file, lost, want, out)
		}
	}
}

func TestACopyWithParentsDestroysTheWorkAtTheWholePath(t *testing.T) {
	testmode.E2E(t)
	for want, lines := range map[string][]string{
		"": {
			`cp --parents new/edited.go src`, `rsync -R new/edited.go src/`, `cp --parents src/edited.go docs`,
			`cp --parents ./new/./edited.go src`, `cd ../templates && cp -R src/edited.go ../app`,
			`cd ../templates && cp -n --parents src/edited.go ../app`,
		},
		"destroy src/edited.go": {
			`cd ../templates && cp --parents src/edited.go ../app`, `cd ../templates && cp --parents -t ../app src/*.go`,
			`cd ../templates && cp -r --parents src/ ../app/`, `cd ../templates && rsync -aR src/edited.go ../app`,
			`rsync --relative ../templates/./src/edited.go .`, `rsync -aR ../templates/./ .`,
			`rsync -aR --no-relative ../templates/src/edited.go src/`,
			`echo src/edited.go | rsync -aR --files-from=- ../templates/ .`, `rsync -a --files-from ../list ../templates .`,
		},
		"destroy new/edited.go src/edited.go": {`cd ../templates && find ../app -name app -exec cp --parents src/edited.go {} \;`},
	} {
		for _, line := range lines {
			t.Run(line, func(t *testing.T) {
				d := newDesk(t)
				d.Write("templates/src/edited.go", "a template\n")
				d.Write("list", "src/edited.go\n")
				d.expectAndRun(line, want)
			})
		}
	}
}

func TestARemoteSourceLandsWithoutItsHost(t *testing.T) {
	d := newDesk(t)
	for _, line := range []string{
		"rsync -R backup:src/edited.go .", "rsync -R backup::code/src/edited.go .",
		"rsync -R rsync://backup:873/code/src/edited.go .", "rsync backup:edited.go src",
	} {
		d.expect(shell(line), "destroy src/edited.go")
	}
}

func TestOneSourceWithTheSameContentDoesNotProtectAFileFromAnother(t *testing.T) {
	testmode.E2E(t)
	d := newDesk(t)
	d.Write("same/edited.go", "work in src/edited.go\n")
	d.expect(shell("rsync -a --delete ../same/ docs/ src"), "destroy")
	d.expectAndRun("cp -r ../same/. new/. src", "destroy src/edited.go")
}

func TestASourceMayContainTheTargetOfItsCopy(t *testing.T) {
	testmode.E2E(t)
	for want, lines := range map[string][]string{
		"": {`rsync -a ./ docs/`, `rsync -a src/ ./`, `cp -r -t . src/.`, `cp -r docs/. .`, `rsync -a ../app/ ./`},
		"destroy src/edited.go": {
			`rsync -a ./ src/`, `rsync -a --ignore-existing --delete docs/ src/`,
			`rsync -at . src`, `echo edited.go | rsync -a --files-from=- . src/`,
		},
	} {
		for _, line := range lines {
			t.Run(line, func(t *testing.T) {
				d := newDesk(t)
				d.Write("app/edited.go", "a template\n")
				d.Git("app", "add edited.go")
				d.expectAndRun(line, want)
			})
		}
	}
}

func TestACopyOfWhatDoesNotExistYetMayReplaceAnyWorkInItsTarget(t *testing.T) {
	d := newDesk(t)
	for want, lines := range map[string][]string{
		"": {
			`make && cp -r build/. dist/`, `make && cp -r build/site docs/`, `make && cp build/app src/`,
			`rsync -a --max-size 5k docs/ src/`, `make && cp -rn build/. src`, `rsync -a backup:site/ public/`,
			`cd new; cp -r ../docs .`, `mkdir -p stage; cd stage; cp -r ../src .`, `make && rsync -a --ignore-existing build/ src/`,
		},
		"destroy": {
			`mkdir stage && cp -r new stage/src && cp -r stage/src .`, `rsync -a new/ stage/ && rsync -a stage/ src/`,
			`rsync -a backup:src/ src/`, `cp -r "$(mktemp -d)/." src`, `make && cp -rT build src`, `make && cp -r build/src/ .`,
			`make && cp -r docs/. build/. src`, `make && cp -r build/. docs/. src`,
		},
	} {
		for _, line := range lines {
			d.expect(shell(line), want)
		}
	}
	if runtime.GOOS == "linux" {
		d.expect(shell(`make && cp -r build/ docs/`), "")
	}
}

func TestAnUnknownSourceLandsUnderTheLastNameOfItsValue(t *testing.T) {
	d := newDesk(t)
	d.Write("templates/.editorconfig", "a template\n")
	d.Write("templates/other", "a template\n")
	d.Write("app/routes/[id]/page.tsx", "work\n")
	d.Write("app/docs/.editorconfig", "work\n")
	for want, lines := range map[string][]string{
		"": {
			`cp $(ls new/*.go) dist/`, `cp -n $(ls new/*.go) src/`, `cp "$(realpath src/clean.go)" docs/`, `cp "$(pwd)/clean.go" src/`,
			`cp "$(mktemp /tmp/a.XXXXXX)" src/`, `cp "$(ls new/*.go)" src/other.go`,
			`ln -s "$(which ls)" .`, `ln -s "$(realpath new/edited.go)" src`, `find new -type f -exec ln -s {} src/ \;`,
			`d=dist; cp $d/{app.js,logo.png} src/`, `cp dist/**/*.{js,png} src/`, `cp "$(pwd)"/{LICENSE,README.txt} .`,
			`cp "$(ls new/*.tsx)" 'routes/[other]/'`, `make > "$(pwd)/routes/[slug]/page.tsx"`, `cp clean.go src/[a-z].go`,
			`rsync -a "$(pwd)"/{new,dist} src/`, `rsync -an "$(pwd)"/{new/,dist/} src/`, `cp -r "$(pwd)"/{new/.,src/.} dist/`,
			`cp new/[a-z]*.md src/`, `cp -r new/.* src`, `cp new/[a-z]*.go dist/`, `cp 'new/[a-z]*.go' src/`,
		},
		"destroy": {
			`cp $(ls new/*.go) src/`, `mv "$(ls -t new/*.go | head -1)" src`, "install -t src `ls new/*`", `rsync -a $(ls new/*) src/`,
			`cp "$(ls new/*.tsx)" 'routes/[id]/'`, `cp dist/**/*.{js,go} src/`,
			`rsync -a "$(pwd)"/{new/,dist/} src/`, `cp -r "$(pwd)"/{new/.,dist/.} src/`, `d="$(ls -d new)/"; rsync -a "$d" src`,
			`ln -sf "$(ls new/*.go)" src`, `cp new/[a-z]*.go src/`, `mv new/[[:lower:]]dit?d.go src`, `cp new/**/*.go src/`, `cp -r ../templates/.* docs`,
			`for f in new/[a-z]*.go; do cp "$f" src/; done`, `cp -r ../templates/{*,.*} docs`, `cp clean.go src/[d-f]dited.go`,
		},
		"destroy routes/[id]/page.tsx": {`make > "$(pwd)/routes/[id]/page.tsx"`},
		"destroy src/edited.go": {
			`cp "$(realpath new/edited.go)" src/`, `f=$(realpath new/edited.go); cp "$f" src`, `cp "$(pwd)"/new/{edited.go,x} src/`,
		},
	} {
		for _, line := range lines {
			d.expect(shell(line), want)
		}
	}
}
