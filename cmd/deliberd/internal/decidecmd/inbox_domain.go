package decidecmd

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/domaincheck"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/domainfile"
	"github.com/deliberd/deliberd/registry"
)

// domainRow is what a request about a domain's record says. At most one of its parts is set.
type domainRow struct {
	change   *registry.DomainRequest
	agree    registry.SetDomain // names the current record as it is printed
	reset    *registry.DomainReset
	owner    bool     // the reader can call the reset off
	awaited  bool     // the reader can agree to the reset here
	warnings []string // from the preview of the change

	passkey bool // the reader is a member, and must agree with a passkey
	pinned  bool // and must decline with it too
}

func (r *request) readDomain(ctx context.Context, node *client.Client) (err error) {
	me := node.Me().ID
	switch r.Kind {
	case string(registry.KindSetDomain):
		r.domain.change, err = contextOf[*registry.DomainRequest](r.Ask)
		if c := r.domain.change; c != nil && err == nil {
			r.domain.agree, err = registry.NewSetDomain(c.Record, c.Previous, c.Current, c.Owners)
			r.domain.passkey = c.Passkey && !slices.Contains(c.Owners, me) && !slices.Contains(c.Record.Owners, me)
			r.domain.pinned = r.domain.passkey && c.Passkeys[me] != ""
			r.domain.warnings = domaincheck.Warnings(domaincheck.Preview(ctx, node, domaincheck.Step(registry.KindSetDomain, r.domain.agree)))
		}
	case string(registry.KindWithdrawDomain):
		r.domain.reset, err = contextOf[*registry.DomainReset](r.Ask)
		if reset := r.domain.reset; reset != nil {
			r.domain.owner = slices.Contains(reset.Owners, me)
			r.domain.awaited = slices.Contains(reset.Awaits, me) && !slices.Contains(reset.WithPasskey, me)
		}
	}
	return err
}

// print shows the very record that the choice "agree" signs.
func (d domainRow) print(w io.Writer) {
	if c := d.change; c != nil {
		domainfile.PrintChange(w, c.Current, c.Owners, c.Record)
		cli.Facts(w, "agreed", strings.Join(c.Agreed, ", "), "still asked", strings.Join(c.Awaits, ", "),
			"declined", strings.Join(c.Declined, ", "))
	}
	for _, warning := range d.warnings {
		fmt.Fprintf(w, "warning: %s\n", cli.Visible(warning))
	}
	if r := d.reset; r != nil {
		fmt.Fprintf(w, "  %s.\n", cli.Cell(domaincheck.Reset(*r, cli.Stamp(r.At))))
		fmt.Fprintln(w, "  They can then set new rules without the present members.")
		fmt.Fprintf(w, "  If you did not expect this: %s.\n", cli.Cell(domaincheck.ResetAdvice(*r)))
		cli.Facts(w, "at once", domaincheck.ResetShortcut(*r))
	}
}

func (d domainRow) choices() []choice {
	sends := func(body any) func(string) any { return func(string) any { return body } }
	if c := d.change; c != nil {
		decline := choice{"n", "decline", false, noReason, sends(registry.WithdrawDomain{Change: c.SHA256})}
		if d.passkey {
			return []choice{decline}
		}
		return []choice{{"y", "agree", false, noReason, sends(d.agree)}, decline}
	}
	var choices []choice
	if d.awaited {
		choices = append(choices, choice{"r", "agree to a reset without notice", false, noReason, sends(d.reset.Agreement())})
	}
	if d.owner {
		choices = append(choices, choice{"c", "call off the reset", false, noReason, sends(registry.WithdrawDomain{Reset: d.reset.Claim})})
	}
	return choices
}

// kindOf is the action that sends a choice's body. Most are of their request's kind.
func (r request) kindOf(body any) string {
	switch body.(type) {
	case registry.WithdrawDomain:
		return string(registry.KindWithdrawDomain)
	case registry.AgreeReset:
		return string(registry.KindAgreeReset)
	}
	return r.Kind
}
