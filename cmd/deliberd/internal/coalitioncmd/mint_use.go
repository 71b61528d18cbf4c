package coalitioncmd

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/service/mint"
	"github.com/deliberd/deliberd/internal/sys/input"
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
