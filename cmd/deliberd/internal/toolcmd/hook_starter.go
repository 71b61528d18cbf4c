package toolcmd

import (
	"context"
	_ "embed" // the starting policies
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/service/policycache"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/input"
)

// The values of --hold, which name the hook's starting policies.
const (
	holdRisky = "risky"
	holdAll   = "all"
	holdTeam  = "team" // can be tried and printed; agent invite puts it into the cluster
)

var (
	//go:embed hook_policy.yaml
	hookPolicy string
	//go:embed hook_policy_risky.yaml
	riskyPolicy string
)

const (
	holdChoices = `  risky  holds what publishes, deploys, spends, reaches secrets or destroys work, and
         leaves the rest to the agent's own sandbox and prompts. It is a list, which guards
         against mistakes and not against an agent that hides what it does.
  all    passes reading and edits within the repository, and holds the rest.
`
	riskyLimit = "The policy risky is a list, which guards against mistakes and not against an agent that hides what it does."
	replayHint = "`deliberd hook replay` shows how often a policy would have asked in your recorded sessions."
)

// startingPolicy returns the text of the hook's starting policy with this name.
func startingPolicy(hold string) (string, error) {
	text, known := map[string]string{holdRisky: riskyPolicy, holdAll: hookPolicy}[hold]
	if !known {
		return "", cli.Usage("--hold is %q, not risky or all", hold)
	}
	return strings.Replace(text, "SECRETS\n", starterSecrets, 1), nil
}

// sharedRule gives what moves a shared ref to the domain that is filled in.
const sharedRule = `  - name: pushes
    reason: this can move a shared branch or a tag
    tools: ["*"]
    does: [shared]
    standing: false
    agora: {domain: %s}

`

// TeamPolicy is the starting policy risky for a team. The rule of the domain push decides on shared refs,
// and that of agents on all else that the policy holds.
func TeamPolicy(agents, push string) string {
	const ownersRule = "  - name: deliberd\n" // the first that holds a command, and would let the owner pass a push
	text, _ := startingPolicy(holdRisky)      // that name is known
	return strings.NewReplacer(
		"acp: &person {domain: tools.coding-agents, human: true, classification: 1}", "agora: &owner {domain: "+agents+"}",
		"acp: *person", "agora: *owner",
		"It is read at each call.", "Laptops fetch each version.",
		"run `deliberd hook install` again", "everybody runs `deliberd hook install` again",
		ownersRule, fmt.Sprintf(sharedRule, push)+ownersRule,
	).Replace(text)
}

// holdIn names the starting policy that a file is. It is "" for any other file.
func holdIn(path string) string {
	file, err := input.Read(path, policy.MaxBytes)
	if err != nil {
		return ""
	}
	// The files that release 0.6.0 has written differ only in this comment.
	stored := strings.Replace(string(file.Text), "; with this key, a hook of deliberd 0.5.0 blocks all calls", "", 1)
	for _, hold := range []string{holdRisky, holdAll} {
		if text, _ := startingPolicy(hold); stored == text {
			return hold
		}
	}
	return ""
}

// holdFlag declares --hold.
func (o *GateOptions) holdFlag(cmd *cobra.Command, usage string, more ...string) {
	cmd.Flags().StringVar(&o.hold, "hold", "", usage)
	flags.Keywords(cmd.Flags(), "hold", append([]string{holdRisky, holdAll}, more...)...)
}

// startingText is the policy that --hold names. A team's has the domains of the team that this account has joined.
func (o *GateOptions) startingText() (string, error) {
	if o.hold != holdTeam {
		return startingPolicy(o.hold)
	}
	agents := "team.agents"
	if name, err := policycache.ParseName(o.Policy); o.inCluster() && err == nil {
		agents = name.Domain
	}
	return TeamPolicy(agents, agents[:strings.LastIndexByte(agents, '.')+1]+"push"), nil
}

// tryStarting makes the starting policy that --hold names, if any, stand in for the policy file.
func (o *GateOptions) tryStarting(cmd *cobra.Command) error {
	switch {
	case !cmd.Flags().Changed("hold"):
		return nil
	case cmd.Flags().Changed("policy"):
		return &cli.UsageError{Message: "--hold and --policy each name a policy", Fix: "leave out one of them"}
	}
	return o.parseStarting()
}

func (o *GateOptions) parseStarting() error {
	text, err := o.startingText()
	if err == nil {
		o.parsed, err = policy.Parse([]byte(text))
	}
	return err
}

func (a *app) showStarting(o *GateOptions) error {
	text, err := o.startingText()
	if err != nil {
		return err
	}
	return a.Show(map[string]string{"hold": o.hold, "text": text}, func(w io.Writer) { fmt.Fprint(w, text) })
}

// policyChange is what hook install does with the policy file.
type policyChange int

const (
	keepPolicy policyChange = iota
	createPolicy
	replacePolicy
)

// planPolicy settles which policy will be in force, and changes no file.
func (s *setup) planPolicy(cmd *cobra.Command) (change policyChange, err error) {
	ctx, given := cmd.Context(), cmd.Flags().Changed("hold")
	if _, err := startingPolicy(s.o.hold); given && err != nil {
		return keepPolicy, err
	}
	switch now := holdIn(s.o.Policy); {
	case !cli.Exists(s.o.Policy):
		if change = createPolicy; !given {
			s.o.hold, err = s.askHold(ctx)
		}
	case !given || now == s.o.hold:
		s.o.hold = now
		return keepPolicy, nil
	case now == "":
		change, err = replacePolicy, s.askToReplace(ctx)
	default:
		change = replacePolicy
	}
	if err != nil {
		return keepPolicy, err
	}
	return change, s.o.parseStarting()
}

// askHold lets a person choose. A script gets the stricter policy.
func (s *setup) askHold(ctx context.Context) (string, error) {
	if !s.Attended() {
		return holdAll, nil
	}
	typed, err := s.Prompt(ctx, "Which calls should wait for your approval?\n"+holdChoices+replayHint+"\nType risky or all: ")
	hold := input.Fold(typed, holdRisky, holdAll)
	if err == nil && hold != holdRisky && hold != holdAll {
		err = &cli.UsageError{
			Message: fmt.Sprintf("the answer is %q, not risky or all, so nothing was installed", typed),
			Fix:     "run the command again, or add --hold risky or --hold all",
		}
	}
	return hold, err
}

// askToReplace fails if a person wants to keep a policy that may have their edits.
func (s *setup) askToReplace(ctx context.Context) error {
	if !s.Attended() {
		return nil
	}
	typed, err := s.Prompt(ctx, fmt.Sprintf("%s has been edited, or is from another version.\n"+
		"Move it aside, and write the policy %s? [y/N] ", s.o.Policy, s.o.hold))
	if yes, _ := input.Bool(typed); err == nil && !yes {
		err = &cli.UsageError{Message: "the policy was kept, and nothing was installed", Fix: "leave out --hold"}
	}
	return err
}

// writeStarting carries out a change. It returns the new name of a file that it has moved aside.
func (o *GateOptions) writeStarting(change policyChange) (earlier string, _ error) {
	text, err := startingPolicy(o.hold)
	if err != nil {
		return "", err
	}
	if change == createPolicy {
		_, err := o.writePolicy(text)
		return "", err
	}
	for n := 1; earlier == "" || cli.Exists(earlier); n++ {
		earlier = fmt.Sprintf("%s.%d.old", o.Policy, n)
	}
	if err := os.Rename(o.Policy, earlier); err != nil {
		return "", err
	}
	if err := disk.WriteFile(o.Policy, []byte(text), 0o600); err != nil {
		return "", errors.Join(err, os.Rename(earlier, o.Policy))
	}
	return earlier, nil
}
