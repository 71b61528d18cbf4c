package coalitionstart

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

func drafted(p Proposal) string {
	return fmt.Sprintf("%q [%s] %d %q %s", p.Draft.Title, inWords(p.Draft.Times), p.Draft.Roles[0].Count, p.Draft.Needs, p.Missing)
}

func inWords(all []Time) string {
	var times []string
	for _, at := range all {
		layout := "Mon 2 Jan 15:04"
		if at.AllDay {
			layout = "Mon 2 Jan"
		}
		text := at.starts().Format(layout)
		if at.End != "" {
			text += " to " + at.Ends().Format(layout)
		}
		times = append(times, text)
	}
	return strings.Join(times, ", ")
}

func TestADraftHasWhatTheGoalSaysAndAsksForTheRest(t *testing.T) {
	t.Parallel()
	checkGoals(t, "testdata/events.txt", drafted)
}

func TestJobsPlacesAndSeriesAreReadBesideTheDraft(t *testing.T) {
	t.Parallel()
	checkGoals(t, "testdata/details.txt", func(p Proposal) string {
		if p.Draft.Jobs != nil || p.Draft.Place != "" || p.Draft.OpenEnded {
			t.Errorf("the draft has fields that older clients cannot edit: %+v", p.Draft)
		}
		text := fmt.Sprintf("%q [%s]", p.Draft.Title, inWords(p.Draft.Times))
		if !p.OpenEnded {
			text += fmt.Sprintf(" %d people", p.Draft.Roles[0].Count)
		}
		for _, job := range p.Jobs {
			text += fmt.Sprintf(" %d×%q", job.Places, job.Title)
			if job.Time != nil {
				text += " (" + inWords([]Time{*job.Time}) + ")"
			}
		}
		if p.Place != "" {
			text += fmt.Sprintf(" at %q", p.Place)
		}
		if p.Minutes != 0 {
			text += fmt.Sprintf(" %d min", p.Minutes)
		}
		if s := p.Series; s != nil {
			text += fmt.Sprintf(" series %q %q [%s]", s.Span, s.Job, inWords(s.Dates))
			if s.Places > 0 {
				text += fmt.Sprintf(" %d each", s.Places)
			}
		}
		return text
	})
}

func checkGoals(t *testing.T, file string, describe func(Proposal) string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for pair := range slices.Chunk(slices.Collect(strings.Lines(string(text)))[1:], 2) {
		p, err := Read(Request{Goal: strings.ReplaceAll(pair[0], "|", "\n")}, nil, now.Add(-12*time.Hour))
		if err != nil {
			t.Fatal(err)
		}
		if got, want := describe(p), strings.TrimSpace(pair[1]); got != want {
			t.Errorf("%s got %s\nwant %s", pair[0], got, want)
		}
	}
}

func TestTimesAreReadInTheAuthorsZoneAndLanguage(t *testing.T) {
	t.Parallel()
	for r, want := range map[Request]string{
		{Goal: "5 July at 7pm", TimeZone: "Europe/Berlin", UTCOffsetMinutes: 60}: "[{2030-07-05T19:00:00+02:00  false }]",
		{Goal: "5 July at 7pm", TimeZone: "Mars/Gale", UTCOffsetMinutes: 60}:     "[{2030-07-05T19:00:00+01:00  false }]",
		{Goal: "31 March at 2:30am", TimeZone: "Europe/Berlin"}:                  "[{2030-03-31T00:00:00+01:00  true }]",
		{Goal: "30-31 March", TimeZone: "Europe/Berlin"}:                         "[{2030-03-30T00:00:00+01:00 2030-03-31T23:59:59+02:00 true }]",
		{Goal: "8 September", TimeZone: "America/Santiago"}:                      "[{2030-09-08T00:00:00-04:00  true }]",
		{Goal: "tomorrow", TimeZone: "Asia/Tokyo"}:                               "[{2030-01-04T00:00:00+09:00  true }]",
		{Goal: "Paella domingo", Language: "es-MX"}:                              "[{2030-01-06T00:00:00Z  true }]",
		{Goal: "Paella domingo"}:                                                 "[] <nil>",
		{Goal: "today", TimeZone: "Mars/Gale"}:                                   "is unknown",
		{Goal: "today", TimeZone: "Local"}:                                       "is unknown",
	} {
		if p, err := Read(r, nil, now); !strings.Contains(fmt.Sprint(p.Draft.Times, err), want) {
			t.Errorf("%+v: %v, %v, want %s", r, p.Draft.Times, err, want)
		}
	}
}

func TestARotaForJanuaryIsDatedOnNewYearsEve(t *testing.T) {
	t.Parallel()
	r := Request{
		Goal:     "Swimming lift rota every Tuesday in January 5pm, need 2 drivers each week",
		TimeZone: "Europe/London",
		Language: "en-GB",
	}
	p, err := Read(r, nil, time.Date(2026, 12, 31, 7, 0, 0, 0, time.UTC))
	if err != nil {
		t.Fatal(err)
	}
	const want = "Tue 5 Jan 17:00, Tue 12 Jan 17:00, Tue 19 Jan 17:00, Tue 26 Jan 17:00"
	if got := inWords(p.Series.Dates); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAPlanChecksItsTimesAndOutlastsThem(t *testing.T) {
	t.Parallel()
	const early, late = "2030-02-01T19:00:00+01:00", "2030-02-03T19:00:00+01:00"
	for want, times := range map[string][]Time{
		"[{" + early + "  false } {" + late + "  false }] 2030-02-04T18:00:00Z": {{Start: late}, {Start: early, End: early}, {Start: "2030-02-01T18:00:00Z"}},
		"[{2030-02-01T00:00:00+01:00  true }] 2030-02-02T22:59:59Z":             {{Start: early, AllDay: true}},
		"true }] 2030-01-09T22:00:00Z":                                          {{Start: "2030-01-02T00:00:00Z", AllDay: true}},
		"has passed":                                                            {{Start: "2030-01-02T21:00:00Z"}},
		"ends before":                                                           {{Start: late, End: early}},
		"366 days":                                                              {{Start: "2031-02-01T19:00:00Z"}},
		"RFC 3339":                                                              {{Start: early, End: "soon"}},
		"at most 12":                                                            make([]Time, MaxTimes+1),
	} {
		p, err := Draft{Goal: "Dinner", Times: times}.Plan(nil, now)
		if got := fmt.Sprintln(p.Times, p.Charter.Deadline, err); !strings.Contains(got, want) {
			t.Errorf("got %swant %s", got, want)
		}
	}
	for _, times := range [][]Time{nil, {}} {
		p, err := Draft{Goal: "Dinner, call 555 010 1212", Times: times}.Plan(nil, now)
		if err != nil || (p.Times == nil) != (times == nil) || p.Title != "Dinner" {
			t.Errorf("%#v gives %+v, %v", times, p, err)
		}
	}
}

func TestATimeWithAZoneHasThatZonesOffset(t *testing.T) {
	t.Parallel()
	got, err := CheckTimes([]Time{{Start: "2030-06-01T15:00:00-04:00", Zone: "Europe/Lisbon"}}, now)
	if want := (Time{Start: "2030-06-01T20:00:00+01:00", Zone: "Europe/Lisbon"}); err != nil || got[0] != want {
		t.Errorf("got %v, %v", got, err)
	}
	for _, zone := range []string{"Lisbon", "Local", "../UTC"} {
		if _, err := CheckTimes([]Time{{Start: "2030-06-01T15:00:00Z", Zone: zone}}, now); err == nil {
			t.Errorf("the zone %q is accepted", zone)
		}
	}
}
