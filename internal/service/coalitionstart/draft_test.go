package coalitionstart

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/rules/pack"
)

// Wednesday.
var now = time.Date(2030, 1, 2, 22, 0, 0, 0, time.UTC)

func definition(name, version string, keywords ...string) *pack.Definition {
	role := func(id string, may ...pack.Ability) pack.Role { return pack.Role{ID: id, Grant: pack.Grant{May: may}} }
	return &pack.Definition{
		Header: pack.Header{Name: name, Version: version, Suggest: &pack.Suggest{Keywords: keywords, Examples: []string{"Do the " + name + " thing!"}}},
		Roles:  []pack.Role{role("vendor", pack.MayOffer), role("lead", pack.MayCharter, pack.MayDecide), role("peer", pack.MayOffer, pack.MayDecide)},
	}
}

var installed = []*pack.Definition{definition("pager", "1.10.0", "on-call", "shift"), definition("pager", "1.9.0", "shift"), definition("move", "1.0.0", "van", "shift")}

func TestTheRulesFindPeopleDaysAndNeeds(t *testing.T) {
	t.Parallel()
	for goal, want := range map[string]string{
		"Plan a picnic": "2 2030-01-09T23:00:00+01:00 []",
		"The four of us need a van, 2.5 m of rope and boxes by Friday": `4 2030-01-04T23:59:59+01:00 ["a van" "2.5 m of rope" "boxes"]`,
		"Me and 3 friends want to cook TOMORROW. We don't need wine.":  `4 2030-01-03T23:59:59+01:00 ["cook"]`,
		"A team of 5 meets today or next Monday":                       "5 2030-01-14T23:59:59+01:00 []",
		"999 people, this weekend":                                     "2 2030-01-06T23:59:59+01:00 []",
		"Ship in two weeks, not 2030-02-31 or 2029-01-01":              "2 2030-01-16T23:59:59+01:00 []",
		"Three people in 3 hours":                                      "3 2030-01-03T02:00:00+01:00 []",
		"Done by 2030-03-01":                                           "2 2030-03-01T23:59:59+01:00 []",
	} {
		p, err := Read(Request{Goal: goal, UTCOffsetMinutes: 60}, nil, now)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprintf("%d %s %q", p.Draft.Roles[0].Count, p.Draft.Deadline, p.Draft.Needs); got != want {
			t.Errorf("%s: %s, want %s", goal, got, want)
		}
	}
}

func TestThePackWithTheMostPhrasesIsSuggestedAndNeverBound(t *testing.T) {
	t.Parallel()
	for goal, want := range map[string]string{
		"Hand over the On Call shift": "pager 1.10.0", "Swap a shift": "", "A caravan": "", "do the move thing": "move 1.0.0",
	} {
		p, err := Read(Request{Goal: goal}, installed, now)
		got := ""
		if p.Suggested != nil {
			got = p.Suggested.Name + " " + p.Suggested.Version
		}
		if err != nil || got != want || p.Draft.Pack != nil {
			t.Errorf("%s: %q (%v), want %q", goal, got, err, want)
		}
	}
}

func TestADraftBecomesACharterUnlessAnEditBreaksIt(t *testing.T) {
	t.Parallel()
	p, err := Read(Request{Goal: "Three of us need cover", Pack: &PackRef{Name: "pager"}}, installed, now)
	if err != nil {
		t.Fatal(err)
	}
	text, _ := json.Marshal(p.Draft)
	for _, c := range [][3]string{
		{"", "", "1.10.0 [{p1 lead} {p2 peer} {p3 peer}] [p1 p2 p3] 1"},
		{`"count":0`, `"count":1`, "1.10.0 [{p1 lead} {p2 vendor} {p3 peer} {p4 peer}] [p1 p3 p4] 1"},
		{`1.10.0`, `2.0.0`, "not installed"},
		{`"id":"peer"`, `"id":"boss"`, "has no role"},
		{`"id":"peer"`, `"id":"lead"`, "repeated"},
		{`"count":2`, `"count":64`, "1 to 64 people"},
		{`2030-01-09`, `2030-01-01`, "deadline"},
		{`"cover"`, `" "`, "a need has"},
		{`"all"`, `"me"`, "deciders"},
	} {
		var d Draft
		if err := json.Unmarshal([]byte(strings.Replace(string(text), c[0], c[1], 1)), &d); err != nil {
			t.Fatal(err)
		}
		plan, err := d.Plan(installed, now)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprintln(plan.Charter.Pack.Version, plan.Seats, plan.Charter.Deciders, len(plan.Needs))
		}
		if !strings.Contains(got, c[2]) {
			t.Errorf("%s: %s, want %s", c[1], got, c[2])
		}
	}
}

func FuzzEveryDraftCanStart(f *testing.F) {
	f.Add("Me and 3 friends want a van and boxes by next Friday", 60)
	f.Add("For 3 on 1/2/2030. Need:\n1. a (big,\nred) van by March 3rd, 2030\n2. rope", 0)
	f.Add("[1/1/30, 18:02] Bo: Feier vom 4. bis 10. Mai um 19 Uhr, zu dritt, +49 171 2345678", 0)
	f.Add("Fri 4 or Sat 5 Jan 7-9pm with Ana and Bo, not 03/04 or the 9th at noon", 0)
	f.Add("ſunday, in 0 days", -840)
	f.Add("aſep 3, 3 auguſt, in ſix weekſ", 0)
	f.Add("Choir every 2nd Monday at 7pm for 1h30 at St. Ann's until May. Need 3 cakes, tea x2. Bring a pen", 0)
	f.Add("Fête ven. 4-6 ou 11-13 janvier de 21h à 3h chez moi, apportez du pain", 0)
	f.Add("送別会 ２月8日(金) 19時から21時まで、5名。花、店、写真", 0)
	f.Add("Fair Palm Sunday 14 April 11-3. Gate shifts 11-1 and 1-3, 2 each. Tea x2 (hot). Can anyone mop at 3?", 0)
	f.Fuzz(func(t *testing.T, goal string, offset int) {
		if p, err := Read(Request{Goal: goal, UTCOffsetMinutes: offset}, installed, now); err == nil {
			if _, err := p.Draft.Plan(installed, now); err != nil {
				t.Error(err)
			}
			p.Draft.Jobs, p.Draft.Place = p.Jobs, p.Place
			if p.Series != nil {
				p.Draft.Times = p.Series.Dates
			}
			if _, err := p.Draft.Plan(installed, now); err != nil {
				t.Errorf("with its details: %v", err)
			}
		}
	})
}
