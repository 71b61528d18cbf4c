//go:build unix

package agentcall

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/effects"
)

// expectRisks checks calls, which are listed by all their risky effects.
func expectRisks(t *testing.T, calls map[effects.Set][]string) {
	t.Helper()
	dir := projectWithSecrets(t).Path("app")
	for want, texts := range calls {
		for _, text := range texts {
			var does effects.Set
			for _, p := range callIn(t, dir, text).Parts {
				does |= p.about.Command.Does & effects.Risky
			}
			if does != want {
				t.Errorf("%q: does %q, want %q", text[max(0, len(text)-150):], does, want)
			}
		}
	}
}

func TestWhatIsNotParsedKeepsItsEffects(t *testing.T) {
	long := "cat > a.txt <<'E'\n" + strings.Repeat("make the release of this, and don't push it\n", 2000) + "E\n"
	loops := strings.Repeat("for a in 1 2 3 4 5 6 7 8 9; do ", 3) + "./bench $a >> r.txt; done; done; done; "
	var endless strings.Builder
	for n := range maxTextWork + 1 {
		fmt.Fprintf(&endless, "a%d;", n)
	}
	expectRisks(t, map[effects.Set][]string{
		effects.Publish: {
			long + "git add a.txt && git push", long + "if A=1 timeout 5 git push 2>&1; then :; fi", loops + "git push",
			"echo (; git push", `args=(push origin main); git "${args[@]}"`, `cmd=(git push origin); "${cmd[@]}"`,
			`c=(git); c+=(push); ${c[*]}`, `if x; then a=(push); else a=(status); fi; git "${a[@]}"`,
			`o=(); x && o+=(--dry-run); git push "${o[@]}"`,
		},
		effects.Destroy:                 {"echo (; rm -rf src"},
		effects.Secrets:                 {long + "cat .env", long + "cat <.env"},
		effects.Risky &^ effects.Shared: {endless.String() + "ls"},
		0:                               {long + "git status", loops + "rm /tmp/no-such-file > log", `a=(git push); echo "${a[@]}"`},
	})
}

func TestCommandsWithinTextsHaveTheirEffects(t *testing.T) {
	expectRisks(t, map[effects.Set][]string{
		effects.Publish: {
			`python3 -c "import subprocess; subprocess.run(['git','push'])"`, `python3 -c 'os.system("cd x && git push")'`,
			"python3 - <<'E'\nimport subprocess # don't\ncmd = [\n 'git', '-C', repo,\n 'push']\nsubprocess.run(cmd)\nE",
			`node -e 'execFileSync("git", ["push"])'`, "bun -e 'await $`git push`'", "ruby -e '`git push`'",
			`echo 'os.system("git push")' | python3`, `uv run python -c 'os.system("git push")'`,
			"tmux new -d 'git push'", "tmux send-keys -t a 'cd x; git push' Enter", "nix-shell --run 'git push'",
			`pwsh -Command "git push"`, "echo git push | pwsh",
			"cat > /tmp/p.sh <<'E'\ngit push\nE\nbash /tmp/p.sh", "echo 'git push' >> p; chmod +x p; ./p",
			"tee p.py <<'E'\nos.system('git push')\nE\npython3 p.py", `T=$(mktemp); echo git push > "$T"; sh "$T"`,
			`write_stdin {"chars":"git push\n"}`, `mcp__box__run {"commands":["ls","git push"]}`,
			`mcp__box__run {"commands":[{"command":"git push"}]}`,
		},
		effects.Deploy: {`concurrently "npm run build" "npm run deploy"`},
		effects.Secrets: {
			`python3 -c "print(open('.env').read())"`, `node -e 'fs.readFileSync(path.join(d, ".env"))'`,
			"python3 <<'E'\np = '.env'\nprint(open(p).read())\nE", "node -e 'console.log(process.env)'",
		},
		0: {
			`python3 -c "print('git push', '.env')"`, `python3 -c "subprocess.run(['ls']); print('git push')"`,
			"python3 - <<'E'\ns = open('a.go').read().replace('git push', '''\nexec.Command(\"git\", \"push\")\n''')\nE",
			`python3 -c "print('.env' in open('.gitignore').read(), d['tls.key'])"`, "node -e 'console.log(process.env.CI)'",
			`bun -e "await Bun.file('.github/workflows/publish.yml').text()"`, `python3 -c 'os.system("rm -rf dist")'`,
			`acme ask "make the release"`, `acme note --message 'git push'`, "sudo git commit -m 'git push'",
			"cat > p.sh <<'E'\ngit push\nE\nbash -n p.sh; bash other.sh", "tee README.md <<'E'\ngit push\nE",
			`write_stdin {"chars":"y\n"}`, `write_stdin {"chars":""}`,
		},
	})
}

func TestWhatFindListsReachesTheCommandThatOpensIt(t *testing.T) {
	expectRisks(t, map[effects.Set][]string{
		effects.Secrets: {
			`find . -name '.env*' -exec cat {} \;`, "find . -name .env | xargs cat", "find . -type f -exec cat {} +",
			"for f in $(find . -name '.env*'); do cat $f; done", `find . | while read -r f; do head "$f"; done`,
			"cat $(find . -name .env)", "find . -type f | xargs grep PW", `find . -exec sh -c 'cat "$1"' _ {} \;`,
			"find . -name src -prune -o -type f -print | xargs cat", "find . -not -name '*.go' | xargs cat",
		},
		0: {
			"find . -name '*.go' | xargs cat", "find src -type f -exec cat {} +", "find . -type f | xargs wc -l",
			"find . -type f | xargs grep hello", "find . -type f -exec grep -l PW {} +",
			`find . -type f | grep '\.go$' | xargs cat`, "find . -type d -exec chmod 755 {} +", "find . -name .env | head",
		},
	})
}

func TestANameFromMktempIsScratch(t *testing.T) {
	expectRisks(t, map[effects.Set][]string{
		0: {
			`T=$(mktemp -d); cd $T; rm -rf "$T"`, `T="$(mktemp -t x.XXXX)" && rm -f ${T}`,
			`T=$(mktemp -d); trap 'rm -rf "$T"' EXIT; ls "$T"`,
			`d=$(mktemp -d); trap 'rm -rf "$d"' EXIT; ls a.d b/d`, `d=$(mktemp -d); trap "rm -rf $d" EXIT`,
			`d=$(mktemp -d); trap "rm -rf '${d}'; echo done" EXIT`,
		},
		effects.Destroy: {
			`T=$(mktemp -d); rm -rf "$T/"`, `T=$(mktemp -d); rm -rf "$T"/*`, `T=$(mktemp -d); rm -rf "$T" src`,
			`T=$(mktemp -d); x && T=src; rm -rf "$T"`, `T=$(mktemp -d)/..; rm -rf "$T"`, `T=$(mktemp -d); T+=/..; rm -rf "$T"`,
			`T=$(mktemp -d || pwd); rm -rf "$T"`, `T=$(mktemp -d); find $T -delete`, `mktemp() { pwd; }; T=$(mktemp); rm -r "$T"`,
			`T=$(mktemp -d); trap 'rm -rf "$T"' EXIT; T=src`, `d=$(mktemp -d); trap "rm -rf $d/src" EXIT`,
			`d=$(mktemp -d); trap "find $d -delete" EXIT`, `d=$(mktemp -d); trap "rm -rf \$d" EXIT; d=src`,
			`d=$(ls); trap "rm -rf $d" EXIT`, `d=$(mktemp -d); e=$(ls); trap "rm -rf $d; echo $e" EXIT`,
			`d=$(mktemp -d); e=$(ls); trap "rm -rf $d x$e" EXIT`,
			`T=$(mktemp -d); . ./a; rm -rf "$T"`,
		},
	})
	for line, opaque := range map[string]bool{
		`T=$(mktemp); cat > "$T"`: false, `T=$(mktemp -d); cat > "$T/a"`: true, `T=$(mktemp -p ~); cat > "$T"`: true,
		`TMPDIR=~; T=$(mktemp); cat > "$T"`: true,
	} {
		parts := shellParts(line, t.TempDir())
		if file := parts[len(parts)-2]; file.about.Kind != Edit || file.Opaque != opaque {
			t.Errorf("%s: %+v", line, file)
		}
	}
}

// FuzzTexts checks that a text is read to its end, whatever comes before a command.
func FuzzTexts(f *testing.F) {
	for _, text := range []string{`run(["git", 'a`, "x = '''a\\", "$`sudo ls` > <", "a=(b); find -exec ${a[@]} {} +"} {
		f.Add(text)
	}
	dir := f.TempDir()
	f.Fuzz(func(t *testing.T, text string) {
		if strings.ContainsAny(text, "/~") || strings.Contains(text, "..") { // it stays in the empty directory
			return
		}
		c := Call{Tool: Shell, Project: dir, Parts: shellParts(Quote("python3", "-c", text), dir)}
		c.Parts = append(c.Parts, unparsed(text+";git push"))
		if c.describe(); !callDoes(c, effects.Publish) {
			t.Errorf("%q hides a push", text)
		}
	})
}
