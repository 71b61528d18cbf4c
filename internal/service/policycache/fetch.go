package policycache

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// fetch asks all nodes at once, so that one cannot hide a version, and keeps the latest. It errs if
// no node gives a valid answer, or if a new version cannot be saved. The caller has the file's lock.
func (s *Source) fetch(ctx context.Context) (err error) {
	if s.clients == nil {
		if s.clients, err = s.cfg.Dial(); err != nil {
			return err
		}
	}
	found, errs := make([]*version, len(s.clients)), make([]error, len(s.clients))
	var asking sync.WaitGroup
	for i, c := range s.clients {
		asking.Go(func() { found[i], errs[i] = s.ask(ctx, c) })
	}
	asking.Wait()
	var latest *version
	for _, v := range found {
		if v != nil && v.after(latest) {
			latest = v
		}
	}
	if latest != nil {
		return s.keep(latest)
	}
	if s.known != nil && slices.ContainsFunc(errs, func(err error) bool { return errors.As(err, &noRecord{}) }) {
		s.known.Gone = true
		return s.save()
	}
	return cmp.Or(errs...)
}

// noRecord is a node's answer that the domain has no record of its own.
type noRecord struct{ error }

func (e noRecord) Unwrap() error { return e.error }

// keep saves the later of a fetched version and the known one.
func (s *Source) keep(latest *version) error {
	if s.known == nil {
		s.known = s.inherit(latest.Genesis)
	}
	if latest.after(s.known) {
		if latest.FirstReset = latest.applied.Reset; s.known != nil {
			latest.FirstReset = s.known.FirstReset
		}
		s.known = latest
	}
	older := s.known.after(latest)
	s.known.Gone = s.known.Gone && older
	if err := s.save(); err != nil {
		return err
	}
	if older {
		return machine.Refuse(CodeNoPolicy, "ask another node; if the cluster has been restored, set the record again",
			"the nodes show version %d of %s, which is older than the cached one", latest.applied.Version, s.cfg.Name.Domain)
	}
	return nil
}

// ask returns the version that one node proves. Its answer to the query only tells where to look.
func (s *Source) ask(ctx context.Context, c *client.Client) (*version, error) {
	domain := s.cfg.Name.Domain
	view, err := client.Query(ctx, c, registry.QueryDomain, registry.DomainParams{Domain: domain})
	switch code := client.CodeOf(err); {
	case code == "method_not_found" || code == machine.CodeUnknownKind:
		return nil, machine.Refuse(CodeNoPolicy, "upgrade the cluster, or name a file with --policy",
			"a policy in the cluster needs state-machine version 4")
	case code == machine.CodeNotFound || err == nil && view.Version == nil:
		return nil, noRecord{machine.Refuse(CodeNoPolicy,
			"check the name with `deliberd domain list`; `deliberd domain set` makes a record", "the domain has no record")}
	case err != nil:
		return nil, err
	case view.Version.Domain != domain: // or a node could choose among the records that cover the domain
		return nil, noRecord{machine.Refuse(CodeNoPolicy, "name that record exactly in --policy",
			"the domain has no record of its own, and lies in that of %.200s", view.Version.Domain)}
	case s.known != nil && s.known.Earlier == nil && s.known.seq == view.Seq:
		return s.known, nil
	}
	genesis, err := client.Query(ctx, c, membership.QueryGenesis, membership.None{}, client.Stale())
	if err != nil {
		return nil, err
	}
	p, err := c.Prove(ctx, api.Wanted{Type: setEvent, Subject: domain, Seq: view.Seq})
	if err != nil {
		return nil, err
	}
	return s.cfg.verify(evidence{Genesis: genesis.Genesis, Proof: p})
}
