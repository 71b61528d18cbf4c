package deliberatic_test

import (
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
)

func TestAYesThatStatesAllowCountsForNoOtherAnswer(t *testing.T) {
	r := newRig(t)
	round, deny, allow := r.callRound(obj{"on_rejected": "human"}, "deny", "allow")
	r.refused(deliberatic.CodeOtherWinner, "ann", "confirm", obj{"round": round, "winner": deny, "accept": true, "answer": "allow"})
	for _, who := range agents {
		r.confirm(who, round, deny, who == "ann")
	}
	r.refused(deliberatic.CodeOtherWinner, "hal", "review", obj{"round": round, "winner": deny, "answer": "allow"})
	r.refused(deliberatic.CodeOtherWinner, "hal", "review", obj{"round": round, "answer": "allow"})
	if a := r.do("hal", "review", obj{"round": round, "winner": allow, "answer": "allow"}).Verdict.Approval; !a.Approved {
		t.Errorf("%+v", a)
	}
}

func TestAnAnswerNamesATaskThatIsNoCall(t *testing.T) {
	hash := func(text string) string { return approval.Request("", []byte(text), 0).CallSHA256 }
	for text, more := range map[string]obj{approval.NoAction: nil, `{"loan":17}`: {"task": obj{"loan": 17}}} {
		r := newRig(t)
		ahead := allowAhead(r.open(more), "allow")
		r.refused(approval.CodeOtherCall, "bob", "confirm", but(ahead, obj{"call_sha256": hash(`{"loan":18}`)}))
		r.do("bob", "confirm", but(ahead, obj{"call_sha256": hash(text)}))
	}
}

func TestFromVersion5AnAnswerNamesATaskByItsCanonicalTextOrAsBefore(t *testing.T) {
	naming := func(text string) obj { return obj{"call_sha256": approval.Request("", []byte(text), 0).CallSHA256} }
	canonical, stored := naming(`{"run":"a && b"}`), naming(`{"run":"a \u0026\u0026 b"}`)
	r := newRig(t)
	r.Version = 4
	ahead := allowAhead(r.open(obj{"task": obj{"run": "a && b"}}), "allow")
	r.refused(approval.CodeOtherCall, "bob", "confirm", but(ahead, canonical))
	r.Version = feature.Latest
	r.refused(approval.CodeOtherCall, "bob", "confirm", but(ahead, naming(`{"run":"a"}`)))
	r.do("bob", "confirm", but(ahead, canonical))
	r.do("ann", "confirm", but(ahead, stored))
}
