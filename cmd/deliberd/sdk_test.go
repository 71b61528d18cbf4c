package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/toolcmd"
	"github.com/deliberd/deliberd/internal/sys/freeport"
)

func (d *desk) sdkInit(args ...string) (setup toolcmd.ProgramSetup) {
	d.Helper()
	out := d.do(append([]string{"sdk", "init", "--json", "--http", d.address}, args...)...)
	if err := json.NewDecoder(strings.NewReader(out[strings.Index(out, "{"):])).Decode(&setup); err != nil {
		d.Fatal(out)
	}
	return setup
}

func TestSDKInitRegistersAProgramOnALocalNodeAndKeepsIt(t *testing.T) {
	d := newDesk(t)
	first := d.sdkInit("billing")
	identity := filepath.Join(filepath.Dir(first.Env["DELIBERD_CONFIG"]), "keys", first.Env["DELIBERD_AS"]+".json")
	before, err := os.ReadFile(identity)
	if err != nil || first.ID != "billing" || !strings.Contains(first.Console.URL, "/enrol/") {
		t.Fatal(first, err)
	}
	d.do("gate", "stop")
	second := d.sdkInit("billing", "--person", "lee", "--config", first.Env["DELIBERD_CONFIG"], "--as", "billing")
	third := d.sdkInit("shipping", "--config", first.Env["DELIBERD_CONFIG"], "--as", "billing")
	if after, _ := os.ReadFile(identity); string(after) != string(before) || second.Console.Principal != "lee" || third.Console.Principal != first.Console.Principal {
		t.Error(second, third)
	}
	list := strings.Join(strings.Fields(d.do("agent", "list", "--config", first.Env["DELIBERD_CONFIG"])), " ")
	for _, want := range []string{"billing agent", "shipping agent", "lee human"} {
		if !strings.Contains(list, want) {
			t.Errorf("no %q in %s", want, list)
		}
	}
}

func TestSDKInitSharesTheGatesIdentityOnceTheKeysAreOnlyInABrowser(t *testing.T) {
	d := newDesk(t)
	for _, step := range [][2]string{{"billing", "billing"}, {"billing", "billing"}, {"shipping", "gate"}, {"shipping", "gate"}} {
		if got := d.sdkInit(step[0], "--approver-key", "browser"); got.ID != step[1] {
			t.Errorf("%s acts as %s, want %s", step[0], got.ID, step[1])
		}
	}
	d.do("hook", "install", "codex")
}

func TestAfterHookInstallAProgramCanHaveANodeOfItsOwn(t *testing.T) {
	h := newHooked(t, "claude-code")
	own := filepath.Join(h.dir, ".local/share/deliberd/sdk-billing")
	t.Cleanup(func() { h.try("hook", "stop", "--config", filepath.Join(own, "deliberd.yaml")) })
	address := fmt.Sprint("127.0.0.1:", freeport.Find(t))
	for _, person := range []string{"lee", "kim"} {
		if got := h.sdkInit("billing", "--person", person, "--dir", own, "--http", address); got.ID != "billing" || got.Console.Principal != person {
			t.Errorf("for %s: %+v", person, got)
		}
	}
	for _, want := range []string{"stopped\n", "the local node is not running\n"} {
		if got := h.do("hook", "stop"); got != want {
			t.Errorf("hook stop prints %q, want %q", got, want)
		}
	}
}
