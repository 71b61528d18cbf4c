package parties

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// A change can leave every rule sound, and still stop somebody's work.

func TestAPreviewNamesExactlyThoseWhoCanNoLongerAsk(t *testing.T) {
	start := deployCluster(t, fsm.Version)
	record := func(pattern string, owners ...string) object {
		r := pinnedRecord(1, 1, "ada", "ben", "cyd")
		r["domain"], r["owners"] = pattern, owners
		return object{"record": r}
	}
	_, start = start.comparePreview(as("acme"), "registry.set_domain", record("acme.*", "acme", "bolt"))
	fewer := record("acme.*", "acme")
	fewer["previous"] = 1
	for _, try := range []struct {
		kind    string
		body    object
		pattern string
	}{
		{"registry.set_domain", fewer, "acme.*"},
		{"registry.set_domain", record("acme.web", "acme"), "acme.web"},
		{"registry.set_domain", record("acme.web", "acme", "bolt"), "acme.web"},
		{"membership.retire_operator", object{"id": "bolt", "expel": true}, "acme.*"},
		{"membership.retire_operator", object{"id": "bolt", "expel": true, "successor": "acme"}, "acme.*"},
	} {
		e, _ := start.preview(as("acme"), try.kind, try.body)
		_, c := start.comparePreview(as("acme"), try.kind, try.body)
		for _, id := range slices.Concat(people, agents) {
			named := slices.ContainsFunc(e.Barred, func(b membership.DomainBarred) bool {
				return b.Domain == try.pattern && slices.Contains(b.Requesters, id) && slices.Contains(e.Notes, b.Warning())
			})
			answer := c.send(as(id), "agora.propose", object{"action": object{}, "domain": "acme.web", "approvals": 1}, "")
			if (answer.Refusal != nil) != named {
				t.Errorf("%v: %s gets %v, and the preview names %v", try.body, id, answer.Refusal, e.Barred)
			}
		}
	}
}

func TestAReachedTotalIsAnnouncedAndStopsNoReplacement(t *testing.T) {
	c := deployCluster(t, fsm.Version)
	for total, want := range map[int64]string{1: "reached already", 1 << 30: "once that is reached"} {
		e, code := c.preview(as("acme"), "membership.limit", membership.Limit{Principal: "bolt", Total: total})
		if !strings.Contains(strings.Join(e.Notes, "\n"), want) {
			t.Errorf("%d: %q, %q", total, code, e.Notes)
		}
	}
	c.doAll("membership.limit", membership.Limit{Principal: "bolt", Total: 1}, "acme", "cora", "dune")
	invite := object{"key": key("k1").Public().X(), "role": "voter", "expires_in_ms": 60_000, "replaces": nodeOf("bolt").id}
	_, made := c.comparePreview(as("bolt"), "membership.invite", invite)
	if made == nil || !strings.Contains(transcriptOf(made.effectSince(c, "bolt")), "membership.removed") {
		t.Error("an operator at its total cannot replace its voter")
	}
}

func TestWhoHasDeclinedIsNamedAndCanStillAgree(t *testing.T) {
	c := deployCluster(t, fsm.Version)
	body := object{"record": pinnedRecord(1, 1, "ada", "ben"), "previous": 1}
	c.do("acme", "registry.set_domain", body)
	pending := func() []registry.DomainChange {
		v, _ := readAs(c, "acme", registry.QueryDomain, registry.DomainParams{Domain: ruled})
		return v.Pending
	}
	c.do("cyd", "registry.withdraw_domain", object{"change": pending()[0].SHA256})
	if p := pending()[0]; !slices.Contains(p.Awaits, "cyd") || !slices.Equal(p.Declined, []string{"cyd"}) {
		t.Errorf("%+v", p)
	}
	_, c = c.comparePreview(as("ada"), "registry.set_domain", body)
	if len(pending()) > 0 {
		t.Errorf("still pending: %+v", pending())
	}
}

func TestThePreviewOfRetentionSaysWhatIsArchived(t *testing.T) {
	c := newCouncil(t, fsm.Version)
	for afterMS, want := range map[int]string{5000: "archived 5 seconds after", 0: "no more decisions"} {
		e, code := c.preview(as("acme"), "membership.retain", object{"after_ms": afterMS})
		if !strings.Contains(strings.Join(e.Notes, "\n"), want) {
			t.Errorf("%d: %q %s", afterMS, e.Notes, code)
		}
	}
}

func TestAnAgreementCountsOnlyForItsResetAndWhileItsKeyStands(t *testing.T) {
	c := deployCluster(t, fsm.Version)
	c.doAll("membership.claim", object{"pattern": "acme.*", "owners": []string{"acme"}}, "acme", "bolt", "cora")
	v, _ := readAs(c, "acme", registry.QueryDomain, registry.DomainParams{Domain: ruled})
	agreement, other := v.Reset.Agreement(), v.Reset.Agreement()
	other.Owners = []string{"bolt"}
	if c.send(as("ada"), "registry.agree_reset", other, "").Refusal == nil {
		t.Error("an agreement to other owners counts")
	}
	c.do("ada", "registry.agree_reset", agreement)
	c.do("acme", "registry.revoke", object{"id": "ada", "reason": "stolen"})
	c.do("cyd", "registry.agree_reset", agreement)
	rotation, err := registry.NewRotate(c.genesis, "cyd", key("new"))
	c.must(err)
	c.do("bolt", "registry.rotate", rotation)
	v, _ = readAs(c, "acme", registry.QueryDomain, registry.DomainParams{Domain: ruled})
	if v.Reset == nil || !slices.Equal(v.Reset.Awaits, []string{"ada", "cyd"}) {
		t.Errorf("%+v", v.Reset)
	}
}
