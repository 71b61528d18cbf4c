package deliberatic

import (
	"fmt"

	"github.com/deliberd/deliberd/machine"
)

// Keys. A round id is a ULID of 26 bytes, so what follows it needs no
// separator; an agent's id stands last or before a zero byte.
//
//	d<round>                             Round
//	s<round>                             State
//	m<round><agent>                      Member
//	a<round><argument>                   Argument
//	b<round><argument><author>           the signed action that made it; others of which it consists likewise
//	b<round><verb><actor>                his last signed action of this kind: open, resolve, confirm, decline, review, measure
//	h<round><answer hash>                id of the position with that answer
//	u<round><target><relation><author>   id of the argument that holds this edge; a position as target by its answer hash
//	c<round>                             certificate, as it came
//	v<round>                             Verdict
//	g<round>                             Graded, once the round has ended
//	t<stamp, 8 bytes><round>             deadlines
//	t<0, 8 bytes>outdated                while frozen rounds of ended epochs are left
//	f<epoch, 8 bytes><round>             frozen rounds without a certificate
//	o<agent>\x00<round>                  rounds in which somebody may be asked something
//	w<round>                             rounds under human review
//	x<round><action>                     Rejection
//	z<round>                             marks a round opened by the first release, which kept no signed actions
//	e<term>\x00<stamp, 8 bytes><round>   ended rounds, by what one searches for: see search.go
//	k                                    Charter in force
//	l<version, 10 digits>                Enactment, of every version that was in force
//	p<operator>                          Enactment that an operator asks for
//	r<agent>                             global Rating
//	r<agent>\x00<domain>                 domain Rating
//	R<agent>                             overall weight under merit and track-record
//	R<agent>\x00<domain>                 its offset in a domain
//	C<claim>\x00<operator>               balance of a Credit
//	O<stamp, 8 bytes><round>             overrulings without a reported outcome
//	H<agent>\x00<domain>\x00<number>      Change, of 10 digits; the domain is empty for global ones
//	L<domain>\x00<place><agent>           leaderboard; the place is 2400 points less the rating, of 10 digits
//	S<round>                             stakes of an ended round under version 2 rules, if it had two sides
//	D<round><agent>                      DissentRecord
//	J<agent>\x00<round>                  an agent's dissents
//	E<operator>\x00<agent>\x00<domain>    how often agents of the one have judged the other
//	A                                    Reform: dissents that count, the vote, the cooldown
//	P                                    precedents since the last amendment, without their summaries
//	T<author>                            Proposal in the vote, without its text
//	U<author>                            that text
//	V<operator>                          hash of the text that an operator votes for; empty: none
//	W<agent>                             number of the last reform for which a dissent of his counts
const idSize, stampSize = 26, 8

const (
	deadlines  = machine.Schedule("t")
	certifying = machine.Schedule("f") // by epoch in place of the stamp: those of ended ones come first
	outdated   = "outdated"
)

func key(prefix byte, parts ...string) []byte {
	k := []byte{prefix}
	for _, p := range parts {
		k = append(k, p...)
	}
	return k
}

// book is a Tx with records instead of bytes.
type book struct{ tx machine.Tx }

// load fills v from a key; false when the key is absent.
func (b book) load(k []byte, v any) (bool, error) { return machine.Read(b.tx, k, v) }

func (b book) save(k []byte, v any) error { return machine.Save(b.tx, k, v) }

// text reads a key that holds an id.
func (b book) text(k []byte) (string, error) {
	raw, err := b.tx.Get(k)
	return string(raw), err
}

func (b book) round(id string) (*Round, *State, error) {
	if len(id) != idSize {
		return nil, nil, nil
	}
	r, st := &Round{}, &State{}
	if ok, err := b.load(key('d', id), r); err != nil || !ok {
		return nil, nil, err
	}
	ok, err := b.load(key('s', id), st)
	if err == nil && !ok {
		err = fmt.Errorf("deliberatic: round %s has no state", id)
	}
	return r, st, err
}

// member reads a participant's part in a round; an empty one when it has not acted.
func (b book) member(round, agent string) (*Member, error) {
	m := &Member{Agent: agent}
	_, err := b.load(key('m', round, agent), m)
	return m, err
}

func (b book) saveMember(round string, m *Member) error {
	return b.save(key('m', round, m.Agent), m)
}

// members lists the participants that have acted, ascending by id.
func (b book) members(round string) ([]*Member, error) {
	out := []*Member{}
	err := machine.EachRecord(b.tx, key('m', round), "", func(_ string, m *Member) (bool, error) { out = append(out, m); return true, nil })
	return out, err
}

func (b book) argument(round, id string) (*Argument, error) {
	if len(id) != idSize {
		return nil, nil
	}
	return machine.Load[Argument](b.tx, key('a', round, id))
}

// arguments lists a round's arguments, ascending by id.
func (b book) arguments(round string) ([]*Argument, error) {
	out := []*Argument{}
	err := machine.EachRecord(b.tx, key('a', round), "", func(_ string, a *Argument) (bool, error) { out = append(out, a); return true, nil })
	return out, err
}

// content is what an argument's author signed.
func (b book) content(round, id, author string) (*Content, error) {
	var signed struct{ Body Content }
	_, err := b.load(key('b', round, id, author), &signed)
	return &signed.Body, err
}

// unsigned reports whether the first release opened the round. Its arguments are
// stored without their signatures, and its evidence chain lists no phases.
func (b book) unsigned(round string) (bool, error) { return machine.Has(b.tx, key('z', round)) }

func (b book) verdict(round string) (*Verdict, error) {
	return machine.Load[Verdict](b.tx, key('v', round))
}
