package git

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/gittree"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func open(t *testing.T, dir string) *Repository {
	t.Helper()
	r, err := Open(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// program makes one that only notes that it has run.
func program(t *testing.T, h gittree.Home, name string) string {
	t.Helper()
	h.Write(name, "#!/bin/sh\necho \"$0 $*\" >> "+h.Path("ran")+"\nexit 1\n")
	if err := os.Chmod(h.Path(name), 0o700); err != nil {
		t.Fatal(err)
	}
	return h.Path(name)
}

func TestQuestionsRunNoProgramOfTheRepository(t *testing.T) {
	h := gittree.New(t)
	for _, dir := range []string{"app/sub", "app"} {
		h.Write(dir+"/.gitattributes", "a filter=x="+dir+" diff=x\nb filter=long\n")
		for _, name := range []string{"/a", "/b"} {
			h.Write(dir+name, "one\n")
		}
		h.Repository(dir)
	}
	h.Git(".", "clone -q --bare --shared app remote.git")
	for _, name := range []string{"app/a", "app/b", "app/sub/a"} {
		h.Write(name, "two\n")
		if err := os.Chtimes(h.Path(name), time.Time{}, time.Unix(1, 0)); err != nil {
			t.Fatal(err)
		}
	}
	mark := program(t, h, "mark")
	program(t, h, "app/.git/hooks/pre-push")
	program(t, h, "app/.git/hooks/post-index-change")
	h.Git("app/sub", "config filter.x=app/sub.clean "+mark)
	h.Git("remote.git", "config core.alternateRefsCommand "+mark)
	for key := range strings.FieldsSeq(`core.fsmonitor core.pager filter.x=app.clean filter.long.process diff.x.textconv
		diff.external gpg.program credential.helper core.askPass core.sshCommand`) {
		h.Git("app", "config "+key+" "+mark)
	}
	h.Git("app", "config filter.long.required true")
	h.Git("app", "config --global core.sshCommand false")
	t.Setenv("GIT_DIR", h.Path("remote.git"))
	t.Setenv("GIT_TRACE", h.Path("ran"))

	r := open(t, h.Path("app"))
	signed, err := r.Feed(t.Context(), "tree "+h.Git("app", "rev-parse HEAD^{tree}")+"author a <a> 1 +0000\n"+
		"committer a <a> 1 +0000\ngpgsig -----BEGIN PGP SIGNATURE-----\n x\n\nsigned\n",
		"hash-object", "-w", "-t", "commit", "--stdin")
	if err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]string{
		"status --porcelain": " M a\n M b\n", "ls-files -m": "a\nb\n", "diff": "+two", "log -p": "+one",
		"log --show-signature " + signed: "signed",
	} {
		words := strings.Fields(line)
		if out, err := r.Run(t.Context(), words[0], words[1:]...); err != nil || !strings.Contains(out, want) {
			t.Errorf("git %s: %q, %v", line, out, err)
		}
	}
	if _, err := r.Feed(t.Context(), "url=https://forge.invalid\n", "credential", "fill"); err == nil {
		t.Error("git has found a password")
	}
	if ssh, _ := r.Run(t.Context(), "config", "core.sshCommand"); ssh != "false\n" {
		t.Errorf("the command for SSH is %q, not the user's", ssh)
	}
	out, err := r.Remote(t.Context(), "push", "--porcelain", h.Path("remote.git"), "HEAD:refs/heads/new")
	if err != nil || !strings.Contains(out, "[new branch]") || h.Git("remote.git", "branch --list new") != "" {
		t.Errorf("the dry run: %q, %v", out, err)
	}
	if ran, err := os.ReadFile(h.Path("ran")); err == nil {
		t.Errorf("git has run:\n%s", ran)
	}
}

func TestAPartialCloneFetchesNothing(t *testing.T) {
	h := gittree.New(t)
	h.Write("app/a", "one\n")
	h.Repository("app")
	h.Git("app", "config uploadpack.allowFilter true")
	h.Git(".", "clone -q --no-checkout --filter=blob:none file://"+h.Path("app")+" partial")
	h.Git("partial", "config remote.origin.uploadpack "+program(t, h, "mark"))
	r := open(t, h.Path("partial"))
	_, shown := r.Run(t.Context(), "show", "HEAD:a")
	_, listed := r.Remote(t.Context(), "ls-remote", "origin")
	if ran, _ := os.ReadFile(h.Path("ran")); shown == nil || listed == nil || ran != nil {
		t.Errorf("show: %v; ls-remote: %v; ran: %s", shown, listed, ran)
	}
}

func TestARepositoryCannotDivertAConnection(t *testing.T) {
	h := gittree.New(t)
	h.Repository("app")
	for key, refused := range map[string]bool{"http.sslVerify": true, "remote.origin.proxy": true, "http.postBuffer": false} {
		r, err := Open(t.Context(), h.Path("app"), Setting{Key: key, Value: "0"})
		if err == nil {
			_, err = r.Remote(t.Context(), "ls-remote", ".")
		}
		if (err != nil) != refused {
			t.Errorf("%s: %v", key, err)
		}
	}
}

func TestAnAnswerIsBounded(t *testing.T) {
	testmode.E2E(t)
	r := open(t, gittree.New(t).Dir)
	if _, err := r.Feed(t.Context(), strings.Repeat("x", maxOutput+1), "stripspace"); !errors.Is(err, ErrTooLong) {
		t.Errorf("a long answer: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := r.Run(ctx, "version"); !errors.Is(err, context.Canceled) {
		t.Errorf("a question that nobody waits for: %v", err)
	}
}
