package loss

import (
	"archive/zip"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/runfiles"
	"github.com/deliberd/deliberd/internal/testkit/gittree"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// desk is a checkout in which a person has unfinished work.
type desk struct {
	*testing.T
	gittree.Home
}

func newDesk(t *testing.T) desk {
	d := desk{t, gittree.New(t)}
	write := func(names, text string) {
		for name := range strings.FieldsSeq(names) {
			d.Write("app/"+name, text+name+"\n")
		}
	}
	d.Write("app/.gitignore", "out\ndist\nnode_modules\nlocal.*\n")
	d.Repository("app")
	write("clean.go src/clean.go src/edited.go staged.go assumed.go", "old ")
	write("known.sh changed.sh", "git push # ")
	d.Repository("app")
	d.Git("app", "update-index --assume-unchanged assumed.go")
	write(`src/edited.go staged.go assumed.go notes.md docs/Bücher.md new/edited.go out/data.json dist/app.js dist/logo.png
		out/app.js dist/manifest.json node_modules/x/data.csv local.txt debug.log`, "work in ")
	d.Write("app/copy.go", "old clean.go\n")
	d.Link("app/link", "app/docs")
	d.Git("app", "add staged.go")
	return d
}

func shell(line string) agentcall.Payload { return tool("Bash", "command", line) }

func writing(file, content string) agentcall.Payload {
	return tool("Write", "file_path", file, "content", content)
}

func patch(text string) agentcall.Payload {
	return tool("apply_patch", "command", "*** Begin Patch\n*** "+text+"\n*** End Patch\n")
}

func tool(name string, arguments ...string) agentcall.Payload {
	p := agentcall.Payload{Tool: name, Input: map[string]any{}}
	for i := 0; i < len(arguments); i += 2 {
		p.Input[arguments[i]] = arguments[i+1]
	}
	return p
}

func (d desk) examine(p agentcall.Payload) (agentcall.Call, *Findings) {
	p.Dir = d.Path("app")
	run := runfiles.Of(d.Path("runs"), "run")
	run.Note(runfiles.Call{After: runfiles.LastResult(d.Path("transcript"))})
	return Examine(d.Context(), p.Call("claude-code", ""), run, Privacy{
		Hidden: func(string) bool { return false }, Mask: strings.Clone,
	})
}

// expect compares a call's risky effects, and after them its lost files.
func (d desk) expect(p agentcall.Payload, want string) (*Findings, toolcall.Change) {
	d.Helper()
	call, found := d.examine(p)
	var does effects.Set
	for _, part := range call.Parts {
		does |= agentcall.About(part).Command.Does & effects.Risky
	}
	var change toolcall.Change
	found.Describe(&change)
	got := does.Names()
	for _, lost := range change.Lost {
		got = append(got, lost.Path)
	}
	if strings.Join(got, " ") != want {
		d.Errorf("%s %v: %q, want %q", p.Tool, p.Input, got, want)
	}
	if _, like := agentcall.Scopes(call, call.Parts); like != nil && change.Lost != nil {
		d.Errorf("%v: a standing approval could cover the loss", p.Input)
	}
	return found, change
}

// tick waits until new files get a later time.
func (d desk) tick() time.Time {
	now := func() time.Time {
		d.Write("clock", "x")
		info, err := os.Stat(d.Path("clock"))
		if err != nil {
			d.Fatal(err)
		}
		return info.ModTime()
	}
	for start := now(); !now().After(start); {
	}
	return now()
}

// pass expects a call to lose nothing, and has a shell line do what the call does.
func (d desk) pass(p agentcall.Payload, line string) {
	d.Helper()
	d.tick()
	found, _ := d.expect(p, "")
	found.Passed(d.Context())
	cmd := exec.Command("sh", "-c", line)
	cmd.Dir = d.Path("app")
	if out, err := cmd.CombinedOutput(); err != nil {
		d.Fatalf("%s: %v: %s", line, err, out)
	}
}

func (d desk) run(lines ...string) {
	d.Helper()
	for _, line := range lines {
		d.pass(shell(line), line)
	}
}

func TestACommandDestroysWhatGitCannotRestore(t *testing.T) {
	d := newDesk(t)
	for want, lines := range map[string][]string{
		"": {
			"rm clean.go copy.go staged.go missing link debug.log", "rm -rf dist node_modules", "echo x > clean.go",
			"echo x >> notes.md", "sed -i s/a/b/ notes.md", "mv notes.md docs", "mv -n clean.go notes.md", "cp notes.md docs/",
			"ls | tee -a notes.md", "sort -o notes.md notes.md", "cp -r docs/. src", "git checkout -- clean.go",
			"git restore staged.go", "git clean -fdx dist", "git clean -n", "find src -name 'clean.*' -delete",
			`python3 -c "s=open('notes.md').read(); open('notes.md','w').write(s)"`, "pkill -f 'node server.js'",
			"export A=1; go build -o x && rm x",
			"docker rm -f test-db", "rm -f src/*.missing", "find . -name __pycache__ -exec rm -rf {} +",
		},
		"destroy notes.md": {
			"echo '# Notes' > notes.md", ": > notes.md", "ls &> notes.md", "mv clean.go notes.md", "cp clean.go notes.md",
			"install -m 644 clean.go notes.md", "mv notes.md /dev/null", "mv notes.md x && rm x",
			"ls | tee notes.md", "truncate -s0 notes.md", "ln -sf clean.go notes.md", "cd src && rm ../*.md",
			"sh -c 'rm notes.md'", "git clean -fq", "git mv -f clean.go notes.md", "rm notes.md $OTHER",
			`python3 -c "open('notes.md','w').write('x')"`, `python3 -c "import os; os.remove('notes.md')"`,
			"apply_patch <<'E'\n*** Begin Patch\n*** Delete File: notes.md\n*** End Patch\nE",
		},
		"destroy src/edited.go": {
			"rm -r src", "git checkout src", "git -P -C src restore .", "git checkout HEAD -- '*edited.go'", "git rm -rf src",
			"cp -r new/. src", "rsync -a --delete docs/ src/", "find src -name '*.go' | xargs rm",
		},
		"destroy assumed.go src/edited.go staged.go": {"git reset --hard", "cd src && git checkout -f"},
		"destroy staged.go":                          {"git restore -SW staged.go", "git reset && git restore staged.go"},
		"destroy out/data.json":                      {"rm -rf out", "git clean -fdx out", "find out -type f -exec rm {} +"},
		"destroy local.txt out/data.json":            {"git clean -fdX"},
		"destroy docs/Bücher.md":                     {"rm -r link/", "git clean -fd '*cher.md'"},
		"destroy": {
			"rm $FILE", "rm ../other", "rm -rf .git",
			"git checkout -B other", "git stash drop", "docker rm -f $(docker ps -aq)", "pkill -9 python",
		},
		"publish destroy": {`curl https://api.example.com/graphql -d '{"query":"mutation { volumeDelete(id: 1) }"}'`},
	} {
		for _, line := range lines {
			d.expect(shell(line), want)
		}
	}
	d.Write("app/dist/results.csv", "1,2\n")
	_, change := d.expect(shell("rm -r dist notes.md src"), "destroy dist/results.csv notes.md src/edited.go")
	if got := fmt.Sprint(change.Lost); got != "[{dist/results.csv ignored 4} {notes.md untracked 17} {src/edited.go modified 22}]" {
		t.Error(got)
	}
	d.Git("app", "update-index --no-assume-unchanged assumed.go")
	d.Repository("app")
	d.expect(shell("git reset --hard HEAD"), "")
	d.expect(shell("git reset --hard HEAD~1"), "destroy")
	d.expect(shell("rm -r ../app"), "destroy .git dist/results.csv local.txt out/data.json")

	d.Write("app/plan.md", "untracked\n")
	d.expect(shell("git add -A && git reset --hard"), "destroy plan.md")
	d.expect(shell("git add . && git checkout -f"), "destroy plan.md")
	d.expect(shell("git add -N . && git checkout ."), "destroy plan.md")
	d.expect(shell("git add -A && git commit -m x && rm clean.go"), "")
}

func TestAToolDestroysWhatGitCannotRestore(t *testing.T) {
	d := newDesk(t)
	for want, calls := range map[string][]agentcall.Payload{
		"": {
			writing("clean.go", "x"), writing("fresh.go", "x"), writing("notes.md", "# Title\nwork in notes.md\n"),
			tool("Edit", "file_path", "notes.md", "old_string", "work", "new_string", "play"),
			patch("Delete File: clean.go"), patch("Update File: notes.md\n@@\n+x"),
			tool("mcp__fs__read_file", "path", d.Path("app/notes.md")),
		},
		"destroy notes.md": {
			writing("notes.md", "x"), writing("notes.md", ""), tool("write_file", "file_path", "notes.md", "content", "x"),
			patch("Add File: a\n+x\n*** Delete File: notes.md"), patch("Add File: notes.md\n+x"),
			patch("Update File: clean.go\n*** Move to: notes.md"), tool("mcp__term__run", "command", "ls > notes.md"),
			tool("mcp__fs__write_file", "path", d.Path("app/notes.md"), "content", "x"),
			tool("mcp__fs__write_file", "path", "notes.md", "content", "x"),
			tool("mcp__fs__move_file", "source", "clean.go", "destination", "notes.md"),
		},
		"destroy": {tool("mcp__github__delete_file", "owner", "acme", "repo", "app", "path", "notes.md")},
	} {
		for _, call := range calls {
			d.expect(call, want)
		}
	}
}

func TestAWholeWriteShowsItsDifferenceButNoPrivateContent(t *testing.T) {
	d := newDesk(t)
	for _, call := range []agentcall.Payload{
		writing("notes.md", "x\n"), patch("Add File: notes.md\n+x"), shell("echo x > notes.md"),
		shell("cat > notes.md <<E\nx\nE"),
	} {
		found, _ := d.expect(call, "destroy notes.md")
		if got := fmt.Sprint(found.Diffs(t.Context())); got != "[{notes.md @@ -1 +1 @@\n-work in notes.md\n+x\n false}]" {
			t.Errorf("%v: %s", call.Input, got)
		}
	}
	d.Write("app/.env", "A=1\n")
	d.Write("outside", "A=1\n")
	d.Link("app/.env.local", "app/notes.md")
	for name, want := range map[string]string{
		"local.txt": "destroy local.txt", ".env": "secrets destroy .env", ".env.local": "secrets destroy notes.md",
		"../outside": "", ".git/config": "",
	} {
		if found, _ := d.expect(writing(name, "x"), want); found.Diffs(t.Context()) != nil {
			t.Errorf("the old content of %s is shown", name)
		}
	}
}

func TestWorkThatOnlyTheIndexHasCanBeLost(t *testing.T) {
	d := newDesk(t)
	d.Git("app", "restore --source=HEAD --worktree staged.go")
	d.expect(shell("git rm -f staged.go"), "destroy staged.go")
}

func TestAFileTooLargeToCompareIsLostByAWrite(t *testing.T) {
	d := newDesk(t)
	if err := os.Truncate(d.Path("app/notes.md"), maxContent+1); err != nil {
		t.Fatal(err)
	}
	d.expect(writing("notes.md", "x\n"), "destroy notes.md")
}

func TestARunMayDestroyOnlyItsOwnWork(t *testing.T) {
	testmode.E2E(t)
	d := newDesk(t)
	d.pass(writing("a.txt", "one\n"), "echo one > a.txt")
	d.pass(tool("Edit", "file_path", "a.txt", "old_string", "one", "new_string", "two"), "echo two > a.txt")
	d.pass(patch("Update File: a.txt\n@@\n-it fails"), "true")
	d.pass(writing("a.txt", "three\n"), "echo three > a.txt")
	d.pass(patch("Update File: clean.go\n@@\n+x"), "echo x >> clean.go")
	d.run("ls > clean.go", "git add clean.go", "git checkout HEAD clean.go", "mv a.txt b.txt", "ls > t && mv t b.txt",
		"cp b.txt c.txt", "rm b.txt c.txt")
	d.pass(shell("make"), "mkdir gen; echo 1 > gen/table.csv; echo 2 > out/more.csv")
	d.run("rm -r gen out/more.csv")

	d.run("echo more >> notes.md", "sed -i.tmp s/work/play/ notes.md", "mv notes.md moved.md")
	d.expect(shell("rm moved.md"), "destroy moved.md")
	d.run("echo more >> staged.go")
	d.expect(shell("git checkout HEAD staged.go"), "destroy staged.go")

	d.pass(writing("plan.md", "one\n"), "echo one > plan.md")
	d.Write("app/plan.md", "one\nthe person's addition\n")
	d.Write("app/ideas.md", "the person's new file\n")
	d.expect(shell("rm ideas.md plan.md"), "destroy ideas.md plan.md")
}

func TestAPersonsWorkStaysTheirsWhenItIsSavedAnewOrMoved(t *testing.T) {
	testmode.E2E(t)
	d := newDesk(t)
	d.pass(shell("make"), "for f in notes.md local.txt; do cp $f t; mv t $f; done")
	d.expect(shell("rm notes.md"), "destroy notes.md")
	approved, _ := d.expect(shell("rm local.txt"), "destroy local.txt")
	approved.Passed(t.Context())
	d.pass(shell("make"), "rm local.txt; echo 1 > local.txt")
	d.run("rm local.txt", "mv notes.md notes.orig")
	d.expect(shell("rm notes.orig"), "destroy notes.orig")
	for _, dir := range []string{"dist", "node_modules"} {
		d.run("mv notes.orig " + dir)
		d.expect(shell("rm -r "+dir), "destroy "+dir+"/notes.orig")
		d.run("mv " + dir + "/notes.orig .")
	}
	scratch := gittree.At(t, t.TempDir())
	t.Setenv("TMPDIR", scratch.Path(""))
	d.run("mkdir "+scratch.Path("aside"), "mv notes.orig clean.go "+scratch.Path("aside"))
	d.expect(shell("rm -r "+scratch.Path("aside")), "destroy "+scratch.Path("aside/notes.orig"))
}

func TestUnpackingDestroysWhatTheArchiveHasOtherwise(t *testing.T) {
	testmode.E2E(t)
	d := newDesk(t)
	d.run("tar czf a.tgz new")
	var zipped strings.Builder
	w := zip.NewWriter(&zipped)
	if err := w.AddFS(os.DirFS(d.Path("app/new"))); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	d.Write("app/a.zip", zipped.String())
	for _, line := range []string{"tar xzf a.tgz -C src --strip-components=1", "unzip -qo a.zip -d src"} {
		d.expect(shell(line), "destroy src/edited.go")
	}
	for _, line := range []string{"tar -xf a.tgz", "tar xf notes.md", "unzip -n a.zip -d src", "unzip -o a.zip x -d src"} {
		d.expect(shell(line), "")
	}
}

func TestAPersonsSettingsAndDataAreNotShownAsScripts(t *testing.T) {
	testmode.E2E(t)
	d := newDesk(t)
	for _, name := range []string{".zshrc", "dump.sql", "app/db.cnf", "app/people.csv"} {
		d.Write(name, "# private\n")
	}
	d.run("echo 'alias a=b' >> ../.zshrc")
	for line, want := range map[string]string{
		". ../.zshrc; git push": "publish", "psql -f ../dump.sql -c 'DROP TABLE t'": "deploy destroy",
		"mysql --defaults-extra-file=db.cnf shop": "", "psql shop < people.csv": "",
	} {
		if _, change := d.expect(shell(line), want); strings.Contains(fmt.Sprint(change.Scripts), "# private") {
			t.Errorf("%s shows %v", line, change.Scripts)
		}
	}
}

func TestAFileFromAfterACommandsEndIsNotTheRuns(t *testing.T) {
	testmode.E2E(t)
	d := newDesk(t)
	for agent, result := range map[string]string{
		"claude": `"message":{"content":[{"type":"tool_result"}]}`, "codex": `"payload":{"type":"function_call_output"}`,
	} {
		d.pass(shell("make"), "echo 1 > "+agent+".csv")
		ended := time.Now()
		d.Write("transcript", fmt.Sprintf("{\"timestamp\":%q,%s}\n{}\n", ended.Format(time.RFC3339Nano), result))
		for d.tick().Sub(ended) <= time.Millisecond {
		}
		d.Write("app/"+agent+".md", "the person's new file\n")
		d.expect(shell("rm "+agent+".*"), "destroy "+agent+".md")
	}
}

func TestAScriptThatGitLacksIsJudgedByItsText(t *testing.T) {
	testmode.E2E(t)
	d := newDesk(t)
	const push = "git push origin HEAD:main\n"
	for name, text := range map[string]string{
		"sync.sh": push, "changed.sh": push, "local.sh": push, "node_modules/x/run.sh": push, "outer.sh": "sh sync.sh\n",
		"job.py": "import os\nos.system('git push')\n", "a.sh": "echo > notes.md\n", "tidy.sql": "DELETE FROM users;\n",
		"check.sh": "cd \"$(dirname \"$0\")\"\ngo test ./...\nrm -rf dist clean.go\n", "loop.sh": "sh loop.sh\n",
		"job.ts": "execSync('git push')",
	} {
		d.Write("app/"+name, text)
	}
	for _, c := range []struct{ line, want, shown string }{
		{"bash sync.sh", "publish", push}, {"./changed.sh", "publish", push}, {"sh < sync.sh", "publish", push},
		{"cat sync.sh | sh", "publish", push}, {". ./outer.sh", "publish", push}, {"python3 job.py", "publish", "os.system"},
		{"sh a.sh", "destroy notes.md", "echo"}, {"psql -f tidy.sql", "deploy destroy", "DELETE"},
		{"mysql shop < tidy.sql", "deploy destroy", "DELETE"}, {"sh local.sh", "publish", ""}, {"sh known.sh", "", ""},
		{"sh node_modules/x/run.sh", "", ""}, {"sh check.sh", "", "go test"}, {"sh loop.sh", "", "loop"},
		{"bun run job.ts", "publish", "execSync"},
	} {
		_, change := d.expect(shell(c.line), c.want)
		var text string
		for _, script := range change.Scripts {
			text += script.Text
		}
		if !strings.Contains(text, c.shown) || c.shown == "" && text != "" {
			t.Errorf("%s shows %q", c.line, text)
		}
	}
	d.run("echo 'git push' > mine.sh")
	d.Repository("app")
	d.expect(shell("sh mine.sh"), "publish")
}

func TestOrdinaryCallsDoNotListTheIndex(t *testing.T) {
	d := newDesk(t)
	for _, call := range []agentcall.Payload{
		shell("ls; git status"), shell("go test ./... 2>&1 | tail"), shell("git commit -am x"), shell("make > /dev/null"),
		tool("Read", "file_path", "notes.md"), tool("TodoWrite"), writing("fresh.go", "x"),
		writing("src/clean.go", "x"), patch("Update File: clean.go\n@@\n+x"), shell("sh known.sh"),
	} {
		found, _ := d.expect(call, "")
		if found.Passed(t.Context()); len(found.stock.trees) > 0 {
			t.Errorf("%v has listed the index", call.Input)
		}
	}
}

func TestWithoutGitsAnswerTheWordsDecide(t *testing.T) {
	d := newDesk(t)
	d.Write("app/.git/index", "damaged")
	for line, want := range map[string]string{"rm clean.go": "destroy", "git reset --hard": "destroy", "ls > notes.md": ""} {
		d.expect(shell(line), want)
	}
}

func FuzzAPatchKeepsTheContentThatItAdds(f *testing.F) {
	f.Add("*** Delete File: a\n+x", "one\n*** End Patch")
	f.Fuzz(func(t *testing.T, before, content string) {
		sections := sectionsOf(before + "\n*** Add File: b\n+" + strings.ReplaceAll(content, "\n", "\n+"))
		if last := sections[len(sections)-1]; last != (section{"Add File", "b", content}) {
			t.Errorf("%+v", last)
		}
	})
}
