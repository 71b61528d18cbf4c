package coalitioncmd

import (
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/internal/service/mint"
	"github.com/deliberd/deliberd/machine"
)

// onHolds makes a command that changes one hold of a resource through its server.
func (a *app) onHolds(cmd *cobra.Command, change func(cmd *cobra.Command, thing *mint.Thing, c *mint.Client, which string) (mint.Hold, error)) *cobra.Command {
	cmd.Args = func(cmd *cobra.Command, given []string) error {
		if len(given) == 3 { // a date and a time
			return nil
		}
		return cli.Args(strings.Fields(cmd.Use)[1:]...)(cmd, given)
	}
	return ownerKeyFlag(onThing(cmd, func(cmd *cobra.Command, thing *mint.Thing, rest []string) error {
		if thing.Config.Template != mintconfig.Resource {
			return cli.Usage("%s is a device, which has no holds", thing.Config.Name)
		}
		c, err := thing.Connect(cmd.Context(), nil)
		if err != nil {
			return err
		}
		defer c.Close()
		h, err := change(cmd, thing, c, strings.Join(rest, " "))
		if err != nil {
			return err
		}
		return a.Show(h, func(w io.Writer) { printHolds(w, h) })
	}))
}

func (a *app) mintHold() *cobra.Command {
	return a.onHolds(&cobra.Command{
		Use: "hold DIRECTORY TIME", Short: "Hold a time on a date; the owner's key vouches for any prerequisites",
		Long: `Hold a time on the resource's clock. The owner's key vouches for any prerequisites.

TIME is a date with the start of one slot, or with a range of slots, which are held
all or none. A date alone holds that whole day. A start without a date holds that
slot on every day.`,
		Example: "  deliberd mint hold rig 2037-01-06 09:00\n  deliberd mint hold rig 2037-01-07 09:00-11:00",
	}, func(cmd *cobra.Command, thing *mint.Thing, c *mint.Client, at string) (h mint.Hold, err error) {
		span, timed, err := mint.ParseSpan(at)
		switch {
		case err != nil:
			return h, machine.Refuse(mint.CodeNoSlot,
				"write it like 2037-01-06 09:00 or 2037-01-06 09:00-11:00, without a zone", "%.40q is not a date and time", at)
		case !timed:
			span = thing.Calendar(nil).Days(span.Date, span.Date).Span
		case span.End == span.Start:
			span.End += thing.Config.Duration
		}
		var sign mint.Signer
		if len(thing.Config.Prerequisites) > 0 {
			if sign, err = mintOwner(cmd, thing); err != nil {
				return h, err
			}
		}
		return c.Hold(cmd.Context(), span, sign)
	})
}

func (a *app) mintSettle(action, short string) *cobra.Command {
	return a.onHolds(&cobra.Command{
		Use: action + " DIRECTORY HOLD", Short: short, Long: short + ". HOLD is its ID, or its date, its start, or both.",
		Example: "  deliberd mint " + action + " rig 2037-01-06 09:00",
	}, func(cmd *cobra.Command, thing *mint.Thing, c *mint.Client, which string) (h mint.Hold, err error) {
		sign, err := mintOwner(cmd, thing)
		if err != nil {
			return h, err
		}
		schedule, err := c.Schedule(cmd.Context())
		if err != nil {
			return h, err
		}
		if h, err = findHold(thing.Calendar(nil), schedule.Holds, which); err != nil {
			return h, err
		}
		return c.Settle(cmd.Context(), action, h, sign)
	})
}

// findHold takes an ID, or as much of a date and time as names one hold. A time alone names none that is over.
func findHold(calendar mint.Calendar, holds []mint.Hold, which string) (mint.Hold, error) {
	span, timed, err := mint.ParseSpan(which)
	found := slices.DeleteFunc(holds, func(h mint.Hold) bool {
		if err != nil {
			return !strings.EqualFold(h.ID, which)
		}
		onDate := span.Date == h.Date || span.Date == "" && !calendar.Over(h.Span)
		atTime := !timed || span.Start == h.Start && (span.End == span.Start || span.End == h.End)
		return !onDate || !atTime
	})
	const fix = "`deliberd mint show` lists the holds"
	switch len(found) {
	case 0:
		return mint.Hold{}, machine.Refuse(machine.CodeNotFound, fix, "there is no hold %.32q", which)
	case 1:
		return found[0], nil
	}
	return mint.Hold{}, &cli.UsageError{Message: "several holds match " + which, Fix: "give the date and the time; " + fix}
}
