//go:build unix

package toolcmd

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/internal/testkit/gittree"
)

func TestAHookIsSavedIfItsBackstopCannotBe(t *testing.T) {
	home := gittree.New(t)
	t.Setenv("CODEX_HOME", home.Path(".codex"))
	t.Setenv("GEMINI_CLI_HOME", home.Path("."))
	home.Write(".codex/config.toml", "x = [")
	home.Write(".gemini/.env/pyvenv.cfg", "")
	for _, agent := range []clientconfig.Client{clientconfig.Codex, clientconfig.Gemini} {
		for _, hook := range []clientconfig.Hook{{"deliberd", "hook", "run", string(agent), "--wait", "1m"}, nil} {
			var warnings strings.Builder
			a := &app{new(cli.App)}
			a.Err = &warnings
			_, err := a.saveHook(new(GateOptions), agent, hook, "")
			got, _ := agent.Installed()
			if err != nil || len(got) != len(hook) || !strings.Contains(warnings.String(), "backstop") {
				t.Errorf("%s has %q, want %q with a warning (%v, %q)", agent, got, hook, err, &warnings)
			}
		}
	}
}
