package host

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/machine"
)

// What stays of a Coalition that is archived or erased. It names no participant.
//
//	gone/C           goneRecord
//	stubs/C/<n>      the hashes of stubsAtOnce entries of its log, after the first n*stubsAtOnce
//	former/<sha256>  the Coalition whose stubs a member's token still reads
const (
	prefixGone   = "gone/"
	prefixStubs  = "stubs/"
	prefixFormer = "former/"
	stubsAtOnce  = 256
)

type goneRecord struct {
	coalition.Genesis
	Opener   string `json:"opener"`
	Operator string `json:"operator"`
	HostKey  string `json:"host_key"`
	Pack     string `json:"pack,omitempty"`
	Size     uint64 `json:"size"`
	Stubs    uint64 `json:"stubs"`  // below Size only during an erasure
	Anchor   uint64 `json:"anchor"` // the replicated log's entry that accepted the last event
}

func stubsKey(id string, after uint64) []byte {
	return fmt.Append(nil, prefixStubs, id, "/", after/stubsAtOnce)
}

func (s *step) gone(id string) (*goneRecord, error) {
	return machine.Load[goneRecord](s.Tx, prefixGone+id)
}

// directedGone reports whether a Coalition is archived or erased, and an actor has directed it.
func (s *step) directedGone(id, actor string) (bool, error) {
	g, err := s.gone(id)
	if err != nil || g == nil {
		return false, err
	}
	return s.directs(&roomRecord{ID: id, Opener: g.Opener, Operator: g.Operator}, actor)
}

// retire closes an ended Coalition unless time has, and writes all that stays of it but the stubs.
func (s *step) retire(r *roomRecord) (*goneRecord, error) {
	seats, err := s.seats(r.ID)
	for _, seat := range seats {
		if seat.Token != "" {
			err = errors.Join(err, machine.Save(s.Tx, prefixFormer+seat.Token, r.ID))
		}
	}
	if !r.Closed {
		err = errors.Join(err, s.close(r), s.reschedule(r), s.saveRoom(r))
	}
	g := &goneRecord{Genesis: r.genesis(), Opener: r.Opener, Operator: r.Operator, HostKey: r.HostKey, Pack: r.Pack, Size: r.Size}
	err = errors.Join(err, Reader{Tx: s.Tx}.Log(r.ID, coalition.HostParticipant, max(r.Size, 1)-1, func(d Delivery) (bool, error) {
		g.Anchor = d.Entry
		return false, nil
	}))
	return g, errors.Join(err, machine.Save(s.Tx, prefixGone+r.ID, g))
}

// addStubs hashes the next envelopes of the log.
func (s *step) addStubs(g *goneRecord) error {
	var hashes []byte
	id, after := g.CoalitionID, g.Stubs
	g.Stubs = min(g.Size, after+stubsAtOnce)
	err := s.Range(logKey(id, after+1), logKey(id, g.Stubs+1), func(_, text []byte) (bool, error) {
		hash := sha256.Sum256(text)
		hashes = append(hashes, hash[:]...)
		return true, nil
	})
	return errors.Join(err, s.Put(stubsKey(id, after), hashes), machine.Save(s.Tx, prefixGone+id, g))
}

// FormerCoalition is the archived or erased Coalition of a member's token, by the token's hash; otherwise "".
func (r Reader) FormerCoalition(token string) (id string, err error) {
	_, err = machine.Read(r.Tx, prefixFormer+token, &id)
	return id, err
}

// StubsHead begins the export of a Coalition that is archived or erased. It is nil for any other id.
func (r Reader) StubsHead(id string) (*coalition.ExportHead, error) {
	g, err := r.step().gone(id)
	if err != nil || g == nil {
		return nil, err
	}
	key, err := hostKeyOf(g.HostKey)
	return &coalition.ExportHead{Genesis: g.Genesis, HostKey: key.JWK(), Size: g.Size}, err
}

// Stubs continues that export with some lines after a stub, which at the start has only the hash of the
// genesis. Only the log's last line has an anchor. It refuses with busy while an erasure makes the stubs.
func (r Reader) Stubs(id string, last coalition.Stub) (lines []coalition.ExportLine, err error) {
	g, err := r.step().gone(id)
	if err != nil || g == nil || last.Seq >= g.Size {
		return nil, err
	}
	if g.Stubs < g.Size {
		return nil, machine.Refuse(machine.CodeBusy, "ask again in a moment", "the Coalition is being erased").With("wait_ms", 1000).Passing()
	}
	hashes, err := r.Tx.Get(stubsKey(id, last.Seq))
	from := int(last.Seq%stubsAtOnce) * sha256.Size
	if err != nil || len(hashes) <= from {
		return nil, corrupt("stubs of "+id, errors.Join(err, errors.New("some are missing")))
	}
	for hash := range slices.Chunk(hashes[from:], sha256.Size) {
		last = coalition.Stub{Seq: last.Seq + 1, PrevHash: last.Hash, Hash: hex.EncodeToString(hash)}
		lines = append(lines, coalition.ExportLine{Stub: new(last)})
	}
	if last.Seq == g.Size {
		lines[len(lines)-1].Anchor = g.Anchor
	}
	return lines, nil
}
