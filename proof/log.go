package proof

import (
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// Log proves which head a cluster's log had at some size.
type Log struct {
	Links []Leaf        `json:"links"` // as in [Proof]
	Note  string        `json:"note"`
	Path  []pbft.Digest `json:"path"` // RFC 6962 consistency proof from there to the note's size; empty if that is it
}

// CheckLog checks that the log had this head. It refuses as [Trust.Check].
func (t *Trust) CheckLog(l *Log, at attest.Head) error {
	if err := t.Follow(l.Links); err != nil {
		return err
	}
	note, err := t.Open(l.Note)
	if err != nil {
		return err
	}
	if at.Size == note.Head.Size && at.Root == note.Head.Root && len(l.Path) == 0 {
		return nil
	}
	if err := attest.Extends(note.Head, at, l.Path); err != nil {
		return wrong("the log did not have this root at %d leaves: %v", at.Size, err)
	}
	return nil
}

// State proves a copy of the state: f+1 voters of one epoch, an honest one among
// them, have signed its hash.
type State struct {
	Links  []Leaf          `json:"links"` // as in [Proof]
	Signed []attest.Signed `json:"signed"`
}

// CheckState checks that the state at a head of the log has this hash. It
// refuses with untrusted, epoch_ended, and as [attest.Voters.Verify].
func (t *Trust) CheckState(s *State, at attest.Head, sum [32]byte) error {
	if err := t.Follow(s.Links); err != nil {
		return err
	}
	if len(s.Signed) == 0 {
		return machine.Refuse(attest.CodeUntrusted, "ask another node", "nobody has signed this state")
	}
	want := attest.Statement{View: s.Signed[0].View, Kind: attest.Dump, Head: at, State: sum}
	voters, err := t.signers(want)
	if err != nil {
		return err
	}
	seen := map[int]bool{}
	for _, one := range s.Signed {
		if one.Statement != want {
			return wrong("what is signed is another state")
		}
		if _, err := voters.Verify(one); err != nil {
			return err
		}
		seen[one.Voter] = true
	}
	if len(seen) <= voters.F() {
		return machine.Refuse(attest.CodeUntrusted, "ask another node", "%d voters have signed this state, and %d may lie", len(seen), voters.F())
	}
	return nil
}

// Encode is the canonical JSON that [ParseLog] reads.
func (l *Log) Encode() []byte { return canon.MustMarshal(l) }

// Encode is the canonical JSON that [ParseState] reads.
func (s *State) Encode() []byte { return canon.MustMarshal(s) }

// ParseLog reads a proof of a log's head. It refuses with malformed.
func ParseLog(text []byte) (*Log, error) { return parse[Log](text) }

// ParseState reads a proof of a state. It refuses with malformed.
func ParseState(text []byte) (*State, error) { return parse[State](text) }

func parse[T any](text []byte) (*T, error) {
	v := new(T)
	if err := canon.DecodeExact(text, v); err != nil {
		return nil, machine.Refuse(machine.CodeMalformed, "ask another node", "not a proof: %v", err)
	}
	return v, nil
}
