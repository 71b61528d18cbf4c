package parties

import (
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
)

// A node says that the cluster is at version 3, to get an answer that names no call.
func TestAnAnswerSignedForAnEarlierVersionCountsOnlyThere(t *testing.T) {
	for version, want := range map[uint64]string{feature.Authority - 1: "", fsm.Version: approval.CodeDowngraded} {
		c := found(t, version, []string{"acme"})
		c.hireEverybody("acme", "acme")
		c.do(requester, "agora.propose", object{"id": "pay", "action": toolCall("pay"), "voters": people, "approvals": 1})
		id, body := actionID("yes")[:18]+"BEF0REV4", object{"roundId": requester + "/pay", "choice": "yes"}
		action, err := key("ada").Sign(c.genesis, id, "agora.vote", "ada", body)
		c.must(err)
		text, err := action.Encode()
		c.must(err)
		var got string
		if refusal := c.apply(text)[0].Refusal; refusal != nil {
			got = refusal.Code
		}
		if approved := len(c.approvals()) == 1; got != want || approved != (want == "") {
			t.Errorf("version %d: refusal %q, want %q; approved: %v", version, got, want, approved)
		}
	}
}
