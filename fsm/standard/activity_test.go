package standard_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// batchOf is the first batch of a source, with one row whose texts come from text.
func batchOf(source string, text func() string) object {
	return object{
		"source": source, "first": 1, "policy": object{"sha256": strings.Repeat("a", 64)},
		"rows": []object{{
			"time_ms": 1, "call": ulid.Make().String(), "result": "allowed", "run": text(), "project": text(), "agent": text(),
			"server": text(), "tool": text(), "program": text(), "rule": text(), "subject": text(), "arguments": object{"path": text()},
		}},
	}
}

func fixed(text string) func() string { return func() string { return text } }

// loggedDay is an erasure case: the batches of one day.
func loggedDay(w *erasing) archive.Subject {
	if version, err := w.f.Version(w.tx); err == nil && version < feature.Activity {
		return archive.Subject{}
	}
	w.act("ada", "gate.log", batchOf(fmt.Sprint(w.n), w.text))
	return archive.Subject{Kind: archive.Activity, ID: activity.Day("ada", w.now)}
}

func TestErasingAPersonOrADayReachesOnlyItsRows(t *testing.T) {
	w := newErasing(t)
	body, err := registry.NewRegister(w.cluster, "op", "laptop", machine.Agent, "", key("laptop"))
	w.must(err)
	w.do("op", "registry.register", body)
	w.do("laptop", "gate.log", batchOf("one", fixed("BEFORE ITS OWNER")))
	w.do("op", "registry.own", registry.Own{ID: "laptop", Owner: "ada"})
	w.do("laptop", "gate.log", batchOf("two", fixed("WITH ITS OWNER")))
	w.do("ben", "gate.log", batchOf("one", fixed("YESTERDAY")))
	yesterday := activity.Day("ben", w.now)
	w.step(24 * time.Hour)
	w.do("ben", "gate.log", batchOf("two", fixed("TODAY")))
	w.do("op", "registry.revoke", registry.Revoke{ID: "ada", Reason: "has left"})

	w.do("op", "membership.erase", archive.Subject{Kind: archive.Principal, ID: "ada"})
	w.do("op", "membership.erase", archive.Subject{Kind: archive.Activity, ID: yesterday})
	w.wait(10 * time.Second)
	for text, stays := range map[string]bool{"BEFORE ITS OWNER": false, "WITH ITS OWNER": false, "YESTERDAY": false, "TODAY": true} {
		if keys := w.holding(text); len(keys) > 0 != stays {
			t.Errorf("%s is in %q", text, keys)
		}
	}
	w.refused(machine.CodeMalformed, "op", "membership.erase", archive.Subject{Kind: archive.Activity, ID: "ben"})
	w.refused(machine.CodeNotFound, "op", "membership.erase", archive.Subject{Kind: archive.Activity, ID: "eve@2026-01-01"})
}

func TestTheStateOfAnAgentDoesNotGrowWithItsSourcesOrDays(t *testing.T) {
	w := newErasing(t)
	size := func(from, to int) (bytes int) {
		for i := from; i < to; i++ {
			w.step(24 * time.Hour)
			w.do("ada", "gate.log", batchOf(fmt.Sprint(i), fixed("x")))
		}
		for key, value := range w.tx {
			if strings.HasPrefix(key, "mgate\x00") {
				bytes += len(key) + len(value)
			}
		}
		return bytes
	}
	if before, after := size(10, 30), size(30, 60); before == 0 || after != before {
		t.Errorf("the gate's state has grown from %d to %d bytes", before, after)
	}
}

func TestBatchesLeaveHalfOfTheQuotaToOtherActions(t *testing.T) {
	w := newErasing(t)
	w.do("op", "registry.quota", registry.SetQuota{Principal: "ada", Quota: &machine.Quota{Actions: 60, Bytes: 4 << 20, Open: 100}})
	for i := range 30 {
		w.do("ada", "gate.log", batchOf(fmt.Sprint(i), fixed("x")))
	}
	w.refused(machine.CodeOverQuota, "ada", "gate.log", batchOf("more", fixed("x")))
	for range 30 {
		w.do("ada", "agora.propose", object{"action": object{}, "voters": []string{"ben"}, "approvals": 1})
	}
	w.step(32 * time.Minute)
	w.do("ada", "gate.log", batchOf("more", fixed("x")))
}

func TestTheTimelineNotesThatAStandingApprovalHasExpired(t *testing.T) {
	w := newErasing(t)
	subject := gatedCall(w)
	w.step(2 * time.Hour)
	w.apply()
	for _, r := range w.leaves {
		items := activity.Items(activity.Event{Type: r.Type, Subject: r.Subject, Data: r.Data})
		if len(items) == 1 && items[0].Subject == subject.ID && strings.HasPrefix(items[0].Title, "Expired: ") {
			w.erase(subject)
			return
		}
	}
	t.Error("no item says so")
}

func TestTheArgumentsOfARowLeaveRoomForTheirProof(t *testing.T) {
	w := newErasing(t)
	nested := func(depth int) object {
		batch := batchOf("one", fixed("x"))
		batch["rows"].([]object)[0]["arguments"] = json.RawMessage(strings.Repeat("[", depth) + strings.Repeat("]", depth))
		return batch
	}
	w.refused(machine.CodeOutOfRange, "ada", "gate.log", nested(activity.MaxDepth+1))
	w.do("ada", "gate.log", nested(activity.MaxDepth))
}

func TestEachItemOfAStandingApprovalHasItsProject(t *testing.T) {
	w, results := newErasing(t), ""
	revokedCall(w)
	for _, r := range w.leaves {
		for _, it := range activity.Items(activity.Event{Type: r.Type, Subject: r.Subject, Data: r.Data}) {
			if it.Kind == activity.KindStanding && it.Project != "" {
				results += it.Result + " "
			}
		}
	}
	if results != "given standing ended " {
		t.Errorf("only these have one: %s", results)
	}
}

func TestOnlyThePushThatAServerHasAcceptedHasArrived(t *testing.T) {
	w := newErasing(t)
	subject := approvedPush(w) // of two pushes
	var got []string
	for _, r := range w.leaves {
		if r.Type != activity.ConcludedEvent || r.Subject != subject.ID {
			continue
		}
		it := activity.Items(activity.Event{Type: r.Type, Data: r.Data})[0]
		got = append(got, it.Result+" by "+strings.Join(it.By, ", ")+": "+it.Title)
	}
	if len(got) != 3 || !strings.HasPrefix(got[0], "approved by ben") ||
		!strings.HasPrefix(got[2], "withdrawn by ben: Withdrawn: ") ||
		!strings.HasPrefix(got[1], "accepted by ben: cyd accepted: Push to main (a..b) at ") {
		t.Errorf("the items are %q", got)
	}
	if kept := w.holding("mgate\x00A"); len(kept) > 0 {
		t.Errorf("%q outlasts the approval", kept)
	}
}
