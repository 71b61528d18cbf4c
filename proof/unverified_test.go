package proof

import (
	"testing"

	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
)

func TestOnlyAnOperatorsOwnPrimaryOrSpareKeySinceTheLatestListIsVerified(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		typ, id, role string
		listedAt      uint64
		verified      bool
	}{
		{"registry.rotated", "a", "", 0, true},
		{"registry.key_added", "a", "spare", 0, true},
		{"registry.key_added", "a", "device", 0, false},
		{"registry.rotated", "b", "", 0, false},
		{"registry.revoked", "a", "", 0, false},
		{"registry.rotated", "a", "", 5, false}, // a later list has another key
	} {
		data := canon.MustMarshal(map[string]string{"id": c.id, "kid": sign.Thumbprint("new"), "role": c.role})
		text, sibling := canon.MustMarshal(fsm.Record{Type: c.typ, Data: data, Index: 1}), pbft.Digest{1}
		head := attest.Head{Size: 2, Root: [32]byte(rfc6962.DefaultHasher.HashChildren(sibling[:], rfc6962.DefaultHasher.HashLeaf(text)))}
		trust := &Trust{operators: operators{[]membership.OperatorKeys{{ID: "a", Key: "old"}, {ID: "b", Key: "new"}}, c.listedAt}}
		got, err := trust.unverified([]membership.RecoverySigner{{Operator: "a", Key: "new"}}, []KeyLeaf{{text, 1, []pbft.Digest{sibling}}}, head)
		if err != nil || (len(got) == 0) != c.verified {
			t.Errorf("%+v: unverified %v, %v", c, got, err)
		}
	}
}
