//go:build byzantine

package virtual

import (
	"context"
	"errors"
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
)

// forger proves a twin's history with the adversary's keys of one epoch, and with the true links that lead to it.
type forger struct {
	*finality.Service // the twin's
	by                *traitor
	view              attest.View
}

func (f forger) ProveLog(_ context.Context, at machine.Checkpoint, known uint64) ([]byte, error) {
	voters, signed := f.by.keyring.sign(f.view, attest.Statement{Kind: attest.Final, Head: attest.Head{Size: at.Size, Root: at.Root}})
	if voters == nil {
		return nil, errors.New("the adversary has no key of that epoch")
	}
	c := &attest.Certificate{Statement: signed[0].Statement}
	for _, s := range signed {
		c.Votes = append(c.Votes, attest.Vote{Voter: s.Voter, Signature: s.Signature})
	}
	return (&proof.Log{Links: f.links(known), Note: voters.Note(c), Path: []pbft.Digest{}}).Encode(), nil
}

func (f forger) ProveState(seq, known uint64) ([]byte, bool) {
	own, _ := f.Service.ProveState(seq, known)
	forged := f.signAgain(own, f.links(known))
	return forged, forged != nil
}

func (f forger) ProveSize(seq uint64) []byte {
	return f.signAgain(f.Service.ProveSize(seq), []proof.Leaf{})
}

// signAgain returns nil if the twin has no proof of a snapshot yet, or the adversary no key.
func (f forger) signAgain(own []byte, links []proof.Leaf) []byte {
	state, err := proof.ParseState(own)
	if err != nil {
		return nil
	}
	_, signed := f.by.keyring.sign(f.view, state.Signed[0].Statement)
	if signed == nil {
		return nil
	}
	return (&proof.State{Links: links, Signed: signed}).Encode()
}

func (f forger) links(known uint64) []proof.Leaf {
	all, _ := f.by.Finality.Links(known) // a stopped node shows none
	return slices.DeleteFunc(append([]proof.Leaf{}, all...), func(l proof.Leaf) bool {
		closed, _ := attest.ReadView(l.Note)
		return closed.Epoch >= f.view.Epoch
	})
}
