package policycache

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/knownvoters"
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
	if found = slices.DeleteFunc(found, func(v *version) bool { return v == nil }); len(found) == 0 {
		return cmp.Or(errs...)
	}
	return s.keep(found)
}

// keep saves the latest of the known version and those that the nodes have proven.
func (s *Source) keep(found []*version) (err error) {
	if s.known == nil {
		s.known = s.inherit(found[0].Genesis)
	}
	latest, err := choose(found, s.known)
	switch {
	case err != nil:
		return err
	case s.known == nil && latest.removed: // this machine has nothing to lose by the reset
		return machine.Refuse(CodeNoPolicy, "`deliberd domain set` makes a record", "the domain has no record since the reset of its claim")
	case s.known != nil:
		latest.FirstReset = s.known.FirstReset
	}
	s.adopt(latest)
	if s.known.Earlier == nil {
		_ = knownvoters.Of(s.cfg.Cluster).Advance(s.known.trust) // the clients report a conflict
	}
	if err := s.save(); err != nil || latest.same(s.known) {
		return err
	}
	return machine.Refuse(CodeNoPolicy, "ask another node; if the cluster has been restored, set the record again",
		"what the nodes show of %s is older than the cached one", s.cfg.Name.Domain)
}

// adopt makes a version the known one, if it replaces that.
func (s *Source) adopt(v *version) {
	if !v.replaces(s.known) {
		return
	}
	if s.known != nil && v.same(s.known) {
		v.policy = s.known.policy
	}
	s.known = v
	if v.Earlier == nil { // so that an approval needs the voters who have proven the policy, or later ones
		knownvoters.Of(s.cfg.Cluster).Learn(v.trust.Pins())
	}
}

// ask returns the version that one node proves. Its answer to the query only tells where to look.
// It fetches the proof of a known version too, because the voters may have changed.
func (s *Source) ask(ctx context.Context, c *client.Client) (*version, error) {
	domain := s.cfg.Name.Domain
	view, err := s.locate(ctx, c)
	missing := machine.Refuse(CodeNoPolicy,
		"check the name with `deliberd domain list`; `deliberd domain set` makes a record", "the domain has no record")
	switch {
	case client.CodeOf(err) == machine.CodeNotFound:
		return nil, missing
	case err != nil:
		return nil, err
	case view.Version == nil:
	case view.Version.Domain == domain:
		return s.prove(ctx, c, api.Wanted{Type: setEvent, Subject: domain, Seq: view.Seq})
	default: // it does not count, or a node could choose among the records that cover the domain
		missing = machine.Refuse(CodeNoPolicy, "name that record exactly in --policy",
			"the domain has no record of its own, and lies in that of %.200s", view.Version.Domain)
	}
	if v, err := s.prove(ctx, c, api.Wanted{Type: resetEvent, Subject: view.Claim, Seq: view.Claimed}); err == nil {
		return v, nil
	}
	return nil, missing
}

// locate asks a node for the record. A leader can hold up that query for longer than a call waits, which would keep the
// cached version in force. So after half of the time, the node's own attested state will do.
func (s *Source) locate(ctx context.Context, c *client.Client) (registry.DomainView, error) {
	params := registry.DomainParams{Domain: s.cfg.Name.Domain}
	end, limited := ctx.Deadline()
	if s.known == nil || !limited {
		return client.Query(ctx, c, registry.QueryDomain, params)
	}
	half, cancel := context.WithTimeout(ctx, time.Until(end)/2)
	defer cancel()
	view, err := client.Query(half, c, registry.QueryDomain, params)
	if err != nil && half.Err() != nil {
		return client.Query(ctx, c, registry.QueryDomain, params, client.Stale())
	}
	return view, err
}

// prove verifies a node's proof as the file would hold it, since writing reorders a node's JSON.
func (s *Source) prove(ctx context.Context, c *client.Client, event api.Wanted) (*version, error) {
	p, err := c.Prove(ctx, event)
	if err != nil {
		return nil, err
	}
	e := evidence{Proof: p}
	if s.known != nil {
		e.Genesis = s.known.Genesis
	} else {
		shown, err := client.Query(ctx, c, membership.QueryGenesis, membership.None{}, client.Stale())
		if err != nil {
			return nil, err
		}
		e.Genesis = shown.Genesis
	}
	text, err := canon.Marshal(e)
	if err != nil {
		return nil, unproven("the proof is not canonical JSON")
	}
	v, err := s.cfg.decode(text)
	if err == nil { // nothing is stored yet, because [choose] has to decide between the nodes
		err = knownvoters.Of(s.cfg.Cluster).Recall(v.trust)
	}
	if err == nil {
		_, err = v.trust.Open(v.Proof.Leaf.Note)
	}
	if err != nil {
		return nil, err
	}
	return v, nil
}
