package toolcmd

import (
	"cmp"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/gate/policy"
)

// execPolicy holds every command for one person. It names no domain, so it needs no grant.
const execPolicy = `server: commands
timeout: 10m
standing: false
` + starterSecrets + `rules:
  - {name: approval, tools: [shell], agora: {voters: [%q], approvals: 1}}
otherwise: deny
`

// withoutHook gives exec a policy where none is named and no hook was ever installed: the local
// node's person approves each command. A hook whose policy is elsewhere or has gone missing
// stays an error, because that may ask for more.
func (e *execution) withoutHook(cmd *cobra.Command) (err error) {
	if cmd.Flags().Changed("policy") || e.o.inCluster() || cli.Exists(e.o.Policy) || cli.Exists(logBeside(e.o.Policy)) {
		return nil
	}
	for _, agent := range clientconfig.Clients {
		if _, homeless := agent.HookPath(); homeless != nil {
			continue
		}
		const fix = "name the policy with --policy; `deliberd hook status` shows those of the hooks"
		if installed, err := agent.Installed(); err != nil {
			return cli.Advise(err, fix)
		} else if installed != nil {
			return &cli.UsageError{Message: fmt.Sprintf("the hook of %s is installed, and there is no %s", agent, e.o.Policy), Fix: fix}
		}
	}
	if !e.app.NamesCluster(e.o.key) {
		if err := e.foundNode(cmd); err != nil {
			return err
		}
	}
	if !e.app.Cfg.Autostart {
		return &cli.UsageError{Message: "no policy says who approves the command", Fix: "name one with --policy"}
	}
	person, err := e.app.localPerson()
	if err != nil {
		return err
	}
	dir := filepath.Dir(e.o.Policy)
	e.o.Policy, e.o.stateDir = filepath.Join(dir, "exec.yaml"), cmp.Or(e.o.stateDir, dir) // names the audit log
	e.o.parsed, err = policy.Parse(fmt.Appendf(nil, execPolicy, person))
	return err
}

// foundNode creates the local node as hook install does. A script gets none, because its log would
// show the only link, and because it has more likely lost its settings.
func (e *execution) foundNode(cmd *cobra.Command) error {
	if !e.app.Attended() {
		return &client.Error{
			Code:    client.CodeNoIdentity,
			Message: "no cluster is configured, and there is no local node",
			Fix: "run the command once in a terminal, or run `deliberd sdk init scripts --approver-key browser`, " +
				"to create a local node; or name a cluster with --node, --as and --policy",
		}
	}
	s := &setup{app: e.app, o: &GateOptions{}, keep: keptInBrowser}
	if err := s.choose(cmd); err != nil {
		return err
	}
	unlock, err := s.begin(cmd)
	if err != nil {
		return err
	}
	defer unlock()
	link, err := s.enrol(cmd, &policy.Policy{})
	if err != nil {
		return err
	}
	if err := s.finish(cmd, ""); err != nil {
		return err
	}
	cli.Facts(e.app.Err, "node", s.nodeText())
	s.printApproving(e.app.Err, link)
	fmt.Fprintln(e.app.Err)
	return e.app.loadGuard(cmd, &e.o)
}
