package toolcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/localnode"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/service/outbox"
)

// Sending is what hook send leaves in an audit log's queues.
type Sending struct {
	Audit string `json:"audit"`
	outbox.Status
	Others []outbox.Status `json:"others,omitempty"` // of other identities or clusters, if they have unsent calls
}

func (a *app) hookSend() *cobra.Command {
	o, background := &GateOptions{}, false
	cmd := &cobra.Command{
		Use:   "send",
		Short: "Send the calls in an audit log that the cluster's activity log does not have yet",
		Long: `Send the calls in an audit log that the cluster's activity log does not have yet.

Hooks, gates and exec do this in the background. Run it with the flags of "deliberd exec"
as the last step of a CI job, whose end would kill that work. It fails if calls remain,
unless the cluster is too old to keep activity. It does not start a local node.`,
		Example:           "  deliberd hook send\n  deliberd hook send --policy deploy.yaml --as ci",
		Args:              cli.Args(),
		Annotations:       map[string]string{cli.MethodNote: string(activity.KindLog)},
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error { return a.loadGuard(cmd, o) },
		RunE: func(cmd *cobra.Command, _ []string) error {
			s, err := a.senderOf(o)
			if err != nil {
				return err
			}
			if background {
				s.Run(cmd.Context())
				return nil
			}
			return a.showSending(a.flush(cmd.Context(), o, s))
		},
	}
	o.hookFlags(cmd)
	cmd.Flags().BoolVar(&background, "background", false, "send each batch when it is due, and print nothing, as the process that a hook starts does")
	return cmd
}

func (a *app) senderOf(o *GateOptions) (_ outbox.Sender, err error) {
	if err := a.openCache(o); err != nil {
		return outbox.Sender{}, err
	}
	a.Cfg.As = cmp.Or(o.key, a.Cfg.As)
	if o.me, err = a.Me(); err != nil {
		return outbox.Sender{}, err
	}
	return a.sender(o, o.me)
}

// flush sends what it can within --timeout, and starts a sender for the rest.
func (a *app) flush(ctx context.Context, o *GateOptions, s outbox.Sender) Sending {
	ctx, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	var failed error = &client.Error{
		Code: client.CodeUnreachable, Message: "the local node is stopped", Fix: "`deliberd activity` starts it, and sends them",
	}
	if !a.localNodeStopped() {
		failed = s.Flush(ctx)
	}
	status, err := s.Queue.Status()
	if err = cmp.Or(err, a.checkQueue(ctx, o, s.Queue)); err != nil {
		status.Trouble = cli.Describe(err)
	} else if status.Unsent > 0 && failed != nil && (ctx.Err() == nil || status.Trouble == nil) {
		status.Trouble = cli.Describe(failed)
	}
	out := Sending{Audit: s.Queue.Audit, Status: status}
	for _, q := range s.Queue.Others() {
		if other, err := q.Status(); err == nil && other.Unsent > 0 {
			out.Others = append(out.Others, other)
		}
	}
	a.startSender(o)
	return out
}

// checkQueue says why the calls in an existing audit log are not queued, if the policy wants them to be.
func (a *app) checkQueue(ctx context.Context, o *GateOptions, q outbox.Queue) error {
	if q.Exists() || !isLogFile(q.Audit) {
		return nil
	}
	if p, err := a.policyOf(ctx, o); err != nil || p.Activity == activity.SendNothing {
		return nil // hook check reports the policy
	}
	if err := q.Create(); err != nil {
		return cli.Advise(err, "make the audit log's directory writable, or name another log with --audit")
	}
	return nil
}

// remarks says in sentences what is not in the cluster, and why.
func (s Sending) remarks() (remarks []string) {
	why := "they are being sent"
	if s.Trouble != nil {
		why = s.Trouble.Message + "; " + s.Trouble.Fix
	}
	if s.Unsent > 0 || s.Trouble != nil {
		remarks = append(remarks, cli.Counted(s.Unsent, "call")+" not sent: "+why)
	}
	if s.Lost > 0 {
		remarks = append(remarks, cli.Counted(s.Lost, "call")+" lost: the audit log was cut, rotated or deleted before sending")
	}
	for _, other := range s.Others {
		remarks = append(remarks, fmt.Sprintf("%s not sent: only %s of the cluster %.16s… can, with `deliberd hook send --as FILE --audit %s`",
			cli.Counted(other.Unsent, "call"), other.Actor, other.Cluster, s.Audit))
	}
	return remarks
}

func (a *app) showSending(s Sending) error {
	err := a.Show(s, func(w io.Writer) {
		facts := []string{"audit log", s.Audit}
		if s.Unsent == 0 && s.Trouble == nil {
			facts = append(facts, "activity", "all calls are sent"+cli.Yes(s.Waiting > 0, ", except those that wait for a decision"))
		}
		for _, remark := range s.remarks() {
			facts = append(facts, "activity", remark)
		}
		cli.Facts(w, facts...)
	})
	if err == nil && s.Trouble != nil {
		return s.Trouble
	}
	return err
}

// sendTime bounds the sending that another command does in passing.
const sendTime = 10 * time.Second

// sendWith runs hook send with a hook's flags and without this command's settings. It returns nil if that cannot run.
func sendWith(ctx context.Context, flags []string) *Sending {
	args := slices.Concat([]string{"hook", "send", "--json", "--timeout", sendTime.String()}, flags)
	cmd, err := localnode.Command{Args: args, Env: withoutSettings()}.Cmd(ctx)
	if err != nil {
		return nil
	}
	var s Sending
	if out, _ := cmd.Output(); json.Unmarshal(out, &s) != nil { // a failure to send is in the result
		return nil
	}
	return &s
}

// flagsOf returns what follows "run AGENT --wait TIME" in an installed hook.
func flagsOf(hook clientconfig.Hook) []string { return hook[min(6, len(hook)):] }

// InstalledFlags lists the different flags of the installed hooks.
func InstalledFlags() (all [][]string) {
	for _, agent := range clientconfig.Clients {
		hook, _ := agent.Installed() // hook status reports settings that cannot be read
		flags := flagsOf(hook)
		if len(flags) > 0 && !slices.ContainsFunc(all, func(seen []string) bool { return slices.Equal(seen, flags) }) {
			all = append(all, flags)
		}
	}
	return all
}

// SendAll sends the calls of the installed hooks, and of the local node's gates. It warns of those that remain.
func SendAll(ctx context.Context, shared *cli.App) {
	var sent []string
	send := func(flags []string) {
		if s := sendWith(ctx, flags); s != nil {
			if sent = append(sent, s.Audit); s.Trouble != nil {
				shared.Warn("on this machine, " + s.remarks()[0])
			}
		}
	}
	for _, flags := range InstalledFlags() {
		send(flags)
	}
	if !shared.Cfg.Autostart {
		return
	}
	config, _ := filepath.Abs(shared.ConfigPath()) // it has been read
	policies := filepath.Join(filepath.Dir(config), "policies")
	_ = filepath.WalkDir(policies, func(path string, _ fs.DirEntry, _ error) error { // without them, nothing is unsent
		if audit, isQueue := outbox.AuditOf(path); isQueue && !slices.Contains(sent, audit) {
			send([]string{"--config", config, "--audit", audit})
		}
		return nil
	})
}
