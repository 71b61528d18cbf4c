package main

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/localnode"
	"github.com/deliberd/deliberd/internal/sys/freeport"
)

func TestTheCommandsOfTheGateReferenceWork(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	t.Cleanup(func() { // also if a command fails
		_, _ = localnode.Node{Config: filepath.Join(data, "deliberd/gate/deliberd.yaml")}.Stop(context.Background())
	})
	out := followWith(t, []string{"XDG_DATA_HOME=" + data, "USER=sam", fmt.Sprint("DELIBERD_HTTP=127.0.0.1:", freeport.Find(t))}, "docs/reference/gate.md")
	for _, want := range []string{"/#/enrol/", `text: "water the plants"`, "approved by sam", "wrote todo"} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}

func TestAGateThatCannotStartSaysWhy(t *testing.T) {
	s := newShell(t)
	s.write("gate.yaml", "{server: files, otherwise: deny}")
	for line, want := range map[string]string{
		"gate":                                       "needs one MCP server",
		"gate --url http://a -- b":                   "needs one MCP server",
		"gate chek -- b":                             "did you mean `deliberd gate check`?",
		"gate --header a:b -- b":                     "goes with --url",
		"gate --dry-run --url a":                     "no http or https URL",
		"gate --dry-run --url http://a --header b":   "Name: value",
		"gate --policy none.yaml -- b":               "cannot read none.yaml",
		"gate --key nobody -- b":                     "nobody.json",
		"gate -- b":                                  "(no_identity)",
		"gate --dry-run --audit none/audit -- b":     "(audit_failed)",
		"gate check -- ./none":                       "cannot start ./none",
		"gate check --url http://127.0.0.1:1":        "(server_gone)",
		"gate call a rubbish --url http://127.0.0.1": "not valid JSON",
	} {
		if code, out, errs := s.run(strings.Fields(line)...); code == cli.ExitDone || out != "" || !strings.Contains(errs, want) {
			t.Errorf("%s: exit %d\n%s%s", line, code, out, errs)
		}
	}
}
