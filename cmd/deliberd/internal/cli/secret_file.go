package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/membership"
)

// SecretFile is where a command writes a secret that the cluster shows only once.
type SecretFile struct {
	Path  string // empty: standard output
	reuse bool
}

func (f *SecretFile) Flags(set *pflag.FlagSet, what string) {
	set.StringVar(&f.Path, "out", "", "write the "+what+" to this file, readable only by its owner (default: standard output)")
	set.BoolVar(&f.reuse, "reuse", false, "if the file in --out holds a matching "+what+" from an earlier run, keep it and succeed")
}

// Earlier returns the secret of an earlier run, or "" if a new one can be written. Call it
// before the secret is created: a secret that cannot be written is lost, but stays valid.
func (f SecretFile) Earlier() (string, error) {
	_, err := os.Lstat(f.Path)
	switch {
	case f.Path == "" && f.reuse:
		return "", Usage("--reuse needs --out FILE")
	case f.Path == "":
		return "", nil
	case err == nil && !f.reuse:
		return "", &UsageError{"there is a file " + f.Path + " already", "name another with --out, move it away, or add --reuse to keep what an earlier run wrote"}
	case err == nil:
		file, err := input.Read(f.Path, input.MaxValue)
		secret := input.Token(string(file.Text))
		if err == nil && secret == "" {
			err = f.unfit("is empty")
		}
		return secret, err
	}
	var probe *os.File
	if errors.Is(err, fs.ErrNotExist) {
		probe, err = os.CreateTemp(filepath.Dir(f.Path), ".deliberd-*")
	}
	if err != nil {
		return "", &UsageError{"cannot write " + f.Path + ": " + RootCause(err).Error(), "name a file in a directory that you can write to"}
	}
	return "", cmp.Or(probe.Close(), os.Remove(probe.Name()))
}

func (f SecretFile) unfit(format string, args ...any) error {
	return &UsageError{f.Path + " " + fmt.Sprintf(format, args...), "name another file with --out, or delete this one"}
}

// ReuseInvitation succeeds if the line is an invitation with these values that is open, pending or used.
func (a *App) ReuseInvitation(ctx context.Context, c *client.Client, file SecretFile, line string, want membership.Invite) error {
	inv, err := membership.ParseInvitation(line)
	if err != nil {
		return file.unfit("holds no invitation")
	}
	key, err := inv.Key()
	if err != nil {
		return err
	}
	list, err := client.Query(ctx, c, membership.QueryInvitations, membership.InvitationsParams{})
	if err != nil {
		return err
	}
	for _, i := range list.Invitations {
		owner := cmp.Or(want.Operator, Yes(want.Replaces != "", i.Operator), c.Me().ID)
		switch {
		case i.Key != key.Public().X():
			continue
		case i.Replaces != want.Replaces:
			return file.unfit("holds an invitation that replaces %s", cmp.Or(i.Replaces, "no voter"))
		case i.Role != want.Role || i.Operator != owner:
			return file.unfit("holds an invitation with the role %s for the operator %s", i.Role, i.Operator)
		case i.State != membership.Open && i.State != membership.PendingApproval && i.Node == "":
			return file.unfit("holds an invitation that is %s", i.State)
		}
		a.NoteUnchanged("%s holds such an invitation already", file.Path)
		return a.Show(struct {
			membership.InvitationView
			Unchanged bool `json:"unchanged"`
		}{i, true}, func(w io.Writer) {
			Facts(w, "kept", file.Path, "role", string(i.Role), "state", string(i.State), "expires", Stamp(i.ExpiresMS), "used by", i.Node)
		})
	}
	return file.unfit("holds an invitation that this cluster does not know")
}

// WrittenToken is what token issue tells when the token is in a file.
type WrittenToken struct {
	hosted.Info
	Node      string `json:"node"`
	File      string `json:"file"`
	Unchanged bool   `json:"unchanged,omitempty"`
}

func (a *App) ShowWrittenToken(t WrittenToken) error {
	return a.Show(t, func(w io.Writer) {
		Facts(w, "file", t.File, "token ID", t.ID, "acts as", ActsAs(t.Info), "node", t.Node, "expires", Expiry(t.Info))
	})
}

// ReuseToken succeeds if the token is valid at the node, and was issued with these values.
func (a *App) ReuseToken(ctx context.Context, admin hosted.Admin, file SecretFile, token, name string, me *client.Identity, life time.Duration, ask bool) error {
	all, err := admin.List(ctx)
	if err != nil {
		return err
	}
	for _, i := range all {
		if i.ID != hosted.IDOf(token) || !i.ExpiresAt.IsZero() && time.Now().After(i.ExpiresAt) {
			continue
		}
		sameLife := i.ExpiresAt.IsZero() == (life == 0) && (life == 0 || (i.ExpiresAt.Sub(i.IssuedAt)-life).Abs() <= time.Second)
		if i.Name != name || i.Asks != ask || !sameLife || (me == nil) != (i.Principal == "") || me != nil && me.ID != i.Principal {
			return file.unfit("holds another token: it is named %s, acts as %s and expires %s", i.Name, ActsAs(i), Expiry(i))
		}
		a.NoteUnchanged("%s holds such a token already", file.Path)
		return a.ShowWrittenToken(WrittenToken{i, admin.Node, file.Path, true})
	}
	return file.unfit("holds no token that is valid at %s", admin.Node)
}
