package coalitioncmd

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/internal/service/mint"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) mintRecord() *cobra.Command {
	var m mintMedia
	cmd := onThing(&cobra.Command{
		Use:   "record DIRECTORY [FIELD=VALUE...]",
		Short: "Record a device's readings, or have a model read them from an image",
		Long: `Record readings of a device. Its MCP server can only read them, so call this command
from whatever samples the hardware. With --media, a language model reads the values
from an image of the device's display.`,
		Example: "  deliberd mint record freezer temperature=-18.5\n  deliberd mint record freezer --media display.jpg --model gemma3",
		Args: func(cmd *cobra.Command, given []string) error {
			return cli.Args("DIRECTORY")(cmd, given[:min(1, len(given))])
		},
	}, func(cmd *cobra.Command, thing *mint.Thing, pairs []string) error {
		if (len(pairs) == 0) == (len(m.media) == 0) {
			return cli.Usage("mint record needs either FIELD=VALUE or --media")
		}
		values, err := fieldValues(pairs)
		if len(m.media) > 0 {
			client, media, unreadable := m.open()
			if unreadable != nil {
				return unreadable
			}
			values, err = thing.Look(cmd.Context(), client, media)
		}
		if err == nil {
			err = thing.Record(values)
		}
		if err != nil {
			return err
		}
		state, err := thing.State()
		if err != nil {
			return err
		}
		return a.Show(map[string]any{"readings": state.Readings}, func(w io.Writer) { printReadings(w, state) })
	})
	m.flags(cmd)
	return cmd
}

func fieldValues(pairs []string) (map[string]float64, error) {
	values := map[string]float64{}
	for _, pair := range pairs {
		field, text, _ := strings.Cut(pair, "=")
		field = strings.TrimSpace(field)
		value, err := input.Number(strings.TrimSpace(text))
		// 40% could mean 40 or 0.4.
		if _, twice := values[field]; err != nil || twice || strings.Contains(text, "%") {
			return nil, &cli.UsageError{Message: fmt.Sprintf("%q is not a reading", pair), Fix: "give each field once, as FIELD=NUMBER without a unit"}
		}
		values[field] = value
	}
	return values, nil
}

// startsAt reports whether a text such as 9:00 or 09:00-10:00 names a slot.
func startsAt(text string, slot mintconfig.Window) bool {
	whole := mint.Clock(slot)
	return slices.ContainsFunc([]string{text, "0" + text}, func(t string) bool { return t == whole || t == whole[:len("00:00")] })
}

// onHolds makes a command that changes one hold of a resource through its server.
func (a *app) onHolds(cmd *cobra.Command, change func(cmd *cobra.Command, thing *mint.Thing, c *mint.Client, which string) (mint.Hold, error)) *cobra.Command {
	return ownerKeyFlag(onThing(cmd, func(cmd *cobra.Command, thing *mint.Thing, rest []string) error {
		if thing.Config.Template != mintconfig.Resource {
			return cli.Usage("%s is a device, which has no holds", thing.Config.Name)
		}
		c, err := thing.Connect(cmd.Context(), nil)
		if err != nil {
			return err
		}
		defer c.Close()
		h, err := change(cmd, thing, c, rest[0])
		if err != nil {
			return err
		}
		return a.Show(h, func(w io.Writer) { printHolds(w, h) })
	}))
}

func (a *app) mintHold() *cobra.Command {
	return a.onHolds(&cobra.Command{
		Use: "hold DIRECTORY TIME", Short: "Hold the slot that starts at a time; the owner's key vouches for any prerequisites", Example: "  deliberd mint hold rig 09:00",
	}, func(cmd *cobra.Command, thing *mint.Thing, c *mint.Client, at string) (h mint.Hold, err error) {
		slots := thing.Config.Slots()
		i := slices.IndexFunc(slots, func(slot mintconfig.Window) bool { return startsAt(at, slot) })
		if i < 0 {
			return h, machine.Refuse(mint.CodeNoSlot, "give the start of a slot, such as "+mint.Clock(slots[0])[:len("00:00")], "no slot starts at %.32q", at)
		}
		var sign mint.Signer
		if len(thing.Config.Prerequisites) > 0 {
			if sign, err = mintOwner(cmd, thing); err != nil {
				return h, err
			}
		}
		return c.Hold(cmd.Context(), slots[i], sign)
	})
}

func (a *app) mintSettle(action, short string) *cobra.Command {
	return a.onHolds(&cobra.Command{
		Use: action + " DIRECTORY HOLD", Short: short, Long: short + ". HOLD is its ID, or the time at which it starts.", Example: "  deliberd mint " + action + " rig 09:00",
	}, func(cmd *cobra.Command, thing *mint.Thing, c *mint.Client, which string) (h mint.Hold, err error) {
		sign, err := mintOwner(cmd, thing)
		if err != nil {
			return h, err
		}
		schedule, err := c.Schedule(cmd.Context())
		if err != nil {
			return h, err
		}
		i := slices.IndexFunc(schedule.Holds, func(h mint.Hold) bool { return strings.EqualFold(h.ID, which) || startsAt(which, h.Window) })
		if i < 0 {
			return h, machine.Refuse(machine.CodeNotFound, "`deliberd mint show` lists the holds", "there is no hold %.32q", which)
		}
		return c.Settle(cmd.Context(), action, schedule.Holds[i], sign)
	})
}
