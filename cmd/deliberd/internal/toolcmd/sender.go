package toolcmd

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/localnode"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/service/outbox"
	"github.com/deliberd/deliberd/internal/sys/sleep"
)

const (
	gateLookInterval = 5 * time.Second // at which a gate looks for calls to send
	gateFlushTime    = 2 * time.Second // at a gate's end; MCP clients kill a server that takes much longer
)

// queueOf is the queue of an identity's calls in the audit log.
func (o *GateOptions) queueOf(me *client.Identity) outbox.Queue {
	audit, _ := filepath.Abs(o.auditPath()) // without a working directory, the log cannot be opened either
	return outbox.Queue{Audit: audit, Cluster: me.Cluster, Actor: me.ID}
}

// openQueue makes the queue that the gate of cfg will find, unless no call can be sent.
func (o *GateOptions) openQueue(cfg gate.Config) error {
	if cfg.DryRun || cfg.Client.Me().Cluster == "" || cfg.Updates == nil && cfg.Policy.Activity == activity.SendNothing {
		return nil
	}
	o.me = cfg.Client.Me()
	if !isLogFile(o.auditPath()) {
		return nil
	}
	return o.queueOf(o.me).Create()
}

// isLogFile reports whether an audit log can be read again. /dev/stderr may be a file, but another one for each process.
func isLogFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular() && !strings.HasPrefix(path, "/dev/std") && !strings.Contains(path, "/fd/")
}

// sender never starts the local node, and its background work ends when that stops.
func (a *app) sender(o *GateOptions, me *client.Identity) (outbox.Sender, error) {
	c, err := a.DialTo(a.Cfg.Node, true, client.As(me), client.Proven())
	return outbox.Sender{Queue: o.queueOf(me), Client: c, Paused: a.localNodeStopped}, err
}

func (a *app) localNodeStopped() bool { return a.Cfg.Autostart && !a.LocalNode().Running() }

// startSender starts `hook send` in a process of its own, if that is due. After a failure the calls
// stay in the queue, where `hook status` finds them.
func (a *app) startSender(o *GateOptions) {
	if o.me == nil || a.localNodeStopped() || !o.queueOf(o.me).Due() {
		return
	}
	here, _ := os.Getwd() // without one, no relative path leads anywhere
	args := []string{"hook", "send", "--background", "--config", os.DevNull}
	for _, flag := range [][2]string{
		{"--config", cli.Yes(cli.Exists(a.ConfigPath()), a.ConfigPath())}, {"--key", a.IdentityPath(a.Cfg.As)},
		{"--audit", o.auditPath()}, {"--cacert", a.authoritiesFrom(here)},
		{"--passphrase-file", cli.Yes(a.PassphraseFile != "-", a.PassphraseFile)},
	} {
		if flag[1] != "" {
			args = append(args, flag[0], absoluteFrom(here, flag[1]))
		}
	}
	env := append(withoutSettings(), "DELIBERD_NODE="+strings.Join(a.Cfg.Node, ",")) // an address may have a password
	if len(a.Cfg.Recoveries) > 0 {
		args = append(args, "--accept-recovery", strings.Join(a.Cfg.Recoveries, ","))
	}
	root := filepath.VolumeName(here) + string(filepath.Separator) // it must keep no directory busy
	_ = localnode.Command{Args: args, Env: env, Dir: root}.Detach()
}

// withoutSettings is the environment without the variables that are meant for the user's own commands.
func withoutSettings() []string {
	return slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "DELIBERD_") })
}

// sendMeanwhile sends a gate's calls while it serves. end sends the last ones, or leaves them to another process.
func (a *app) sendMeanwhile(ctx context.Context, o *GateOptions) (end func()) {
	if o.me == nil {
		return func() {}
	}
	s, err := a.sender(o, o.me)
	if err != nil { // the gate's own client has the same settings
		return func() {}
	}
	serving, stop := context.WithCancel(ctx)
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for sleep.For(serving, gateLookInterval) == nil {
			s.Run(serving)
		}
	}()
	return func() {
		stop()
		<-stopped
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), gateFlushTime)
		defer cancel()
		if s.Queue.Due() && !a.localNodeStopped() {
			_ = s.Flush(last) // the queue keeps the reason
		}
		a.startSender(o)
	}
}
