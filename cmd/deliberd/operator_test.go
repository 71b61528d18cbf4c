//go:build e2e

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/membership"
)

func TestAnOperatorThatLosesItsKeyIsToldWhatHelpsAndRestoresWithTheSpare(t *testing.T) {
	l := newLab(t)
	p := l.founded("n0", "keys")
	l.start(p)
	l.awaitReady(p)
	say := func(args ...string) string {
		var out strings.Builder
		run(t.Context(), l.as("ops", p, append([]string{"--timeout", "2m", "--config", p.Config()}, args...)...), strings.NewReader(""), &out, &out)
		return out.String()
	}
	want := func(out, wanted, unwanted string) {
		t.Helper()
		if !strings.Contains(out, wanted) || strings.Contains(out, unwanted) {
			t.Errorf("want %q and no %q in:\n%s", wanted, unwanted, out)
		}
	}
	key, spare, safe := filepath.Join(l.dir, "keys", "ops.json"), filepath.Join(l.dir, "keys", "ops.spare.json"), filepath.Join(l.dir, "safe.json")
	invitation := get[clustercmd.Invited](l, l.as("ops", p, "invite", "--role", "observer")...)
	want(say("agent", "rotate"), "invitation "+invitation.State.Key, "error")
	want(say("agent", "register", "deputy", "--kind", "operator"), "deliberd operator add", "malformed")
	want(say("operator", "spare", "--out", key), "holds another key", "spare key of")
	unmounted := filepath.Join(l.dir, "link")
	l.ok(os.Symlink(filepath.Join(l.dir, "usb", "spare.json"), unmounted))
	want(say("operator", "spare", "--out", unmounted), "already_exists", "spare key of")
	want(say("operator", "spare"), "spare key of", "Move it") // the rotation has made it
	want(say("operator", "recover", key), "is not an operator's spare key", "rotated")
	backup := filepath.Join(l.dir, "backup")
	want(say("backup", backup), backup, "error")

	l.ok(os.Remove(key))
	want(say("operator", "list"), "deliberd operator recover "+spare, "agent new")
	l.ok(os.Rename(spare, safe))
	want(say("operator", "list"), "deliberd operator rekey", "agent new")

	l.stop(p)
	restored := l.place("restored")
	l.do(restored.SetupArgs("restore", backup, "--as", safe)...)
	l.start(restored)
	l.awaitReady(restored)
	config := restored.Config()
	deputy := get[clustercmd.OperatorKey](l, "operator", "new", "deputy", "--config", config)
	for range 2 {
		l.do("operator", "add", "deputy", "--key="+deputy.Key, "--config", config)
	}
	if list := get[membership.OperatorsAnswer](l, "operator", "list", "--config", config, "--as", "deputy"); len(list.Keys) != 2 || list.Keys[1].Spare != "" {
		t.Errorf("%+v", list)
	}
}
