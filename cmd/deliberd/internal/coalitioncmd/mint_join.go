package coalitioncmd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/internal/service/mint"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
)

// mintJoining is one run of mint join.
type mintJoining struct {
	dir, in, book string
	roles, needs  []string
	once, agreed  bool
}

func (a *app) mintJoin() *cobra.Command {
	var j mintJoining
	ways := []string{mint.BookAuto, mint.BookWindow, mint.BookSlot}
	cmd := onThing(&cobra.Command{
		Use:   "join DIRECTORY [LINK]",
		Short: "Take a minted thing into a Coalition, and run its seat",
		Long: `Join a Coalition as a minted thing, with a link from "deliberd coalition enroll", and
run until the Coalition ends. Without LINK, resume the membership in --in.

The thing acts on needs whose requirements list its name, and on those in --need. A
device reports its readings, and reopens those tasks when a reading crosses its
threshold. A resource holds a time and offers it. Once the plan is decided, the
owner confirms or cancels the hold.

A need's window such as 14:00 to 16:00 is held whole, or not at all. In a window of
a day or more, the earliest free slot is held. --book overrides this.

The thing's server runs as a child process with no keys, and no environment but TZ.`,
		Example: `  deliberd mint join freezer "LINK"` + "\n  deliberd mint join freezer --once",
		Args:    cli.Maybe("DIRECTORY", "LINK"),
	}, func(cmd *cobra.Command, thing *mint.Thing, link []string) (err error) {
		if !slices.Contains(ways, j.book) {
			return cli.Usage("--book takes auto, window or slot")
		}
		if j.dir, err = filepath.Abs(cmd.Flags().Arg(0)); err != nil {
			return err
		}
		if j.in = cmp.Or(j.in, j.dir+".seat"); isWithin(j.dir, j.in) {
			return &cli.UsageError{Message: "the membership would be inside the directory that the server reads", Fix: "name another directory with --in"}
		}
		seat, err := a.openSeat(cmd, thing, j)
		if err != nil {
			return err
		}
		defer seat.Close()
		m, err := a.seatMember(cmd, j, link)
		if err != nil {
			return a.keepProof(j.in, err)
		}
		defer m.Close()
		return a.keepProof(j.in, a.runSeat(cmd.Context(), seat, m, j.once))
	})
	f := cmd.Flags()
	f.StringVar(&j.in, "in", "", "membership directory, which holds the seat's keys and token (default DIRECTORY.seat)")
	f.StringSliceVar(&j.roles, "role", nil, "roles to request")
	f.StringSliceVar(&j.needs, "need", nil, "IDs of further needs that concern the thing")
	f.StringVar(&j.book, "book", mint.BookAuto, "what to hold of a need's window: auto, window or slot")
	flags.Keywords(f, "book", ways...)
	f.BoolVar(&j.once, "once", false, "do what is due now, and exit")
	f.BoolVar(&j.agreed, "yes", false, "sign prerequisites, confirmations and cancellations with the owner's key, without asking")
	return ownerKeyFlag(cmd)
}

// openSeat starts the thing's server as a child process, which ends when its standard input does.
func (a *app) openSeat(cmd *cobra.Command, thing *mint.Thing, j mintJoining) (*mint.Seat, error) {
	ask, err := a.seatOwner(cmd, thing, j)
	if err != nil {
		return nil, err
	}
	var memory mint.Memory
	path := filepath.Join(j.in, "seat.json")
	if text, err := os.ReadFile(path); err == nil && json.Unmarshal(text, &memory) != nil {
		return nil, machine.Refuse(machine.CodeMalformed, "delete it, and cancel the seat's holds with `deliberd mint cancel`", "%s is damaged", path)
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	child := &exec.Cmd{Path: self, Args: []string{"deliberd", "mint", "serve", "."}, Dir: j.dir, Env: []string{}}
	if zone, set := os.LookupEnv("TZ"); set { // the seat and the server must agree on when a slot has passed
		child.Env = []string{"TZ=" + zone}
	}
	seat, err := thing.Seat(cmd.Context(), &sdk.CommandTransport{Command: child})
	if err != nil {
		return nil, err
	}
	seat.Needs, seat.Ask, seat.Memory = j.needs, ask, memory
	seat.Book = j.book
	seat.Save = func(m mint.Memory) error {
		text, err := json.Marshal(m)
		return errors.Join(err, disk.Replace(path, text))
	}
	return seat, nil
}

// seatOwner signs for a seat. Without --yes, confirming and cancelling are left to their commands,
// and each slot's prerequisites are put to the terminal once.
func (a *app) seatOwner(cmd *cobra.Command, thing *mint.Thing, j mintJoining) (sign mint.Signer, err error) {
	if thing.Config.Template == mintconfig.Resource && j.agreed || len(thing.Config.Prerequisites) > 0 {
		if sign, err = mintOwner(cmd, thing); err != nil || j.agreed {
			return sign, err
		}
	}
	vouch := a.asking(sign, func(o mint.Operation) string {
		return fmt.Sprintf("To hold %s for the Coalition, these must be met: %s.", o.Span.Label(), strings.Join(thing.Config.Prerequisites, ", "))
	})
	declined := map[mint.Span]error{}
	return func(ctx context.Context, o mint.Operation) (signature string, err error) {
		if o.Action != "hold_slot" {
			return "", machine.Refuse(member.CodeUndecided, fmt.Sprintf("deliberd mint %s %s %s", o.Action, shellWord(cmd.Flags().Arg(0)), o.Arguments["hold_id"]),
				"the hold %s waits for its owner to %s it", o.Span.Label(), o.Action)
		}
		if declined[o.Span] == nil {
			signature, declined[o.Span] = vouch(ctx, o)
		}
		return signature, declined[o.Span]
	}, nil
}

func (a *app) seatMember(cmd *cobra.Command, j mintJoining, given []string) (*member.Member, error) {
	if _, err := os.Stat(j.in); err != nil && len(given) == 0 {
		return nil, &cli.UsageError{Message: "there is no membership in " + j.in, Fix: "add the LINK that `deliberd coalition enroll` printed"}
	}
	key, err := member.OwnerKey(filepath.Join(j.in, "owner.json"))
	if err != nil {
		return nil, err
	}
	cfg := member.Config{Dir: j.in, Owner: mint.OwnOwner(key), Kind: "device"}
	if cmd.Flags().Changed("node") {
		cfg.Nodes = a.Cfg.Node
	}
	if cfg.HTTP, err = a.HTTP(); err != nil {
		return nil, err
	}
	if len(given) == 0 {
		return member.Open(cfg)
	}
	link, err := invitationIn(given[0])
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), a.Timeout)
	defer cancel()
	return member.Join(ctx, cfg, link, j.roles...)
}

// runSeat takes steps until the Coalition ends. It prints a problem when it first occurs, and keeps trying.
func (a *app) runSeat(ctx context.Context, seat *mint.Seat, m *member.Member, once bool) error {
	seat.Sent = func(body any) {
		kind := strings.ToLower(strings.TrimPrefix(fmt.Sprintf("%T", body), "coalition."))
		_ = a.Show(map[string]any{"sent": kind, "payload": body}, func(w io.Writer) { fmt.Fprintln(w, "sent", kind, cli.Visible(sentGist(body))) }) // a closed output must not stop the seat
	}
	if !a.JSON {
		cli.Facts(a.Out, "seated", m.Participant()+" in Coalition "+m.Coalition())
	}
	for last := ""; ; {
		ended, err := seat.Sync(ctx, m)
		refusal, _ := machine.IsRefusal(err)
		awaitsOwner := refusal != nil && refusal.Code == member.CodeUndecided
		switch {
		case ctx.Err() != nil:
			return nil
		case errors.As(err, new(*member.Breach)), errors.Is(err, sdk.ErrConnectionClosed), refusal != nil && refusal.Code == member.CodeUnauthenticated:
			return err
		case (once || ended) && err != nil && !awaitsOwner:
			return err
		case err != nil && err.Error() != last:
			fmt.Fprintln(a.Err, cli.Visible(err.Error()))
		}
		if last = fmt.Sprint(err); once || ended {
			return nil
		}
		if sleep.For(ctx, seat.Interval()) != nil {
			return nil
		}
	}
}

func sentGist(body any) string {
	switch said := body.(type) {
	case coalition.Observe:
		return said.Content
	case coalition.Ripple:
		return said.Change
	case coalition.Offer:
		return "for " + said.Target.ID + ", valid until " + said.ValidUntil
	case coalition.Commit:
		return "to " + said.TaskID
	case coalition.Done:
		return "of " + said.TaskID
	}
	return ""
}
