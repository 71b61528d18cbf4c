package decidecmd

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/agent"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/bounce/folder"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
)

// What the folder of a run in a cluster holds besides the files of a local one.
const (
	bounceProofFile   = "proof.json"
	bounceActionsFile = "actions.jsonl"
)

// clusterBounce follows a run in a cluster and writes its folder.
type clusterBounce struct {
	app    *app
	dir    string
	ask    bounceAgent
	stderr map[int]string // of this side's command, by call; it is never sent
}

// newCommand completes a command that follows the run named by its argument.
func (b *clusterBounce) newCommand(c *cobra.Command) *cobra.Command {
	c.Args = cli.Args("RUN")
	c.Flags().StringVar(&b.dir, "run-dir", "", "new or empty directory for the run's files (default runs/bounce-RUN-YOU)")
	return c
}

func (a *app) bounceJoin() *cobra.Command {
	b := &clusterBounce{app: a, stderr: map[int]string{}}
	var command, spec string
	var limit time.Duration
	c := b.newCommand(&cobra.Command{
		Use:   "join RUN",
		Short: "Take your turns in a cluster run with a model or a shell command",
		Long: `Take your turns in a cluster run with a model or a shell command, called as in
"bounce run", and sign each answer. If a node fails, the next one in --node is used.
If the model or command fails twice in one turn, or you interrupt it, the turn stays
open and you can join again.

When the run ends, its directory is written with a proof. The exit code is 0 if
the run converged or was adjudicated.`,
		Example: "  deliberd bounce join " + exampleRun + " --model llama3.2 --as ada",
		RunE: func(cmd *cobra.Command, given []string) (err error) {
			if (strings.TrimSpace(command) == "") == (spec == "") || limit <= 0 {
				return cli.Usage("bounce join needs either --model or --exec, and a positive --pass-timeout")
			}
			if b.ask = bounceShellAgent(command, limit); spec != "" {
				if b.ask, _, err = a.bounceModelAgent(spec, limit); err != nil {
					return err
				}
			}
			end, err := b.follow(cmd.Context(), agent.Bounce{Run: given[0], Answer: b.answer, Judged: b.report})
			return cmp.Or(err, bounceFailure(end.Outcome, end.Reason))
		},
	})
	c.Flags().StringVar(&command, "exec", "", "shell command that reads a prompt and prints the revised document")
	c.Flags().StringVar(&spec, "model", "", "language model that answers, as `NAME[@BASE_URL]`, instead of --exec")
	c.Flags().DurationVar(&limit, "pass-timeout", 10*time.Minute, "time limit for one answer")
	return c
}

func (a *app) bounceExport() *cobra.Command {
	b := &clusterBounce{app: a}
	return b.newCommand(&cobra.Command{
		Use:         "export RUN",
		Short:       "Wait for a cluster run to end, and write its directory with a proof",
		Example:     "  deliberd bounce export " + exampleRun + " --run-dir contract --as ada",
		Annotations: map[string]string{cli.MethodNote: string(bounce.QueryEntry)},
		RunE: func(cmd *cobra.Command, given []string) error {
			_, err := b.follow(cmd.Context(), agent.Bounce{Run: given[0], Judged: b.report})
			return err
		},
	})
}

func (b *clusterBounce) answer(ctx context.Context, run *bounce.Run) (string, error) {
	turn, _ := run.Turn()
	for attempt := 1; ; attempt++ {
		said := b.app.askBounceAgent(ctx, b.ask, run)
		if b.stderr[turn.Call] = said.stderr; said.failure == "" || ctx.Err() != nil {
			return said.output, ctx.Err()
		}
		if said.fatal != nil {
			return "", cli.Advise(said.fatal, "%s; then join again, since the turn is still open", b.app.DescribeTyped(said.fatal).Fix)
		}
		if attempt == 2 {
			return "", machine.Refuse(agent.CodeCommandFailed, "correct the command or model and join again; the turn is still open", "%s", said.failure)
		}
	}
}

func (b *clusterBounce) report(r bounce.Result) {
	b.app.bounceProgress("answer %d, signed by %s as %s", r.Call, r.Agent, r.Role)
	b.app.reportBounceResult(r)
}

// prepare finds mistakes before an agent is paid for or waited for.
func (b *clusterBounce) prepare(ctx context.Context, party agent.Bounce) error {
	ctx, cancel := context.WithTimeout(ctx, b.app.Timeout)
	defer cancel()
	v, err := client.Query(ctx, party.Client, bounce.QueryGet, bounce.GetParams{Run: party.Run})
	if err != nil {
		return err
	}
	me := party.Client.Me().ID
	if party.Answer != nil && !slices.Contains(v.Agents, me) {
		return machine.Refuse(machine.CodeNotAuthorized, "name one of them with --as, or watch with `deliberd bounce export`", "the run's agents are %s", strings.Join(v.Agents, " and "))
	}
	b.dir = cmp.Or(b.dir, filepath.Join("runs", "bounce-"+party.Run+"-"+url.QueryEscape(me)))
	if entries, _ := os.ReadDir(b.dir); len(entries) > 0 {
		return machine.Refuse(folder.CodeNotEmpty, "name a new or empty directory with --run-dir", "%s has files already", b.dir)
	}
	if v.Turn != nil {
		b.app.bounceProgress("waiting for %s", turnText(v.Status))
	}
	return nil
}

func (b *clusterBounce) follow(ctx context.Context, party agent.Bounce) (end bounce.Status, err error) {
	party.Log = b.app.Logger()
	if party.Client, err = b.app.DialTo(b.app.Cfg.Node, false, client.Proven(), client.WithPatience(b.app.Timeout)); err != nil {
		return end, err
	}
	if err := b.prepare(ctx, party); err != nil {
		return end, err
	}
	defer interrupt.CleansUp("stopping the agent")()
	h, err := party.Follow(ctx)
	if err != nil {
		return end, cmp.Or(ctx.Err(), err)
	}
	if err := writeBounceFolder(b.dir, h, b.stderr); err != nil {
		return end, err
	}
	return h.End, b.app.Show(struct {
		bounce.Status
		Folder string `json:"folder"`
	}{h.End, b.dir}, func(w io.Writer) { cli.Facts(w, append(bounceFacts(h.End), "directory", b.dir)...) })
}

// writeBounceFolder replays a history into a folder. It refuses with wrong_history
// unless the actions lead to the history's end.
func writeBounceFolder(dir string, h agent.BounceHistory, stderr map[int]string) error {
	replay, err := bounce.NewReplayOf(h.End, h.Actions[0])
	if err != nil {
		return err
	}
	files, err := folder.Create(dir, h.End.Run, replay.Run, time.UnixMilli(int64(h.Started)))
	if err != nil {
		return err
	}
	for _, action := range h.Actions[1:] {
		body, result, err := replay.Pass(action)
		if err == nil {
			err = files.Record(result, body.Output, stderr[result.Call])
		}
		if err != nil {
			return err
		}
	}
	if err := replay.End(h.End); err != nil {
		return err
	}
	return cmp.Or(disk.Replace(filepath.Join(dir, bounceActionsFile), append(bytes.Join(h.Actions, []byte("\n")), '\n')),
		disk.Replace(filepath.Join(dir, bounceProofFile), h.Proof.Encode()),
		files.Finish(time.UnixMilli(int64(h.Ended))))
}
