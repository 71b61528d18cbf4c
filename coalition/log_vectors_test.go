package coalition_test

import (
	"encoding/json"
	"errors"
	"iter"
	"reflect"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
)

func genesisCase(t *testing.T, raw json.RawMessage) {
	v := vectors.As[struct {
		Object coalition.Genesis
		Hash   string
	}](t, raw)
	if got := v.Object.Hash(); got != v.Hash {
		t.Fatalf("got %s, want %s", got, v.Hash)
	}
}

func logCase(t *testing.T, raw json.RawMessage) {
	v := vectors.As[struct {
		Genesis     string
		CreatedAt   string   `json:"created_at"`
		HostCardURL string   `json:"host_card_url"`
		EntryIDs    []string `json:"entry_ids"`
		PrevHashes  []string `json:"prev_hashes"`
		Hashes      []string
		HeadHash    string `json:"head_hash"`
	}](t, raw)
	seen := entries(t)
	found := 0
	for i, hash := range v.Hashes {
		m, ok := seen[hash]
		if !ok {
			continue // the file names it without bringing it
		}
		found++
		if want := (coalition.Stub{Seq: uint64(i + 1), PrevHash: v.PrevHashes[i], Hash: hash}); m.Stub() != want {
			t.Errorf("entry %s is %+v, want %+v", v.EntryIDs[i], m.Stub(), want)
		}
		g := coalition.Genesis{CoalitionID: m.CoalitionID, HostCardURL: v.HostCardURL, CreatedAt: v.CreatedAt}
		if g.Hash() != v.Genesis {
			t.Errorf("genesis %s, want %s", g.Hash(), v.Genesis)
		}
		if i == len(v.Hashes)-1 && m.Receipt() != (coalition.Receipt{CoalitionID: m.CoalitionID, Seq: m.Seq, HeadHash: v.HeadHash}) {
			t.Errorf("its receipt is %+v, want the head %s", m.Receipt(), v.HeadHash)
		}
	}
	if found == 0 {
		t.Error("no entry of the log is in the file")
	}
}

// entries are all envelopes in envelope.json, by their hash.
func entries(t *testing.T) map[string]coalition.Message {
	t.Helper()
	file := vectors.As[struct {
		Cases []struct {
			Envelope json.RawMessage
			Items    []struct{ Envelope json.RawMessage }
		}
	}](t, vectors.Load(t, "envelope"))
	all := map[string]coalition.Message{}
	for _, c := range file.Cases {
		texts := []json.RawMessage{c.Envelope}
		for _, item := range c.Items {
			texts = append(texts, item.Envelope)
		}
		for _, text := range texts {
			if text != nil {
				m := message(t, text)
				all[m.Hash()] = m
			}
		}
	}
	return all
}

func TestProjectionsInTheKnownAnswersAreMadeAgain(t *testing.T) {
	all, host := entries(t), readKeys(t).named(t, "host")
	types := map[coalition.Type]int{}
	for _, m := range all {
		want, ok := m.Body().(coalition.Projection)
		source, known := all[want.Source.Hash]
		if !ok || !known || source.PrevHash != want.Source.PrevHash || m.Verify(host) != nil {
			continue // some are forged
		}
		var revised struct{ Revision uint64 }
		if err := json.Unmarshal(want.Payload, &revised); err != nil {
			t.Fatal(err)
		}
		got, err := source.Project(m.Scope.Participants[0], revised.Revision)
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s for %v: got %s %v, want %s %v (%v)", source.Type, m.Scope.Participants, got.Payload, got, want.Payload, want, err)
		}
		types[source.Type]++
	}
	if types[coalition.TypeOffer] == 0 || types[coalition.TypePropose] == 0 {
		t.Errorf("only %v were tried", types)
	}
}

// replay is what a reader got of a log.
type replay struct {
	Viewer, Genesis string
	Items           []struct {
		Form     string
		Envelope json.RawMessage
		Stub     json.RawMessage
	}
	Receipts []json.RawMessage
}

func (r replay) items(t *testing.T) []coalition.Item {
	t.Helper()
	var all []coalition.Item
	for _, item := range r.Items {
		if item.Form == "stub" {
			var stub coalition.Stub
			if err := coalition.Decode(item.Stub, &stub); err != nil {
				t.Fatal(err)
			}
			all = append(all, stub)
			continue
		}
		all = append(all, message(t, item.Envelope))
	}
	return all
}

func (r replay) receipts(t *testing.T) []coalition.Message {
	t.Helper()
	var all []coalition.Message
	for _, raw := range r.Receipts {
		all = append(all, message(t, raw))
	}
	return all
}

func message(t testing.TB, text []byte) coalition.Message {
	t.Helper()
	m, err := coalition.Read(text)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return m
}

func each(items []coalition.Item) iter.Seq2[coalition.Item, error] {
	return func(yield func(coalition.Item, error) bool) {
		for _, item := range items {
			if !yield(item, nil) {
				return
			}
		}
	}
}

func (k keyring) replayCase(t *testing.T, raw json.RawMessage) {
	v := vectors.As[struct {
		Expect, Reason string
		ChainOnly      string `json:"chain_only"`
	}](t, raw)
	r := vectors.As[replay](t, raw)
	items, receipts := r.items(t), r.receipts(t)
	log := coalition.Log{Genesis: r.Genesis, Host: k.named(t, "host")}
	for _, m := range receipts {
		log.CoalitionID = m.CoalitionID
	}
	for _, item := range items {
		if m, ok := item.(coalition.Message); ok {
			log.CoalitionID = m.CoalitionID
		}
	}
	if v.ChainOnly != "" {
		judge(t, log.VerifyChain(each(items)), v.ChainOnly, v.Reason)
	}
	log.Sender = func(participant string) (coalition.PublicKey, bool) {
		key, ok := k.public["agent-"+participant]
		return key, ok
	}
	judge(t, log.CheckReceipts(each(items), receipts), v.Expect, v.Reason)
}

func judge(t *testing.T, err error, expect, reason string) {
	t.Helper()
	var wrong *coalition.LogError
	switch {
	case expect == "ok" && err != nil:
		t.Errorf("refused: %v", err)
	case expect != "ok" && (!errors.As(err, &wrong) || string(wrong.Reason) != reason):
		t.Errorf("got %v, want %s", err, reason)
	}
}

func (k keyring) consentCase(t *testing.T, raw json.RawMessage) {
	if k.invalidConsent(t, raw) {
		return
	}
	v := vectors.As[struct {
		Participant, Expect, Reason string
		PinnedOwner                 string `json:"pinned_owner"`
		ConsentSig                  string `json:"consent_sig"`
		Payload                     struct {
			coalition.Decide
			CoalitionID string `json:"coalition_id"`
		}
	}](t, raw)
	d := v.Payload.Decide
	d.ConsentSig = v.ConsentSig
	err := d.Verify(v.Payload.CoalitionID, v.Participant, k.named(t, v.PinnedOwner))
	if got := string(codeOf(err)); got != v.Reason {
		t.Fatalf("got %v, want %q", err, v.Reason)
	}
	if owner, ok := k.private[v.PinnedOwner]; ok && err == nil {
		if again, err := owner.SignConsent(v.Payload.CoalitionID, v.Participant, d); err != nil || again != d {
			t.Errorf("signed again: %+v, %v", again, err)
		}
	}
}

// invalidConsent judges a case whose payload breaks the schema. Such a consent never
// reaches its signature check here; package sign's tests run that part.
func (k keyring) invalidConsent(t *testing.T, raw json.RawMessage) bool {
	v := vectors.As[struct {
		Expect        string
		ConsentSig    json.RawMessage `json:"consent_sig"`
		SchemaInvalid bool            `json:"schema_invalid"`
		Payload       map[string]json.RawMessage
	}](t, raw)
	if !v.SchemaInvalid {
		return false
	}
	delete(v.Payload, "coalition_id")
	delete(v.Payload, "participant")
	v.Payload["consent_sig"] = v.ConsentSig
	text, _ := json.Marshal(v.Payload) // it was read from JSON
	var d coalition.Decide
	err := coalition.Decode(text, &d)
	if err == nil { // the fault is in a part that only the signature covers
		return false
	}
	if codeOf(err) != coalition.SchemaInvalid || v.Expect != "reject" {
		t.Errorf("got %v, and the case expects %s", err, v.Expect)
	}
	return true
}

func (k keyring) ownerProofCase(t *testing.T, raw json.RawMessage) {
	v := vectors.As[struct {
		Participant, Expect, Reason string
		AgentKey                    string                                     `json:"agent_key"`
		OwnerProof                  string                                     `json:"owner_proof"`
		Pinned                      []struct{ Participant, Thumbprint string } `json:"already_pinned"`
		Payload                     struct {
			CoalitionID string          `json:"coalition_id"`
			CardURL     string          `json:"card_url"`
			OwnerKey    json.RawMessage `json:"owner_key"`
		}
	}](t, raw)
	j := coalition.Join{CardURL: v.Payload.CardURL, OwnerProof: v.OwnerProof}
	err := coalition.Decode(v.Payload.OwnerKey, &j.OwnerKey)
	var owner coalition.PublicKey
	if err == nil {
		owner, err = j.Verify(v.Payload.CoalitionID, v.Participant, k.named(t, v.AgentKey))
	}
	got := string(codeOf(err))
	for _, p := range v.Pinned {
		if got == "" && p.Participant != v.Participant && p.Thumbprint == owner.Thumbprint() {
			got = "not_authorized"
		}
	}
	if got != v.Reason {
		t.Fatalf("got %q (%v), want %q", got, err, v.Reason)
	}
}
