package finality

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

// A Service proves what it serves to nodes that are behind, and has proven what
// it takes from others.
var _ raftpath.Prover = (*Service)(nil)

// Begin implements raftpath.Prover.
func (s *Service) Begin() error { return s.cfg.Begin() }

// Known implements raftpath.Prover: the last epoch whose voters are known.
func (s *Service) Known() uint64 {
	s.trusting.Lock()
	defer s.trusting.Unlock()
	return s.trust.Epoch()
}

// Signed implements raftpath.Prover.
func (s *Service) Signed(ctx context.Context, above uint64) uint64 {
	_, _ = s.Await(ctx, above+1) // in vain: the size says so
	return s.Size()
}

// ProveLog implements raftpath.Prover.
func (s *Service) ProveLog(ctx context.Context, at machine.Checkpoint, known uint64) ([]byte, error) {
	a, err := s.Await(ctx, at.Size)
	if err != nil {
		return nil, err
	}
	l := &proof.Log{Note: a.Note(), Path: []pbft.Digest{}}
	if at.Size < a.Head.Size {
		var path []pbft.Digest
		failed := s.viewAll(func(tx machine.Tx) (err error) {
			path, err = consistency(tx, at.Size, a.Head.Size)
			return err
		})
		if failed != nil {
			return nil, machine.Refuse(CodeNotAttested, "ask again in a moment", "the log's head at %d leaves cannot be proven now", at.Size)
		}
		l.Path = append(l.Path, path...)
	}
	l.Links, err = s.Links(known)
	return l.Encode(), err
}

// CheckLog implements raftpath.Prover.
func (s *Service) CheckLog(text []byte, at machine.Checkpoint) error {
	l, err := parsePeers(text, proof.ParseLog)
	if err != nil {
		return err
	}
	s.trusting.Lock()
	defer s.trusting.Unlock()
	if err := s.follow(l.Links); err != nil {
		return err
	}
	l.Links = nil
	if err := s.trust.CheckLog(l, attest.Head{Size: at.Size, Root: at.Root}); err != nil {
		return err
	}
	c, err := s.trust.Open(l.Note)
	if err != nil {
		return err
	}
	s.trustSince(c.View.Epoch)
	s.mail.post(func(d *driver) {
		if d.entered {
			d.machine.Proven(c)
		}
	})
	return nil
}

// maxProofValues bounds the JSON values in a peer's proof, each of which may decode to a large struct.
// It is more than the links that fit into a frame have.
const maxProofValues = 1 << 18

func parsePeers[T any](text []byte, parse func([]byte) (*T, error)) (*T, error) {
	if bytes.Count(text, []byte(",")) > maxProofValues {
		return nil, machine.Refuse(machine.CodeMalformed, "ask another node", "the proof has more than %d values", maxProofValues)
	}
	return parse(text)
}

// follow takes the links of a peer's proof. An honest peer sends each epoch's at most once, which
// bounds the signatures that are verified in vain. Called with trusting held.
func (s *Service) follow(links []proof.Leaf) error {
	for i := range links {
		if uint64(i) >= s.trust.Epoch() {
			return machine.Refuse(attest.CodeWrongProof, "ask another node", "the proof has more links than epochs")
		}
		if err := s.trust.Follow(links[i : i+1]); err != nil {
			return err
		}
	}
	return nil
}

// ProveState implements raftpath.Prover. Where [Service.CheckOffer] demands a signed size, a
// snapshot is proven only once it has one.
func (s *Service) ProveState(seq uint64, known uint64) ([]byte, bool) {
	d, epoch := s.dumpAt(seq)
	if d.hashes.proof == nil || d.sizes.proof == nil && s.allSignSizes() {
		return nil, false
	}
	links, err := s.links(known, epoch) // nothing may be attested in it yet
	return (&proof.State{Links: links, Signed: d.hashes.proof}).Encode(), err == nil
}

// ProveSize proves the length of the snapshot after an entry, to a node that has the links of
// [Service.ProveState]. It returns nil while too few voters have signed the length.
func (s *Service) ProveSize(seq uint64) []byte {
	d, _ := s.dumpAt(seq)
	if d.sizes.proof == nil {
		return nil
	}
	return (&proof.State{Links: []proof.Leaf{}, Signed: d.sizes.proof}).Encode()
}

// CheckOffer verifies the proofs of [Service.ProveState] and [Service.ProveSize] before the snapshot
// is downloaded. It returns the leaves of the snapshot's log, its hash and its length in bytes. Without
// sizeProof the length is 0, which is refused from state-machine version 3 on.
func (s *Service) CheckOffer(stateProof, sizeProof []byte) (leaves uint64, sum store.Sum, size uint64, err error) {
	state, err := s.verified(stateProof)
	if err != nil {
		return 0, sum, 0, err
	}
	var length attest.Statement
	if len(sizeProof) > 0 {
		if length, err = s.verified(sizeProof); err != nil {
			return 0, sum, 0, err
		}
	} else if s.allSignSizes() {
		return 0, sum, 0, machine.Refuse(attest.CodeUntrusted, "ask another node", "the snapshot comes without a signed size")
	}
	if isSize(state) || len(sizeProof) > 0 && (!isSize(length) || length.State != state.State) {
		return 0, sum, 0, machine.Refuse(attest.CodeWrongProof, "ask another node", "the proofs are not those of one snapshot and its size")
	}
	return state.Head.Size, store.Sum(state.State), length.Head.Size, nil
}

// verified is the snapshot statement that f+1 voters have signed in a proof.
func (s *Service) verified(text []byte) (attest.Statement, error) {
	p, err := parsePeers(text, proof.ParseState)
	if err != nil {
		return attest.Statement{}, err
	}
	s.trusting.Lock()
	defer s.trusting.Unlock()
	if err := s.follow(p.Links); err != nil {
		return attest.Statement{}, err
	}
	var claim attest.Statement
	seen := map[int]bool{}
	for _, one := range p.Signed {
		if seen[one.Voter] {
			return claim, machine.Refuse(attest.CodeWrongProof, "ask another node", "the proof repeats a voter's signature")
		}
		claim, seen[one.Voter] = one.Statement, true
	}
	return claim, s.trust.CheckState(&proof.State{Signed: p.Signed}, claim.Head, claim.State)
}

// allSignSizes reports whether the genesis or this node's state shows that every voter signs sizes.
func (s *Service) allSignSizes() bool {
	var version uint64
	err := s.cfg.Store.ViewFinal(func(tx machine.Tx) (err error) {
		version, err = s.cfg.FSM.Version(tx)
		return err
	})
	return err == nil && version >= feature.SignedSizes || s.cfg.Founded.FSMVersion() >= feature.SignedSizes
}

// CheckState implements raftpath.Prover.
func (s *Service) CheckState(text []byte, sum store.Sum, state machine.Tx, entry []byte) error {
	p, err := parsePeers(text, proof.ParseState)
	if err != nil {
		return err
	}
	head, err := fsm.ReadHead(state)
	if err != nil {
		return err
	}
	at, err := entryAt(state, head.Seq, false)
	if err != nil {
		return err
	}
	s.trusting.Lock()
	if err = s.trust.CheckState(p, at.Head, sum); err == nil {
		s.trustSince(p.Signed[0].View.Epoch)
	}
	s.trusting.Unlock()
	if err != nil {
		return err
	}
	return endsWith(state, head.Seq, entry)
}

// endsWith checks that the state's last entry has this text.
func endsWith(state machine.Tx, seq uint64, entry []byte) error {
	before, err := entryAt(state, seq-1, false)
	if err != nil {
		return err
	}
	var data fsm.EntryData
	err = fsm.Records(state, before.Head.Size, func(r fsm.Record) (bool, error) { return false, json.Unmarshal(r.Data, &data) })
	if hash := sha256.Sum256(entry); err == nil && data.Entry != hex.EncodeToString(hash[:]) {
		err = machine.Refuse(attest.CodeWrongProof, "ask another node", "the state does not end with the entry that came with it")
	}
	return err
}
