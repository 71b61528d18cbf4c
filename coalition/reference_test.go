package coalition_test

import (
	"encoding/hex"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
)

// official reads one of the protocol's own files of known answers; they are not
// part of the module.
func official[T any](t *testing.T, name string) T {
	t.Helper()
	dir := vectors.Reference(t, "coalition-reference")
	raw, err := os.ReadFile(filepath.Join(dir, "vectors", name+".json"))
	if err != nil {
		t.Fatal(err)
	}
	return vectors.As[T](t, raw)
}

type officialKey struct {
	KID  string
	Seed string `json:"private_seed_hex"`
}

func (k officialKey) key(t *testing.T) coalition.Key {
	t.Helper()
	seed, err := hex.DecodeString(k.Seed)
	if err != nil {
		t.Fatal(err)
	}
	key, err := coalition.NewKey(seed, k.KID)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func TestOfficialSigning(t *testing.T) {
	v := official[struct {
		Key      officialKey        `json:"test_key"`
		Unsigned coalition.Envelope `json:"envelope_without_sig"`
		Text     string             `json:"signing_payload_utf8"`
		JWS      string
		Signed   json.RawMessage `json:"envelope_signed"`
		Accepted json.RawMessage `json:"envelope_accepted_by_host"`
	}](t, "signing")
	key := v.Key.key(t)
	for _, text := range []json.RawMessage{v.Signed, v.Accepted} {
		m := message(t, text)
		if string(m.SigningText()) != v.Text || m.Sig != v.JWS {
			t.Errorf("signing text %s", m.SigningText())
		}
		if err := m.Verify(key.Public()); err != nil {
			t.Error(err)
		}
		again, err := key.Sign(v.Unsigned, m.Body())
		if err != nil || again.Sig != v.JWS || m.Accepted(m.Seq+1, m.TS, sha).Digest() != again.Digest() {
			t.Errorf("signed again: %s, %v", again.Text(), err)
		}
	}
}

func TestOfficialConsent(t *testing.T) {
	v := official[struct {
		Agent  officialKey     `json:"agent_key"`
		Owner  officialKey     `json:"owner_key"`
		Decide json.RawMessage `json:"decide_envelope"`
		Join   json.RawMessage `json:"join_envelope"`
	}](t, "consent")
	agent, owner := v.Agent.key(t), v.Owner.key(t)
	m := message(t, v.Decide)
	d := m.Body().(coalition.Decide)
	if err := d.Verify(m.CoalitionID, m.OnBehalfOf, owner.Public()); err != nil {
		t.Error(err)
	}
	if again, err := owner.SignConsent(m.CoalitionID, m.OnBehalfOf, d); err != nil || again != d {
		t.Errorf("signed again: %+v, %v", again, err)
	}
	if d.Verify(m.CoalitionID, m.OnBehalfOf, agent.Public()) == nil || m.Verify(owner.Public()) == nil || m.Verify(agent.Public()) != nil {
		t.Error("the keys are taken for each other")
	}
	m = message(t, v.Join)
	j := m.Body().(coalition.Join)
	if key, err := j.Verify(m.CoalitionID, m.OnBehalfOf, agent.Public()); err != nil || key != owner.Public() {
		t.Error(err)
	}
	if again, err := owner.SignJoin(m.CoalitionID, m.OnBehalfOf, j); err != nil || !reflect.DeepEqual(again, j) {
		t.Errorf("proved again: %+v, %v", again, err)
	}
	if _, err := j.Verify(m.CoalitionID, m.OnBehalfOf, owner.Public()); codeOf(err) != coalition.BadSignature {
		t.Errorf("an agent key serves as owner key: %v", err)
	}
}

func TestOfficialLog(t *testing.T) {
	v := official[struct {
		Host    officialKey `json:"host_key"`
		Genesis struct {
			coalition.Genesis
			Hash string
		}
		Entries  []json.RawMessage
		Receipts []json.RawMessage
		Heads    []string `json:"head_hashes"`
	}](t, "log")
	if v.Genesis.Genesis.Hash() != v.Genesis.Hash {
		t.Errorf("genesis %s", v.Genesis.Genesis.Hash())
	}
	log := coalition.Log{CoalitionID: v.Genesis.CoalitionID, Genesis: v.Genesis.Hash, Host: v.Host.key(t).Public()}
	var items []coalition.Item
	for i, text := range v.Entries {
		m := message(t, text)
		items = append(items, m)
		if m.Hash() != v.Heads[i] {
			t.Errorf("entry %d hashes to %s", i+1, m.Hash())
		}
	}
	receipts := replay{Receipts: v.Receipts}.receipts(t)
	judge(t, log.CheckReceipts(each(items), receipts), "ok", "")
	judge(t, log.CheckReceipts(each(items[:len(items)-1]), receipts), "error", "receipt_unreached")
	judge(t, log.CheckReceipts(each(slices.Delete(slices.Clone(items), 1, 2)), receipts), "error", "seq_gap")
	last := items[len(items)-1].(coalition.Message)
	items[len(items)-1] = last.Accepted(last.Seq, "2026-10-29T09:59:59Z", last.PrevHash)
	judge(t, log.VerifyChain(each(items)), "ok", "")
	judge(t, log.CheckReceipts(each(items), receipts), "error", "receipt_mismatch")
}

func TestOfficialScopes(t *testing.T) {
	v := official[struct {
		Cases []struct {
			Name    string
			Members []string
			Holders map[string][]string `json:"role_holders"`
			Sources []struct {
				Owner     string
				Scope     coalition.Scope
				Projected bool
			}
			Expected coalition.Scope
		}
	}](t, "scope")
	for _, c := range v.Cases {
		var members []coalition.Member
		for _, id := range c.Members {
			m := coalition.Member{ID: id}
			for role, holders := range c.Holders {
				if slices.Contains(holders, id) {
					m.Roles = append(m.Roles, role)
				}
			}
			members = append(members, m)
		}
		var sources []coalition.Origin
		for _, s := range c.Sources {
			sources = append(sources, coalition.Origin{Scope: s.Scope, Owner: s.Owner, Projected: s.Projected})
		}
		if got := coalition.Derive(members, sources); !reflect.DeepEqual(got, c.Expected) {
			t.Errorf("%s: got %+v, want %+v", c.Name, got, c.Expected)
		}
	}
	if len(v.Cases) == 0 {
		t.Error("no cases")
	}
}

func TestOfficialJCS(t *testing.T) {
	v := official[struct {
		Cases []struct {
			Name      string
			Input     string `json:"input_json"`
			Canonical string `json:"canonical_utf8"`
		}
		Errors []struct {
			Name  string
			Input string `json:"input_json"`
		} `json:"error_cases"`
	}](t, "jcs")
	for _, c := range v.Cases {
		if got, err := canon.CanonicalizeIntegers([]byte(c.Input)); err != nil || string(got) != c.Canonical {
			t.Errorf("%s: got %s, %v", c.Name, got, err)
		}
	}
	for _, c := range v.Errors {
		if got, err := canon.CanonicalizeIntegers([]byte(c.Input)); err == nil {
			t.Errorf("%s: taken as %s", c.Name, got)
		}
	}
	if len(v.Cases) == 0 || len(v.Errors) == 0 {
		t.Error("no cases")
	}
}
