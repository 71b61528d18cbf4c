package room

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/mint"
)

// workshop is a room at 08:00 on 5 January, two hours ahead of UTC, in which p1 has seated a bench for the need n.
func workshop(status lifecycle.Status, assignee string, more ...*event) (*agenda, *device, *need) {
	config := mintconfig.Config{Template: mintconfig.Resource, Name: "Bench", Windows: []mintconfig.Window{{Start: 540, End: 720}}, Duration: 60, Limit: 2}
	events := append([]*event{
		{from: "p1", id: "bench", body: &minting{"Bench", []string{"n"}, config, nil}},
		{from: "device-1", body: coalition.Join{}},
		{from: "device-1", body: coalition.Decide{Subject: coalition.Subject{Kind: coalition.SubjectCharter}, Consent: true}},
	}, more...)
	for i, e := range events {
		e.seq = uint64(5 + i)
	}
	s := replayed(events...)
	s.tasks = taskState{byID: map[string]lifecycle.Task{"n": {ID: "n", Status: status, Assignee: assignee}}, offers: map[string][]lifecycle.Offer{}}
	s.needs[0].Window = coalition.Window{Start: "2030-01-01T00:00:00Z", End: "2030-01-09T00:00:00Z"}
	r := &room{snapshot: s, now: at("05T08:00")}
	return &agenda{room: r}, s.minted[0], s.needs[0]
}

func at(dayAndTime string) time.Time {
	t, _ := time.Parse(time.RFC3339, "2030-01-"+dayAndTime+":00+02:00")
	return t
}

// held is the booking of the slot from 10:00 on 7 January, as release 0.4.0 logged it.
func held(status string) *event {
	span := mint.Span{Window: mintconfig.Window{Start: 600, End: 660}}
	return &event{from: "device-1", body: &booking{NeedID: "n", From: at("07T10:00"), Hold: mint.Hold{ID: "h", Span: span, Status: status}}}
}

func rippled(from, text string) *event {
	return &event{from: from, body: coalition.Ripple{Change: text, Invalidates: []string{"n"}}}
}

func (a *agenda) takesPlace(from, until string) {
	slot := Slot{ID: "s", Start: at(from).Format(time.RFC3339), End: at(until).Format(time.RFC3339)}
	slot.AllDay = strings.HasSuffix(from, "T00:00")
	a.slots, a.when = []Slot{slot}, slot.ID
}

func TestAResourceCoversTheEventOrTheRoomSaysWhatIsFree(t *testing.T) {
	t.Parallel()
	const closed = "Bench cannot be booked for “Saw”: its opening hours do not cover that time. Free on Mon 7 Jan"
	for _, c := range [][4]string{
		{"07T09:30", "07T11:00", "", "2030-01-07 09:00-11:00"},
		{"07T10:00", "07T10:00", "", "2030-01-07 10:00-11:00"},
		{"20T10:00", "20T11:00", "", "2030-01-20 10:00-11:00"}, // moved out of the need's window
		{"07T00:00", "07T00:00", "America/New_York", "2030-01-07 09:00-12:00"},
		{"07T00:00", "08T23:59", "", "2030-01-07 09:00 to 2030-01-08 12:00"},
		{"07T16:00", "07T18:00", "America/New_York", "2030-01-07 09:00-11:00"},
		{"07T19:00", "07T21:00", "", closed + ": 09:00-12:00."},
		{"07T11:00", "07T13:00", "", closed + ": 09:00-12:00."},
		{"08T01:00", "08T02:00", "America/New_York", closed + " (America/New_York): 09:00-12:00."},
	} {
		a, d, n := workshop(lifecycle.StatusOpen, "")
		n.Description, d.config.TimeZone = "Saw", c[2]
		d.zone, _ = mint.Zone(d.config)
		a.takesPlace(c[0], c[1])
		got := strings.Join(a.bookingNotes(a.now), "")
		if span, found := a.spanFor(d, n); found {
			got += span.Label()
		}
		if got != c[3] {
			t.Errorf("%v: %s", c, got)
		}
	}
}

func TestAHoldOfAReleaseStandsUntilItCanBeReplaced(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		until, now, hold string
		stands           bool
		moved            uint64
	}{
		"it covers the event": {until: "07T11:00", stands: true},
		"it can be replaced":  {},
		"it is unconfirmed":   {hold: mint.Held, until: "07T13:00"},
		"the resource closes": {until: "07T13:00", stands: true},
		"the event has begun": {now: "07T10:30", stands: true},
		"the event is over":   {now: "08T10:00", stands: true},
		"the event has moved": {until: "07T13:00", moved: 50},
	} {
		for _, status := range []lifecycle.Status{lifecycle.StatusProposed, lifecycle.StatusDone} {
			if c.hold == mint.Held && status == lifecycle.StatusDone {
				continue
			}
			a, d, n := workshop(status, "device-1", held(cmp.Or(c.hold, mint.Confirmed)))
			a.takesPlace("07T10:00", cmp.Or(c.until, "07T12:00"))
			a.moved, a.now = c.moved, at(cmp.Or(c.now, "05T08:00"))
			a.tasks.consents = map[string][]lifecycle.Subject{"p1": {{Tasks: []string{"n"}}}}
			n.committer, n.planned = d.seat, d.seat
			n.proposal = &proposal{event: n.event, basis: 99, disclosed: map[string]bool{d.seat: true}}
			if a.keepBookings(); a.idle() != c.stands {
				t.Errorf("%s, %s: %d steps", name, status, len(a.steps))
			}
			if !c.stands {
				continue
			}
			a.succeed()
			booked, notes := a.showBooked(a.member("p1"), n), fmt.Sprint(a.bookingNotes(a.now))
			warned := strings.Contains(notes, "only for Mon 7 Jan, 10:00 to 11:00")
			if !a.idle() || booked == nil || warned == (c.until == "07T11:00") {
				t.Errorf("%s, %s: %d steps, booked for %v, notes %s", name, status, len(a.steps), booked, notes)
			}
		}
	}
}

func TestAResourceThatServesTwoJobsCanHoldSeveralSlots(t *testing.T) {
	t.Parallel()
	other := &event{from: "host", body: coalition.Need{NeedID: "m", Requirements: []string{"Bench"}}}
	a, d, n := workshop(lifecycle.StatusOpen, "", other)
	a.takesPlace("07T10:00", "07T12:00")
	if _, found := a.spanFor(d, n); !found {
		t.Errorf("no span is found; notes %s", a.bookingNotes(a.now))
	}
}

func TestAGuestsResourceReopensOnlyThatGuestsSettledJobs(t *testing.T) {
	t.Parallel()
	for holder, steps := range map[string]int{"p1": 0, "p2": 1} {
		for _, status := range []lifecycle.Status{lifecycle.StatusDecided, lifecycle.StatusCommitted} {
			a, d, _ := workshop(status, holder)
			d.owner = "p2"
			if a.keepBookings(); len(a.steps) != steps {
				t.Errorf("%s by %s: %d steps", status, holder, len(a.steps))
			}
		}
	}
}

func TestALateResourceReopensOnlyAJobThatItCanTakeAndNobodyAskedFor(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		until, wish string
		steps       int
	}{{"07T12:00", "", 1}, {"07T13:00", "", 0}, {"07T12:00", wishTake, 0}} {
		a, _, n := workshop(lifecycle.StatusCommitted, "p2")
		a.takesPlace("07T10:00", c.until)
		n.wishes["p2"] = c.wish
		if a.keepBookings(); len(a.steps) != c.steps {
			t.Errorf("%+v: %d steps", c, len(a.steps))
		}
	}
}

func TestAJobWithoutATimeGetsOneOfTheRoomsOrTheEarliest(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		times  []string // of two hours each
		common []string
		log    []*event
		want   string
	}{
		"the first that it covers":            {times: []string{"06T07:30", "07T10:00"}, want: "07T10:00"},
		"a common time before the other ones": {times: []string{"06T09:00", "07T09:00"}, common: []string{"1"}, want: "07T09:00"},
		"not one that has passed":             {times: []string{"04T09:00", "06T09:00"}, want: "06T09:00"},
		"the earliest after all":              {times: []string{"06T19:00"}, want: "05T09:00"},
		"an hour held on another day":         {times: []string{"06T10:00"}, log: []*event{held(mint.Held)}, want: "06T10:00"},
		"the same again after a change":       {times: []string{"07T10:00"}, log: []*event{held(mint.Held), rippled("p2", "More people"), held(mint.Cancelled)}, want: "07T10:00"},
		"another if the time is to change":    {times: []string{"07T10:00"}, log: []*event{held(mint.Held), rippled("p2", "Later, please"), held(mint.Cancelled)}, want: "05T09:00"},
	} {
		a, d, n := workshop(lifecycle.StatusOpen, "", c.log...)
		for i, start := range c.times {
			a.slots = append(a.slots, Slot{ID: fmt.Sprint(i), Start: at(start).Format(time.RFC3339), End: at(start).Add(slotTime).Format(time.RFC3339)})
		}
		a.common[""] = &document{Slots: c.common}
		if slot, found := a.spanFor(d, n); !found || !slot.From.Equal(at(c.want)) {
			t.Errorf("%s: got %v, want %s", name, slot, c.want)
		}
	}
	a, d, n := workshop(lifecycle.StatusOpen, "")
	n.Window.End = "2030-01-05T06:30:00Z"
	if a.offerHolds(); len(a.steps) > 0 || !d.serves(n) {
		t.Error("a slot is held outside the need's window")
	}
}

func TestAResourceOffersOnlyOnAHoldThatStillFits(t *testing.T) {
	t.Parallel()
	left := func() *event { return &event{from: "p1", body: coalition.Leave{}} }
	for name, c := range map[string]struct {
		log        []*event
		status     lifecycle.Status
		now        string
		has, takes bool // a hold to offer on; a step towards an offer
	}{
		"no hold yet":                   {takes: true},
		"a hold":                        {log: []*event{held(mint.Held)}, has: true, takes: true},
		"a change before the hold":      {log: []*event{rippled("p2", "More people"), held(mint.Held)}, has: true, takes: true},
		"a change to another job":       {log: []*event{held(mint.Held), rippled("p2", replanning)}, has: true, takes: true},
		"a change since the hold":       {log: []*event{held(mint.Held), rippled("p2", "More people")}, takes: true},
		"the slot has passed":           {log: []*event{held(mint.Held)}, now: "07T11:00", takes: true},
		"a booking that was used":       {log: []*event{held(mint.Confirmed)}, now: "07T11:00", status: lifecycle.StatusDone, has: true},
		"the owner recalls it":          {log: []*event{rippled("p1", "The bench is broken")}},
		"a hold that overtook a recall": {log: []*event{rippled("p1", "The bench is broken"), held(mint.Held)}},
		"another says the same":         {log: []*event{rippled("p2", "The bench is broken")}, takes: true},
		"the owner means another thing": {log: []*event{rippled("p1", "The saw is broken")}, takes: true},
		"the owner means themselves":    {log: []*event{rippled("p1", "I can't come to the bench")}, takes: true},
		"the owner means one time":      {log: []*event{rippled("p1", "The bench is closed on that day")}, takes: true},
		"the owner takes it back":       {log: []*event{rippled("p1", "The bench is broken"), rippled("p1", "It works again")}, takes: true},
		"the owner has left":            {log: []*event{held(mint.Held), left()}},
		"after confirming":              {log: []*event{held(mint.Confirmed), left()}, has: true, takes: true},
	} {
		a, d, n := workshop(cmp.Or(c.status, lifecycle.StatusNegotiating), "", c.log...)
		if c.now != "" {
			a.now = at(c.now)
		}
		if a.offerHolds(); (a.holdFor(d, n) != nil) != c.has || (len(a.steps) > 0) != c.takes {
			t.Errorf("%s: the hold is %v, with %d steps", name, a.holdFor(d, n), len(a.steps))
		}
	}
	a, d, _ := workshop(lifecycle.StatusOpen, "")
	d.named = nil
	if a.offerHolds(); len(a.steps) > 0 {
		t.Error("a slot is held for a need that does not require the resource")
	}
}

func TestAHoldIsSettledOnlyOnceThePlanIsDecided(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		status   lifecycle.Status
		assignee string
		changed  bool
		want     int
	}{
		{lifecycle.StatusNegotiating, "", false, 0}, {lifecycle.StatusProposed, "", false, 0}, {lifecycle.StatusProposed, "", true, 0},
		{lifecycle.StatusNegotiating, "", true, 1}, {lifecycle.StatusDecided, "p2", false, 1}, {lifecycle.StatusDecided, "device-1", false, 1},
	} {
		log := []*event{held(mint.Held)}
		if c.changed {
			log = append(log, rippled("p2", "More people"))
		}
		a, _, _ := workshop(c.status, c.assignee, log...)
		if a.keepBookings(); len(a.steps) != c.want || !a.due.Equal(at("07T11:00")) {
			t.Errorf("%+v: %d steps, and the room wakes at %v", c, len(a.steps), a.due)
		}
	}
}

func TestAnOfferWithoutItsHoldIsWithdrawnBeforeAnythingElse(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		hold    string // behind the offer
		changed bool
		want    int
	}{{"h", false, 0}, {"earlier", false, 1}, {"h", true, 1}} {
		a, _, n := workshop(lifecycle.StatusNegotiating, "", held(mint.Held))
		if c.changed {
			n.successor = new(need)
		}
		a.tasks.offers["n"] = []lifecycle.Offer{{By: "device-1", Event: a.idOf("offer", c.hold)}, {By: "p1"}}
		if a.keepBookings(); len(a.steps) != c.want {
			t.Errorf("%+v: %d steps", c, len(a.steps))
		}
	}
}

func TestATaskWithoutItsHoldIsReopenedAndNotCommitted(t *testing.T) {
	t.Parallel()
	a, _, _ := workshop(lifecycle.StatusDecided, "device-1", held(mint.Held), held(mint.Cancelled))
	if a.keepBookings(); len(a.steps) != 1 {
		t.Fatalf("%d steps, want the ripple", len(a.steps))
	}
	a.steps, a.logged[a.idOf("unheld", "n", 0)] = nil, new(event)
	if a.keepBookings(); len(a.steps) > 0 {
		t.Error("the step is not the ripple")
	}
}

func TestBookingsFromTheSameHoldsCompeteForOneEvent(t *testing.T) {
	t.Parallel()
	first, d, _ := workshop(lifecycle.StatusOpen, "")
	id := first.nextBooking(d)
	won := held(mint.Held)
	won.id = id
	if next, d, _ := workshop(lifecycle.StatusOpen, "", won); next.nextBooking(d) == id || !next.canBook(d) {
		t.Error("the next booking has no event of its own")
	}
	stopped, d, _ := workshop(lifecycle.StatusOpen, "", &event{from: "device-1", id: id, body: &document{Stop: 1}})
	if stopped.offerHolds(); stopped.canBook(d) || len(stopped.steps) > 0 {
		t.Error("a booking that a policy has held is tried again")
	}
}

func TestAViewShowsAnUnconfirmedHoldAsCancelledAfterTheEnd(t *testing.T) {
	t.Parallel()
	for status, want := range map[string]string{mint.Held: mint.Cancelled, mint.Confirmed: mint.Confirmed} {
		a, _, _ := workshop(lifecycle.StatusWithdrawn, "", held(status))
		a.head.Ended = true
		if got := a.devices()[0].Holds; len(got) != 1 || got[0] != (Hold{"h", "n", "Mon 7 Jan, 10:00 to 11:00", "2030-01-07T10:00:00+02:00", "2030-01-07T11:00:00+02:00", want}) {
			t.Errorf("a hold that is %s is shown as %v", status, got)
		}
	}
}

func TestAResourceNeedsARoleThatMayDoAllOfItsWork(t *testing.T) {
	t.Parallel()
	for may, want := range map[string]string{
		`"offer", "decide", "commit"`:                "[guest] ",
		`"charter", "offer", "decide_own", "commit"`: "[guest] ",
		`"offer", "decide_own", "commit"`:            "[] not_open",
		`"charter", "offer", "commit"`:               "[] not_open",
		`"decide", "commit"`:                         "[] not_open",
		`"offer", "decide"`:                          "[] not_open",
	} {
		a, d, _ := workshop(lifecycle.StatusOpen, "")
		p, err := pack.Read([]byte(`{"name": "p", "version": "1.0.0", "roles": [{"id": "member", "may": ["charter"]}, {"id": "guest", "may": [` + may + `]}]}`))
		if err != nil {
			t.Fatal(err)
		}
		a.pack, a.charter.Roles = p, []coalition.CharterRole{{ID: "member"}, {ID: "guest"}}
		if roles, err := a.rolesFor(d.config); fmt.Sprint(roles, " ", codeOf(err)) != want {
			t.Errorf("%s: got %v, %v, want %s", may, roles, err, want)
		}
	}
}

func FuzzOnlyASeatOfADeviceBooksAndOnlyAValidThingIsMinted(f *testing.F) {
	f.Add("device-1", `{"booking":1,"need_id":"n","hold":{"hold_id":"h","start":-5,"end":9e3},"starts_at":"2030-01-07T10:00:00+02:00"}`)
	f.Add("p2", `{"booking":1,"need_id":"n","hold":{"hold_id":"h","start":600,"end":660,"status":"held"}}`)
	f.Add("device-1", `{"booking":1,"need_id":"other"}`)
	f.Add("p2", `{"mint":1,"needs":["n"],"config":{"template":"resource","name":"x","windows":[{"start":0,"end":9}],"duration":0,"limit":1}}`)
	f.Fuzz(func(t *testing.T, from, content string) {
		o := coalition.Observe{Source: "document", Content: content}
		d := readDocument(o, catalogOf(nil))
		if d == nil {
			return
		}
		a, bench, _ := workshop(lifecycle.StatusOpen, "", &event{from: from, body: readMinted(from, o, d)})
		a.keepBookings()
		a.offerHolds()
		if len(bench.holds) > 0 && from != bench.seat || len(a.devices()) > 1 && a.minted[1].config.Check() != nil {
			t.Fatalf("%s has made %+v", from, a.devices())
		}
	})
}
