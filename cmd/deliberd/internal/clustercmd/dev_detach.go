package clustercmd

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/localnode"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/machine"
)

// codeDevRunning is the refusal to start a development cluster in a directory where one runs.
const codeDevRunning = "dev_cluster_running"

// devProcess is the process of the development cluster in a directory. The prefix keeps it
// apart from the local node of the gate and the hook.
func devProcess(dir string) localnode.Process { return localnode.Process{Dir: dir, Prefix: "dev-"} }

func devRunning(dir string) error {
	return machine.Refuse(codeDevRunning, "use it, or stop it first with `deliberd dev stop --dir "+agentcall.Quote(dir)+"`",
		"a development cluster already runs in %s", dir)
}

// devClaim marks this process as the one that runs the cluster of a directory.
func devClaim(ctx context.Context, dir string) (release func(), err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("create the cluster's directory: %w", err)
	}
	release, err = devProcess(dir).Claim(ctx)
	if errors.Is(err, localnode.ErrRunning) {
		return nil, devRunning(dir)
	}
	return release, err
}

// devDetach starts the cluster in a process of its own, and prints what that process reports.
// It sets no time limit, because that process exits if a step of its start exceeds --timeout.
func (a *app) devDetach(ctx context.Context, o devOptions) error {
	if err := os.MkdirAll(o.dir, 0o700); err != nil {
		return fmt.Errorf("create the cluster's directory: %w", err)
	}
	process := devProcess(o.dir)
	started, err := process.Start(ctx, localnode.Command{Args: a.devArguments(o)})
	if exit, ok := errors.AsType[*localnode.ExitError](err); ok {
		return devFailure(exit, process.Log())
	}
	if err != nil && ctx.Err() != nil {
		return &client.Error{Code: "interrupted", Message: "the command was interrupted, but the cluster may still start",
			Fix: "stop it with `deliberd dev stop --dir " + agentcall.Quote(o.dir) + "`"}
	}
	if err != nil {
		return err
	}
	if !started && (o.demo || o.testKit || o.byzantine != "") { // these take effect only at the start
		return devRunning(o.dir)
	}
	var answer devDescription
	if err := devRequest(ctx, o.dir, "/describe", &answer); err != nil {
		return err
	}
	info := answer.Info
	info.Log, info.Unchanged = process.Log(), !started
	if !started {
		info.Demo, answer.Story = nil, ""
		a.NoteUnchanged("a development cluster already runs in %s", o.dir)
	}
	return a.Show(info, func(w io.Writer) {
		if o.testKit {
			printTestKit(w, info.Nodes[0].HTTP)
		}
		printDevNodes(w, info.Nodes)
		fmt.Fprint(w, answer.Story)
		a.printDevUse(w, info, o.dir)
		fmt.Fprintf(w, "it runs in the background, and logs to %s; stop it with:\n  deliberd dev stop --dir %s\n",
			info.Log, agentcall.Quote(o.dir))
	})
}

// devArguments is the command line of the detached process. With --json, its log holds no
// sign-in link, and holds an error in a form that can be passed on whole.
func (a *app) devArguments(o devOptions) []string {
	return []string{
		"dev", "--json", "--dir=" + o.dir, "--nodes=" + strconv.Itoa(o.nodes), "--http=" + o.http,
		"--demo=" + strconv.FormatBool(o.demo), "--a2a-tck=" + strconv.FormatBool(o.testKit), "--byzantine=" + o.byzantine,
		"--config=" + a.Config, "--timeout=" + a.Timeout.String(),
	}
}

// devFailure is the error with which the detached process has exited.
func devFailure(exit *localnode.ExitError, log string) error {
	for _, line := range slices.Backward(bytes.Split(exit.Output, []byte("\n"))) {
		var printed struct{ Error *client.Error }
		if json.Unmarshal(line, &printed) == nil && printed.Error != nil {
			return printed.Error
		}
	}
	return cli.Advise(errors.New("the cluster's process exited before it was ready"), "read %s", log)
}

func (a *app) devStopCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "stop",
		Short: "Stop a development cluster, and keep its data",
		Long: `Stop the development cluster that runs in a directory, and return once it has stopped.
Its data is kept. If it has stopped already, the command succeeds and changes nothing.

Without --dir, the command stops the development cluster that the configuration
(--config, DELIBERD_CONFIG or ./deliberd.yaml) belongs to, or else the one in
` + cli.DevDir + `. It fails if the directory holds no development cluster.`,
		Example: "  deliberd dev stop --dir lab",
		Args:    cli.Args(),

		PersistentPreRunE: cli.WithoutSettings,
		RunE: func(cmd *cobra.Command, _ []string) error {
			dir, err := a.devDirToStop(dir)
			if err != nil {
				return err
			}
			stopped, err := a.devStop(cmd.Context(), dir)
			if err != nil {
				return err
			}
			return a.Show(map[string]bool{"stopped": stopped}, func(w io.Writer) {
				if stopped {
					fmt.Fprintf(w, "stopped; the data stays in %s\n", dir)
				} else {
					fmt.Fprintf(w, "no development cluster runs in %s\n", dir)
				}
			})
		},
	}
	cmd.Flags().StringVar(&dir, "dir", "", "data directory of the development cluster (default: that of the configuration, or "+cli.DevDir+")")
	return cmd
}

// devDirToStop returns the directory that --dir names, or else the one that the user works with.
func (a *app) devDirToStop(named string) (string, error) {
	dirs := []string{named}
	if named == "" {
		dirs = []string{filepath.Dir(a.ConfigPath()), cli.DevDir}
	}
	if i := slices.IndexFunc(dirs, holdsDevCluster); i >= 0 {
		return dirs[i], nil
	}
	return "", machine.Refuse(codeNoDevCluster, "name with --dir the directory that `deliberd dev` was started with",
		"there is no development cluster in %s", strings.Join(dirs, " or in "))
}

// holdsDevCluster recognizes a cluster by its lock, which it has from the start. One of release
// 0.4.0 or earlier has no lock, and is recognized by its data.
func holdsDevCluster(dir string) bool {
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil || errors.Is(err, os.ErrPermission) // stopping reports that better
	}
	return has("dev-node.lock") || has("cluster.json") && has("node1")
}

// devStop asks through the cluster's socket. A signal could reach another process, such as
// when the recorded ID is a container's, and on Windows it would not let the nodes close.
func (a *app) devStop(ctx context.Context, dir string) (stopped bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	stopped, err = devProcess(dir).Stop(ctx, func() (bool, error) {
		return devRequest(ctx, dir, "/stop", new(devState)) == nil, nil // a cluster that is starting does not listen yet
	})
	if errors.Is(err, context.DeadlineExceeded) {
		return false, cli.Advise(err, "run the command again with a longer --timeout")
	}
	return stopped, err
}
