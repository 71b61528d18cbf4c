package effects

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var testWord = regexp.MustCompile(`'[^']*'|\S+`)

// commandOf splits a line at spaces outside single quotes. Files below /tmp, build and *.pyc are disposable.
func commandOf(line string) Command {
	c := Command{Disposable: func(word string) bool { return among(word, "_tmp_* build *.pyc") }}
	c.Exists = func(word string) bool { return word == "docs" }
	for _, word := range testWord.FindAllString(line, -1) {
		c.Words = append(c.Words, strings.Trim(word, "'"))
	}
	return c
}

// lines splits a table at line ends and at ¦.
func lines(table string) (found []string) {
	for line := range strings.FieldsFuncSeq(table, func(r rune) bool { return r == '\n' || r == '¦' }) {
		if line = strings.TrimSpace(line); line != "" {
			found = append(found, line)
		}
	}
	return found
}

func TestEffects(t *testing.T) {
	for want, table := range examples {
		for _, line := range lines(table) {
			if got := Describe(commandOf(line)).Does &^ Shared; got != want {
				t.Errorf("%s: does [%v], want [%v]", line, got, want)
			}
		}
	}
}

func TestInput(t *testing.T) {
	for _, c := range []struct {
		line, input string
		piped       bool
		want        Set
	}{
		{"psql app", "BEGIN;\nDELETE FROM users;\n", false, Deploy | Destroy},
		{"psql app", "-- drop table x\nSELECT 'a; drop table b' FROM t FOR UPDATE;", false, 0},
		{"psql app", "", true, Deploy},
		{"mysql app", "select a,\nsource from b", false, 0},
		{"mysql app", "select 'a; source b' /* ; source c */", false, 0},
		{"mysql app", "# source a.sql", false, 0},
		{"mysql app", "-- load\nsource a.sql", false, Deploy},
		{"mysql app", "# load\nsource a.sql", false, Deploy},
		{"mysql", "use app\nsource a.sql", false, Deploy},
		{"mysql app", "# don't\nselect 'it\\'s';\nsource a.sql;\nselect 'b'", false, Deploy},
		{"mysql app", "/* a */ select id, /* b */ source from t", false, 0},
		{"sqlite3 a.db", "\ufeffDROP TABLE users;", false, Deploy | Destroy},
		{"sqlite3 a.db", "CREATE VIRTUAL TABLE a USING fts5(b);", false, Deploy},
		{"mysql app", "select `a#` from t; source a.sql", false, Deploy},
		{"cqlsh", "SOURCE 'a.cql'", false, Deploy},
		{"mongosh", "db.users.deleteMany({})", false, Deploy | Destroy},
		{"http example.com/items", "", true, Publish},
		{"gh api graphql -F query=@-", "mutation { addComment(input: $i) { id } }", false, Publish},
	} {
		command := commandOf(c.line)
		command.Input, command.Piped = c.input, c.piped
		if got := Describe(command).Does &^ Shared; got != c.want {
			t.Errorf("%s with %q: does [%v], want [%v]", c.line, c.input, got, c.want)
		}
	}
}

func TestActions(t *testing.T) {
	for _, c := range []struct {
		line, action, rest string
		usual              Set
	}{
		{"/usr/bin/git -C x push -f", "git push", "-C x -f", Publish},
		{"git branch -D old", "git branch", "-D old", Read},
		{"git stash", "git stash push", "", 0},
		{"git stash drop", "git stash drop", "", Destroy},
		{"git checkout -- a.go", "git checkout", "-- a.go", 0},
		{"gh api -X POST repos/a/b/issues", "gh api", "-X POST repos/a/b/issues", Read},
		{"gh -R a/b pr merge 1", "gh pr merge", "-R a/b 1", Publish | Merge},
		{"npm run lint -- --fix", "npm run lint", "-- --fix", 0},
		{"npm run deploy", "npm run deploy", "", Deploy},
		{"pnpm --filter web build", "pnpm build", "--filter web", 0},
		{"pnpm exec vitest run", "pnpm exec vitest", "run", 0},
		{"yarn workspace web test -u", "yarn workspace web test", "-u", 0},
		{"python3 -u -m pytest -q tests", "python3 -m pytest", "-u -q tests", 0},
		{"python tools/report.py --all", "python tools/report.py", "--all", 0},
		{"node tools/report.js", "node tools/report.js", "", 0},
		{"uv run --frozen pytest -x", "uv run pytest", "--frozen -x", 0},
		{"npx -y vitest run", "npx vitest", "-y run", 0},
		{"go test -run X ./...", "go test", "-run X ./...", 0},
		{"go run ./cmd/app serve", "go run ./cmd/app", "serve", 0},
		{"make -j4 test", "make test", "-j4", 0},
		{"make -j 4 test", "make test", "-j 4", 0},
		{"docker compose -f a.yml up -d", "docker compose up", "-f a.yml -d", 0},
		{"gcloud compute instances list --zone z", "gcloud compute instances list", "--zone z", 0},
		{"sed -i s/a/b/ f", "sed", "-i s/a/b/ f", Read},
		{"rm -r src", "rm", "-r src", 0},
		{"acme report --all", "acme report", "--all", 0},
		{"acme wait x", "acme wait", "x", 0},
		{"yarn workspace web run test -u", "yarn workspace web run test", "-u", 0},
		{"./cat f", "./cat", "f", 0},
	} {
		d := Describe(commandOf(c.line))
		if strings.Join(d.Action, " ") != c.action || strings.Join(d.Rest, " ") != c.rest || d.Usual != c.usual {
			t.Errorf("%s: action %q, rest %q, usually [%v]", c.line, d.Action, d.Rest, d.Usual)
		}
	}
}

func TestCodeHasNoAction(t *testing.T) {
	for _, line := range lines(`python -c x ¦ python3 - ¦ python ¦ node -e x ¦ node --eval=x ¦ sh ¦ bash -lc x
		perl -pe x f
		awk '{system("x")}' ¦ sed 'e x' ¦ go test -exec x ¦ go test -toolexec=x ¦ git -c alias.a=b a ¦ git rebase -x make
		git rebase --exe make ¦ git ¦ git config core.pager x ¦ git diff --output=x ¦ git submodule foreach 'x y' ¦ make
		make test SHELL=x ¦ uv run python -c x ¦ npm exec -c x ¦ docker run image ¦ docker compose exec web ls ¦ acme -e x
		git --unheard-of x status ¦ curl example.com ¦ ssh host ¦ find . -exec x {} ; ¦ timeout 1 x ¦ go run -
		bun -e x ¦ deno eval x`) {
		if d := Describe(commandOf(line)); d.Action != nil {
			t.Errorf("%s: action %q", line, d.Action)
		}
	}
}

func TestFiles(t *testing.T) {
	for _, c := range [][3]string{ // the line, its files, and its stored paths
		{"head -n 5 a b", "a b"},
		{"head a -n /x", "a /x"},
		{"grep -e /api/ -f list a", "list a"},
		{"grep -rn /api/", "."},
		{"rg --ignore-file=/x /api/ src", "/x src"},
		{"rg --files ../x", "../x"},
		{"sed -n /a/,/b/p f", "f"},
		{"sed -i '' s/a/b/ f", "f"},
		{"awk -F/ /a/ f", "f"},
		{"jq --arg a /b --rawfile c /d .e f", "/d f"},
		{"find a b -name /x -newer c", "a b c"},
		{"yq .tls.key a.yaml", "a.yaml"},
		{"yq .env", ".env"},
		{"fd x ../y", "../y"},
		{"diff --from-file=/x a", "/x a"},
		{"echo /etc/passwd", ""},
		{"[ -f a -a b = /c ]", "a b"},
		{"git -C a -C b diff -- c /d", "a/b a/b/c /d"},
		{"git commit -am .env -F note", "note"},
		{"git log --grep /x -S /y -L1,2:../z", "../z"},
		{"git blame --contents /x f", "/x f"},
		{"git show HEAD:a/b :0:c", "HEAD:a/b", "a/b c"},
		{"git diff -- :/a :(top)b :!c", "", "a b"},
		{"gh pr create --title .env --body-file note", "note"},
		{"gh api /user -X GET -F a=@f", "f"},
		{"curl -d @.env -F a=@b example.com", ".env b"},
	} {
		d := Describe(commandOf(c[0]))
		if strings.Join(d.Files, " ") != c[1] || strings.Join(d.Stored, " ") != c[2] {
			t.Errorf("%s: files %q, stored %q", c[0], d.Files, d.Stored)
		}
	}
}

func TestSearch(t *testing.T) {
	for line, want := range map[string]*Search{
		"grep x f":                              nil,
		"grep -rl x .":                          nil,
		"rg --files":                            nil,
		`grep -ri a\|b( .`:                      {Pattern: `(?i)a|b\(`, Hidden: true, Ignored: true},
		"grep -rF a.b --include=*.go":           {Pattern: `a\.b`, Include: []string{"*.go"}, Hidden: true, Ignored: true},
		"grep -rv x --exclude=a --include=*.go": {Hidden: true, Ignored: true},
		"rg -e a -e b":                          {Pattern: "a|b"},
		"rg -uu (?<=a)b":                        {Hidden: true, Ignored: true},
		"rg x -g src/**/*.{ts,tsx} -g !vendor/*": {Pattern: "x", Include: []string{"*.ts", "*.tsx"}, Hidden: true,
			Ignored: true},
		"git grep x":  {Pattern: "x", Hidden: true},
		"diff -r a b": {Hidden: true, Ignored: true},
	} {
		if got := Describe(commandOf(line)).Search; !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, want %+v", line, got, want)
		}
	}
	for line, want := range map[string]bool{
		"grep -R x .": true, "grep -r x .": false, "rg -L x": true, "find -L .": true, "find . -follow": true,
		"ls -lRL": true,
	} {
		if d := Describe(commandOf(line)); d.Follows != want || d.Does != Read {
			t.Errorf("%s: follows links %v, does [%v]", line, d.Follows, d.Does)
		}
	}
}

func TestOfTool(t *testing.T) {
	for want, names := range map[Set]string{
		Plan: "agent:TodoWrite agent:Skill agent:Agent:worktree agent:spawn_agent agent:sleep agent:write_todos",
		0: `agent:Agent:remote agent:CronCreate agent:Workflow agent:* mcp:x:TodoWrite mcp:gitlab:get_merge_request mcp:github:pull_request_read
			mcp:fs:write_file mcp:memory:create_entities mcp:github:list_secret_scanning_alerts mcp:x:deploy_status edit`,
		Publish: "mcp:github:create_pull_request mcp:gitlab:create_merge_request mcp:slack:slack_post_message mcp:jira:editJiraIssue",
		Merge:   "mcp:github:merge_pull_request mcp:gitlab:merge_merge_request",
		Deploy:  "mcp:db:apply_migration mcp:host:deploy_to_production",
		Spend:   "mcp:stripe:create_refund",
		Secrets: "mcp:vault:read_secret",
		Destroy: "mcp:github:delete_file delete_repository",
	} {
		for name := range strings.FieldsSeq(names) {
			if got := OfTool(name, nil) &^ Shared; got != want {
				t.Errorf("%s: does [%v], want [%v]", name, got, want)
			}
		}
	}
	for _, c := range []struct {
		name, key string
		value     any
		want      Set
	}{
		{"mcp:db:query", "sql", "DROP TABLE users", Deploy | Destroy},
		{"mcp:db:query", "sql", "SELECT 1", 0},
		{"mcp:web:search", "query", "drop table syntax in postgres", 0},
		{"mcp:tracker:items", "action", "delete", Destroy},
		{"agent:ExitWorktree", "discard_changes", true, Destroy},
	} {
		if got := OfTool(c.name, map[string]any{c.key: c.value}) &^ Shared; got != c.want {
			t.Errorf("%s with %v: does [%v], want [%v]", c.name, c.value, got, c.want)
		}
	}
}

// An entry that an earlier one hides would never apply.
func TestEachProgramIsListedOnce(t *testing.T) {
	var names []string
	for _, r := range readers {
		names = append(names, strings.Fields(r.names)...)
	}
	for _, p := range slices.Concat(programs...) {
		names = append(names, strings.Fields(p.names)...)
	}
	for i, name := range names {
		if slices.Contains(names[:i], name) {
			t.Errorf("%s is listed twice", name)
		}
	}
}

func FuzzDescribe(f *testing.F) {
	for _, table := range examples {
		for _, line := range lines(table) {
			f.Add(strings.Join(commandOf(line).Words, "\x00"))
		}
	}
	f.Fuzz(func(t *testing.T, line string) {
		words := strings.Split(line, "\x00")
		d := Describe(Command{Words: words})
		if strings.Join(words, "\x00") != line {
			t.Fatalf("the words became %q", words)
		}
		if d.Does&Read != 0 && (d.Does != Read || !installed(words[0])) {
			t.Fatalf("does [%v]", d.Does)
		}
		if n := len(d.Action) + len(d.Rest); d.Action != nil && n < len(words)-1 {
			t.Fatalf("action %q and rest %q lack words", d.Action, d.Rest)
		}
		if d.Search != nil {
			if _, err := regexp.Compile(d.Search.Pattern); err != nil {
				t.Fatal(err)
			}
		}
		OfTool("mcp:"+words[0], map[string]any{"sql": line, "action": line})
	})
}
