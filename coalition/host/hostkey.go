package host

import (
	"errors"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft/quorum"
)

// hostRecord is how the cluster appears to members.
type hostRecord struct {
	Key     string `json:"key"` // x
	CardURL string `json:"card_url"`
	Card    []byte `json:"card"`
	// Stale asks for a new key: a voter that knows the present one has left.
	Stale bool `json:"stale,omitempty"`
}

// keyRecord is a host key.
type keyRecord struct {
	// Boxes hold the private half for a node, by who sealed it: any one may be rubbish.
	Boxes   map[string]map[string]string `json:"boxes"`
	Holders []string                     `json:"holders"`         // voters that have opened a box
	Rooms   int                          `json:"rooms"`           // how many Coalitions it still speaks in
	Offer   *offer                       `json:"offer,omitempty"` // until a quorum of voters holds it
}

// offer is what a voter wants to be the cluster's next host key and card.
type offer struct {
	ID      string `json:"id"` // the action's: what is confirmed cannot be changed afterwards
	By      string `json:"by"`
	CardURL string `json:"card_url"`
	Card    []byte `json:"card"`
}

// hostKeyOf is a host key as members pin it: its kid is its thumbprint.
func hostKeyOf(x string) (coalition.PublicKey, error) {
	jwk := coalition.OwnerKey{KTY: "OKP", CRV: "Ed25519", X: x, KID: sign.Thumbprint(x)}
	key, err := jwk.Stored(jwk.KID)
	if err != nil {
		return key, corrupt("host key "+x, err)
	}
	return key, nil
}

func (s *step) host() (*hostRecord, error) { return machine.Load[hostRecord](s.Tx, keyHost) }

// serve offers the cluster a host key, or seals one that there is to more voters.
func (s *step) serve(b Serve) (Done, error) {
	voters, err := s.voters()
	if err != nil {
		return Done{}, err
	}
	boxes := map[string]string{}
	for _, x := range b.Sealed {
		if !votes(voters, x.Node) {
			return Done{}, machine.Refuse(machine.CodeNotAuthorized, "seal the key to voters only", "%s is no voter", x.Node)
		}
		boxes[x.Node] = x.Box
	}
	known, err := machine.Load[keyRecord](s.Tx, prefixKey+b.Key)
	if err != nil {
		return Done{}, err
	}
	if known != nil {
		return Done{}, s.share(b.Key, known, boxes)
	}
	return Done{}, s.offer(b, voters, boxes)
}

// voters is the present committee, to which the actor must belong.
func (s *step) voters() (machine.Committee, error) {
	voters, _, err := s.World.Committee(s.Epoch)
	if err == nil && !votes(voters, s.Actor) {
		err = machine.Refuse(machine.CodeNotAuthorized, "leave it to the voters", "%s is no voter", s.Actor)
	}
	return voters, err
}

// share adds boxes for those who do not hold the key: one from each holder.
func (s *step) share(x string, known *keyRecord, boxes map[string]string) error {
	if !slices.Contains(known.Holders, s.Actor) {
		return machine.Refuse(machine.CodeNotAuthorized, "leave it to a voter that has the key", "%s does not have the key", s.Actor)
	}
	for node, box := range boxes { // order: each its own entry
		if !slices.Contains(known.Holders, node) {
			known.seal(node, s.Actor, box)
		}
	}
	return machine.Save(s.Tx, prefixKey+x, known)
}

// seal keeps the first box that a voter makes for a node.
func (k *keyRecord) seal(node, by, box string) {
	if k.Boxes[node] == nil {
		k.Boxes[node] = map[string]string{}
	}
	if k.Boxes[node][by] == "" {
		k.Boxes[node][by] = box
	}
}

// offer proposes a new key, where there is none or somebody has left who knows
// the present one. Each voter has one offer; its next one replaces it.
func (s *step) offer(b Serve, voters machine.Committee, boxes map[string]string) error {
	h, err := s.host()
	if err != nil {
		return err
	}
	if h != nil && !h.Stale {
		return machine.Refuse(machine.CodeAlreadyExists, "use it", "the cluster has a host key").With("key", h.Key)
	}
	if b.CardURL == "" || b.Card == nil || len(boxes) != voters.N() {
		return machine.Refuse(machine.CodeMalformed, "give card_url and card, and seal the key to every voter", "a new host key comes with its card and for all voters")
	}
	if err := signedBy(b.Card, b.Key, s.Now); err != nil {
		return err
	}
	if err := s.withdraw(func(k *keyRecord) bool { return k.Offer.By == s.Actor }); err != nil {
		return err
	}
	k := &keyRecord{Boxes: map[string]map[string]string{}, Holders: []string{s.Actor}, Offer: &offer{ID: s.ID, By: s.Actor, CardURL: b.CardURL, Card: b.Card}}
	if h != nil && h.CardURL != "" {
		k.Offer.CardURL = h.CardURL // members know the cluster by it
	}
	for node, box := range boxes { // order: each its own entry
		k.seal(node, s.Actor, box)
	}
	return s.settle(b.Key, k, voters)
}

// withdraw deletes offers.
func (s *step) withdraw(which func(*keyRecord) bool) error {
	var gone []string
	err := machine.EachRecord(s.Tx, prefixKey, "", func(x string, k *keyRecord) (bool, error) {
		if k.Offer != nil && which(k) {
			gone = append(gone, x)
		}
		return true, nil
	})
	for _, x := range gone {
		err = errors.Join(err, s.Delete([]byte(prefixKey+x)))
	}
	return err
}

// confirm notes that a voter holds a key and, of an offered one, agrees to its card.
func (s *step) confirm(b Confirm) (Done, error) {
	voters, err := s.voters()
	if err != nil {
		return Done{}, err
	}
	k, err := machine.Load[keyRecord](s.Tx, prefixKey+b.Key)
	if err != nil {
		return Done{}, err
	}
	if k == nil || k.Offer != nil && k.Offer.ID != b.Offer {
		return Done{}, machine.Refuse(machine.CodeNotFound, "look at what is offered now", "nobody offers this host key any more")
	}
	if k.Boxes[s.Actor] == nil {
		return Done{}, machine.Refuse(machine.CodeNotAuthorized, "wait until a voter seals it to you", "%s cannot have opened the key", s.Actor)
	}
	if !slices.Contains(k.Holders, s.Actor) {
		k.Holders = append(k.Holders, s.Actor)
	}
	return Done{}, s.settle(b.Key, k, voters)
}

// settle saves a key. An offered one becomes the cluster's as soon as a quorum of
// voters holds it: so many that one of them alone decides neither for it nor against.
func (s *step) settle(x string, k *keyRecord, voters machine.Committee) error {
	o := k.Offer // whose holders all vote: see votersChanged
	if o == nil || len(k.Holders) < quorum.Q(voters.N()) {
		return machine.Save(s.Tx, prefixKey+x, k)
	}
	h, err := s.host()
	if err != nil {
		return err
	}
	if h != nil {
		if err := s.forget(h.Key); err != nil {
			return err
		}
	}
	if err := s.withdraw(func(*keyRecord) bool { return true }); err != nil {
		return err
	}
	s.Emit("coalition.host_key", x, struct {
		CardURL string `json:"card_url"`
	}{o.CardURL})
	k.Offer = nil
	return errors.Join(machine.Save(s.Tx, prefixKey+x, k), machine.Save(s.Tx, keyHost, hostRecord{Key: x, CardURL: o.CardURL, Card: o.Card}))
}

// renew lets an operator that owns a voter put an end to a host's key and address, such as one that
// the cluster has moved away from. Coalitions under way keep theirs.
func (s *step) renew(Renew) (Done, error) {
	if owned, _, err := roster.Voters(s.Ctx, s.Actor); err != nil {
		return Done{}, err
	} else if owned == 0 && s.Version >= feature.Authority {
		return Done{}, machine.Refuse(machine.CodeNotAuthorized, "have an operator that owns a voter send it", "%s owns no voter", s.Actor)
	}
	h, err := s.host()
	if err != nil {
		return Done{}, err
	}
	if h == nil || h.CardURL == "" {
		return Done{}, machine.Refuse(machine.CodeNotFound, "ask a node for the card: it makes the first", "the cluster has no host key")
	}
	s.Emit("coalition.host_renewed", h.Key, struct {
		By string `json:"by"`
	}{s.Actor})
	h.Stale, h.CardURL, h.Card = true, "", nil
	return Done{}, machine.Save(s.Tx, keyHost, h)
}

// signedBy checks that the host's card names the host's key and bears its signature.
func signedBy(text []byte, x string, now machine.Stamp) error {
	c, err := card.Parse(text)
	if err != nil {
		return err
	}
	key, err := c.Verify(c.Keys(), time.UnixMilli(int64(now)))
	if err != nil {
		return err
	}
	if jwk := key.JWK(); jwk.X != x || jwk.KID != key.Thumbprint() {
		return machine.Refuse(machine.CodeBadSignature, "sign the card with the key that you found, under its thumbprint", "the card is signed by another key")
	}
	return nil
}

// hold and release count the Coalitions in which a key speaks. A key that the
// cluster founds no more Coalitions with is forgotten after the last of them.
func (s *step) hold(x string) error { return s.count(x, 1) }

func (s *step) release(x string) error {
	if err := s.count(x, -1); err != nil {
		return err
	}
	h, err := s.host()
	if err != nil || h == nil || h.Key == x {
		return err
	}
	return s.forget(x)
}

func (s *step) count(x string, more int) error {
	k, err := machine.Load[keyRecord](s.Tx, prefixKey+x)
	if err != nil {
		return err
	}
	if k == nil {
		return corrupt("host key "+x, errors.New("there is none"))
	}
	k.Rooms += more
	return machine.Save(s.Tx, prefixKey+x, k)
}

func (s *step) forget(x string) error {
	k, err := machine.Load[keyRecord](s.Tx, prefixKey+x)
	if err != nil || k == nil || k.Rooms > 0 {
		return err
	}
	return s.Delete([]byte(prefixKey + x))
}

func votes(c machine.Committee, node string) bool {
	return slices.ContainsFunc(c.Members, func(m machine.Member) bool { return m.Node == node })
}

// votersChanged asks for a new key if a node that knows the present one votes no
// more, and gives up offers that such a node knows.
func (s *step) votersChanged(epoch uint64) error {
	voters, _, err := s.World.Committee(epoch)
	if err != nil {
		return err
	}
	left := func(k *keyRecord) bool {
		for node := range k.Boxes { // order: any one is enough
			if !votes(voters, node) {
				return true
			}
		}
		return false
	}
	if err := s.withdraw(left); err != nil {
		return err
	}
	h, err := s.host()
	if err != nil || h == nil || h.Stale {
		return err
	}
	known, err := machine.Load[keyRecord](s.Tx, prefixKey+h.Key)
	if err != nil || known == nil || !left(known) {
		return err
	}
	h.Stale = true
	return machine.Save(s.Tx, keyHost, h)
}
