// Package coalitionstart turns a goal in plain language into the draft of a Coalition, by rules, and a
// draft into a charter. The Coalition Protocol calls this step Genesis; it has nothing to do with
// a cluster's genesis file. [Routes] serves it over HTTP.
//
// # The forms that are read
//
//   - The goal says: "tonight at 7", "8 Jan 11-1pm". Times: one time, with an end only if one is given.
//
//   - The goal says: "Friday 11 January", "25/01". Times: one day, all_day. Missing: hour.
//
//   - The goal says: "Friday or Saturday at 7pm". Times: two to choose from.
//
//   - The goal says: "Jan 7-13", "Saturday and Sunday". Times: one span of days.
//
//   - The goal says: "Saturday 20:00 to 02:00", "Friday at 3pm for 90 minutes". Times: one time with its end; an end
//     before the start is on the next day.
//
//   - The goal says: "Sunday at 7", "Friday at 3pm EST". Times: the day only. Missing: hour.
//
//   - The goal says: "next Saturday", said from Monday to Thursday. Times: both Saturdays. Missing: time, hour.
//
//   - The goal says: "by Friday", "in two weeks", "this weekend". Times: absent; they set deadline. Missing: time.
//
//   - The goal says: "03/04", "Easter Sunday", "not Friday", "every Friday", a weekday that contradicts its date,
//     unrelated days, a time that has passed. Times: absent. Missing: time.
//
//   - Field: title. Read from: The first sentence, without the event's time, and up to any phone number, email
//     address or link. It is in missing if it was shortened or comes from a chat. Otherwise: "Our plan".
//
//   - Field: people. Read from: "the four of us", "me and 2 friends", "dinner for six", "we're 4 now", "help from
//     Ana and Bo". Otherwise: 2.
//
//   - Field: jobs. Read from: The list after "need", "want", "have to", "looking for", "who brings" or "to do:", or
//     else after a colon. It is split at commas, "and", bullets and line breaks. Outside a list: "Can someone book a
//     table?", "Raffle x2", "Gate shifts 11-1 and 1-3". Otherwise: none.
//
// The goal's words select the language. If they fit several about equally, the request's language decides. In
// Japanese and Chinese, digits with their units are read ("2月8日", "19時", "5人"), and a closing list of three or more
// items as jobs. In other languages only dates and hours in digits are read, and the rest is asked for.
package coalitionstart

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // containers and Windows have no zone files
	"unicode"
	"unicode/utf8"

	"golang.org/x/mod/semver"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/machine"
)

// The limits of a draft.
const (
	MaxGoal   = 2000 // characters
	MaxTitle  = 60   // characters
	MaxNeed   = 500  // characters
	MaxNeeds  = 12
	MaxTimes  = 12
	MaxPeople = 64

	maxPackNeeds  = 6
	afterEvent    = 24 * time.Hour // how long a Coalition outlasts its event, at least
	defaultPeople = 2
	defaultLife   = 7 * 24 * time.Hour
	maxLife       = 366 * 24 * time.Hour
)

// Request asks for a draft.
type Request struct {
	Goal             string   `json:"goal"`
	Pack             *PackRef `json:"pack,omitempty"`
	UTCOffsetMinutes int      `json:"utc_offset_minutes,omitempty"` // where "tomorrow" is meant
	TimeZone         string   `json:"time_zone,omitempty"`          // an IANA name; overrides the offset
	Language         string   `json:"language,omitempty"`           // the author's, as a BCP 47 tag
}

// PackRef names an installed pack: in JSON {name, version}, or a name alone for its latest version.
type PackRef coalition.Pack

// UnmarshalJSON implements json.Unmarshaler.
func (p *PackRef) UnmarshalJSON(text []byte) error {
	if json.Unmarshal(text, &p.Name) == nil {
		return nil
	}
	return json.Unmarshal(text, (*coalition.Pack)(p))
}

// Draft is a Coalition that has not started. Its author may edit it first.
type Draft struct {
	Goal     string   `json:"goal"`
	Title    string   `json:"title"`          // "" means the beginning of the goal
	Times    []Time   `json:"times,omitzero"` // the event's time, or several to choose from; empty: no fixed time; nil: not stated
	Pack     *PackRef `json:"pack"`
	Roles    []Role   `json:"roles"`
	Needs    []string `json:"needs"`
	Deadline string   `json:"deadline"` // RFC 3339; "" means in seven days
	Deciders string   `json:"deciders"` // "all": everybody whose role may decide

	Place string `json:"place,omitempty"`
	// Jobs replace Needs unless they are nil. Empty means that there is nothing to do, as in a poll.
	Jobs      []Job `json:"jobs,omitzero"`
	OpenEnded bool  `json:"open_ended,omitempty"` // the number of people is not known
	// Limit is the most people who can come, with the author and all companions; 0 is no limit.
	Limit int `json:"limit,omitempty"`
	// NoLateGuests closes the room when planning starts, as the Coalition Protocol specifies.
	NoLateGuests bool `json:"no_late_guests,omitempty"`
}

// Role is a role and how many people take it.
type Role struct {
	ID    string `json:"id"`
	Label string `json:"label"`
	Count int    `json:"count"`
}

// Proposal is a draft with how it came about.
type Proposal struct {
	Draft      Draft                      `json:"draft"`
	Source     string                     `json:"source"` // "reader": made by rules
	Reading    []Span                     `json:"reading"`
	Missing    []string                   `json:"missing"`   // what the author must be asked: title, time, hour, people, jobs
	Unused     []string                   `json:"unused"`    // the parts of the goal that are in no field
	Suggested  *Suggestion                `json:"suggested"` // never bound by itself
	Vocabulary map[string]json.RawMessage `json:"vocabulary"`
	Details
}

// Details are readings that a client may copy into the draft. They are kept out of it, because Draft.Jobs
// would override the edits of a client that knows only Draft.Needs.
type Details struct {
	Jobs      []Job   `json:"jobs"`
	Place     string  `json:"place"`
	OpenEnded bool    `json:"open_ended"`        // the goal gives no exact number of people
	Minutes   int     `json:"minutes,omitempty"` // how long the event lasts
	Series    *Series `json:"series"`            // nil unless the goal asks for several occasions
}

// Read drafts a Coalition for a goal, given the installed packs.
func Read(r Request, packs []*pack.Definition, now time.Time) (Proposal, error) {
	goal, err := line("goal", r.Goal, MaxGoal)
	if err != nil {
		return Proposal{}, err
	}
	zone, err := r.zone()
	if err != nil {
		return Proposal{}, err
	}
	bound, err := find(packs, r.Pack)
	if err != nil {
		return Proposal{}, err
	}
	found := read(r.Goal, r.Language, now.In(zone))
	p := Proposal{Source: "reader", Reading: found.spans, Missing: found.missing, Suggested: suggest(goal, packs), Vocabulary: map[string]json.RawMessage{}}
	p.Draft = Draft{Goal: goal, Title: found.title, Times: found.times, Roles: roles(bound, found.people), Needs: found.needs, Deadline: found.deadline.Format(time.RFC3339), Deciders: "all"}
	p.Details, p.Unused = found.Details, found.unused
	if bound == nil {
		return p, nil
	}
	p.Draft.Pack = (*PackRef)(bound.Ref())
	if bound.Vocabulary != nil {
		p.Vocabulary = bound.Vocabulary
	}
	if len(bound.Templates) > 0 {
		for _, job := range p.Jobs {
			p.Unused = append(p.Unused, job.Title)
		}
		p.Draft.Needs, p.Jobs = titles(bound), []Job{}
		p.Missing = slices.DeleteFunc(p.Missing, func(field string) bool { return field == "jobs" })
	}
	return p, nil
}

// zone falls back on an offset, if there is one, for a name that is newer than this program.
func (r Request) zone() (*time.Location, error) {
	if r.TimeZone != "" {
		if zone := zoneNamed(r.TimeZone); zone != nil {
			return zone, nil
		}
		if r.UTCOffsetMinutes == 0 {
			return nil, machine.Refuse(machine.CodeMalformed, "give a name such as Europe/Berlin, or only utc_offset_minutes", "the time zone %.64q is unknown", r.TimeZone)
		}
	}
	if r.UTCOffsetMinutes < -14*60 || r.UTCOffsetMinutes > 14*60 {
		return nil, machine.Refuse(machine.CodeMalformed, "give -840 to 840", "utc_offset_minutes is %d", r.UTCOffsetMinutes)
	}
	return time.FixedZone("", 60*r.UTCOffsetMinutes), nil
}

func titles(bound *pack.Definition) (all []string) {
	for _, t := range bound.Templates[:min(len(bound.Templates), maxPackNeeds)] {
		all = append(all, t.Title)
	}
	return all
}

// line is a text with its white space collapsed.
func line(name, text string, limit int) (string, error) {
	text = strings.Join(strings.Fields(text), " ")
	if n := utf8.RuneCountInString(text); n == 0 || n > limit || strings.ContainsFunc(text, unicode.IsControl) {
		return "", machine.Refuse(machine.CodeMalformed, "say it in fewer words, as plain text", "a %s has 1 to %d characters, and no control characters", name, limit)
	}
	return text, nil
}

// find is nil for no pack.
func find(packs []*pack.Definition, ref *PackRef) (found *pack.Definition, err error) {
	if ref == nil || *ref == (PackRef{}) {
		return nil, nil
	}
	for _, p := range packs {
		if p.Name == ref.Name && cmp.Or(ref.Version, p.Version) == p.Version && (found == nil || semver.Compare("v"+p.Version, "v"+found.Version) > 0) {
			found = p
		}
	}
	if found == nil {
		return nil, machine.Refuse(machine.CodeNotFound, "`deliberd pack list` shows the installed packs", "the pack %.200q is not installed", strings.TrimSpace(ref.Name+" "+ref.Version))
	}
	return found, nil
}

// roles gives the author the first role that may charter, and the others the first further role that may offer and decide.
func roles(bound *pack.Definition, people int) []Role {
	if bound == nil {
		return []Role{{"member", "Member", people}}
	}
	author := max(0, slices.IndexFunc(bound.Roles, func(r pack.Role) bool { return slices.Contains(r.May, pack.MayCharter) }))
	ordered := slices.Concat(bound.Roles[author:author+1], bound.Roles[:author], bound.Roles[author+1:])
	others := 1 + slices.IndexFunc(ordered[1:], func(r pack.Role) bool {
		return slices.Contains(r.May, pack.MayOffer) && slices.Contains(r.May, pack.MayDecide)
	})
	out := make([]Role, len(ordered))
	for i, r := range ordered {
		out[i] = Role{ID: r.ID, Label: cmp.Or(r.Label, r.ID)}
	}
	out[0].Count++
	out[others].Count += people - 1
	return out
}

// Plan is a checked draft.
type Plan struct {
	Title   string            // never empty
	Times   []Time            // as in the draft, sorted
	Charter coalition.Charter // without revision and created_at, which the host gives
	Seats   []Seat            // p1, the author, to pN
	Needs   []coalition.Need  // without ids; none if the pack has task templates, which the host publishes itself
	Place   string
	Jobs    []Job // as in the draft; the room publishes their needs

	Limit                   int
	OpenEnded, NoLateGuests bool
}

// maxLimit is above [MaxPeople], because companions need no seats.
const maxLimit = 1000

// CheckLimit checks a limit on the head count.
func CheckLimit(limit int) error {
	if limit < 0 || limit > maxLimit {
		return machine.Refuse(machine.CodeMalformed, "use 0 for no limit", "a limit is from 1 to %d people", maxLimit)
	}
	return nil
}

// Seat is a participant and the role meant for it.
type Seat struct{ Participant, Role string }

// Plan checks a draft and derives its charter, seats and needs.
func (d Draft) Plan(packs []*pack.Definition, now time.Time) (p Plan, err error) {
	bound, err := find(packs, d.Pack)
	if err != nil {
		return p, err
	}
	if p.Charter.Goal, err = line("goal", d.Goal, MaxGoal); err != nil {
		return p, err
	}
	if strings.TrimSpace(d.Title) == "" {
		d.Title, _ = glossOf(d.Goal, "").title(nil)
	}
	if p.Title, err = CheckTitle(d.Title); err != nil {
		return p, err
	}
	if p.Times, err = CheckTimes(d.Times, now); err != nil {
		return p, err
	}
	p.Limit, p.OpenEnded, p.NoLateGuests = d.Limit, d.OpenEnded, d.NoLateGuests
	if err := CheckLimit(d.Limit); err != nil {
		return p, err
	}
	if p.Place, err = CheckPlace(d.Place); err != nil {
		return p, err
	}
	deadline, err := d.deadline(now)
	if err != nil {
		return p, err
	}
	p.Charter.Rules, p.Charter.Deadline = []string{}, deadline
	if bound != nil {
		p.Charter.Pack = bound.Ref()
	}
	if err := p.seat(d, bound); err != nil || bound != nil && len(bound.Templates) > 0 {
		return p, err
	}
	if d.Jobs != nil {
		p.Jobs, err = checkJobs(d.Jobs, now)
		return p, err
	}
	if len(d.Needs) > MaxNeeds {
		return p, machine.Refuse(machine.CodeMalformed, "add the others once the Coalition has started", "a draft has at most %d needs", MaxNeeds)
	}
	for _, text := range d.Needs {
		if text, err = line("need", text, MaxNeed); err != nil {
			return p, err
		}
		p.Needs = append(p.Needs, coalition.Need{Description: text, Requirements: []string{}, Window: coalition.Window{Start: now.UTC().Format(time.RFC3339), End: deadline}})
	}
	return p, nil
}

func (d Draft) deadline(now time.Time) (string, error) {
	at, err := coalition.ParseTime(cmp.Or(d.Deadline, now.Add(defaultLife).Format(time.RFC3339)))
	if err != nil || !at.After(now) || at.Sub(now) > maxLife {
		return "", machine.Refuse(machine.CodeMalformed, "write it like 2030-01-05T18:00:00Z", "the deadline must be an RFC 3339 time within the next 366 days")
	}
	times := slices.Clone(d.Times)
	for _, job := range d.Jobs {
		if job.Time != nil {
			times = append(times, *job.Time)
		}
	}
	for _, t := range times {
		if earliest := t.Ends().Add(afterEvent); earliest.After(at) {
			at = earliest
		}
	}
	return at.UTC().Format(time.RFC3339), nil
}

func (p *Plan) seat(d Draft, bound *pack.Definition) error {
	if d.Deciders != "" && d.Deciders != "all" {
		return machine.Refuse(machine.CodeMalformed, `leave it as "all"`, "deciders cannot be %.64q", d.Deciders)
	}
	if len(d.Roles) == 0 {
		d.Roles = roles(bound, defaultPeople)
	}
	for _, r := range d.Roles {
		role := coalition.CharterRole{ID: r.ID}
		switch {
		case r.ID == "" || slices.Contains(p.Charter.Roles, role) || len(p.Charter.Roles) == MaxPeople:
			return machine.Refuse(machine.CodeMalformed, "give each role an id of its own", "the role %.128q is unnamed, repeated or one too many", r.ID)
		case bound != nil && bound.Role(r.ID) == nil:
			return machine.Refuse(machine.CodeMalformed, "draft the goal again with the pack", "the pack %s has no role %.128q", bound.Name, r.ID)
		case r.Count < 0 || r.Count > MaxPeople-len(p.Seats):
			return machine.Refuse(machine.CodeMalformed, "correct the counts", "a draft seats 1 to %d people", MaxPeople)
		}
		p.Charter.Roles = append(p.Charter.Roles, role)
		for range r.Count {
			seat := Seat{fmt.Sprint("p", len(p.Seats)+1), r.ID}
			if p.Seats = append(p.Seats, seat); bound == nil || bound.Grants([]string{r.ID}, pack.MayDecide) {
				p.Charter.Deciders = append(p.Charter.Deciders, seat.Participant)
			}
		}
	}
	if len(p.Charter.Deciders) == 0 {
		return machine.Refuse(machine.CodeMalformed, "raise the count of a role that may decide", "nobody in the draft may decide")
	}
	return nil
}
