package psi

import (
	"crypto/ed25519"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/gtank/ristretto255"
)

// party is what requester and responder have in common. Its secrets are two
// pointers away from them: where fmt cannot call Format, in a private field of
// somebody's struct, it follows one pointer for some verbs.
type party struct{ *secrets }

type secrets struct {
	exchange   Exchange
	context    [32]byte
	self, peer string
	awaits     string // the round whose message is taken next; empty for none
	key        ed25519.PrivateKey
	pinned     ed25519.PublicKey    // the peer's
	elements   []string             // in the order in which they are sent
	blind      *ristretto255.Scalar // hides the elements
	channel    *ristretto255.Scalar // the private half of the channel point
	blobs      string               // those of all messages so far
	reply      [32]byte             // the requester's key for the response
	random     io.Reader
}

// newParty checks what the caller gives, and draws all that is secret.
func newParty(x Exchange, self, peer string, own ed25519.PrivateKey, pinned ed25519.PublicKey, elements []string, random io.Reader) (*party, error) {
	if err := x.check(); err != nil {
		return nil, err
	}
	if len(own) != ed25519.PrivateKeySize {
		return nil, machine.Refuse(CodeBadKey, "give the party's own Ed25519 key", "the signing key has %d bytes instead of %d", len(own), ed25519.PrivateKeySize)
	}
	if _, err := sign.NewPublicKey(pinned); err != nil {
		return nil, machine.Refuse(CodeBadKey, "pin the key that the peer joined with", "%s has no usable key: %v", peer, err)
	}
	if err := checkElements(elements); err != nil {
		return nil, err
	}
	p := &party{&secrets{
		exchange: x, context: x.context(), self: self, peer: peer,
		key: ed25519.NewKeyFromSeed(own.Seed()), pinned: slices.Clone(pinned), elements: slices.Clone(elements), random: random,
	}}
	var err error
	if p.blind, err = drawScalar(random); err != nil {
		return nil, err
	}
	if p.channel, err = drawScalar(random); err != nil {
		return nil, err
	}
	return p, shuffle(p.elements, random)
}

// channelPoint is the public half of the party's channel key.
func (p *party) channelPoint() []byte {
	return ristretto255.NewElement().ScalarBaseMult(p.channel).Encode(nil)
}

// tokens hides the party's own elements.
func (p *party) tokens() []token {
	out := make([]token, len(p.elements))
	for i, e := range p.elements {
		out[i].point = *hashToGroup(p.context, e)
		out[i].raise(p.blind)
	}
	return out
}

// drawScalar draws a uniform scalar, never zero.
func drawScalar(random io.Reader) (*ristretto255.Scalar, error) {
	var wide [64]byte
	if _, err := io.ReadFull(random, wide[:]); err != nil {
		return nil, fmt.Errorf("read randomness: %w", err)
	}
	s := ristretto255.NewScalar().FromUniformBytes(wide[:])
	if s.Equal(ristretto255.NewScalar()) == 1 {
		return nil, errors.New("read randomness: the source gives zeros")
	}
	return s, nil
}

// shuffle puts items into a uniformly random order (Fisher and Yates). Each
// index is 64 random bits modulo at most 1,024: the bias is below 2^-54.
func shuffle[T any](items []T, random io.Reader) error {
	draws := make([]byte, 8*len(items))
	if _, err := io.ReadFull(random, draws); err != nil {
		return fmt.Errorf("read randomness: %w", err)
	}
	for i := len(items) - 1; i > 0; i-- {
		j := binary.LittleEndian.Uint64(draws[8*i:]) % uint64(i+1)
		items[i], items[j] = items[j], items[i]
	}
	return nil
}

// withheld stands for a party wherever it is printed, logged or encoded.
const withheld = "psi: secrets withheld"

// String says nothing about the party.
func (*party) String() string { return withheld }

// Format says nothing about the party, whatever the verb.
func (*party) Format(f fmt.State, _ rune) { io.WriteString(f, withheld) }

// MarshalText says nothing about the party; encoding/json and log/slog use it.
func (*party) MarshalText() ([]byte, error) { return []byte(withheld), nil }
