package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/membership"
)

// secretFile is where a command writes a secret that the cluster shows only once.
type secretFile struct {
	path  string // empty: standard output
	reuse bool
}

func (f *secretFile) flags(set *pflag.FlagSet, what string) {
	set.StringVar(&f.path, "out", "", "write the "+what+" to this file, readable only by its owner (default: standard output)")
	set.BoolVar(&f.reuse, "reuse", false, "if the file in --out holds a matching "+what+" from an earlier run, keep it and succeed")
}

// earlier returns the secret of an earlier run, or "" if a new one can be written. Call it
// before the secret is created: a secret that cannot be written is lost, but stays valid.
func (f secretFile) earlier() (string, error) {
	_, err := os.Lstat(f.path)
	switch {
	case f.path == "" && f.reuse:
		return "", usage("--reuse needs --out FILE")
	case f.path == "":
		return "", nil
	case err == nil && !f.reuse:
		return "", &usageError{"there is a file " + f.path + " already", "name another with --out, move it away, or add --reuse to keep what an earlier run wrote"}
	case err == nil:
		file, err := input.Read(f.path, input.MaxValue)
		secret := input.Token(string(file.Text))
		if err == nil && secret == "" {
			err = f.unfit("is empty")
		}
		return secret, err
	}
	probe, err := os.CreateTemp(filepath.Dir(f.path), "."+filepath.Base(f.path)+"-*")
	if err != nil {
		return "", &usageError{"cannot write " + f.path + ": " + rootCause(err).Error(), "name a file in a directory that you can write to"}
	}
	return "", cmp.Or(probe.Close(), os.Remove(probe.Name()))
}

func (f secretFile) unfit(format string, args ...any) error {
	return &usageError{f.path + " " + fmt.Sprintf(format, args...), "name another file with --out, or delete this one"}
}

// reuseInvitation succeeds if the line is an invitation with these values that is open, pending or used.
func (a *app) reuseInvitation(ctx context.Context, c *client.Client, file secretFile, line string, role membership.Role, operator string) error {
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
		switch {
		case i.Key != key.Public().X():
			continue
		case i.Role != role || i.Operator != cmp.Or(operator, c.Me().ID):
			return file.unfit("holds an invitation with the role %s for the operator %s", i.Role, i.Operator)
		case i.State != membership.Open && i.State != membership.PendingApproval && i.Node == "":
			return file.unfit("holds an invitation that is %s", i.State)
		}
		a.noteUnchanged("%s holds such an invitation already", file.path)
		return a.show(struct {
			membership.InvitationView
			Unchanged bool `json:"unchanged"`
		}{i, true}, func(w io.Writer) {
			facts(w, "kept", file.path, "role", string(i.Role), "state", string(i.State), "expires", stamp(i.ExpiresMS), "used by", i.Node)
		})
	}
	return file.unfit("holds an invitation that this cluster does not know")
}

// writtenToken is what token issue tells when the token is in a file.
type writtenToken struct {
	hosted.Info
	Node      string `json:"node"`
	File      string `json:"file"`
	Unchanged bool   `json:"unchanged,omitempty"`
}

func (a *app) showWrittenToken(t writtenToken) error {
	return a.show(t, func(w io.Writer) {
		facts(w, "file", t.File, "token ID", t.ID, "acts as", actsAs(t.Info), "node", t.Node, "expires", expiry(t.Info))
	})
}

// reuseToken succeeds if the token is valid at the node, and was issued with these values.
func (a *app) reuseToken(ctx context.Context, admin hosted.Admin, file secretFile, token, name string, me *client.Identity, life time.Duration, ask bool) error {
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
			return file.unfit("holds another token: it is named %s, acts as %s and expires %s", i.Name, actsAs(i), expiry(i))
		}
		a.noteUnchanged("%s holds such a token already", file.path)
		return a.showWrittenToken(writtenToken{i, admin.Node, file.path, true})
	}
	return file.unfit("holds no token that is valid at %s", admin.Node)
}
