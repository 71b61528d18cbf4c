package main

import "testing"

func generated() string {
	b := newBits()
	b.detmath()
	b.semantics()
	b.network()
	b.weights()
	b.reputation()
	return b.sum()
}

// A change of these bits makes nodes of different versions disagree and old
// logs replay to other heads: it needs a new fsm_version.
func TestTheBitsOfEveryResultAreThoseOfEveryBuild(t *testing.T) {
	const want = "707d410522686f7b36d652a3a95ff2ae0488d4e53556a3439c28a3dbbf643376"
	if got := generated(); got != want {
		t.Fatalf("the results hash to %s, not to %s", got, want)
	}
}

func TestAConstitutionSaysTheSameInEveryBuild(t *testing.T) {
	const want = "ca35f404cb26060f1507b13f0aee065b079d08fb61fb8a17b62f24d4aaf0ad18"
	b := newBits()
	b.constitution()
	if got := b.sum(); got != want {
		t.Fatalf("the reports hash to %s, not to %s", got, want)
	}
}

func TestOneBitOfAResultChangesTheHash(t *testing.T) {
	a, b := newBits(), newBits()
	a.floats(0.1, 0.3)
	b.floats(0.1, 0.30000000000000004)
	if a.sum() == b.sum() {
		t.Fatal("the last bit of a double is not hashed")
	}
}

func TestAFileWithoutGraphsIsAnError(t *testing.T) {
	for _, text := range []string{"", "{}", `{"graphs":[]}`, `{"graphs":[{"gamma_plus":"x"}]}`} {
		if newBits().vectors([]byte(text)) == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}
