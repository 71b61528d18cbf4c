// Package roomview is the one description of a room from which every surface is made: the web page,
// the MCP App, the text of the MCP tools and the consent form. It also has the requests by which a
// person responds to that description.
package roomview

// Overview is a room as one member may see it. It carries no authority. Lists are never null.
type Overview struct {
	Title string `json:"title"`
	Place string `json:"place"`
	// State is answering, choosing (the owner must pick a time), planning, deciding, agreed or ended.
	State    string   `json:"state"`
	Headline string   `json:"headline"` // the state in one sentence, with the names of those who are awaited
	When     *Time    `json:"when"`     // null until the time is known, and if there is no fixed time
	Times    []Time   `json:"times"`    // all that are on offer
	People   []Person `json:"people"`
	Jobs     []Job    `json:"jobs"`
	Notes    []string `json:"notes"` // such as why a job is still open
	You      You      `json:"you"`
	// GuestNote is the organizer's note: the charter's goal, until they correct it.
	GuestNote *GuestNote `json:"guest_note,omitempty"`
	// Limit is the most people who can come, with their companions; 0 is no limit. Free is how many more fit.
	Limit int `json:"limit,omitempty"`
	Free  int `json:"free,omitempty"`
	// Choices is always true. The MCP server of release 0.6.0 sends only_chosen and brings only if it is.
	Choices bool `json:"choices,omitempty"`
	// Digest changes with the title, the note, the time, the place, the charter or who does what. See [Agreement].
	Digest string `json:"digest"`
}

// GuestNote is what the organizer tells everybody who has the room's link.
type GuestNote struct {
	Text     string `json:"text"`
	Outdated bool   `json:"outdated,omitempty"` // a time was withdrawn after it was written
}

// The states of an [Overview].
const (
	Answering = "answering"
	Choosing  = "choosing"
	Planning  = "planning"
	Deciding  = "deciding"
	Agreed    = "agreed"
	Ended     = "ended"
)

// Time is a time that people may be able to make, in RFC 3339 with its author's offset.
type Time struct {
	ID    string `json:"id"`
	Label string `json:"label"` // in its author's zone, for clients that do not format times
	Start string `json:"start"`
	End   string `json:"end"` // equals Start if none was given
	// AllDay times are dates, which are read as written in every time zone.
	AllDay bool   `json:"all_day,omitempty"`
	Zone   string `json:"zone,omitempty"` // the IANA name of the zone in which it takes place, if one was given
}

// A person's answer about one time.
const (
	Yes      = "yes"
	IfNeedBe = "if_need_be"
	No       = "no"
)

// Person is somebody who has joined and has not left.
type Person struct {
	Seat     string            `json:"seat"`
	Name     string            `json:"name"`
	Owner    bool              `json:"owner"`
	Answered bool              `json:"answered"`
	Times    map[string]string `json:"times"`  // shared answers, by the time's id
	Coming   string            `json:"coming"` // the answer about When; "" if it is not known
	Decides  bool              `json:"decides"`
	Awaited  string            `json:"awaited"` // answer, charter, time, plan, job or ""
	Phone    string            `json:"phone,omitempty"`
	Brings   int               `json:"brings,omitempty"`  // companions
	Waiting  int               `json:"waiting,omitempty"` // their number on the waiting list; Coming is then no
}

// Job is something to be done by one person for each of its places.
type Job struct {
	ID     string `json:"id"`
	Title  string `json:"title"`
	Detail string `json:"detail,omitempty"`
	Time   *Time  `json:"time,omitempty"`  // its own, if it has one
	Apart  bool   `json:"apart,omitempty"` // it can be done without coming to the event
	// Everybody marks the owner's request to all who come. It has no places, and nobody commits to it.
	Everybody bool    `json:"everybody,omitempty"`
	Places    []Place `json:"places"`
}

// Place is one person's share of a job, which is one need in the protocol.
type Place struct {
	NeedID string `json:"need_id"`
	// State is open, wanted (somebody has signed up, and there is no plan for it yet), proposed, agreed or done.
	State  string `json:"state"`
	Seat   string `json:"seat"` // "" if it is open, or its holder has not disclosed it
	Name   string `json:"name"`
	Booked *Time  `json:"booked,omitempty"` // what a resource holds for it
}

// You is the viewer's own part.
type You struct {
	Seat string `json:"seat"`
	// Next is what the viewer should do now: answer (send an [Answer]), agree (send an [Agreement]),
	// choose (pick a time, as the owner) or "".
	Next      string            `json:"next"`
	Times     map[string]string `json:"times"` // also if they are private; a time without an answer is missing
	Jobs      map[string]string `json:"jobs"`  // take, any or refuse, by the job's id; likewise
	Shares    bool              `json:"shares"`
	CountedIn bool              `json:"counted_in"`
	// OnlyChosen is as in [Answer].
	OnlyChosen bool `json:"only_chosen,omitempty"`
	// Signs lists the open consent requests that agreeing to this overview answers.
	Signs []Subject `json:"signs"`
}

// Subject is a consent request.
type Subject struct {
	Kind     string `json:"kind"` // charter, plan or commitment
	ID       string `json:"id"`
	Revision uint64 `json:"revision"`
}
