//go:build unix

package pushes

import (
	"fmt"
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"os"
	"os/exec"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/testkit/gittree"
	"github.com/deliberd/deliberd/machine"
)

// shop is a clone on the branch discount, which tracks origin/main and is one commit ahead of it.
type shop struct {
	gittree.Home
	t     *testing.T
	agent string
}

func newShop(t *testing.T) shop {
	s := shop{gittree.New(t), t, "claude-code"}
	t.Setenv("GIT_CONFIG_NOSYSTEM", "1")
	t.Setenv("GIT_CONFIG_GLOBAL", s.Path(".gitconfig"))
	s.Git("origin.git", "init -q --bare -b main")
	s.git("init -q -b main", "commit --allow-empty -m first", "remote add origin ../origin.git", "push origin main",
		"commit --allow-empty -m draft", "push origin main:draft", "switch -c discount origin/main")
	s.Write("shop/src/price.go", "package src")
	s.git("add -A", "commit -m cheaper")
	return s
}

func (s shop) git(commands ...string) (last string) {
	s.t.Helper()
	for _, c := range commands {
		last = strings.TrimSpace(s.Git("shop", c))
	}
	return last
}

func (s shop) examine(text string) (found []toolcall.Push, does effects.Set, err error) {
	call := agentcall.Payload{Dir: s.Path("shop"), Tool: "Bash", Input: map[string]any{"command": text}}.Call(s.agent, "")
	if s.agent == "exec" {
		call = agentcall.OfCommand("/bin/sh", []string{"sh", "-c", text}, s.Path("shop"))
	}
	all, err := Examine(s.t.Context(), call, func(ref string) bool { return ref == "refs/heads/release" })
	for _, part := range call.Parts {
		does |= agentcall.Does(part) & effects.Risky
	}
	return all.Pushes, does, err
}

// want checks a refusal's code, or else the refs with the numbers of commits gained and lost, and the line's effects.
func (s shop) want(want string, texts ...string) {
	s.t.Helper()
	for _, text := range texts {
		found, does, err := s.examine(text)
		got := ""
		for _, push := range found {
			if push.Unknown != "" {
				got += "unknown "
			}
			for _, u := range push.Updates {
				got += fmt.Sprintf("%s+%d-%d ", strings.TrimPrefix(u.Ref, "refs/heads/"), len(u.Commits), len(u.Dropped))
			}
		}
		got += does.String()
		if refusal, ok := machine.IsRefusal(err); ok {
			got = refusal.Code
		}
		if got != want {
			s.t.Errorf("%s: got %q, want %q (%+v, %v)", text, got, want, found, err)
		}
	}
}

const (
	toMain    = "main+1-0 publish, shared"
	toOwn     = "discount+1-0 publish"
	toUnknown = "unknown publish, shared"
)

func TestAPushInheritsSettingsFromTheEnvironment(t *testing.T) {
	s := newShop(t)
	s.Git("mirror.git", "init -q --bare -b main")
	s.git("push ../mirror.git origin/main:refs/heads/main", "push origin HEAD:main")
	s.want("", "git push origin HEAD:main")
	t.Setenv("GIT_CONFIG_COUNT", "1")
	t.Setenv("GIT_CONFIG_KEY_0", "url.../mirror.git.insteadOf")
	t.Setenv("GIT_CONFIG_VALUE_0", "../origin.git")
	s.want(toMain, "git push origin HEAD:main")
}

func TestGitSaysWhatALinePushes(t *testing.T) {
	s := newShop(t)
	s.Repository("other")
	s.git("config push.default upstream", "config alias.p push", "config alias.up p", "config alias.commit push",
		"tag -a v1 -m one", "remote add gone ../gone.git", "remote set-head origin draft")
	s.Write(".gitconfig", "[alias]\nship = !git commit && git push\n")
	before := s.Git("origin.git", "show-ref") + s.git("show-ref") + s.git("config -l")

	s.want(toMain, "git push", "git push origin discount", "git up -qu", "cd ../other && git -C .. -C shop/src push",
		"cd src\ngit status; echo go; git push 2>&1 >push.log | tail -3", "git push || git push",
		"cd src && git push ../origin.git @:main", "git push --no-verify")
	s.want(toOwn, "git -c push.default=current push", "HUSKY=0 timeout 9 bash -c 'git push -u origin HEAD:discount'",
		"git push origin -- @:discount && git commit -m later")
	s.want("discount+1-0 publish, shared", "git push -o --dry-run origin @:discount")
	s.want("release+1-0 publish, shared", "git push origin @:release")
	s.want("refs/for/main+1-0 publish, shared", "git push origin @:refs/for/main")
	s.want("discount+1-0 refs/tags/v1+1-0 publish, shared", "git push origin @:discount && git push --tags",
		"git push --follow-tags origin @:discount")
	s.want("draft+1-1 publish, destroy", "git push --force-with-lease origin @:draft", "git p -fq origin @:draft")
	s.want("draft+0-1 publish, destroy", "git push origin --delete draft")
	s.want("", "git commit -m x && git push -n", "git push -f origin origin/main:main", "git commit", "git stash push")
	s.want(toUnknown, "git push gone @:x", `git push origin "$BRANCH"`, "git push -n --no-dry-run", "sudo git push",
		"GIT_DIR=../other/.git git push", "git --git-dir ../other/.git push", "./git push", "git -C ../none push",
		"git ship")
	s.want(CodeRejected, "git push orign main", "git push origin/feat", "git push -u origin/v1.2 @", "git push büro")
	s.want(CodeRejected, "git push origin @:draft", "git push origin none", "git -c push.default=simple push",
		"git push origin -d none")
	s.want(CodeSeparately, "git commit -am x && git push", "git switch main; git p", "./build.sh && git push",
		"echo x >> .git/config; git push", "git push origin $(git branch --show-current)", "cd ../other; git push",
		"git push -u origin @:discount && git push", "git push && git push -f origin main:main",
		"git push --no-verify & git commit -m x")

	if after := s.Git("origin.git", "show-ref") + s.git("show-ref") + s.git("config -l"); after != before {
		t.Errorf("asking has changed\n%s\ninto\n%s", before, after)
	}
	s.Git("origin.git", "symbolic-ref HEAD refs/heads/none")
	s.want("discount+1-0 publish, shared", "git push origin @:discount")
	t.Setenv("GIT_DIR", s.Path("other/.git"))
	s.want(toUnknown, "git push origin @:discount")
}

func TestATagOnACommitThatTheRemoteHasNamesThatCommit(t *testing.T) {
	s := newShop(t)
	s.git("tag -a v1 -m one origin/draft", "tag v0 origin/main", "tag -a key -m file @:src/price.go", "tag v2")
	for tag, want := range map[string]string{"v1": "draft", "v0": "first", "key": "", "v2": ""} {
		found, _, err := s.examine("git push origin " + tag)
		if err != nil || len(found) != 1 || len(found[0].Updates) != 1 {
			t.Fatalf("%s: %+v, %v", tag, found, err)
		}
		got := ""
		for _, c := range found[0].Updates[0].PointsTo {
			got += c.Subject
		}
		if got != want {
			t.Errorf("%s points to %q, want %q", tag, got, want)
		}
	}
}

func TestAConfiguredPushOptionMakesAPushShared(t *testing.T) {
	s := newShop(t)
	s.git("config push.pushOption merge_request.auto_merge") // this remote would refuse a dry run that sent it
	s.want("discount+1-0 publish, shared", "git push origin @:discount")
}

func TestAnUnknownPushIsTiedToTheCurrentBranch(t *testing.T) {
	s := newShop(t)
	s.git("branch -f main")
	c := command{dirs: []string{s.Path("shop")}}
	before, _ := c.state(t.Context())
	s.git("switch main")
	if after, _ := c.state(t.Context()); after == before {
		t.Error("an approval would outlast the switch to another branch at the same commit")
	}
}

func TestAProgramsPushIsResolvedOrUnknown(t *testing.T) {
	s := newShop(t)
	script := func(text string) string {
		return "cat > s.sh <<'END'\n#!/bin/sh\nset -eu\n" + text + "\nEND\nbash s.sh"
	}
	s.want(toMain, script("git push origin @:main"))
	s.want(toOwn, script("cd src && git push origin @:discount"))
	s.want("discount+1-0 publish, merge, shared", script("git push origin @:discount; gh pr merge"))
	s.want(CodeSeparately, script("git commit -am x; git push origin @:main"), "git tag v1; "+script("git push --tags"))
	s.want(toUnknown, script("make test; git push origin @:discount"), script("git push origin $1"),
		script(`cd "$(mktemp -d)" && git init && git push ../r`), "gt submit", "git subtree push -P src origin pages",
		`python3 -c 'import os; os.system("git push")'`)
	s.want("publish, merge, shared", "gh pr merge 7", script("gh pr merge 7"), "gh pr merge 7 -t 'fix push retry'")

	s.agent = "codex"
	s.want(CodeSeparately, "git push --no-verify origin @:discount")
	s.want(toOwn, "git -C "+s.Path("shop")+" push --no-verify origin @:discount")

	s.agent = "exec"
	s.want(toMain, "git push origin @:main")
	s.want(toUnknown, "git commit -am x && git push", "git push origin @:discount && make", "git push origin @:draft")
}

func TestAPushHasEachRealAddressWithItsCommits(t *testing.T) {
	s := newShop(t)
	s.Git(".", "clone --bare -b draft origin.git copy.git")
	s.git("config url."+s.Dir+"/.insteadOf here:", "config url./nowhere/.insteadOf "+s.Dir,
		"config remote.origin.pushurl here:origin.git", "config --add remote.origin.pushurl here:copy.git")
	head := s.git("rev-parse HEAD")
	to := func(name string, shared bool) toolcall.Push {
		return toolcall.Push{Remote: "origin", URL: s.Path(name), Updates: []toolcall.Update{{
			Ref: "refs/heads/main", Old: s.git("rev-parse @^"), New: head, Shared: shared,
			Commits: []toolcall.Commit{{ID: head, Author: "test", Subject: "cheaper", Files: []string{"src/price.go"}}},
		}}}
	}
	want := []toolcall.Push{to("origin.git", true), to("copy.git", false)}
	if got, _, err := s.examine("git push origin @:main"); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v\nwant %+v", got, err, want)
	}
}

func TestARemoteMayHaveCommitsThatWereNeverFetched(t *testing.T) {
	s := newShop(t)
	for _, branch := range []string{"main", "draft"} {
		s.Git("origin.git", "branch -f "+branch+" "+s.Git("origin.git", "commit-tree -m new main^{tree} -p "+branch))
	}
	s.Git("origin.git", "branch unseen main")
	s.want(toOwn, "git push origin @:discount")
	s.want(CodeRejected, "git push origin @:main")
	s.want("draft+1-1 publish, destroy", "git push -f origin @:draft")
	s.want("unseen+2-0 publish, destroy", "git push -f origin @:unseen")
}

func TestLongListsAreCounted(t *testing.T) {
	s := newShop(t)
	for i := range maxCommits {
		s.git(fmt.Sprint("commit --allow-empty -m ", i))
	}
	for i := range maxFiles + 3 {
		s.Write(fmt.Sprint("shop/file\n", i), "")
	}
	s.git("add -A", "commit -m "+toolcall.HiddenPrefix+strings.Repeat("x", 999))
	found, _, err := s.examine("git push origin @:main")
	if err != nil {
		t.Fatal(err)
	}
	u := found[0].Updates[0]
	if c := u.Commits[0]; u.MoreCommits != 2 || c.MoreFiles != 3 || len([]rune(c.Subject)) != maxText || c.Subject[0] != '"' {
		t.Errorf("got %+v", u)
	}
}

func TestOnlyTheUsersOwnProgramsRun(t *testing.T) {
	s := newShop(t)
	script := func(name, text string) string {
		if err := os.WriteFile(s.Path(name), []byte("#!/bin/sh\n"+text+"\n"), 0o700); err != nil {
			t.Fatal(err)
		}
		return s.Path(name)
	}
	program, _ := exec.LookPath("git")
	backend := &cgi.Handler{Path: program, Args: []string{"http-backend"},
		Env: []string{"GIT_PROJECT_ROOT=" + s.Dir, "GIT_HTTP_EXPORT_ALL=1", "REMOTE_USER=lee"}}
	var contacted atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		contacted.Store(true)
		if _, password, _ := r.BasicAuth(); password == "sesame" {
			backend.ServeHTTP(w, r)
			return
		}
		w.Header().Set("WWW-Authenticate", "Basic")
		w.WriteHeader(http.StatusUnauthorized)
	}))
	defer server.Close()
	t.Setenv("no_proxy", "*")
	url := server.URL + "/origin.git"

	trap := script("shop/.git/hooks/pre-push", "touch "+s.Path("ran"))
	for _, key := range []string{"core.sshCommand", "credential.helper", "core.askPass", "core.fsmonitor", "gpg.program"} {
		s.git("config " + key + " " + trap)
	}
	s.want(toUnknown, "git push "+url+" @:x", "git -c remote.origin.pushurl="+url+" push origin @:x",
		"git push --receive-pack="+trap+" origin @:x", "git -c remote.origin.receivepack="+trap+" push origin @:x",
		"git -c protocol.ext.allow=always push ext::"+trap+" @:x")
	if contacted.Load() {
		t.Error("an address that only the command names was contacted")
	}

	s.git("remote add web "+url, "remote add far lee@forge.invalid:"+s.Path("origin.git"))
	s.want(toUnknown, "git push web @:discount")
	s.git("config --global credential.helper "+script("helper", "echo username=lee; echo password=sesame"),
		"config --global ssh.variant simple",
		"config --global core.sshCommand "+script("ssh", `[ "$1" = lee@forge.invalid ] && eval "$2"`))
	s.want(toOwn, "git push --signed web @:discount", "git push --verify far @:discount")
	if _, err := os.Stat(s.Path("ran")); err == nil {
		t.Error("a program of the repository or the command has run")
	}
}

func TestAnAddressHasNoCredentials(t *testing.T) {
	for url, want := range map[string]string{
		"https://lee:p@ss@forge.example/a@b": "https://forge.example/a@b",
		"git@forge.example:shop.git":         "forge.example:shop.git",
		"../a@b:c/":                          "/work/a@b:c",
	} {
		if got := Address("/work/shop", url); got != want {
			t.Errorf("%s: got %s, want %s", url, got, want)
		}
	}
}

func FuzzNoOptionMakesTheDryRunReal(f *testing.F) {
	f.Add("-C x -c a=b push -fuo x --force-with-lease=a --verify --signed origin -- --no-dry-run")
	f.Fuzz(func(t *testing.T, text string) {
		c := command{dirs: []string{"/"}}
		c.readPushOptions(c.readGitOptions(strings.Split(text, " ")))
		for _, option := range c.options {
			name, _, _ := strings.Cut(option, "=")
			unsafe := strings.Fields("--no-dry-run --verify --signed --exec --receive-pack --recurse-submodules --repo -o")
			if slices.ContainsFunc(unsafe, func(full string) bool { return strings.HasPrefix(full, name) }) {
				t.Errorf("%q is passed on", option)
			}
		}
	})
}

func FuzzAPlanMovesRefs(f *testing.F) {
	f.Add("To a\n+\t:/fix:refs/heads/a\t1...2 (forced update)\nTo b\n=\tHEAD:refs/heads/a\t[up to date]\nDone\n")
	f.Fuzz(func(t *testing.T, out string) {
		plans, _ := readPlans(out)
		for _, p := range plans {
			if len(p.moves) == 0 || len(p.moves) > maxUpdates || !strings.HasPrefix(p.moves[0].ref, "refs/") {
				t.Errorf("got %+v", p)
			}
		}
	})
}

func TestAComputedBranchIsToBeWrittenOut(t *testing.T) {
	_, _, err := newShop(t).examine("git push -u origin $(git branch --show-current)")
	if refusal, ok := machine.IsRefusal(err); !ok || !strings.Contains(refusal.Fix, "origin HEAD") {
		t.Errorf("got %v", err)
	}
}
