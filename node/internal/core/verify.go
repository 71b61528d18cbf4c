// A signature is checked at admission and needed again at apply, so the result is remembered.

package core

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"runtime"
	"sync"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/sys/keyed"
	"github.com/deliberd/deliberd/machine"
)

// verifiedKept is how many checked actions, and as many signatures inside them,
// a node remembers between its door and apply, so that none is checked twice on
// one node.
const verifiedKept = 16384

// expandedKept is how many senders' keys a node keeps expanded.
const expandedKept = 1024

// verifier checks signatures once per node. A kid is the hash of its key, so
// what was checked under a kid stays checked. It keeps no action's text, because
// repeated and refused actions never reach apply, which would release it.
type verifier struct {
	seen *keyed.LRU[checked, sign.Receipt]
	good *keyed.LRU[[32]byte, struct{}] // further signatures that verify, by their hash
	keys *keyed.LRU[sign.PublicKey, sign.ExpandedKey]
}

// checked names an action's text and the key it was checked under.
type checked struct {
	text [32]byte
	kid  string
}

func newVerifier() *verifier {
	return &verifier{
		seen: keyed.NewLRU[checked, sign.Receipt](verifiedKept),
		good: keyed.NewLRU[[32]byte, struct{}](verifiedKept),
		keys: keyed.NewLRU[sign.PublicKey, sign.ExpandedKey](expandedKept),
	}
}

func (v *verifier) expand(key sign.PublicKey) sign.ExpandedKey {
	expanded, ok := v.keys.Get(key)
	if !ok {
		expanded = key.Expand()
		v.keys.Add(key, expanded)
	}
	return expanded
}

// verify checks an action at the door and remembers it.
func (v *verifier) verify(u sign.Unverified, key sign.PublicKey) (sign.Verified, error) {
	id := checked{u.Hash(), key.KID()}
	receipt, _ := v.seen.Get(id)
	if got, ok := receipt.Redeem(&u); ok {
		return got, nil
	}
	got, err := u.VerifyExpanded(v.expand(key))
	if err == nil {
		v.seen.Add(id, sign.ReceiptOf(got))
	}
	return got, err
}

// recall is what verify has found of an action that is being applied. It is asked
// once, and the receipt need not be kept any longer.
func (v *verifier) recall(u sign.Unverified, key sign.PublicKey) (sign.Verified, error) {
	if got, ok := v.take(&u, key); ok {
		return got, nil
	}
	return u.VerifyExpanded(v.expand(key))
}

func (v *verifier) take(u *sign.Unverified, key sign.PublicKey) (sign.Verified, bool) {
	id := checked{u.Hash(), key.KID()}
	receipt, ok := v.seen.Peek(id)
	if ok {
		v.seen.Remove(id)
	}
	return receipt.Redeem(u)
}

// recallAll is recall for a batch, by the ZIP-215 rule.
func (v *verifier) recallAll(claims []sign.Claim) {
	for i := range claims {
		claims[i].Verified, _ = v.take(claims[i].Action, claims[i].Key)
	}
	sign.VerifyClaims(claims, v.expand)
}

// further checks a signature that an action's body carries.
func (v *verifier) further(s machine.Signature) error {
	id := hashOf(s)
	if v.good.Contains(id) {
		return nil
	}
	err := v.expand(s.Key).VerifyDetachedAs(cmp.Or(s.KID, s.Key.KID()), s.Typ, s.Payload, s.JWS)
	if err == nil {
		v.good.Add(id, struct{}{})
	}
	return err
}

// spreadFrom is how many signatures are worth a goroutine.
const spreadFrom = 8

// spread calls do for 0 to n-1 on all cores.
func spread(n int, do func(i int)) {
	workers := max(1, min(runtime.GOMAXPROCS(0), n/spreadFrom))
	work := func(w int) {
		for i := w; i < n; i += workers {
			do(i)
		}
	}
	var others sync.WaitGroup
	for w := 1; w < workers; w++ {
		others.Go(func() { work(w) })
	}
	work(0)
	others.Wait()
}

// hashOf is the hash of all that decides whether a signature verifies.
func hashOf(s machine.Signature) (id [32]byte) {
	h := sha256.New()
	for _, part := range [][]byte{s.Key.Bytes(), []byte(s.Key.KID()), []byte(s.KID), []byte(s.Typ), s.Payload, []byte(s.JWS)} {
		_ = binary.Write(h, binary.BigEndian, uint64(len(part))) // a hash takes everything
		h.Write(part)
	}
	h.Sum(id[:0])
	return id
}

// Verify checks a signature that an action's body will carry, and remembers the result for apply.
func (n *Core) Verify(s machine.Signature) error { return n.verifier.further(s) }
