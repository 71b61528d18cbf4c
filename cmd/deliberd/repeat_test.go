package main

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/membership"
)

// contents maps each file below a directory to its content.
func contents(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			files[path] = string(readFile(t, path))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestRepeatedOfflineSetUpChangesNoFileAndOtherValuesAreRefused(t *testing.T) {
	s := newShell(t)
	founders(s, 2)
	initLab := "init lab --operator ops --name Lab --http 127.0.0.1:0 --listen /ip4/127.0.0.1/tcp/0"
	script := []string{initLab, "agent new ada", "genesis new --name Two ops-a.json ops-b.json", "genesis sign genesis.json --as ops-a", "genesis sign genesis.json --as ops-b",
		"genesis merge genesis.json genesis.json", "init two --genesis genesis.json --data ops-a --http 127.0.0.1:0 --listen /ip4/127.0.0.1/tcp/0"}
	for _, line := range script {
		s.ok(strings.Fields(line)...)
	}
	before := contents(t, ".")
	for _, line := range script {
		s.ok(strings.Fields(line)...)
	}
	for line, code := range map[string]string{
		initLab + " --operator other":                                                     "already_founded",
		initLab + " --name Other":                                                         "already_founded",
		initLab + " --http 127.0.0.1:1":                                                   "already_founded",
		"init two --data ops-a --operator ops-a --name Two":                               "already_founded",
		"agent new ada --cluster " + strings.Repeat("a", 64):                              "already_exists",
		"genesis new --name Two ops-a.json":                                               "already_exists",
		"genesis new --name Two ops-a.json ops-b.json --max-principals 3":                 "already_exists",
		"genesis new --name Two ops-a.json ops-b.json --nonce " + strings.Repeat("A", 22): "already_exists",
	} {
		s.fails(cli.ExitRefused, code, strings.Fields(line)...)
	}
	if !maps.Equal(contents(t, "."), before) {
		t.Error("a repeated or refused command has changed a file")
	}
	for _, line := range script[:2] {
		if out := s.ok(strings.Fields(line + " --json")...); !strings.Contains(out, `"unchanged":true`) {
			t.Errorf("%s: %s", line, out)
		}
	}

	// The operator's key was moved to a safe place, and an interrupted run wrote no configuration.
	if os.Remove("lab/keys/ops.json") != nil || os.Remove("lab/deliberd.yaml") != nil {
		t.Fatal("init has not written its files")
	}
	if s.ok(strings.Fields(initLab)...); cli.Exists("lab/keys/ops.json") || !cli.Exists("lab/deliberd.yaml") {
		t.Error("want the configuration, and no new key for the operator")
	}
}

func TestRepeatedOnlineSetUpAddsNothingToTheLog(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	operatorsNode(t, s)
	do := func(line string) string { return s.ok(strings.Fields(line + " --timeout 2m")...) }
	hook := fmt.Sprintf("webhook add http://127.0.0.1:%d/in", freeport.Find(t))
	script := []string{"agent new ada", "agent register ada --name Ada", "agent grant ada risk.* --authority 0.9 --trust 0.8", hook + " --types acp.*,bounce.*",
		strings.Replace(hook, "add", "slack", 1), "invite --role observer --out invitation --reuse", "token issue ada --for 2h --out token --reuse",
		"constitution ratify " + s.write("law.yaml", "name: Harbour\nversion: 1\n"), fmt.Sprint("upgrade ", fsm.Version), "upgrade 2"}
	state := func() string {
		return do("agent show ada") + do("webhook list") + do("invite list") + do("token list") + string(readFile(t, "invitation")) + string(readFile(t, "token"))
	}
	for _, line := range script {
		do(line)
	}
	before := state()
	for _, line := range append(script, hook+" --types bounce.*,acp.*") {
		if out := do(line + " --json"); !strings.Contains(out, `"unchanged":true`) || strings.Contains(out, "action_id") {
			t.Errorf("%s: %s", line, out)
		}
	}
	do("agent new ada --out other-key.json")
	for _, line := range []string{"agent register ada", "agent register ada --name Ada --kind human", "agent register ada --name Ada --key other-key.json"} {
		s.fails(cli.ExitRefused, "already_exists", strings.Fields(line)...)
	}
	s.fails(cli.ExitRefused, "wrong_version", "constitution", "ratify", s.write("other.yaml", "name: Other\nversion: 1\n"))
	s.fails(cli.ExitRefused, "not_authorized", strings.Fields(script[2]+" --as ada")...)
	for _, line := range []string{"invite --role observer --out invitation", "invite --out invitation --reuse", "invite --out token --reuse", "invite --out missing/invitation", "invite --reuse",
		"token issue ada --for 2h --out token", "token issue ada --out token --reuse", "token issue ada --for 2h --name other --out token --reuse", "token issue ada --out invitation --reuse"} {
		s.fails(cli.ExitUsage, "usage", strings.Fields(line)...)
	}
	if after := state(); withoutUsage(after) != withoutUsage(before) {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
	for _, line := range []string{"agent grant ada risk.* --authority 0.9 --trust 0.5", hook + " --types acp.*", hook + " --types acp.*,bounce.* --as ada"} {
		if out := do(line + " --json"); !strings.Contains(out, "action_id") {
			t.Errorf("%s has other values, but did nothing: %s", line, out)
		}
	}
	do("invite withdraw @invitation")
	s.fails(cli.ExitUsage, "usage", strings.Fields(script[5])...)
}

// withoutUsage drops the line of `agent show` that changes as a quota refills.
func withoutUsage(text string) (out string) {
	for line := range strings.Lines(text) {
		out += cli.Yes(!strings.HasPrefix(line, "used"), line)
	}
	return out
}

func TestAMemberStartsWhateverHasBecomeOfItsInvitation(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	c := operatorsNode(t, s)
	ports := []string{"--http", "127.0.0.1:0", "--listen", "/ip4/127.0.0.1/tcp/0", "--timeout", "2m"}
	s.ok("invite", "--role", "observer", "--out", "first")
	s.ok("invite", "--role", "observer", "--out", "fresh")
	s.ok(append([]string{"join", "@first", "joined"}, ports...)...)
	s.ok("invite", "--role", "observer", "--out", "first", "--reuse")
	var lone clustercmd.Founded
	s.json(&lone, append([]string{"init", "lone"}, ports...)...)
	s.write("for-lone", membership.Invitation{Genesis: lone.ClusterID, Seed: base64.RawURLEncoding.EncodeToString([]byte(rand.Text() + "......")), Role: membership.RoleVoter, ExpiresMS: 1, Addrs: []string{"/ip4/127.0.0.1/tcp/1"}}.Encode())

	for _, tc := range []struct{ dir, invitation, says string }{
		{"joined", "@deleted", "needs no invitation"}, {"joined", "@fresh", "the invitation is unused"},
		{"lone", "@deleted", "needs no invitation"}, {"lone", "@for-lone", "the invitation is unused"},
	} {
		running, stop := context.WithCancel(ctx)
		var log strings.Builder
		code := run(running, []string{"run", "--config", tc.dir + "/deliberd.yaml", "--join", tc.invitation}, nil, onWrite(stop), &log)
		if code != cli.ExitDone || !strings.Contains(log.String(), tc.says) || !strings.Contains(log.String(), "msg=stopped") {
			t.Errorf("%+v: exit %d\n%s", tc, code, &log)
		}
		stop()
	}
	s.fails(cli.ExitRefused, "wrong_genesis", "run", "--config", "joined/deliberd.yaml", "--join", "@for-lone")
	s.fails(cli.ExitRefused, "wrong_genesis", "run", "--config", "lone/deliberd.yaml", "--join", "@fresh")
	operator, err := c.Client(c.Operator())
	if err != nil {
		t.Fatal(err)
	}
	open, err := client.Query(ctx, operator, membership.QueryInvitations, membership.InvitationsParams{State: membership.Open})
	if err != nil || len(open.Invitations) != 1 {
		t.Errorf("want the fresh invitation still open: %+v, %v", open, err)
	}
}

// onWrite calls a function at any output, which `run` prints once the node has started.
type onWrite func()

func (f onWrite) Write(p []byte) (int, error) {
	f()
	return len(p), nil
}
