package clustercmd

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/domaincheck"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// pinReport is what the node's preview says about the records, if some keys end.
type pinReport struct {
	losses    []loss
	unchecked string // why there is no preview
}

// loss is one record's new defect, which is empty if it pins an affected principal and stays as it is.
type loss struct {
	registry.DomainDefect
	IsUnmet bool `json:"unmet,omitempty"` // in this output, unmet is a boolean
}

func (a *app) readPins(cmd *cobra.Command, p registry.DependentsParams, dependents []registry.Dependent) (r pinReport) {
	affected := func(pin registry.DomainPin) bool {
		return pin.ID == p.ID || slices.ContainsFunc(dependents, func(d registry.Dependent) bool { return d.Principal == pin.ID })
	}
	err := a.Call(cmd, func(ctx context.Context, c *client.Client) error {
		views, err := domaincheck.Survey(ctx, c)
		if err != nil || len(views) == 0 {
			return err
		}
		steps, err := endingSteps(ctx, c, p)
		if err != nil {
			return err
		}
		effect, err := domaincheck.Preview(ctx, c, steps...)
		if err != nil {
			return err
		}
		for _, v := range views {
			pattern := fileOf(v.Claim, v).Record.Domain
			if d := authority.DefectOf(effect.Defects, pattern); d.Found() || slices.ContainsFunc(v.Record.Pins(), affected) {
				d.Domain, d.Claim = pattern, v.Claim
				r.losses = append(r.losses, loss{d, d.Unmet != ""})
			}
		}
		return nil
	})
	if err != nil {
		r.unchecked = domaincheck.Unchecked(err)
	}
	return r
}

// endingSteps are the actions that end the keys. A rotation gets a key that is thrown away.
func endingSteps(ctx context.Context, c *client.Client, p registry.DependentsParams) ([]membership.PreviewStep, error) {
	revoke := registry.Revoke{ID: p.ID, KID: p.KID, Invited: p.Invited, Reason: "preview"}
	if p.Change == "" {
		return []membership.PreviewStep{domaincheck.Step(registry.KindRevoke, revoke)}, nil
	}
	key, err := sign.NewKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	rotate, err := registry.NewRotate(registry.Any, p.ID, key)
	steps := []membership.PreviewStep{domaincheck.Step(registry.KindRotate, rotate)}
	if err != nil || p.Change != "withdraw" {
		return steps, err
	}
	who, err := client.Query(ctx, c, registry.QueryGet, registry.GetParams{ID: p.ID})
	if err != nil || who.JWK == nil || who.Kind != machine.Operator {
		return steps, err
	}
	revoke.KID = who.JWK.KID
	return append(steps, domaincheck.Step(registry.KindRevoke, revoke)), nil
}

func (r pinReport) print(w io.Writer) {
	if r.unchecked != "" {
		fmt.Fprintf(w, "warning: %s\n", cli.Visible(r.unchecked))
	}
	for _, l := range r.losses {
		if !l.Found() {
			fmt.Fprintf(w, "note: the pins in the record of %s stay valid\n", cli.Cell(l.Domain))
		}
		for _, warning := range l.Warnings() {
			fmt.Fprintf(w, "warning: %s\n", cli.Visible(warning))
		}
	}
}

// actAfterReport prints the report, and then acts. It asks only in a terminal, and only if a record would
// become unchangeable, so that no script is kept from revoking a key.
func (a *app) actAfterReport(cmd *cobra.Command, r pinReport, yes bool, act func() error) error {
	freezes := slices.ContainsFunc(r.losses, func(l loss) bool { return l.Frozen })
	asks := freezes && !yes && a.Attended()
	if !asks && a.JSONErrors() { // a refusal must be all that standard error has
		err := act()
		if err == nil {
			r.print(a.Err)
		}
		return err
	}
	r.print(a.Err)
	if asks {
		if err := a.askToSign(cmd); err != nil {
			return err
		}
	}
	return act()
}
