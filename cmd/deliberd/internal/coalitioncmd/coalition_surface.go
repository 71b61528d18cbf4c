package coalitioncmd

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/conformance"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
)

// testSurface runs the surface level: a program or the built-in renderer, on the host at --target or a temporary one.
func (a *app) testSurface(cmd *cobra.Command, o levelOptions, program []string) (target string, tests []conformance.Test, err error) {
	var cfg conformance.SurfaceConfig
	if len(program) > 0 {
		if _, err := exec.LookPath(program[0]); err != nil {
			return "", nil, cli.Usage("cannot run %s: %v", program[0], cli.RootCause(err))
		}
	}
	if o.target != "" {
		cfg, err = a.surfaceHost(cmd, o.target)
	} else {
		defer interrupt.CleansUp("stopping the test host")()
		var host *conformance.Host
		if host, err = conformance.StartHost(cmd.Context(), o.address); err != nil {
			return "", nil, err
		}
		defer host.Close()
		cfg, err = host.Surface()
	}
	if err != nil {
		return "", nil, err
	}
	target, cfg.Start, cfg.Patience = "the text surface built into deliberd", conformance.TextSurface, o.patience
	if len(program) > 0 {
		target, cfg.Start, cfg.Quiet = strings.Join(program, " "), a.startSurface(program), time.Second
	}
	tests, err = conformance.RunSurface(cmd.Context(), cfg)
	return target + cli.Yes(o.target != "", ", on "+o.target), tests, err
}

func (a *app) surfaceHost(cmd *cobra.Command, card string) (cfg conformance.SurfaceConfig, err error) {
	node, _, found := strings.Cut(card, "/.well-known/")
	if !found {
		return cfg, cli.Usage("--target is not the URL of a host's agent card, such as https://host.example/.well-known/agent-card.json")
	}
	if cfg.Token, err = a.AdminToken(cmd); err != nil {
		return cfg, err
	}
	cfg.Node = node
	cfg.Client, err = a.HTTP()
	return cfg, err
}

func (a *app) startSurface(program []string) func(context.Context, conformance.Screen) error {
	return func(ctx context.Context, s conformance.Screen) error {
		cmd := exec.CommandContext(ctx, program[0], program[1:]...)
		cmd.Env = append(os.Environ(), "COALITION_NODE="+s.Node, "COALITION_TOKEN="+s.Token)
		cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = s.Person, s.Shown, cli.Unescaped(a.Err), time.Second
		return cmd.Run()
	}
}
