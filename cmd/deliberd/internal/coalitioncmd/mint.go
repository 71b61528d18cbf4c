package coalitioncmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/internal/service/mint"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) mintCommand() *cobra.Command {
	c := cli.Group("mint", "Turn a bookable resource or a sensor into an MCP server and a Coalition participant",
		"  deliberd mint new rig --from rig.json\n  deliberd mint approve rig\n  deliberd mint serve rig",
		a.mintNew(), a.mintTest(), a.mintApprove(), a.mintShow(), a.mintServe(), a.mintRecord(), a.mintHold(),
		a.mintSettle("confirm", "Confirm a hold with the owner's signature"), a.mintSettle("cancel", "Release a hold with the owner's signature"), a.mintJoin())
	c.Long = `The Mint makes a small MCP server from the configuration of a physical thing: a
resource with slots to hold, or a device with fields to read. No code is generated.

The server refuses every call until it has passed an attack suite and its owner has
approved it. Only "mint join" needs a cluster. See "deliberd help reference/mint".`
	return c
}

// onThing makes a command whose first argument is a minted thing's directory.
func onThing(cmd *cobra.Command, run func(cmd *cobra.Command, thing *mint.Thing, rest []string) error) *cobra.Command {
	if cmd.Args == nil {
		cmd.Args = cli.Args(strings.Fields(cmd.Use)[1:]...)
	}
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		thing, err := mint.Open(given[0])
		if err != nil {
			return err
		}
		return run(cmd, thing, given[1:])
	}
	return cmd
}

func ownerKeyFlag(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().String("owner-key", "mint-owner.json", "file with the owner's private key; mint new creates it if it is missing")
	return cmd
}

// mintOwner signs with the key of --owner-key, which must be the thing's owner's.
func mintOwner(cmd *cobra.Command, thing *mint.Thing) (mint.Signer, error) {
	path := cmd.Flag("owner-key").Value.String()
	const fix = "name the key that the thing was minted with: --owner-key FILE"
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil, &cli.UsageError{Message: "there is no owner key " + path, Fix: fix}
	}
	key, err := member.OwnerKey(path)
	if err == nil && key.Public().JWK() != thing.Manifest.Owner {
		err = machine.Refuse(mint.CodeUnsigned, fix, "%s is not the key of the thing's owner", path)
	}
	return mint.SignedBy(key), err
}

// asking has the owner confirm each signature at the terminal, after the text that about gives.
func (a *app) asking(sign mint.Signer, about func(mint.Operation) string) mint.Signer {
	return func(ctx context.Context, o mint.Operation) (string, error) {
		fmt.Fprintf(a.Err, "%s\nSign this as its owner? Type yes: ", about(o))
		typed := make(chan string, 1)
		go func() { // a read from a terminal cannot be interrupted
			var word string
			_, _ = fmt.Fscanln(a.In, &word) // anything but yes is no
			typed <- word
		}()
		select {
		case word := <-typed:
			if strings.EqualFold(word, "yes") {
				return sign(ctx, o)
			}
		case <-ctx.Done():
		}
		fmt.Fprintln(a.Err)
		return "", machine.Refuse(member.CodeUndecided, "run the command again and type yes, or add --yes", "the owner has not signed")
	}
}

func describeThing(w io.Writer, thing *mint.Thing) {
	c := thing.Config
	pairs := []string{c.Template, c.Name}
	if c.Template == mintconfig.Resource {
		var open []string
		for _, window := range c.Windows {
			open = append(open, mint.Clock(window))
		}
		pairs = append(pairs, "open", strings.Join(open, ", "), "time zone", c.TimeZone,
			"slots", fmt.Sprintf("%d minutes, at most %d holds", c.Duration, c.Limit), "prerequisites", strings.Join(c.Prerequisites, ", "))
	} else {
		pairs = append(pairs, "read every", fmt.Sprint(c.IntervalSeconds, " s"))
	}
	for _, f := range c.Fields {
		about := f.ID + cli.Yes(f.Unit != "", " in "+f.Unit)
		if f.Lower != nil {
			about += fmt.Sprint(", alarm below ", *f.Lower)
		}
		if f.Threshold != nil {
			about += fmt.Sprint(", alarm above ", *f.Threshold)
		} else if f.Lower == nil {
			about += ", no alarm"
		}
		pairs = append(pairs, "field", about)
	}
	cli.Facts(w, append(pairs, "manifest", thing.Manifest.Hash())...)
}

func (a *app) mintTest() *cobra.Command {
	return onThing(&cobra.Command{
		Use: "test DIRECTORY", Short: "Run the attack suite against a throwaway copy of the server", Example: "  deliberd mint test rig",
	}, func(cmd *cobra.Command, thing *mint.Thing, _ []string) error {
		report, err := thing.Attack(cmd.Context())
		return a.showAttack(report, err)
	})
}

func (a *app) showAttack(report mint.Report, failed error) error {
	if report == nil {
		return failed
	}
	return errors.Join(failed, a.Show(map[string]any{"passed": failed == nil, "checks": report}, func(w io.Writer) {
		var rows [][]string
		for _, c := range report {
			rows = append(rows, []string{cli.Yes(c.Passed, "pass") + cli.Yes(!c.Passed, "FAIL"), c.Name, c.Tool, c.Want, c.Got})
		}
		cli.Table(w, "", []string{"RESULT", "CALL", "TOOL", "MUST BE", "GOT"}, rows)
	}))
}

func (a *app) mintApprove() *cobra.Command {
	var agreed bool
	cmd := onThing(&cobra.Command{
		Use: "approve DIRECTORY", Short: "Run the attack suite, and put the thing into service with the owner's signature", Example: "  deliberd mint approve rig",
	}, func(cmd *cobra.Command, thing *mint.Thing, _ []string) error {
		sign, err := mintOwner(cmd, thing)
		if err != nil {
			return err
		}
		if !agreed {
			sign = a.asking(sign, func(mint.Operation) string {
				var text strings.Builder
				describeThing(&text, thing)
				return text.String()
			})
		}
		report, err := thing.Approve(cmd.Context(), sign)
		if err != nil {
			return err
		}
		return a.Show(map[string]any{"approved": true, "manifest_hash": thing.Manifest.Hash()}, func(w io.Writer) {
			fmt.Fprintf(w, "approved %s; it passed %d checks\n", thing.Config.Name, len(report))
		})
	})
	cmd.Flags().BoolVar(&agreed, "yes", false, "sign without a prompt; the owner has already read the configuration")
	return ownerKeyFlag(cmd)
}

func (a *app) mintShow() *cobra.Command {
	return onThing(&cobra.Command{
		Use: "show DIRECTORY", Short: "Show a minted thing with its holds or readings", Example: "  deliberd mint show rig",
	}, func(_ *cobra.Command, thing *mint.Thing, _ []string) error {
		state, err := thing.State()
		if err != nil {
			return err
		}
		approved := thing.Approved(state)
		return a.Show(struct {
			*mint.Thing
			mint.State
			Approved bool `json:"approved"`
		}{thing, state, approved}, func(w io.Writer) {
			describeThing(w, thing)
			fmt.Fprintln(w, cli.Yes(!approved, "not ")+"approved by its owner")
			if thing.Config.Template == mintconfig.Resource {
				printHolds(w, state.Holds...)
			} else {
				printReadings(w, state)
			}
		})
	})
}

func printHolds(w io.Writer, holds ...mint.Hold) {
	var rows [][]string
	for _, h := range holds {
		rows = append(rows, []string{h.Label(), h.Status, h.ID})
	}
	cli.Table(w, "no holds", []string{"SLOT", "STATUS", "HOLD"}, rows)
}

func printReadings(w io.Writer, state mint.State) {
	var rows [][]string
	for _, id := range slices.Sorted(maps.Keys(state.Readings)) {
		r := state.Readings[id]
		alarm := cli.Yes(r.Over, "above threshold")
		if r.Under {
			alarm = "below threshold"
		}
		rows = append(rows, []string{id, strings.TrimSpace(fmt.Sprint(r.Value, " ", r.Unit)), alarm, cli.Stamp(machine.Stamp(r.At.UnixMilli()))})
	}
	cli.Table(w, "no readings", []string{"FIELD", "VALUE", "ALARM", "AT"}, rows)
}

func (a *app) mintServe() *cobra.Command {
	return onThing(&cobra.Command{
		Use: "serve DIRECTORY", Short: "Serve a minted thing over MCP on standard input and output",
		Long: `Serve a minted thing over MCP on standard input and output, until the client
disconnects. The server uses only DIRECTORY, which holds no private key. Several
servers can share one directory.`,
		Example: "  deliberd mint serve rig",
	}, func(cmd *cobra.Command, thing *mint.Thing, _ []string) error {
		err := mint.NewServer(thing).Run(cmd.Context(), &sdk.IOTransport{Reader: io.NopCloser(a.In), Writer: keptOpen{cli.Unescaped(a.Out)}})
		if err == nil || cmd.Context().Err() != nil {
			return nil
		}
		return cli.Advise(fmt.Errorf("the MCP session broke off: %w", err), "have an MCP client start this command; it reads one JSON-RPC message a line")
	})
}

// keptOpen is a stream that its user must not close.
type keptOpen struct{ io.Writer }

func (keptOpen) Close() error { return nil }
