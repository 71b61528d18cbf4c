package decidecmd

// The command that a git server runs for each push. Whoever pushes reads what it prints.

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/gitserver"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

// longestArgument is below the 128 KiB that Linux allows.
const longestArgument = 100 << 10

// reception is one run of proof pre-receive.
type reception struct {
	app       *app
	server    *gitserver.Server
	push      *gitserver.Push
	client    *client.Client
	approvals uint64
}

func (a *app) proofPreReceive() *cobra.Command {
	r := &reception{app: a}
	cmd := &cobra.Command{
		Use:   "pre-receive",
		Short: "Take a push only with an approval, as a git server's pre-receive hook",
		Long: `Read a push as git gives it to a pre-receive hook. If it changes a protected ref, use up
the approval of exactly those updates, or else fail and print how to ask for one.

The repository's settings deliberd.repository, deliberd.rule and deliberd.protect say what
needs whose approval. "deliberd help protect-branch" sets them up.`,
		Example:     "  deliberd proof pre-receive --config deliberd/deliberd.yaml",
		Args:        cli.Args(),
		Annotations: map[string]string{cli.MethodNote: string(takeover.KindRedeem)},
		// Other refs can be pushed whatever has become of the configuration.
		PersistentPreRunE: cli.WithoutSettings,
		RunE:              func(cmd *cobra.Command, _ []string) error { return r.run(cmd) },
	}
	cmd.Flags().StringVar(&a.Flags.Keys, "keys", "", "also require signatures with the keys in this file, as \"proof verify\" does")
	cmd.Flags().Uint64Var(&r.approvals, "approvals", 0, "with --keys, the number of those signatures")
	return cmd
}

func (r *reception) run(cmd *cobra.Command) (err error) {
	if r.server, err = gitserver.Open(cmd.Context()); err != nil {
		return err
	}
	if r.push, err = r.server.Read(cmd.Context(), r.app.In); r.push == nil {
		return err
	}
	if err := r.prepare(cmd); err != nil {
		return err
	}
	record, err := r.server.NewRecord()
	if err != nil {
		return err
	}
	defer record.Discard()

	ctx, cancel := context.WithTimeout(cmd.Context(), r.app.Timeout)
	defer cancel()
	approved, err := r.approval(ctx)
	if err == nil {
		err = r.keep(cmd.Context(), record, approved)
	}
	if err != nil {
		return r.refuse(err)
	}
	return r.app.Show(map[string]string{"subject": approved.round}, func(w io.Writer) {
		fmt.Fprintln(w, "approved in", cli.Visible(approved.round))
	})
}

// prepare finds the mistakes of a setup before they can cost an approval.
func (r *reception) prepare(cmd *cobra.Command) (err error) {
	if round := r.push.Round; round != "" && !strings.Contains(round, "/") {
		return &cli.UsageError{Message: "the round lacks its proposer", Fix: "push with -o approval=PROPOSER/" + round}
	}
	if err := r.app.Load(cmd); err != nil {
		return err
	}
	if cmd.Flags().Changed("keys") != (r.approvals > 0) {
		return cli.Usage("--keys and --approvals need each other")
	}
	if r.server.Expected.Approvals = r.approvals; r.approvals > 0 {
		if r.server.Expected.Keys, err = r.app.readKeys(r.app.Flags.Keys); err != nil {
			return err
		}
	}
	if _, err := r.app.ReadVoters(gitserver.GenesisFile); err != nil {
		return err
	}
	r.client, err = r.app.DialTo(r.app.Cfg.Node, false, client.Proven())
	return err
}

func (r *reception) keep(ctx context.Context, record *gitserver.Record, a approvedPush) error {
	files := map[string][]byte{"action.json": a.action, "proof.json": a.proof.Encode()}
	err := record.Keep(ctx, a.round, files)
	if a.used.Server != "" && err != nil { // one command line can push twice, and the cluster counts each use
		err = record.Keep(ctx, a.round+" "+a.used.SHA256, files)
	}
	if err != nil {
		return err
	}
	if err := record.RenewVoters(a.proof.Encode()); err != nil {
		r.app.Warn(fmt.Sprintf("the server cannot renew %s: %v", gitserver.VotersFile, err))
	}
	return nil
}

// refuse prints an error, and the command that asks for the approval.
func (r *reception) refuse(err error) error {
	switch cli.Describe(err).Code {
	case gitserver.CodeNotRecorded:
		return err
	case approval.CodeEmergency:
		err = cli.Advise(err, "this server takes an emergency only if its administrator sets deliberd.emergency")
	}
	code := r.app.Fail(err)
	if !r.app.JSONErrors() {
		fmt.Fprintf(r.app.Err, "This push needs an approval.\n%s\n", r.howToAsk())
	}
	return cli.Exit(code)
}

func (r *reception) howToAsk() string {
	push, domain := r.push.Sorted(), strings.TrimSuffix(r.server.Expected.Rule, ".*")
	ask := "deliberd agora propose --domain " + agentcall.Quote(domain) + " --approvals 1 --deadline 24h"
	const first = "If your policy names this server, put `deliberd exec --` before your git push, " +
		"and the approvers see the commits. An agent with the hook runs a plain git push in its shell.\n" +
		"If the server finds no such approval, add this remote's address to the server's urls in the policy.\n" +
		"Otherwise ask with:\n"
	const then = "Once it is approved, push again without an option."
	push.Server = r.client.Me().ID
	text, _ := json.Marshal(push) // of strings
	action := "'" + strings.ReplaceAll(string(text), "'", `\u0027`) + "'"
	if len(action) > longestArgument { // a shell's own printf has no such limit
		return first + "printf %s " + action + " | " + ask + " --action @-\n" + then
	}
	return first + ask + " --action " + action + "\n" + then
}
