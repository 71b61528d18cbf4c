package decidecmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/shortid"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// target is what the argument of approve names: a change of the cluster, or a request.
type target struct {
	id       string // completed, if it was short
	isChange bool
	unknown  bool // neither a request nor a pending change has the ID
	// confusable is the change, if a person at a terminal may have meant a request that the same ID fits.
	confusable *membership.Change
}

// targetOf decides what the argument of approve names. Proposers choose their IDs, so one ID can fit both a change
// and a request. For an operator it then means the change, unless a flag for requests is given. So no requester
// can alter what an operator's script does, unless that reads from a terminal.
func targetOf(l cli.IDLookup, anyID cli.IDKind) (named target, err error) {
	typed := l.Given[0]
	requestFlags := hasRequestFlags(l.Cmd)
	switch {
	case l.Unsigned && requestFlags:
		return target{}, errRequestFlags(typed)
	case l.Unsigned && !shortid.OfULID(typed): // nothing is attested, so a read would fail
		return target{id: typed, isChange: true}, nil
	case requestFlags || strings.Contains(typed, "/"):
		named.id, err = anyID(l, typed)
		return named, err
	}
	err = l.Call(l.Cmd, func(ctx context.Context, c *client.Client) error {
		named, err = finder{c, cli.Stale(l.Cmd)}.changeOrRequest(ctx, l, anyID)
		return err
	})
	return named, err
}

// changeOrRequest is [targetOf] for a command line that does not say which of the two it means.
func (f finder) changeOrRequest(ctx context.Context, l cli.IDLookup, anyID cli.IDKind) (target, error) {
	typed := l.Given[0]
	change, err := f.pendingChange(ctx, typed)
	if err != nil {
		return target{}, err
	}
	operator, err := f.isOperator(ctx)
	if err != nil {
		return target{}, err
	}
	if change != nil && operator && !cli.IsTerminal(l.In) {
		return target{id: change.Change, isChange: true}, nil
	}
	id, err := anyID(l, typed)
	fitsRequest := err != nil || f.mayBeRequest(ctx, id)
	switch {
	case !fitsRequest: // an operator may mean a change that has ended, and gets the cluster's refusal of that
		return target{id: id, isChange: change != nil || operator, unknown: change == nil}, nil
	case change != nil && operator:
		return target{id: change.Change, isChange: true, confusable: change}, nil
	}
	return target{id: id}, err
}

// pendingChange returns the change of the cluster that a whole or short ID names, or nil.
func (f finder) pendingChange(ctx context.Context, id string) (*membership.Change, error) {
	pending, err := client.Query(ctx, f.client, membership.QueryChanges, membership.None{}, f.options...)
	if err == nil && shortid.OfULID(id) {
		id, err = shortid.Complete(id, cli.IDsOf(pending.Changes, func(c membership.Change) string { return c.Change }))
	}
	at := slices.IndexFunc(pending.Changes, func(c membership.Change) bool { return c.Change == id })
	if err != nil || at < 0 {
		return nil, err
	}
	return &pending.Changes[at], nil
}

// mayBeRequest is false only if the node says that no request has a whole ID. Decisions that have ended count too,
// because a requester can let its request expire after the approver has been told the ID.
func (f finder) mayBeRequest(ctx context.Context, id string) bool {
	if _, err := f.anyProgress(ctx, id); client.CodeOf(err) != machine.CodeNotFound {
		return true
	}
	asks, _, err := f.client.Inbox(ctx, 0, "", f.options...)
	return err != nil || len(rowsAbout(asks, id)) > 0
}

func (f finder) isOperator(ctx context.Context) (bool, error) {
	me, err := client.Query(ctx, f.client, registry.QueryGet, registry.GetParams{ID: f.client.Me().ID}, f.options...)
	return me.Kind == machine.Operator, err
}

func hasRequestFlags(cmd *cobra.Command) bool {
	return slices.ContainsFunc([]string{"yes", "call", "reason"}, cmd.Flags().Changed)
}

func errRequestFlags(change string) error {
	return &cli.UsageError{
		Message: fmt.Sprintf("--yes, --call and --reason are for a request, and none with the ID %q waits for you", change),
		Fix:     "if it is a change of the cluster, review it with `approve --dry-run`, and answer without these flags",
	}
}
