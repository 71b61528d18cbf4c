package hosting

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/netip"
	"net/url"
	"slices"

	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/machine"
)

// hostKeys is what the state says of the host's keys.
type hostKeys struct {
	voters machine.Committee
	keys   []host.HostKey
	stale  bool
	card   []byte
	url    string
}

func (s *Service) hostKeys() (k hostKeys, err error) {
	if k.voters, err = s.cfg.Voters(); err != nil {
		return k, err
	}
	err = s.cfg.Read(func(r host.Reader) (err error) {
		if k.card, k.url, err = r.Card(); err == nil {
			k.keys, k.stale, err = r.HostKeys(s.cfg.Node, k.voters)
		}
		return err
	})
	return k, err
}

// founded reports whether the cluster has a key for its next Coalition.
func (k hostKeys) founded() bool { return len(k.keys) > 0 && k.keys[0].Offer == nil && !k.stale }

// wanting reports whether somebody has to do something: find a new key that has
// been asked for, or give the voters one that they lack.
func (k hostKeys) wanting() bool {
	return k.card != nil && k.stale || slices.ContainsFunc(k.keys, func(k host.HostKey) bool {
		return k.Offer != nil || k.Held && len(k.Missing) > 0
	})
}

// rank is a node's place among the voters, -1 if it is none.
func (k hostKeys) rank(node string) int {
	return slices.IndexFunc(k.voters.Members, func(m machine.Member) bool { return m.Node == node })
}

// Agree confirms each host key that this node can open. To one that is offered it
// agrees only if the card is the one that it would make itself, with the addresses
// of its own settings. Call it several times a second at every node.
func (s *Service) Agree(ctx context.Context) error {
	all, err := s.hostKeys()
	if err != nil {
		return err
	}
	for _, k := range all.keys {
		if k.Held || len(k.Boxes) == 0 {
			continue
		}
		body := host.Confirm{Key: k.X}
		if k.Offer != nil {
			body.Offer = k.Offer.ID
		}
		if why := s.objection(k, all); why != "" {
			s.doubt(k, why)
			continue
		}
		_, err := act(ctx, s, host.KindConfirm, body)
		if _, refused := machine.IsRefusal(err); err != nil && !refused { // it may be offered no more
			return err
		}
	}
	return nil
}

// objection is why this node does not confirm a key; "" if it does.
func (s *Service) objection(k host.HostKey, all hostKeys) string {
	key, ok := s.unseal(k.X, k.Boxes)
	if !ok {
		return "the key was not sealed to this node as it should be"
	}
	if k.Offer == nil {
		return ""
	}
	c, err := card.Parse(k.Offer.Card)
	if err != nil {
		return err.Error()
	}
	if all.card != nil { // the state keeps the card's address
		if old, err := card.Parse(all.card); err != nil || old.Endpoint() != c.Endpoint() {
			return "the card names another endpoint than the present one"
		}
	} else if !sameAddress(k.Offer.CardURL, s.cfg.CardURL) || !sameAddress(c.Endpoint(), s.cfg.Endpoint) {
		return "the address is not that of this node's public_url: " + k.Offer.CardURL
	}
	if own, err := hostCard(c.Endpoint(), key); err != nil || string(own) != string(k.Offer.Card) {
		return "this node would make another card"
	}
	return ""
}

// doubt tells the operator once about an offer that this node does not agree to.
func (s *Service) doubt(k host.HostKey, why string) {
	if k.Offer == nil {
		return
	}
	s.mu.Lock()
	known := s.doubted == k.Offer.ID
	s.doubted = k.Offer.ID
	s.mu.Unlock()
	if !known {
		s.cfg.Log.Warn("this node does not agree to a host key that a voter offers", "voter", k.Offer.By, "why", why)
	}
}

// sameAddress reports whether a URL is the one that a node would name itself. Nodes
// without a public_url may share a machine, where each has another port: there, and
// only there, one address is as good as another.
func sameAddress(named, own string) bool {
	return named == own || onThisMachine(named) && (own == "" || onThisMachine(own))
}

func onThisMachine(text string) bool {
	u, err := url.Parse(text)
	if err != nil {
		return false
	}
	ip, err := netip.ParseAddr(u.Hostname())
	return u.Hostname() == "localhost" || err == nil && ip.IsLoopback()
}

// hostCard is the same text at every node whose build is the same.
func hostCard(endpoint string, key hostKey) ([]byte, error) {
	text, err := card.ForHost(endpoint, "1.0.0", key.Key)
	if err != nil {
		err = fmt.Errorf("the host's card: %w", err)
	}
	return text, err
}

// unseal opens a key in one of the boxes that were sealed to this node.
func (s *Service) unseal(x string, boxes []string) (hostKey, bool) {
	for _, box := range boxes {
		seed, err := open(box, s.cfg.Key)
		if err != nil {
			continue
		}
		if key, err := newHostKey(seed); err == nil && key.x() == x {
			return key, true
		}
	}
	return hostKey{}, false
}

// keep sees to the host's keys: it offers a new one where there is none or a voter
// has left with it, and seals those in use to voters that lack them. If another
// voter's offer is good it waits for that, unless it is to insist.
func (s *Service) keep(ctx context.Context, insist bool) error {
	s.keeping.Lock()
	defer s.keeping.Unlock()
	if err := s.Agree(ctx); err != nil {
		return err
	}
	all, err := s.hostKeys()
	if err != nil {
		return err
	}
	waits := slices.ContainsFunc(all.keys, func(k host.HostKey) bool {
		return k.Offer != nil && (all.rank(s.cfg.Node) < 0 || k.Held && (!insist || k.Offer.By == s.cfg.Node))
	})
	if !all.founded() && !waits {
		if err := s.found(ctx, all); err != nil {
			return err
		}
	}
	for _, k := range all.keys {
		if k.Offer != nil || !k.Held || len(k.Missing) == 0 {
			continue
		}
		key, err := s.key(k.X)
		if err != nil {
			return err
		}
		if err := s.share(ctx, host.Serve{Key: k.X}, key, k.Missing); err != nil {
			return err
		}
	}
	return nil
}

// found offers a new host key with its card. A cluster that has one keeps its
// addresses, whichever node renews it.
func (s *Service) found(ctx context.Context, all hostKeys) error {
	cardURL, endpoint := s.cfg.CardURL, s.cfg.Endpoint
	if all.card != nil {
		old, err := card.Parse(all.card)
		if err != nil {
			return err
		}
		cardURL, endpoint = all.url, old.Endpoint()
	}
	if cardURL == "" { // leave it to a node with doors
		return nil
	}
	seed := make([]byte, 32)
	_, _ = rand.Read(seed) // never fails
	key, err := newHostKey(seed)
	if err != nil {
		return err
	}
	text, err := hostCard(endpoint, key)
	if err != nil {
		return err
	}
	var nodes []string
	for _, m := range all.voters.Members {
		nodes = append(nodes, m.Node)
	}
	err = s.share(ctx, host.Serve{Key: key.x(), CardURL: cardURL, Card: text}, key, nodes)
	if r, ok := machine.IsRefusal(err); ok && r.Code == machine.CodeAlreadyExists {
		return nil // another node was first
	}
	return err
}

func (s *Service) share(ctx context.Context, body host.Serve, key hostKey, nodes []string) error {
	for _, node := range nodes {
		sealed, err := seal(key.seed, node, rand.Reader)
		if err != nil {
			return err
		}
		body.Sealed = append(body.Sealed, host.Sealed{Node: node, Box: sealed})
	}
	_, err := act(ctx, s, host.KindServe, body)
	return err
}

// The leader sees to the host's keys at the second call of Duties that finds
// something to do: voters confirm meanwhile. The others do so from this call on, one
// after the other, since the leader may lack the key itself, or be hostile.
const stepIn = 5

// Duties sees to the host's keys: call it at every node every second or so.
func (s *Service) Duties(ctx context.Context) error {
	all, err := s.hostKeys()
	if err != nil || !all.wanting() {
		s.lack = 0
		return err
	}
	idle.Wake(ctx)
	s.lack++
	rank := all.rank(s.cfg.Node)
	switch {
	case rank < 0: // only voters have the keys
	case s.lack >= stepIn+rank:
		s.lack = 0
		return s.keep(ctx, true)
	case s.lack > 1 && s.cfg.Leads():
		return s.keep(ctx, false)
	}
	return nil
}
