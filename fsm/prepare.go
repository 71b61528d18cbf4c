package fsm

import (
	"bytes"
	"slices"
	"sync"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Prepared is a decoded entry whose signatures may have been checked ahead.
type Prepared struct {
	raw   []byte
	entry Entry
	err   error // ErrEntry
	items []prepared
	batch bool // FindKeys has seen a version with the rule zip215
}

// prepared is one action. A key is named by its own hash, so a signature
// checked under kid holds whatever the state says later; whether the actor
// still holds that key is decided in Apply.
type prepared struct {
	read     sign.Unverified
	err      error // of decoding
	key      sign.PublicKey
	rule     rule // by which verified and sigErr were found
	verified machine.Verified
	sigErr   error
	decoded  bool // body, bodyErr and proofs are there
	body     any
	bodyErr  error           // a refusal
	proofs   []machine.Proof // of the further signatures that the body carries
	paid     bool            // an earlier copy was charged: see [receiptKey]
	remedy   bool            // it may use the reserve for remedies: see [world.isRemedy]
}

// rule says which Ed25519 signatures are valid. Version 1 has the strict one, that of
// crypto/ed25519. Later versions have ZIP-215, which accepts more and allows batches.
type rule uint8

const (
	unchecked rule = iota
	strict
	zip215
)

// Decode reads an entry. It does not fail: an undecodable entry applies as a
// no-op, an undecodable action is refused.
func Decode(raw []byte) *Prepared {
	p := &Prepared{raw: raw}
	if p.entry, p.err = DecodeEntry(raw); p.err != nil {
		return p
	}
	p.items = make([]prepared, len(p.entry.Actions))
	for i, text := range p.entry.Actions {
		p.items[i].read, p.items[i].err = sign.Read(text)
	}
	return p
}

// Len is the number of actions in the entry.
func (p *Prepared) Len() int { return len(p.items) }

// foundKeys are keys by kid. A kid is its key's hash, so they never go stale.
// Whether the actor holds the key is for Apply to say, from the state.
type foundKeys struct {
	sync.Mutex
	keys map[string]sign.PublicKey
}

const maxFoundKeys = 4096

// FindKeys looks up the keys that the actions claim. Keys registered by an
// entry that is not applied yet are found in Apply instead.
func (f *FSM) FindKeys(tx machine.Tx, p *Prepared) error {
	f.found.Lock()
	defer f.found.Unlock()
	if f.found.keys == nil || len(f.found.keys) > maxFoundKeys {
		f.found.keys = map[string]sign.PublicKey{}
	}
	w := world{f, tx}
	version, err := f.membership.Version(w.membership())
	if err != nil {
		return err
	}
	p.batch = version >= feature.ZIP215
	for i := range p.items {
		it := &p.items[i]
		if it.err != nil {
			continue
		}
		a := it.action()
		if it.key = f.found.keys[a.KID]; !it.key.IsZero() {
			continue
		}
		key, _, err := w.key(a.Actor, a.KID)
		if err != nil {
			return err
		}
		if it.key = key; !key.IsZero() {
			f.found.keys[key.KID()] = key
		}
	}
	return nil
}

// Verify checks the signature of action i if its key has been found, decodes
// the body and checks the further signatures in it. Calls for different i may
// run in parallel.
func (f *FSM) Verify(p *Prepared, i int) {
	it := &p.items[i]
	if it.err != nil || it.key.IsZero() {
		return
	}
	if it.rule == unchecked {
		it.checkStrictly(f)
	}
	if h, ok := f.kinds[it.read.Action().Kind]; ok && it.sigErr == nil {
		it.decode(f, h.kind)
	}
}

// VerifyRange is [FSM.Verify] for the actions from one up to another. Where the version
// allows, their signatures go to batch. That sets Verified or Err of each claim, to what its
// action's VerifyZIP215 returns.
func (f *FSM) VerifyRange(p *Prepared, from, to int, batch func([]sign.Claim)) {
	if items := p.items[from:to]; p.batch {
		claims := make([]sign.Claim, 0, len(items))
		for i := range items {
			if it := &items[i]; it.err == nil && !it.key.IsZero() {
				claims, it.rule = append(claims, sign.Claim{Action: &it.read, Key: it.key}), zip215
			}
		}
		batch(claims)
		for i := range items {
			if it := &items[i]; it.rule == zip215 {
				it.verified, it.sigErr, claims = claims[0].Verified, claims[0].Err, claims[1:]
			}
		}
	}
	for i := from; i < to; i++ {
		f.Verify(p, i)
	}
}

// decode reads the body, once.
func (it *prepared) decode(f *FSM, k machine.Kind) {
	if it.decoded {
		return
	}
	a := it.action()
	it.decoded = true
	it.body, it.bodyErr = k.Decode(a.Body)
	if signer, ok := it.body.(machine.Signer); ok && it.bodyErr == nil {
		it.proofs = f.prove(signer.Signatures(a.Cluster, a.Actor))
	}
}

// mayHaveOtherDomain reports whether version 1, whose domains are ASCII, may refuse a body that
// decoding has accepted, or refuse it in other words.
func mayHaveOtherDomain(body []byte, refusal error) bool {
	return slices.ContainsFunc(body, func(b byte) bool { return b >= utf8.RuneSelf }) || bytes.Contains(body, []byte(`\u`)) ||
		refusal != nil && bytes.Contains(body, []byte(`"domain"`))
}

// UseSpread has the signatures inside one body checked through spread, which calls do
// for 0 to n-1, possibly at once, and returns after all calls. Call it before any entry.
func (f *FSM) UseSpread(spread func(n int, do func(i int))) { f.spread = spread }

// prove checks the signatures inside a body.
func (f *FSM) prove(signatures []machine.Signature) []machine.Proof {
	proofs := make([]machine.Proof, len(signatures))
	check := func(i int) { proofs[i] = machine.Proof{Signature: signatures[i], Err: f.verifyFurther(signatures[i])} }
	if f.spread != nil {
		f.spread(len(proofs), check)
		return proofs
	}
	for i := range proofs {
		check(i)
	}
	return proofs
}

// action is what the action says; of one that could not be read what there is.
func (it *prepared) action() sign.Action { return it.read.Action() }

func (it *prepared) checkStrictly(f *FSM) {
	it.verified, it.sigErr = f.verify(it.read, it.key)
	it.rule = strict
}

// checkAt makes the result of the signature check that of a version's rule.
func (it *prepared) checkAt(f *FSM, version uint64) {
	if it.rule == unchecked || it.rule == zip215 && version < feature.ZIP215 {
		it.checkStrictly(f)
	}
	if it.rule == strict && it.sigErr != nil && version >= feature.ZIP215 {
		it.verified, it.sigErr = it.read.VerifyZIP215(it.key)
		it.rule = zip215
	}
}
