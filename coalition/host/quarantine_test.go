package host_test

import (
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

func (w *world) quarantine(id, who string, release bool) host.Spoken {
	w.T.Helper()
	w.Must(opener, host.KindQuarantine, host.Quarantine{Coalition: id, Participant: who, Release: release})
	return w.signAll()
}

func offerFor(task string) coalition.Offer {
	return coalition.Offer{
		OfferID: "offer", Target: coalition.Target{Kind: "task", ID: task}, Capacity: 1,
		Cost: coalition.Cost{Effort: "low"}, ValidUntil: "2026-12-04T00:00:00Z",
	}
}

func TestAQuarantineStopsTalkAndOffersUntilTheRelease(t *testing.T) {
	w, id := room(t)
	task := w.need(id, "A stall")
	stopped := []any{
		coalition.Say{To: "room", Text: "Hello", Intent: "ask"},
		coalition.Observe{Source: "document", Content: "Hello"},
		coalition.Ripple{Change: "Hello", Invalidates: []string{task}},
		offerFor(task),
	}
	notice, seen, err := w.read().Event(id, "p1", w.quarantine(id, "p2", false).Event)
	if tool, _ := notice.Message.Body().(coalition.Tool); !seen || tool.Seat != "p2" || tool.Tool != "steward:quarantine" {
		t.Fatalf("another member sees %+v: %v", tool, err)
	}
	for _, body := range stopped {
		w.refused(coalition.StewardBlocked, id, "p2", body)
	}
	w.must(id, "p1", hello)
	w.quarantine(id, "p2", true)
	for _, body := range stopped {
		w.must(id, "p2", body)
	}
}

func TestAQuarantinedDeciderIsAwaitedAndCanRefuseOrUndoAPlan(t *testing.T) {
	w, id := room(t)
	task := w.need(id, "A stall")
	w.quarantine(id, "p1", false)
	w.quarantine(id, "p2", false)
	is := func(want lifecycle.Status) {
		t.Helper()
		var shown host.Shown
		err := w.Query(host.QueryGet, opener, host.GetParams{Coalition: id}, &shown)
		if err != nil || shown.Tasks[0].Status != want || !shown.Members[0].Quarantined {
			t.Fatalf("got %+v, want the task %s: %v", shown, want, err)
		}
	}
	propose := func(plan string) coalition.Decide {
		assignments := []coalition.Assignment{{TaskID: task, Assignee: "p2"}}
		w.originate(id, coalition.TypePropose, map[string]any{
			"decision_deadline": "2026-12-04T00:00:00Z",
			"plans":             []any{map[string]any{"plan_id": plan, "assignments": assignments}},
		}, nil)
		is(lifecycle.StatusProposed)
		return w.consent(id, coalition.SubjectPlan, plan, 1)
	}
	no := propose("01KE00000000000000000PAN01")
	no.Consent = false
	w.must(id, "p1", no)
	is(lifecycle.StatusNegotiating)

	w.must(id, "p1", propose("01KE00000000000000000PAN02"))
	is(lifecycle.StatusDecided)
	w.must(id, "p1", coalition.Ripple{Change: "I take it back", Invalidates: []string{task}})
	is(lifecycle.StatusNegotiating)

	w.complete(id, task, "01KE00000000000000000PAN03")
	w.must(id, "p1", coalition.Leave{})
}

func TestAQuarantinedGuestOfARoomStillAnswers(t *testing.T) {
	w, id := room(t)
	w.makeRoom(id, feature.Latest, false)
	w.quarantine(id, "p2", false)
	w.refused(coalition.StewardBlocked, id, "p2", coalition.Observe{Source: "chat", Content: "Hello"})
	w.must(id, "p2", coalition.Observe{Source: "document", Content: "{}"})
	w.must(id, "p2", offerFor(w.need(id, "A stall")))
}

func TestAQuarantineNeedsTheOpenerAndItsNoticeInTheLog(t *testing.T) {
	w, id := room(t)
	forged := coalition.Tool{Seat: "p2", Agent: "steward", Tool: "steward:quarantine", Status: "done", Refs: []string{}}
	w.Version = 3
	w.originate(id, coalition.TypeTool, forged, nil)
	w.Version = feature.Latest
	w.Refused(string(coalition.NotAuthorized), opener, host.KindOriginate,
		host.Originate{Coalition: id, Type: coalition.TypeTool, Payload: text(forged)})
	w.Refused(machine.CodeNotFound, "eve", host.KindQuarantine, host.Quarantine{Coalition: id, Participant: "p2"})
	w.Refused(machine.CodeNotFound, opener, host.KindQuarantine, host.Quarantine{Coalition: id, Participant: "p3"})
	w.Must(opener, host.KindQuarantine, host.Quarantine{Coalition: id, Participant: "p2"})
	w.must(id, "p2", hello)
	w.signAll()
	w.refused(coalition.StewardBlocked, id, "p2", hello)
}

func TestAQuarantinedBidderCanOnlyWithdrawAnOffer(t *testing.T) {
	w, id := room(t)
	offer := offerFor(w.need(id, "A stall"))
	w.must(id, "p2", offer)
	w.quarantine(id, "p2", false)
	w.refused(coalition.StewardBlocked, id, "p2", offer)
	offer.ValidUntil = "1970-01-01T00:00:00Z"
	other := offer
	other.OfferID = "other"
	w.refused(coalition.StewardBlocked, id, "p2", other)
	w.must(id, "p2", offer)
	w.refused(coalition.StewardBlocked, id, "p2", offer)
}
