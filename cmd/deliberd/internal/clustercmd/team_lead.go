package clustercmd

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/domaincheck"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/invitation"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/registry"
)

// signInTime is how long a terminal waits for a lead's browser.
const signInTime = 15 * time.Minute

// leadPin adds a lead's browser to those who can each change a team's records alone. The signer
// stays among them, so that a lead who leaves or loses the browser freezes nothing.
type leadPin struct {
	Lead    string               `json:"lead"`
	Origin  string               `json:"origin"` // empty until the lead has signed in
	Records []registry.SetDomain `json:"records"`
	Guarded []string             `json:"guarded,omitempty"` // records whose change needs more than the signer
}

func (p leadPin) domains() (names []string) {
	for _, body := range p.Records {
		names = append(names, body.Record.Domain)
	}
	return names
}

func (p leadPin) print(w io.Writer) {
	fmt.Fprintf(w, "%s has signed in. Let that browser change %s alone.\nIts Devices page should show the origin %s.\n",
		p.Lead, strings.Join(p.domains(), ", "), p.Origin)
}

// planPin covers the records within the team's claim that the signer can change alone.
func planPin(ctx context.Context, c *client.Client, team invitation.Team, lead string) (p leadPin, err error) {
	p.Lead = lead
	if p.Origin, err = leadOrigin(ctx, c, lead); err != nil || p.Origin == "" {
		return p, err
	}
	me, err := client.Query(ctx, c, registry.QueryGet, registry.GetParams{ID: c.Me().ID})
	if err != nil {
		return p, err
	}
	views, err := teamRecords(ctx, c, team)
	if err != nil {
		return p, err
	}
	people := domaincheck.People{}
	for _, v := range views {
		next := authority.Before(team.Claim, v.Record, v.Owners)
		if err := people.Load(ctx, c, v.Record); err != nil {
			return p, err
		}
		if slices.Contains((&authority.Record{Change: next.Change}).Pins(), authority.Pin{ID: lead, Origin: p.Origin}) {
			continue
		}
		members := soleChangers(next, me, people)
		if members == nil {
			p.Guarded = append(p.Guarded, next.Domain)
			continue
		}
		members[lead] = p.Origin
		next.Change = &authority.Rule{Groups: []authority.Group{{Need: 1, Members: members}}}
		var previous uint64
		if v.Version != nil {
			previous = v.Version.Version
		}
		body, err := registry.NewSetDomain(next, previous, v.Record, v.Owners)
		if err != nil {
			return p, err
		}
		p.Records = append(p.Records, body)
	}
	return p, nil
}

// leadOrigin is the origin of the newest browser with the scope people that a link of the signer has enrolled.
// A link that somebody else has made may have been opened by them.
func leadOrigin(ctx context.Context, c *client.Client, lead string) (origin string, _ error) {
	list, err := client.Query(ctx, c, registry.QueryKeys, registry.GetParams{ID: lead})
	for _, k := range list.Keys {
		if k.Role == registry.KeyDevice && k.Issuer == c.Me().Key().KID() && slices.Contains(k.Scope, ScopePeople) {
			origin = k.Origin
		}
	}
	return origin, err
}

// teamRecords reads the records within a team's claim. The claim's own pattern is among them even
// if it has none, since its record says who may add others.
func teamRecords(ctx context.Context, c *client.Client, team invitation.Team) (views []registry.DomainView, _ error) {
	rows, err := domaincheck.List(ctx, c)
	if err != nil {
		return nil, err
	}
	for _, row := range rows {
		if row.Claim != team.Claim {
			continue
		}
		v, err := client.Query(ctx, c, registry.QueryDomain, registry.DomainParams{Domain: row.Domain})
		if err != nil {
			return nil, err
		}
		views = append(views, v)
	}
	return views, nil
}

// soleChangers returns the live pins of those who can each change a record alone. It is nil unless me is one of them.
func soleChangers(r registry.DomainRecord, me registry.View, people domaincheck.People) map[string]string {
	owners, rule := r.Guard(len(r.Owners))
	if rule == nil && slices.Equal(r.Owners, []string{me.ID}) {
		return map[string]string{me.ID: me.Origin}
	}
	if rule == nil || owners > 0 || len(rule.Groups) != 1 || rule.Groups[0].Need != 1 || rule.Operators > 1 || rule.Passkey {
		return nil
	}
	members := map[string]string{}
	for id, origin := range rule.Groups[0].Members {
		if people.Live(authority.Pin{ID: id, Origin: origin}) {
			members[id] = origin
		}
	}
	if members[me.ID] == "" {
		return nil
	}
	return members
}

// pinning lists the records that pin one of a person's keys.
func pinning(ctx context.Context, c *client.Client, person registry.View) (domains []string, _ error) {
	if len(person.Origins) == 0 {
		return nil, nil
	}
	views, err := domaincheck.Survey(ctx, c)
	for _, v := range views {
		if slices.ContainsFunc(v.Record.Pins(), domaincheck.People{person.ID: {View: person}}.Live) {
			domains = append(domains, v.Record.Domain)
		}
	}
	return domains, err
}

func (i *inviter) sendPin(cmd *cobra.Command, pin leadPin) error {
	for _, body := range pin.Records {
		if err := i.app.Call(cmd, func(ctx context.Context, c *client.Client) error { return setAlone(ctx, c, body) }); err != nil {
			return err
		}
	}
	for _, domain := range pin.Guarded {
		i.app.Warn("you cannot change the record of " + domain + " alone; propose to add " + pin.Lead + " with `deliberd domain set`")
	}
	return nil
}

func printPinned(w io.Writer, pin leadPin) {
	fmt.Fprintf(w, "%s can now change %s in the console, with the origin %s\n", pin.Lead, strings.Join(pin.domains(), ", "), pin.Origin)
}

// pinOnly finishes what an earlier run has begun.
func (i *inviter) pinOnly(cmd *cobra.Command, plan invitePlan) error {
	if err := i.sendPin(cmd, *plan.Pin); err != nil {
		return err
	}
	out := InvitedMember{Person: plan.Person, Team: plan.Team, Pinned: plan.Pin.domains()}
	return i.app.Show(out, func(w io.Writer) { printPinned(w, *plan.Pin) })
}

// awaitLead pins the browser that opens the new link. It does not wait in a script, or if that would move a pin.
func (i *inviter) awaitLead(cmd *cobra.Command, plan invitePlan) error {
	later := fmt.Sprintf("Once %s has signed in, run this command again, so that their browser can change the team's rules.", plan.Person)
	if !i.app.Attended() || plan.origin != "" {
		if !i.app.JSONErrors() {
			fmt.Fprintf(i.app.Err, "\n%s\n", later)
		}
		return nil
	}
	fmt.Fprintf(i.app.Err, "\nWaiting until %s has signed in, so that their browser can change the team's rules.\n"+
		"You can press Ctrl-C, and run this command again once they have.\n", plan.Person)
	for end := time.Now().Add(signInTime); time.Now().Before(end) && sleep.For(cmd.Context(), time.Second) == nil; {
		var pin leadPin
		err := i.app.Call(cmd, func(ctx context.Context, c *client.Client) (err error) {
			pin, err = planPin(ctx, c, plan.team(), plan.Person)
			return err
		})
		if err == nil && pin.Origin == "" || cmd.Context().Err() != nil {
			continue
		}
		if err == nil {
			err = i.sendPin(cmd, pin)
		}
		if err != nil {
			return cli.Advise(err, "the invitation is valid; run this command again once %s has signed in", plan.Person)
		}
		if len(pin.Records) > 0 {
			printPinned(i.app.Err, pin)
		}
		return nil
	}
	fmt.Fprintln(i.app.Err, later)
	return nil
}
