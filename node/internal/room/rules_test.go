package room

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/seats"
)

func TestAnOfferHasOnlyWhatItsPersonHasSaid(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		vault, wish string
		minutes     uint64
		want        string
	}{
		{`{}`, wishAny, 0, "0 medium true"},
		{`{"brief:prefer": "n"}`, wishAny, 0, "0 low true"},
		{`{"brief:prefer": "other", "brief:hours": 1}`, wishAny, 90, "60 high true"},
		{`{"brief:hours": 0}`, wishAny, 0, "0 medium false"},
		{`{"brief:hours": 0}`, wishTake, 20, "20 low true"},
		{`{"brief:times": []}`, wishAny, 0, "0 medium false"},
		{`{"brief:times": ["s1"]}`, wishRefuse, 0, "0 medium false"},
		{`{"brief:times": ["s1"], "brief:hours": "many", "brief:prefer": 7}`, wishAny, 0, "0 medium true"},
	} {
		var values seats.Values
		if err := json.Unmarshal([]byte(c.vault), &values); err != nil {
			t.Fatal(err)
		}
		s := replayed(answers("p1"), &event{from: "p1", body: &document{Job: 1, NeedID: "n", Want: c.wish, Minutes: c.minutes}})
		s.slots, s.when = []Slot{{ID: "s1"}}, "s1"
		if cost, offers := s.costOf(s.members[0], s.needs[0], values); fmt.Sprint(cost.Minutes, " ", cost.Effort, " ", offers) != c.want {
			t.Errorf("%+v: got %v %t", c, cost, offers)
		}
		if _, offers := s.costOf(s.members[1], s.needs[0], values); offers {
			t.Errorf("%+v: somebody who has not answered offers", c)
		}
	}
}

func answers(seat string) *event {
	return &event{from: seat, scope: self, body: &document{Brief: 1, Questions: []string{"times", "hours", "prefer"}, Status: statusSkipped}}
}

func accepts(seat string) *event {
	return &event{from: seat, body: coalition.Decide{Subject: coalition.Subject{Kind: coalition.SubjectCharter}, Consent: true}}
}

func TestANameThatLooksTakenGetsANumber(t *testing.T) {
	t.Parallel()
	s := replayed()
	for i, c := range [][2]string{{"Mia", "Mia"}, {"mia", "mia 2"}, {"Mia 2", "Mia 2 2"}, {"Ｍia\u200b", "Ｍia\u200b 3"}, {"\u3164", ""}, {"Tom", "Tom"}} {
		if got := s.distinctName(fmt.Sprint("p", i), c[0]); got != c[1] {
			t.Errorf("%q becomes %q, want %q", c[0], got, c[1])
		}
	}
}

func TestASlowDraftDoesNotReplaceWhatItsPersonHasWritten(t *testing.T) {
	t.Parallel()
	own := &event{from: "p1", body: &document{Result: 1, NeedID: "n", Source: sourcePerson}}
	s := replayed(&event{from: "p1", body: coalition.Commit{TaskID: "n"}}, own, &event{from: "p1", body: &document{Result: 1, NeedID: "n", Source: "model"}})
	if s.needs[0].result != own || len(s.results) != 1 {
		t.Errorf("the results are %v", s.results)
	}
}

func TestThereAreAlwaysTwoToSixSlotsInTheFuture(t *testing.T) {
	t.Parallel()
	now := time.Date(2030, 1, 5, 15, 30, 0, 0, time.FixedZone("", 2*3600))
	for hours := 0; hours < 400; hours += 5 {
		slots := slotsUntil(now, now.Add(time.Duration(hours)*time.Hour))
		if len(slots) < 2 || len(slots) > maxSlots || !instant(slots[0].Start).After(now) || slots[0].Start == slots[1].Start || !strings.HasSuffix(slots[0].Start, "+02:00") {
			t.Fatalf("%d hours: %v", hours, slots)
		}
	}
}

// replayed is a room for two whose log has both joins, a need, and then more.
func replayed(more ...*event) *snapshot {
	s := &snapshot{record: new(host.OpenRoom), settings: settings{Seats: []place{{"p1", "member"}, {"p2", "member"}}}}
	join := coalition.Join{RolesRequested: []string{"member"}, Vault: "hosted", Surfaces: []string{surfaceRoom}}
	s.events = append([]*event{
		{from: "host", body: coalition.Charter{Deciders: []string{"p1", "p2"}, Deadline: stamp(time.Unix(1e9+4*3600, 0))}}, {from: "p1", body: join}, {from: "p2", body: join},
		{from: "host", body: coalition.Need{NeedID: "n"}},
	}, more...)
	for _, e := range s.events {
		if e.at = cmp.Or(e.at, time.Unix(1e9, 0)); e.scope.Audience == "" {
			e.scope = everybody
		}
	}
	s.replay()
	return s
}

func TestADocumentCountsOnlyFromWhoMaySendIt(t *testing.T) {
	t.Parallel()
	result := &document{Result: 1, NeedID: "n"}
	s := replayed(&event{from: "p2", body: &document{Begin: 1}}, &event{from: "p1", body: coalition.Commit{TaskID: "n"}}, &event{from: "p2", body: result},
		&event{from: "p1", scope: self, body: &document{Common: 1}}, &event{from: "p2", body: &document{Schedule: 1}}, &event{from: "p2", body: &document{Release: 1, To: "p1"}},
		&event{from: "guest-1", ownKeys: true, body: coalition.Join{}}, &event{from: "guest-1", body: &document{Common: 1}})
	if s.retimed || s.member("p1").late || s.begun || len(s.results) > 0 || len(s.common) > 0 {
		t.Errorf("begun %t, results %v, common %v", s.begun, s.results, s.common)
	}
}

func TestAViewHasNothingFromOutsideItsScope(t *testing.T) {
	t.Parallel()
	redacted := coalition.Scope{Audience: coalition.Everybody, Redact: []string{"payload.content"}}
	s := replayed(
		&event{from: "p1", scope: self, body: coalition.Observe{Source: "chat", Content: "secret 1"}},
		&event{from: "p1", scope: redacted, body: coalition.Observe{Source: "chat", Content: "secret 2"}},
		&event{from: "p1", scope: self, body: coalition.Ripple{Change: "secret 3"}},
		&event{from: "p1", scope: self, body: &document{Seat: 1, Name: "secret 4"}},
		&event{from: "host", scope: coalition.Scope{Audience: coalition.Participants, Participants: []string{"p1"}}, body: coalition.Need{NeedID: "m", Description: "secret 5"}})
	for viewer, want := range map[string]int{"p1": 7, "p2": 0} {
		text, _ := json.Marshal([]any{s.describe(s.member(viewer), nil, time.Time{}), s.facts()})
		if got := strings.Count(string(text), "secret"); got != want {
			t.Errorf("%s and the prompts see %d secrets, want %d: %s", viewer, got, want, text)
		}
	}
}

func TestAResultMayUseAPacksComponentOnlyInThatPacksRooms(t *testing.T) {
	t.Parallel()
	result := coalition.Observe{Source: "document", Content: `{"result":1,"components":[{"id":"root","component":"LoanSlip","tool":"drill"}]}`}
	own := &pack.Pack{Definition: pack.Definition{Views: json.RawMessage(`{"components":{"LoanSlip":{"props":["tool"]}}}`)}}
	for _, p := range []*pack.Pack{own, nil, {}} {
		if tree := readDocument(result, catalogOf(p)).Components; strings.Contains(string(tree), "LoanSlip") != (p == own) {
			t.Errorf("with the pack %v the tree is %s", p, tree)
		}
	}
}

func FuzzAResultIsShownOnlyAsAValidTree(f *testing.F) {
	f.Add(`{"result":1,"components":[{"id":"root","component":"Text","text":{"path":"/n"}}],"data":{"n":1.5}}`)
	f.Add(`{"result":1,"title":"<b>","components":[{"id":"root","component":"Script"}],"data":{"<i>":[1]}}`)
	f.Add(`{"result":1}`)
	f.Fuzz(func(t *testing.T, content string) {
		if d := readDocument(coalition.Observe{Source: "document", Content: content}, catalog.Core()); d != nil && d.Result == 1 {
			if problems := catalog.Core().Validate(d.Components, d.Data); problems != nil {
				t.Fatal(problems)
			}
		}
	})
}

func FuzzAWAVFileIsAcceptedOnlyWithItsHeaders(f *testing.F) {
	f.Add([]byte("RIFF\x00\x00\x00\x00WAVEfmt \x10\x00\x00\x00\x01\x00\x01\x00\x80\x3e\x00\x00\x00\x7d\x00\x00\x02\x00\x10\x00data\xff\xff\xff\xff\x00\x00"))
	f.Add([]byte("RIFF\x00\x00\x00\x00WAVEfmt \xff\xff\xff\xff\x01"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if checkWAV(data) == nil && len(data) < 46 {
			t.Fatalf("%d bytes pass for a recording", len(data))
		}
	})
}

func TestNoIdOrTimeInADocumentPassesForAPhoneNumber(t *testing.T) {
	t.Parallel()
	r := &room{snapshot: replayed()}
	for i := range 300 {
		at := time.Unix(2e9+int64(i)*98765, 0).In(time.FixedZone("", (i%48-24)*1800)).Format(time.RFC3339)
		d := document{Times: []coalitionstart.Time{{Start: at, End: at}}, Plans: map[string][]string{r.idOf(i): {r.idOf(-i)}}}
		if v := steward.Core().ReviewQuery(d.observe().Content, nil); v.Action != steward.Allow {
			t.Fatalf("%s holds %s", v.PolicyID, d.observe().Content)
		}
	}
}
