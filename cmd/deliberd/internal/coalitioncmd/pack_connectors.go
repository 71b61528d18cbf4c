package coalitioncmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/rules/pack"
)

// Connector is a pack's program as the operator would start it.
type Connector struct {
	Name        string   `json:"name"`
	Directory   string   `json:"directory"`
	Command     []string `json:"command"` // with the invitation as its last argument, once there is one
	Participant string   `json:"participant,omitempty"`
}

// connecting is one run of pack connectors.
type connecting struct {
	coalition, image, engine string
	only, roles              []string
	run                      bool
}

func (a *app) packConnectors() *cobra.Command {
	var o connecting
	cmd := &cobra.Command{
		Use:   "connectors DIRECTORY",
		Short: "List a pack's connectors, invite them to a Coalition, or run them in containers",
		Long: `List the connectors of a pack: programs that join a Coalition as businesses. A node
never runs them.

With --coalition, each gets a one-use invitation as its last argument, and its
command is printed for you to review and run. With --run and --image, each runs in a
read-only container without privileges that sees only its own directory. The
container shares the host's network, so that it can reach the node.`,
		Example: `  deliberd pack connectors workshop
  deliberd pack connectors workshop --coalition 01JD0000000000000000000000 --run --image python:3`,
		Args: cli.Args("DIRECTORY"),
		RunE: func(cmd *cobra.Command, given []string) error {
			p, err := a.loadPack(given[0])
			if err != nil {
				return err
			}
			all, err := o.connectors(given[0], p.Connectors)
			if err == nil && o.coalition != "" {
				err = a.Operator(cmd, func(ctx context.Context, operator *member.Operator) error {
					return o.invite(ctx, operator, p.Pack, all)
				})
			}
			if err != nil {
				return err
			}
			if o.run {
				return a.runConnectors(cmd.Context(), o, all)
			}
			return a.Show(map[string]any{"connectors": all}, func(w io.Writer) { printConnectors(w, all) })
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.coalition, "coalition", "", "Coalition to invite the connectors to; it must be bound to the pack")
	f.StringSliceVar(&o.only, "connector", nil, "only these connectors (default: all)")
	f.StringSliceVar(&o.roles, "role", nil, "roles that they may take (default: those that may neither charter nor decide)")
	f.BoolVar(&o.run, "run", false, "run the connectors in containers until they exit")
	f.StringVar(&o.image, "image", "", "container image for --run")
	f.StringVar(&o.engine, "engine", "docker", "container engine for --run, such as docker or podman")
	return cli.AdminFlag(cmd)
}

// connectors selects the pack's connectors, and checks all that --run needs before an invitation is spent.
func (o connecting) connectors(dir string, declared []pack.Connector) ([]Connector, error) {
	for _, name := range o.only {
		if !slices.ContainsFunc(declared, func(c pack.Connector) bool { return c.Name == name }) {
			return nil, &cli.UsageError{Message: fmt.Sprintf("the pack has no connector %q", name), Fix: "leave out --connector to list them"}
		}
	}
	if o.run && (o.coalition == "" || o.image == "" || o.image[0] == '-') {
		return nil, cli.Usage("--run needs --coalition and --image")
	}
	if _, err := exec.LookPath(o.engine); o.run && err != nil {
		return nil, &cli.UsageError{Message: "the container engine " + o.engine + " is not installed", Fix: "name another with --engine, or leave out --run to print the commands"}
	}
	dir, err := filepath.Abs(dir)
	all := []Connector{}
	for _, c := range declared {
		if len(o.only) > 0 && !slices.Contains(o.only, c.Name) {
			continue
		}
		own := filepath.Join(dir, "connectors", c.Name)
		if info, err := os.Lstat(own); o.run && (err != nil || !info.IsDir()) {
			return nil, &cli.UsageError{Message: own + " is not a directory", Fix: "put the connector's files there, or choose others with --connector"}
		}
		all = append(all, Connector{Name: c.Name, Directory: own, Command: slices.Clone(c.Command)})
	}
	return all, err
}

func (o connecting) invite(ctx context.Context, operator *member.Operator, p *pack.Pack, all []Connector) error {
	for i, c := range all {
		made, err := operator.EnrollConnector(ctx, o.coalition, *p.Ref(), c.Name, o.roles...)
		if err != nil {
			return err
		}
		for _, invitation := range made.Invitations {
			all[i].Command, all[i].Participant = append(c.Command, invitation.Link), invitation.Participant
		}
	}
	return nil
}

func printConnectors(w io.Writer, all []Connector) {
	if len(all) == 0 {
		fmt.Fprintln(w, "the pack has no connectors")
	}
	for _, c := range all {
		var words []string
		for _, word := range c.Command {
			words = append(words, shellWord(word))
		}
		fmt.Fprintf(w, "# %s%s\n(cd %s && env -i PATH=\"$PATH\" %s%s)\n", c.Name, cli.Yes(c.Participant != "", " joins as "+c.Participant),
			shellWord(c.Directory), strings.Join(words, " "), cli.Yes(c.Participant == "", " INVITATION"))
	}
}

var plainWord = lazyregexp.New(`^[A-Za-z0-9_./:@+-]+$`)

// shellWord quotes a word for a POSIX shell, on one line and without control characters.
func shellWord(word string) string {
	if plainWord.MatchString(word) {
		return word
	}
	return "'" + strings.NewReplacer("'", `'\''`, "\n", "\ufffd").Replace(word) + "'"
}

// runConnectors waits for all of them. An interrupt is passed on, so that the engine stops its container.
func (a *app) runConnectors(ctx context.Context, o connecting, all []Connector) error {
	defer interrupt.CleansUp("stopping the connectors")()
	failed := make([]error, len(all))
	output := &oneAtATime{to: a.Err}
	var running sync.WaitGroup
	for i, c := range all {
		child := exec.CommandContext(ctx, o.engine, append([]string{
			"run", "--rm", "--init", "--read-only", "--cap-drop=ALL", "--security-opt=no-new-privileges", "--user=65534:65534", "--pids-limit=256", "--memory=512m",
			"--network=host", "--tmpfs=/tmp", "--volume=" + c.Directory + ":/connector:ro", "--workdir=/connector", o.image,
		}, c.Command...)...)
		child.Stdout, child.Stderr = output, output
		child.Cancel, child.WaitDelay = func() error { return child.Process.Signal(os.Interrupt) }, 10*time.Second
		running.Go(func() {
			if err := child.Run(); err != nil && ctx.Err() == nil {
				failed[i] = cli.Advise(fmt.Errorf("the connector %s failed: %w", c.Name, err), "read its output above; running it again issues a new invitation")
			}
		})
	}
	running.Wait()
	return errors.Join(failed...)
}

// oneAtATime passes on the output of several programs, one write after the other.
type oneAtATime struct {
	mu sync.Mutex
	to io.Writer
}

func (o *oneAtATime) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.to.Write(p)
}
