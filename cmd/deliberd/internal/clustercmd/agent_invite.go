package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/invitation"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

const inviteHelp = `Register a developer and their laptop's agent, add both to the team, and print the one
command with which they join. Until they have run it and signed in, whoever has that
command can act as them, so send it as you would a password.

With --lead, the person's browser can also invite and remove people, and change the
team's rules. On a cluster without a team, that first sets one up: the claim team.*, the
starting policy "risky", and two rules. A risky call waits for the agent's owner, and a
push for a colleague. The records can name the lead's key only once the lead has signed
in. A terminal waits for that; otherwise run the command again then.

Running it again replaces an unused invitation. If the person has signed in before, the
command asks first. For a second laptop, add --laptop with another id.`

// inviter is one run of agent invite.
type inviter struct {
	app     *app
	member  invitation.Member
	domain  string
	lead    bool
	urls    []string
	life    time.Duration
	consent consent
	policy  func(agents, push string) string
}

// InvitedMember is what agent invite tells. A run that only pins a lead makes no invitation.
type InvitedMember struct {
	Person     string        `json:"person"`
	Agent      string        `json:"agent,omitempty"`
	Team       string        `json:"team"`
	Invitation string        `json:"invitation,omitempty"`
	Command    string        `json:"command,omitempty"`
	Expires    machine.Stamp `json:"expires_ms,omitempty"`
	Pinned     []string      `json:"pinned,omitempty"` // the records that the lead can now change
}

// InviteCommand is agent invite. policy returns a new team's policy, given the domains of its two rules.
func InviteCommand(shared *cli.App, policy func(agents, push string) string) *cobra.Command {
	i := &inviter{app: &app{shared}, policy: policy}
	cmd := &cobra.Command{
		Use:   "invite NAME",
		Short: "Add a developer and their laptop to the team, and print the command with which they join",
		Long:  inviteHelp,
		Example: `  deliberd agent invite kim --lead --url https://deliberd.example --as ops
  deliberd agent invite lee --name "Lee Chen" --as ops
  deliberd agent invite lee --laptop lee-desktop --as ops`,
		Args: cli.Args("NAME"),
		RunE: func(cmd *cobra.Command, given []string) error {
			i.member.Person, i.member.Laptop = given[0], cmp.Or(i.member.Laptop, given[0]+"-laptop")
			if err := i.checkFlags(); err != nil {
				return err
			}
			return i.run(cmd)
		},
	}
	f := cmd.Flags()
	f.StringVar(&i.member.Name, "name", "", "the person's display name")
	f.StringVar(&i.member.Laptop, "laptop", "", "ID of the person's agent (default: NAME-laptop)")
	f.StringVar(&i.domain, "team", "",
		"domain whose record has the team's policy (default: the only one; for a new team, "+defaultTeam+")")
	f.BoolVar(&i.lead, "lead", false, "let the person manage people and rules in the console; sets up the team if there is none")
	f.StringSliceVar(&i.urls, "url", nil,
		"addresses at which laptops reach the nodes; the first serves the console (default: public_url, or else --node)")
	f.DurationVar(&i.life, "for", maxLinkLife, "time until the invitation expires; at most 7d")
	f.BoolVar(&i.consent.given, "yes", false,
		"do not ask before setting up a team, pinning a lead, or inviting a person who has signed in before")
	f.BoolVar(&i.consent.dryRun, "dry-run", false, "show what would change, and send nothing")
	return cmd
}

func (i *inviter) checkFlags() error {
	for _, id := range []string{i.member.Person, i.member.Laptop} {
		if !registry.ValidID(id) {
			return cli.Usage("%q is no id: use 1 to 128 characters of A-Z a-z 0-9 . _ : @ / -, and give a full name with --name", id)
		}
	}
	if i.life < time.Second || i.life > maxLinkLife {
		return cli.Usage("--for is %s; an invitation is valid for 1s to 7d", i.life)
	}
	if len(i.urls) == 0 && i.app.Cfg.PublicURL != "" {
		i.urls = []string{i.app.Cfg.PublicURL}
	} else if len(i.urls) == 0 {
		i.urls = slices.Clone(i.app.Cfg.Node)
	}
	if len(i.urls) == 0 || len(i.urls) > invitation.MaxNodes {
		return cli.Usage("an invitation takes 1 to %d addresses; name them with --url", invitation.MaxNodes)
	}
	for at, node := range i.urls {
		if err := invitation.CheckAddress(node); err != nil {
			return &cli.UsageError{Message: err.Error(), Fix: "name the nodes' addresses with --url"}
		}
		i.urls[at] = cli.ConsoleAddress(node)
	}
	return nil
}

// invitePlan is what agent invite would do, and the JSON output of its --dry-run.
type invitePlan struct {
	Person   string     `json:"person"`
	Agent    string     `json:"agent"`
	Team     string     `json:"team"`
	Grant    string     `json:"grant"`
	Setup    *teamSetup `json:"setup,omitempty"`
	Existing string     `json:"existing,omitempty"` // who the person is, if they are registered and in use
	Pin      *leadPin   `json:"pin,omitempty"`      // in place of an invitation
	Warnings []string   `json:"warnings,omitempty"`

	origin string // of the lead's browser, if there is one already
}

func (p invitePlan) team() invitation.Team { return invitation.Team{Policy: p.Team, Claim: p.Grant} }

func (p invitePlan) print(w io.Writer) {
	if p.Pin != nil {
		p.Pin.print(w)
		return
	}
	if p.Setup != nil {
		p.Setup.print(w)
	}
	if p.Existing != "" {
		fmt.Fprintf(w, "%s. Whoever gets this invitation acts as that person.\n", cli.Visible(p.Existing))
	}
	fmt.Fprintf(w, "Invite %s and the agent %s, with a grant in %s.\n", p.Person, p.Agent, p.Grant)
}

func (i *inviter) run(cmd *cobra.Command) error {
	var plan invitePlan
	err := i.app.Call(cmd, func(ctx context.Context, c *client.Client) (err error) {
		plan, err = i.plan(ctx, c)
		return err
	})
	if err != nil {
		return err
	}
	if agreed, err := i.agree(cmd, plan); err != nil || !agreed {
		return err
	}
	if plan.Pin != nil {
		return i.pinOnly(cmd, plan)
	}
	if err := i.admit(cmd, plan); err != nil {
		return err
	}
	var out InvitedMember
	err = i.app.Call(cmd, func(ctx context.Context, c *client.Client) (err error) {
		out, err = i.issue(ctx, c, plan.team())
		return err
	})
	if err != nil {
		return err
	}
	i.app.Warn(plan.Warnings...)
	if err := i.app.Show(out, func(w io.Writer) { i.printCommand(w, out) }); err != nil || !i.lead {
		return err
	}
	return i.awaitLead(cmd, plan)
}

// agree asks only about what cannot be undone, or could be a slip.
func (i *inviter) agree(cmd *cobra.Command, plan invitePlan) (bool, error) {
	if plan.Setup == nil && plan.Pin == nil && plan.Existing == "" && !i.consent.dryRun {
		return true, nil
	}
	if plan.Existing != "" && i.consent == (consent{}) && !cli.IsTerminal(i.app.In) {
		return false, &cli.UsageError{
			Message: plan.Existing + ", and whoever gets this invitation would act as that person",
			Fix:     "if it is for the same person, add --yes; otherwise choose another name",
		}
	}
	return i.app.obtain(cmd, i.consent, plan, plan.print)
}

func (i *inviter) plan(ctx context.Context, c *client.Client) (p invitePlan, err error) {
	known, err := invitation.Look(ctx, c, i.member)
	if err != nil {
		return p, err
	}
	team, err := invitation.FindTeam(ctx, c, i.domain)
	if r, ok := machine.IsRefusal(err); ok && r.Code == invitation.CodeNoTeam && i.lead {
		p.Setup, err = planTeam(ctx, c, cmp.Or(i.domain, defaultTeam), i.policy)
		team = p.Setup.team()
	}
	if err != nil {
		return p, err
	}
	p.Person, p.Agent, p.Team, p.Grant = i.member.Person, i.member.Laptop, team.Policy, team.Claim
	if p.Existing, err = i.existing(known.Person, team); err != nil {
		return p, err
	}
	if i.lead && p.Setup == nil && known.Person.ID != "" {
		pin, err := planPin(ctx, c, team, p.Person)
		if p.origin = pin.Origin; err != nil || len(pin.Records) > 0 {
			p.Pin, p.Existing = &pin, ""
			return p, err
		}
	}
	p.Warnings, err = i.warnings(ctx, c, known.Person, team)
	return p, err
}

// existing describes a person who is more than an earlier run has left: one with a key, or with another grant.
func (i *inviter) existing(person registry.View, team invitation.Team) (string, error) {
	if name := i.member.Name; name != "" && person.Name != "" && name != person.Name {
		return "", machine.Refuse(machine.CodeAlreadyExists, "choose another name; for the same person, leave out --name",
			"%s is registered as %q, and not as %q", person.ID, person.Name, name)
	}
	elsewhere := func(g machine.Grant) bool { return g.Pattern != team.Claim }
	if len(person.Origins) == 0 && !slices.ContainsFunc(person.Grants, elsewhere) {
		return "", nil
	}
	return fmt.Sprintf("%s%s has been registered since %s",
		person.ID, cli.Yes(person.Name != "", " ("+person.Name+")"), cli.Stamp(person.Since)), nil
}

// warnings names what would keep the invitation from working as expected. It fails for an address of another cluster.
func (i *inviter) warnings(ctx context.Context, c *client.Client, person registry.View, team invitation.Team) (out []string, _ error) {
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return nil, err
	}
	if err := invitation.Reach(ctx, i.app.App, i.urls, cluster); client.CodeOf(err) == machine.CodeWrongCluster {
		return nil, cli.Advise(err, "correct --url")
	} else if err != nil {
		out = append(out, "no address in the invitation answers from here: "+cli.Describe(err).Message)
	}
	if u, _ := url.Parse(i.urls[0]); isLoopback(u.Hostname()) {
		out = append(out, "the invitation names "+i.urls[0]+", which other machines reach only through a tunnel; name another with --url")
	} else if !secureContext(i.urls[0]) {
		out = append(out, insecureConsole)
	}
	pinned, err := pinning(ctx, c, person)
	if len(pinned) > 0 {
		out = append(out, fmt.Sprintf("%s's present key is pinned in %s, where the browser that opens this link does not count. "+
			"To add a browser, they use the Devices page of one that is signed in", person.ID, strings.Join(pinned, ", ")))
	}
	if err != nil || person.ID != "" {
		return out, err
	}
	people, err := client.Query(ctx, c, registry.QueryList, registry.ListParams{Kind: machine.Human, Domain: team.Policy})
	if len(people.Principals) == 0 {
		out = append(out, "a rule that needs a colleague, such as the one for pushes, refuses every call until you invite a second person")
	}
	return out, err
}

// admit has the grants come between the claim and the records, since a rule needs a holder.
func (i *inviter) admit(cmd *cobra.Command, plan invitePlan) error {
	steps := []func(context.Context, *client.Client) error{
		plan.Setup.sendClaim,
		func(ctx context.Context, c *client.Client) error {
			return invitation.Admit(ctx, c, i.member, plan.team())
		},
		plan.Setup.sendRecords,
	}
	for _, step := range steps {
		if err := i.app.Call(cmd, step); err != nil {
			return err
		}
	}
	return nil
}

// issue makes the two links.
func (i *inviter) issue(ctx context.Context, c *client.Client, team invitation.Team) (InvitedMember, error) {
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return InvitedMember{}, err
	}
	var links []invitation.Link
	for _, body := range []registry.Invite{{ID: i.member.Laptop}, {ID: i.member.Person, People: i.lead}} {
		if err := i.withdrawLinks(ctx, c, body.ID); err != nil {
			return InvitedMember{}, err
		}
		body.LifeMS = i.life.Milliseconds()
		link, err := invitation.NewLink(ctx, c, body)
		if err != nil {
			return InvitedMember{}, err
		}
		links = append(links, link)
	}
	made := invitation.Invitation{
		Cluster: cluster, Nodes: i.urls, Policy: team.Policy, Agent: links[0].Token(), Person: links[1].Token(),
	}
	return InvitedMember{
		Person: i.member.Person, Agent: i.member.Laptop, Team: team.Policy,
		Invitation: made.String(), Command: made.Command(), Expires: links[0].Expires,
	}, nil
}

// withdrawLinks revokes the unused links that others have made for a principal, which may have gone astray.
// Such a link is its own origin. It also revokes this key's own, for those who invite themselves.
func (i *inviter) withdrawLinks(ctx context.Context, c *client.Client, id string) error {
	list, err := client.Query(ctx, c, registry.QueryKeys, registry.GetParams{ID: id})
	if err != nil {
		return err
	}
	for _, k := range list.Keys {
		if k.Role != registry.KeyInvitation || k.Recovery || k.Origin != k.KID && k.Issuer != c.Me().Key().KID() {
			continue
		}
		_, _, err := client.Do(ctx, c, registry.KindRevoke, registry.Revoke{ID: id, KID: k.KID, Reason: "replaced by a new invitation"})
		if err != nil {
			return err
		}
		i.app.Warn(fmt.Sprintf("%s was invited at %s already; that unused link no longer works", id, cli.Stamp(k.Since)))
		if !i.lead && slices.Contains(k.Scope, "people") {
			i.app.Warn("that link made " + id + " a lead, and the new one does not; to keep that, run the command again with --lead")
		}
	}
	return nil
}

func (i *inviter) printCommand(w io.Writer, out InvitedMember) {
	fmt.Fprintf(i.app.Err, "Send this command to %s, as you would a password. It works once, until %s.\n"+
		"For another coding agent, they write codex or gemini in place of claude-code.\n\n", out.Person, cli.Stamp(out.Expires))
	fmt.Fprintln(w, out.Command)
}
