// Package evidence lets anybody check a round of Deliberatic (§5.2) with nothing
// but the cluster's genesis: who took part and signed what, what was decided, and
// which nodes attest it.
//
// An export is one canonical JSON text: the evidence chain as package merkle
// writes it, and a further member "signed" with what proves it.
//
//	what one wants to know              what shows it                        from
//	who votes in the cluster now        links: the leaf of each change of    the log, and the last
//	                                    the voters, signed by those before   note of each epoch
//	that the log is as it is            note: a quorum's signatures          the attesters
//	what was decided                    decided: its leaf, with the root     the log
//	                                    of the evidence chain
//	who holds which key                 keys: the leaf that registered it;   the log
//	                                    founding operators' are in the genesis
//	who said what                       actions, as their authors signed     the round's state
//	                                    them: the chain must say the same
//	why the winner is strongest         the chain: computed anew             the round's state
//	what the rules said of positions    constitution: its text, of which     the state
//	                                    the chain has the hash; applied anew
//	that the voters certified it        the certificate in the chain, over   the round's state,
//	                                    freeze: the log at that time         the log
//	what proved right afterwards        outcomes: the leaf of each report    the log
//
// What somebody said is his own signature's word, which no node can forge. Whose a
// key was when it signed, that nothing is left out, and when everything happened is
// the word of the quorum that signed the log: its nodes checked it in apply. Outcomes are
// the exception: they come after the chain is sealed, so an export cannot show that it has all.
package evidence

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/merkle"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
)

// Signed is what proves an evidence chain.
type Signed struct {
	Actions      []json.RawMessage `json:"actions"`                // in the order of [deliberatic.Account.Trace]
	Constitution string            `json:"constitution,omitempty"` // text of the one that governed the round
	Decided      Leaf              `json:"decided"`                // deliberatic.decided
	Freeze       *Freeze           `json:"freeze,omitempty"`
	Keys         []Key             `json:"keys"`
	Links        []proof.Leaf      `json:"links"`              // from the genesis on, as in [proof.Proof]
	Note         string            `json:"note"`               // the log in which all other leaves are
	Outcomes     []Leaf            `json:"outcomes,omitempty"` // deliberatic.learned, in order
	Restored     *Restored         `json:"restored,omitempty"`
}

// Leaf is a leaf of the decision log that the note signs.
type Leaf struct {
	Index uint64          `json:"index"`
	Path  []pbft.Digest   `json:"path"` // RFC 6962 inclusion proof
	Text  json.RawMessage `json:"text"` // of an [fsm.Record]
}

// under is the leaf with the note that signs it.
func (l Leaf) under(note string) proof.Leaf {
	return proof.Leaf{Text: l.Text, Hash: pbft.Digest(rfc6962.DefaultHasher.HashLeaf(l.Text)), Index: l.Index, Path: l.Path, Note: note}
}

// Key is the public key of somebody who signed, and the leaf that gave it to him.
type Key struct {
	Leaf Leaf   `json:"leaf"` // registry.registered or registry.rotated
	X    string `json:"x"`    // as in a JWK
}

// Freeze is the log's head that a certificate is about.
type Freeze struct {
	Path []pbft.Digest `json:"path"` // RFC 6962 consistency proof from there to the note's log
	Root pbft.Digest   `json:"root"`
	Size uint64        `json:"size"`
}

// member is how the part of an export behind its chain begins.
const member = `,"signed":`

// Join adds to an exported chain what proves it.
func Join(chain []byte, s *Signed) ([]byte, error) {
	text, err := canon.Marshal(s)
	if err != nil {
		return nil, err
	}
	out := append(bytes.Clone(chain[:len(chain)-1]), member...)
	return append(append(out, text...), '}'), nil
}

// Codes of refusals. The data of wrong_evidence are the part at fault, the bytes
// from and to, counted from 0, between which it stands, and the cause's own code.
const (
	CodeWrong    = "wrong_evidence"
	CodeUnsigned = "unsigned_evidence" // the export has nothing but the chain
)

// file is an export being checked.
type file struct {
	text   []byte
	chain  *merkle.Chain
	signed *Signed
	at     map[string][]span // where the members of signed stand, lists item by item
}

// span is the bytes from and to, counted from 0.
type span struct{ from, to int }

// The members of [Signed], in order, and what refusals call them.
var parts = []struct{ member, name string }{
	{"actions", "signed action"}, {"constitution", "the constitution"}, {"decided", "the decision"}, {"freeze", "the freeze"}, {"keys", "key"}, {"links", "change of the voters"}, {"note", "the note"},
	{"outcomes", "outcome"}, {"restored", "what precedes the restore"},
}

// read refuses with unsigned_evidence or wrong_evidence, and errs as [merkle.Cut].
func read(text []byte) (*file, error) {
	chain, rest, err := merkle.Cut(text)
	if err != nil {
		return nil, err
	}
	if string(rest) == "}" {
		return nil, unsigned(chain)
	}
	f, err := readSigned(text, chain, rest)
	if err == nil {
		return f, nil
	}
	// Later rules may come with parts that this build does not know. The known ones must still prove
	// that the log has this chain, and only then does the check end with newer_rules.
	var known struct{ Signed *Signed }
	_, unread := deliberatic.ReadChain(chain)
	if r, ok := machine.IsRefusal(unread); ok && r.Code == deliberatic.CodeNewerRules && json.Unmarshal(text, &known) == nil && known.Signed != nil {
		return &file{text: text, chain: chain, signed: known.Signed}, nil
	}
	return nil, err
}

// readSigned reads the rest of an export, which follows its chain.
func readSigned(text []byte, chain *merkle.Chain, rest []byte) (*file, error) {
	f := &file{text: text, chain: chain, signed: &Signed{Actions: []json.RawMessage{}, Keys: []Key{}, Links: []proof.Leaf{}}, at: map[string][]span{}}
	start := len(text) - len(rest)
	if !bytes.HasPrefix(rest, []byte(member)) {
		return nil, f.wrong("what follows the chain", span{start, start + len(member)}, errSpelling)
	}
	if err := f.take(start + len(member)); err != nil {
		return nil, err
	}
	want, err := Join(append(text[:start:start], '}'), f.signed)
	if err != nil {
		return nil, err
	}
	if !bytes.Equal(want, text) { // encoding/json is lax; this refuses whatever it let pass
		at := start
		for at < min(len(want), len(text)) && want[at] == text[at] {
			at++
		}
		return nil, f.wrong("what stands between the parts", span{at, at + 1}, errSpelling)
	}
	return f, nil
}

// unsigned is the refusal of a chain that comes without signatures.
func unsigned(chain *merkle.Chain) error {
	if a, err := deliberatic.ReadChain(chain); err == nil && a.Vote.Phases == nil {
		return machine.Refuse(CodeUnsigned, "verify it with --root and the verdict's evidence_root; \"deliberd proof get\" proves the deliberatic.decided event that holds that root",
			"round %s was opened by the first release, which did not keep its participants' signatures", a.Round.ID)
	}
	return machine.Refuse(CodeUnsigned, "export it again: the nodes add their signatures as soon as a quorum has signed the log so far", "the file has a chain and nothing that proves it")
}

var errSpelling = errors.New("not written as exports are")

// take reads the members of signed part by part, so that an error can name its own.
func (f *file) take(start int) error {
	dec := json.NewDecoder(bytes.NewReader(f.text[start:]))
	here := func() int { return start + int(dec.InputOffset()) }
	if _, err := dec.Token(); err != nil {
		return f.wrong("what follows the chain", span{start, len(f.text)}, err)
	}
	for _, p := range parts {
		from := here()
		if (p.member == "freeze" || p.member == "constitution" || p.member == "outcomes" || p.member == "restored") && !bytes.HasPrefix(f.text[from:], []byte(`,"`+p.member+`":`)) {
			continue // not every round has one
		}
		if name, err := dec.Token(); err != nil || name != p.member {
			return f.wrong("the name of "+p.member, span{from, here() + 1}, errSpelling)
		}
		if !bytes.HasPrefix(f.text[here():], []byte(":[")) {
			if err := f.item(dec, p.member, here); err != nil {
				return err
			}
			continue
		}
		_, _ = dec.Token() // the bracket
		for dec.More() {
			if err := f.item(dec, p.member, here); err != nil {
				return err
			}
		}
		if _, err := dec.Token(); err != nil {
			return f.wrong("the end of "+p.member, span{here(), len(f.text)}, err)
		}
	}
	return nil
}

// item reads one part and notes where it stands.
func (f *file) item(dec *json.Decoder, member string, here func() int) error {
	i := len(f.at[member])
	f.at[member] = append(f.at[member], span{here(), len(f.text)})
	var text json.RawMessage
	err := dec.Decode(&text)
	if err == nil {
		f.at[member][i].to = here()
		err = f.signed.set(member, text)
	}
	if err != nil {
		return f.blame(member, i, err)
	}
	return nil
}

// set takes over a member, or the next item of one that is a list.
func (s *Signed) set(member string, text json.RawMessage) error {
	if err := canon.CheckCanonical(text); err != nil {
		return err
	}
	switch member {
	case "actions":
		s.Actions = append(s.Actions, text)
		return nil
	case "constitution":
		return canon.DecodeExact(text, &s.Constitution)
	case "decided":
		return canon.DecodeExact(text, &s.Decided)
	case "freeze":
		return canon.DecodeExact(text, &s.Freeze)
	case "restored":
		return canon.DecodeExact(text, &s.Restored)
	case "keys":
		s.Keys = append(s.Keys, Key{})
		return canon.DecodeExact(text, &s.Keys[len(s.Keys)-1])
	case "outcomes":
		s.Outcomes = append(s.Outcomes, Leaf{})
		return canon.DecodeExact(text, &s.Outcomes[len(s.Outcomes)-1])
	case "links":
		s.Links = append(s.Links, proof.Leaf{})
		return canon.DecodeExact(text, &s.Links[len(s.Links)-1])
	}
	return canon.DecodeExact(text, &s.Note)
}

// blame refuses for a part of signed; i counts in lists.
func (f *file) blame(member string, i int, cause error) error {
	for _, p := range parts {
		if p.member != member {
			continue
		}
		name, at := p.name, span{len(f.text), len(f.text)} // a part that is missing
		if i < len(f.at[member]) {
			at = f.at[member][i]
		}
		if member == "actions" || member == "keys" || member == "links" || member == "outcomes" {
			name = fmt.Sprintf("%s %d", name, i+1)
		}
		return f.wrong(name, at, cause)
	}
	return cause
}

// wrong names the part at fault and where it stands.
func (f *file) wrong(part string, at span, cause error) error {
	why, code := cause.Error(), ""
	if r, ok := machine.IsRefusal(cause); ok {
		why, code = r.Message, r.Code
	}
	return machine.Refuse(CodeWrong, "get the export again, from another node: deliberd evidence export", "%s, bytes %d to %d: %s", part, at.from, at.to, why).
		With("part", part).With("from", at.from).With("to", at.to).With("cause", code)
}
