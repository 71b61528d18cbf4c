package decidecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/input"
)

// runLife ends a standing approval for one run, whose own end the cluster does not learn.
const runLife = 12 * time.Hour

// longestLife is the most that gate.allow accepts.
const longestLife = 30 * 24 * time.Hour

// offer is the standing approval that a request offers, and what a person can accept in its place.
type offer struct{ takeover.Standing }

// offerOf returns nil if a request offers no standing approval, or the cluster has none.
func offerOf(ctx context.Context, c *client.Client, ask client.Ask) *offer {
	if ask.Call == nil {
		return nil
	}
	found, err := client.Query(ctx, c, takeover.QueryStanding, takeover.StandingParams{Gate: ask.Call.By, Subject: ask.Subject})
	if err != nil || len(found.Standing) == 0 {
		return nil
	}
	return &offer{found.Standing[0]}
}

// breadth is one way to accept an offer.
type breadth struct {
	key, label string
	scopes     []toolcall.Scope
}

// breadths has the whole offer first.
func (o offer) breadths() []breadth {
	all := []breadth{{"o", "as offered", o.Scopes}}
	for _, n := range o.Narrower {
		switch n.Kind {
		case toolcall.Similar:
			all = append(all, breadth{"c", "these words and any more", n.Scopes})
		case toolcall.Exact:
			all = append(all, breadth{"e", "only exactly this", n.Scopes})
		}
	}
	return all
}

// mayLeaveOut is false for an offer that was stored below state-machine version 4, which has no parts.
func (o offer) mayLeaveOut(chosen []toolcall.Scope) bool { return o.Parts != nil && len(chosen) > 1 }

// changed returns the scopes that are chosen after an input such as e or -2, or nil for any other input.
func (o offer) changed(chosen []toolcall.Scope, text string) []toolcall.Scope {
	for _, b := range o.breadths() {
		if b.key == text {
			return b.scopes
		}
	}
	if n, _ := strconv.Atoi(text); o.mayLeaveOut(chosen) && n < 0 && n >= -len(chosen) {
		return slices.Delete(slices.Clone(chosen), -n-1, -n)
	}
	return nil
}

// print shows what the person would sign, and how to choose something else.
func (o offer) print(w io.Writer, chosen []toolcall.Scope, fromHook bool) {
	fmt.Fprintf(w, "If every approver of this call chooses it, %s can make these calls on %s unasked:\n", o.Gate, toolcall.Name(o.Server))
	for i, scope := range chosen {
		fmt.Fprintf(w, "  %s%s\n", cli.Yes(o.mayLeaveOut(chosen), fmt.Sprint(i+1, ". ")), scope.Describe(o.Tool))
	}
	fmt.Fprintln(w, "Nothing else is compared, such as a command's context or the content of a file.")
	if o.Tool == agentcall.Shell && !chosen[0].Named {
		fmt.Fprintln(w, "Forms that are known to do more, such as a forced push, are not covered unless they are listed.")
	}
	if fromHook {
		fmt.Fprintln(w, "Later calls still meet the agent's own prompts and sandbox.")
	}
	var others []string
	for _, b := range o.breadths() {
		if !slices.EqualFunc(b.scopes, chosen, toolcall.Scope.Equal) {
			lines := scopeLines(takeover.Standing{Tool: o.Tool, Scopes: b.scopes})
			others = append(others, fmt.Sprintf("[%s] %s: %s", b.key, b.label, strings.Join(lines, "; ")))
		}
	}
	if o.mayLeaveOut(chosen) {
		others = append(others, fmt.Sprintf("[-1] to [-%d] leave out that line", len(chosen)))
	}
	if len(others) > 0 {
		fmt.Fprintf(w, "To change that first:\n  %s\n", strings.Join(others, "\n  "))
	}
}

// fromHook reports whether a coding agent's hook makes a call, so that the agent's own checks follow.
func (r request) fromHook() bool {
	return r.Call != nil && r.Call.Agent != toolcall.ExecAgent &&
		(r.Call.Agent != "" || strings.HasPrefix(r.Call.Tool, agentcall.MCP) || strings.HasPrefix(r.Call.Tool, agentcall.Agent))
}

// accept shows an offer's scope, lets the person narrow it, and asks how long to allow it. It reports whether they have.
func (d *dialogue) accept(ctx context.Context, r request) (accepted bool, err error) {
	o := *r.offer
	body := takeover.AllowBody{StandingBody: takeover.StandingBody{Gate: o.Gate, Subject: o.Subject}}
	question := "For how long? " + cli.Yes(o.Run != "", "[r] this run, at most 12h  ") + "[a time such as 30m, 8h or 7d]  [Enter] back: "
	var text string
	for chosen := o.Scopes; len(chosen) > 0; chosen = o.changed(chosen, text) {
		body.Scopes = chosen
		o.print(d.screen, chosen, r.fromHook())
		if text, err = d.prompt(ctx, question); err != nil {
			return false, err
		}
	}
	lasts, err := lifeOf(text)
	switch {
	case text == "":
		return false, nil
	case text == "r" && o.Run != "":
		lasts, body.Run = runLife, o.Run
	case err != nil:
		fmt.Fprintf(d.screen, "Nothing is allowed yet: %v.\n", err)
		return false, nil
	}
	body.ForMS = lasts.Milliseconds()
	ctx, cancel := context.WithTimeout(ctx, d.app.Timeout)
	defer cancel()
	_, _, err = client.Do(ctx, d.client, takeover.KindAllow, body)
	return err == nil, err
}

// lifeOf parses how long a standing approval is to last.
func lifeOf(text string) (time.Duration, error) {
	lasts, err := input.Duration(text)
	if err == nil && (lasts < time.Second || lasts > longestLife) {
		return 0, errors.New("give a time from 1s to 30d")
	}
	return lasts, err
}

// unlessSent removes an accepted offer if the yes has failed, so that a later, plain yes allows only its call.
func (d *dialogue) unlessSent(ctx context.Context, offer takeover.Standing, failed error) error {
	if failed == nil {
		return nil
	}
	defer interrupt.CleansUp("removing the standing approval")()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), d.app.Timeout)
	defer cancel()
	if _, _, err := client.Do(ctx, d.client, takeover.KindRevoke, takeover.StandingBody{Gate: offer.Gate, Subject: offer.Subject}); err != nil {
		fmt.Fprintln(d.screen, "Your choice to allow calls like this may be recorded. If you approve this call, check `deliberd standing list`.")
	}
	return failed
}
