package host

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// Hosted seats are those whose keys the cluster keeps. The state holds their keys and
// vaults encrypted under a seat key, and of that key only a hash: voters pass it to each
// other outside the log. V is the id of a viewer token.
//
//	seatkey/C/<node>   the hash of the seat key that a voter has made; until the dissolution
//	secrets/C/V        SeatSecrets; until the dissolution
//	hosted/C/V         HostedSeat; for as long as the members' tokens work
//	hostedcard/C/V     the agent card that it was redeemed with; as long
//	viewer/V/C         the Coalitions of a viewer token; as long
const (
	prefixSeatKey    = "seatkey/"
	prefixSecrets    = "secrets/"
	prefixHosted     = "hosted/"
	prefixHostedCard = "hostedcard/"
	prefixViewer     = "viewer/"
)

// The actions on hosted seats.
var (
	KindSeatKey = machine.DeclareAction(table, "seat_key", nodes, "Record the hash of a key that encrypts a Coalition's hosted seats.",
		(*step).seatKey, machine.Since(feature.HostedSeats))
	KindRedeemHosted = machine.DeclareAction(table, "redeem_hosted", nodes, "Redeem an invitation for a participant whose keys the cluster keeps.",
		(*step).redeemHosted, machine.Since(feature.HostedSeats))
	KindStoreVault = machine.DeclareAction(table, "store_vault", nodes, "Replace the encrypted vault of a hosted seat.",
		(*step).storeVault, machine.Since(feature.HostedSeats))
	KindReleaseSeat = machine.DeclareAction(table, "release_seat", nodes, "Erase the keys and the vault of a hosted seat.",
		(*step).releaseSeat, machine.Since(feature.HostedSeats))
)

// maxHosted bounds the hosted seats of one Coalition, and the Coalitions of one viewer token.
const maxHosted = 256

// vaultQuota keeps one seat from using up the quota of the node that it writes through.
var vaultQuota = machine.Quota{Actions: 600, Bytes: 4 << 20}

// SeatKey is the body of coalition.seat_key.
type SeatKey struct {
	Coalition string `json:"coalition" is:"ulid"`
	Hash      string `json:"hash" is:"sha256" doc:"Hash of the key, which never enters the log."`
}

// RedeemHosted is the body of coalition.redeem_hosted.
type RedeemHosted struct {
	Redeem  Redeem `json:"redeem"`
	Viewer  string `json:"viewer" is:"sha256" doc:"ID of the viewer token."`
	SeatKey string `json:"seat_key" is:"sha256" doc:"Hash of the key that encrypts the seat."`
	Keys    string `json:"keys" minLength:"1" maxLength:"1024" doc:"The agent key and the owner key, encrypted."`
}

// Signatures implements machine.Signer.
func (b RedeemHosted) Signatures(genesis, actor string) []machine.Signature {
	return b.Redeem.Signatures(genesis, actor)
}

// StoreVault is the body of coalition.store_vault.
type StoreVault struct {
	Coalition string `json:"coalition" is:"ulid"`
	Viewer    string `json:"viewer" is:"sha256" doc:"ID of the viewer token."`
	Revision  uint64 `json:"revision" minimum:"1" doc:"One more than the stored revision."`
	Vault     string `json:"vault" minLength:"1" maxLength:"49152" doc:"All values of the vault, encrypted."`
}

// ReleaseSeat is the body of coalition.release_seat.
type ReleaseSeat struct {
	Coalition string `json:"coalition" is:"ulid"`
	Viewer    string `json:"viewer" is:"sha256" doc:"ID of the viewer token."`
}

// HostedSeat links a viewer token to a [Seat]. The link is void once the seat has another Token.
type HostedSeat struct {
	Coalition   string `json:"coalition"`
	Viewer      string `json:"viewer"`
	Participant string `json:"participant"`
	Token       string `json:"token"`      // hash, as in the seat
	Invitation  string `json:"invitation"` // x of the key that was redeemed
	Entry       uint64 `json:"entry"`      // of the replicated log, in which it was redeemed
	Released    bool   `json:"released,omitempty"`
}

// SeatSecrets are the encrypted parts of a hosted seat.
type SeatSecrets struct {
	SeatKey  string        `json:"seat_key"` // hash
	Keys     string        `json:"keys"`
	Vault    string        `json:"vault,omitempty"`
	Revision uint64        `json:"revision,omitempty"` // of the vault
	Used     machine.Usage `json:"used,omitzero"`
}

// seatKey records at most one key for each voter and Coalition. Voters share the first
// one. A voter adds its own only if nobody gives it that, so none can block the others.
func (s *step) seatKey(b SeatKey) (Done, error) {
	if _, err := s.voters(); err != nil {
		return Done{}, err
	}
	r, err := s.room(b.Coalition)
	if err != nil {
		return Done{}, err
	}
	if r == nil || r.Ended {
		return Done{}, admitsNobody()
	}
	at := prefixSeatKey + r.ID + "/" + s.Actor
	if known, err := machine.Load[string](s.Tx, at); err != nil {
		return Done{}, err
	} else if known != nil && *known != b.Hash {
		return Done{}, machine.Refuse(machine.CodeAlreadyExists, "use another node", "this voter has made a seat key for the Coalition before")
	}
	return Done{}, machine.Save(s.Tx, at, b.Hash)
}

func (s *step) redeemHosted(b RedeemHosted) (Seated, error) {
	if _, err := s.voters(); err != nil {
		return Seated{}, err
	}
	// coalition.redeem answers a known token without an invitation. Here that would link
	// a viewer token to somebody else's seat.
	if known, err := machine.Has(s.Tx, prefixToken+b.Redeem.Token); err != nil {
		return Seated{}, err
	} else if known {
		return Seated{}, admitsNobody()
	}
	at, err := s.redeem(b.Redeem)
	if err != nil {
		return Seated{}, err
	}
	if err := s.mayHost(at.Coalition, b); err != nil {
		return Seated{}, err
	}
	link := HostedSeat{Coalition: at.Coalition, Viewer: b.Viewer, Participant: at.Participant, Token: b.Redeem.Token, Invitation: b.Redeem.Invitation, Entry: s.Seq}
	return at, s.saveHosted(link, SeatSecrets{SeatKey: b.SeatKey, Keys: b.Keys}, b.Redeem.Card)
}

func (s *step) saveHosted(link HostedSeat, secrets SeatSecrets, card []byte) error {
	name := link.Coalition + "/" + link.Viewer
	return errors.Join(
		machine.Save(s.Tx, prefixHosted+name, link),
		machine.Save(s.Tx, prefixSecrets+name, secrets),
		s.Put([]byte(prefixHostedCard+name), card),
		s.Put([]byte(prefixViewer+link.Viewer+"/"+link.Coalition), []byte{}))
}

func (s *step) mayHost(id string, b RedeemHosted) error {
	read := Reader{Tx: s.Tx}
	keys, err := read.SeatKeys(id)
	if err != nil {
		return err
	}
	if !slices.Contains(keys, SeatKey{id, b.SeatKey}) {
		return machine.Refuse(machine.CodeNotFound, "record it with coalition.seat_key first", "the Coalition has no such seat key")
	}
	if _, seat, err := read.hosted(id, b.Viewer); err != nil {
		return err
	} else if seat != nil {
		return machine.Refuse(machine.CodeAlreadyExists, "continue with the seat that you have; the invitation is still valid", "you have a seat in Coalition %s already, and can be only one participant", id)
	}
	for _, prefix := range []string{prefixHosted + id + "/", prefixViewer + b.Viewer + "/"} {
		if n, err := machine.Count(s.Tx, prefix, maxHosted); err != nil {
			return err
		} else if n == maxHosted {
			return machine.Refuse(machine.CodeOutOfRange, "join with keys of your own, such as by `deliberd mcp`; the invitation is still valid", "a Coalition, like a viewer token, has at most %d hosted seats", maxHosted)
		}
	}
	return nil
}

func (s *step) storeVault(b StoreVault) (Done, error) {
	if _, err := s.voters(); err != nil {
		return Done{}, err
	}
	next, err := Reader{Tx: s.Tx, Now: s.Now}.WithVault(b)
	if err != nil {
		return Done{}, err
	}
	return Done{}, machine.Save(s.Tx, prefixSecrets+b.Coalition+"/"+b.Viewer, next)
}

// WithVault is a seat's secrets as coalition.store_vault would leave them. It refuses as
// that action does: with not_found, stale_subject or over_quota.
func (r Reader) WithVault(b StoreVault) (*SeatSecrets, error) {
	x, err := r.SeatSecrets(b.Coalition, b.Viewer)
	switch {
	case err != nil:
		return nil, err
	case x == nil:
		return nil, machine.Refuse(machine.CodeNotFound, "use the token of a seat in a running Coalition", "there is no such hosted seat")
	case b.Revision != x.Revision+1:
		return nil, machine.Refuse("stale_subject", "read the vault and merge again", "the vault is at revision %d", x.Revision)
	}
	if wait := x.Used.Charge(vaultQuota, len(b.Vault), r.Now); wait > 0 {
		return nil, machine.Refuse(machine.CodeOverQuota, "write again after data.wait_ms", "the vault is written too often").With("wait_ms", wait).Passing()
	}
	x.Vault, x.Revision = b.Vault, b.Revision
	return x, nil
}

// releaseSeat erases what a participant has given up. The viewer token stays valid.
func (s *step) releaseSeat(b ReleaseSeat) (Done, error) {
	if _, err := s.voters(); err != nil {
		return Done{}, err
	}
	name := b.Coalition + "/" + b.Viewer
	h, err := machine.Load[HostedSeat](s.Tx, prefixHosted+name)
	if err != nil || h == nil {
		return Done{}, err
	}
	h.Released = true
	return Done{}, errors.Join(machine.Save(s.Tx, prefixHosted+name, h), s.Delete([]byte(prefixSecrets+name)))
}

// eraseSecrets is part of a Coalition's end.
func (s *step) eraseSecrets(id string) error {
	return errors.Join(s.erase(prefixSecrets+id+"/", nil), s.erase(prefixSeatKey+id+"/", nil))
}

// eraseViewers is part of the end of a Coalition's tokens.
func (s *step) eraseViewers(id string) error {
	return s.erase(prefixHosted+id+"/", func(viewer string) error {
		return errors.Join(s.Delete([]byte(prefixViewer+viewer+"/"+id)), s.Delete([]byte(prefixHostedCard+id+"/"+viewer)))
	})
}

// SeatKeys lists the seat keys of a running Coalition, or with "" of all.
func (r Reader) SeatKeys(id string) (all []SeatKey, err error) {
	prefix := prefixSeatKey
	if id != "" {
		prefix += id + "/"
	}
	err = machine.EachRecord(r.Tx, prefix, "", func(rest string, hash *string) (bool, error) {
		all = append(all, SeatKey{Coalition: (prefix + rest)[len(prefixSeatKey):][:26], Hash: *hash})
		return true, nil
	})
	return all, err
}

// SeatSecrets is nil once the seat is released or its Coalition has ended.
func (r Reader) SeatSecrets(id, viewer string) (*SeatSecrets, error) {
	return machine.Load[SeatSecrets](r.Tx, prefixSecrets+id+"/"+viewer)
}

// hosted is a viewer's link in a Coalition, with its seat unless the link is void or released.
func (r Reader) hosted(id, viewer string) (*HostedSeat, *Seat, error) {
	h, err := machine.Load[HostedSeat](r.Tx, prefixHosted+id+"/"+viewer)
	if err != nil || h == nil || h.Released {
		return h, nil, err
	}
	seat, err := r.Seat(id, h.Participant)
	if err != nil || seat == nil || seat.Token != h.Token {
		return h, nil, err
	}
	return h, seat, nil
}

// Viewer lists the seats that a viewer token holds now. known is true for as long as the
// token is valid, even without a seat.
func (r Reader) Viewer(viewer string) (seats []HostedSeat, known bool, err error) {
	err = machine.Each(r.Tx, prefixViewer+viewer+"/", "", func(id string, _ []byte) (bool, error) {
		known = true
		h, seat, err := r.hosted(id, viewer)
		if seat != nil {
			seats = append(seats, *h)
		}
		return true, err
	})
	return seats, known, err
}

// HostedSeats lists the hosted seats that a Coalition has now.
func (r Reader) HostedSeats(id string) (seats []HostedSeat, err error) {
	err = machine.Each(r.Tx, prefixHosted+id+"/", "", func(viewer string, _ []byte) (bool, error) {
		h, seat, err := r.hosted(id, viewer)
		if seat != nil {
			seats = append(seats, *h)
		}
		return true, err
	})
	return seats, err
}

// EverHosted reports whether a member joined with keys that the cluster kept. Leaving and removal do not change it.
func (r Reader) EverHosted(id, participant string) (hosted bool, err error) {
	seat, err := r.Seat(id, participant)
	if err != nil || seat == nil || seat.WasHosted {
		return seat != nil, err
	}
	err = machine.EachRecord(r.Tx, prefixHosted+id+"/", "", func(_ string, h *HostedSeat) (bool, error) {
		hosted = h.Participant == participant && h.Token == seat.Token
		return !hosted, nil
	})
	return hosted, err
}

// HostedCard is the signed agent card of a participant's hosted seat; nil if it has no such seat.
func (r Reader) HostedCard(id, participant string) (json.RawMessage, error) {
	seats, err := r.HostedSeats(id)
	i := slices.IndexFunc(seats, func(h HostedSeat) bool { return h.Participant == participant })
	if err != nil || i < 0 {
		return nil, err
	}
	card, err := r.Tx.Get([]byte(prefixHostedCard + id + "/" + seats[i].Viewer))
	return bytes.Clone(card), err
}
