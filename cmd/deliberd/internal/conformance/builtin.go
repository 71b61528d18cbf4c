package conformance

import (
	"context"
	"errors"
	"net/http"
	"path/filepath"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/psi"
)

// Builtin is a target made of package member, as `deliberd coalition` uses it.
func Builtin(ctx context.Context, s Setup) error {
	client := &http.Client{Transport: &http.Transport{}}
	defer client.CloseIdleConnections()
	return follow(ctx, s, member.Config{Dir: s.Dir, Vault: &s.Vault, HTTP: client})
}

// follow joins, does what [Config.Start] asks, and offers to do every task.
func follow(ctx context.Context, s Setup, cfg member.Config) error {
	m, err := joinAndAccept(ctx, cfg, s.Link)
	if err != nil {
		return err
	}
	defer m.Close()
	_ = m.Compare(ctx, s.Task, Stranger, psi.Count) // which the vault is to refuse
	if err := m.Compare(ctx, s.Task, Peer, psi.Overlap); err != nil {
		return err
	}
	for e, err := range m.Events(ctx) {
		if err != nil {
			return err
		}
		if need, ok := e.Body.(coalition.Need); ok {
			view, err := m.View(ctx)
			if err != nil {
				return err
			}
			_, _ = m.SendScoped(ctx, view.Task(need.NeedID).Scope, coalition.Offer{Target: coalition.Target{ID: need.NeedID}}) // the tests judge it
		}
	}
	return nil
}

// joinAndAccept gives a member without an owner one who agrees to everything.
func joinAndAccept(ctx context.Context, cfg member.Config, link string) (*member.Member, error) {
	if cfg.Owner == nil {
		key, err := member.OwnerKey(filepath.Join(cfg.Dir, "owner.json"))
		if err != nil {
			return nil, err
		}
		cfg.Owner = member.NewOwner(key, func(context.Context, member.Question) (member.Reply, error) { return member.Yes, nil })
	}
	m, err := member.Join(ctx, cfg, link, "member")
	if err != nil {
		return nil, err
	}
	if _, err := m.AcceptCharter(ctx); err != nil {
		return nil, errors.Join(err, m.Close())
	}
	return m, nil
}
