package room

import (
	"encoding/json"

	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/service/roomview"
)

// Phase is how far a room has come.
type Phase string

// The phases, in order. A change leads from make or live back to work.
const (
	Gather Phase = "gather" // people join and accept the charter
	Brief  Phase = "brief"  // they answer their private questions
	Work   Phase = "work"   // agents offer, compare and talk
	Decide Phase = "decide" // the deciders choose a plan
	Commit Phase = "commit" // assignees approve their commitments
	Make   Phase = "make"   // agents draft results
	Live   Phase = "live"   // people mark tasks done, or report a change
	Ended  Phase = "ended"
)

// View is the key "room" of one viewer's feed. It carries no authority. Lists are never null,
// and times are RFC 3339. Only Mine and Overview.You differ between viewers in what comes from a vault.
type View struct {
	Phase      Phase                      `json:"phase"`
	Title      string                     `json:"title"`
	When       When                       `json:"when"`
	Awaited    []Awaited                  `json:"awaited"`
	Goal       string                     `json:"goal"`
	Closes     string                     `json:"closes"`          // the charter's deadline
	Ended      string                     `json:"ended,omitempty"` // the reason of the dissolution
	Pack       string                     `json:"pack,omitempty"`
	Vocabulary map[string]json.RawMessage `json:"vocabulary,omitempty"` // the pack's words: a string or {one, other}
	Model      bool                       `json:"model"`                // the room has a language model
	Voice      bool                       `json:"voice"`                // recordings are known to work
	Photo      bool                       `json:"photo"`                // photos are known to work
	Keeping    Keeping                    `json:"keeping"`
	Seats      []Seat                     `json:"seats"`
	Begin      Begin                      `json:"begin"`
	Needs      []Need                     `json:"needs"`
	Slots      []Slot                     `json:"slots"`
	Common     *Common                    `json:"common"` // null until the times are compared
	Sets       []Set                      `json:"sets"`   // the pack's compared sets, once published
	Talk       []Line                     `json:"talk"`
	Plans      []Plan                     `json:"plans"`      // of the oldest open proposal, or else the latest
	PlanNotes  []string                   `json:"plan_notes"` // such as why a need is in no plan
	Results    []Result                   `json:"results"`
	Change     *Change                    `json:"change"` // the latest
	Stops      []Stop                     `json:"stops"`
	Activity   []Activity                 `json:"activity"` // at most the latest 50, the oldest first
	Search     []Search                   `json:"search"`
	Devices    []Device                   `json:"devices"`
	Overview   *roomview.Overview         `json:"overview"`
	OpenEnded  bool                       `json:"open_ended"` // the number of people is not known
	MayMint    bool                       `json:"may_mint"`   // the viewer can add a device or a resource
	Mine       Mine                       `json:"mine"`
}

// When is what is known of the event's time.
type When struct {
	// State is none (no fixed time), open (answers are awaited), set, clash (no time suits everybody)
	// or choose (too few answers to compare). In the last two the owner chooses.
	State     string `json:"state"`
	Slot      string `json:"slot,omitempty"`
	Suggested bool   `json:"suggested"` // rules made the slots, and their ends
	Revision  uint64 `json:"revision"`  // rises when Slot changes
}

// Awaited is somebody whom the room waits for.
type Awaited struct {
	Seat string `json:"seat"`
	For  string `json:"for"` // answer, charter, time, plan or job
}

// Seat is a participant.
type Seat struct {
	Seat   string `json:"seat"`
	Role   string `json:"role"`
	Label  string `json:"label"` // the display name
	Kind   string `json:"kind"`  // person, agent (brought by a person), helper or device
	You    bool   `json:"you"`
	Owner  bool   `json:"owner"`  // started the room
	Signed bool   `json:"signed"` // has accepted the present charter
	State  string `json:"state"`  // open (nobody has joined), joined, answering, ready, deciding, working, late or left

	Times    []string `json:"times,omitzero"`      // the slots that it can make, if it has shared them
	Removed  bool     `json:"removed,omitempty"`   // by the owner
	Reissued int      `json:"reissued,omitempty"`  // how often the owner has replaced its token
	JoinedAs string   `json:"joined_as,omitempty"` // its first name, if that was corrected
}

// Begin says whether the viewer may begin the room now, and how many seats nobody has taken.
type Begin struct {
	Can       bool `json:"can"`
	OpenSeats int  `json:"open_seats"`
}

// Need is a need and its task.
type Need struct {
	ID       string  `json:"id"`
	Title    string  `json:"title"`
	Kind     string  `json:"kind"` // place, schedule, budget, list, draft or image
	Detail   string  `json:"detail"`
	Status   string  `json:"status"` // the task's state in the protocol, or "replaced"
	Offers   []Offer `json:"offers"`
	Assignee string  `json:"assignee,omitempty"`
	Result   string  `json:"result,omitempty"` // the id of its present result
	Source   string  `json:"source"`           // goal, pack, rules, owner or change

	Takers   []string `json:"takers"` // seats that want it
	Refusers []string `json:"refusers"`
	AskedBy  string   `json:"asked_by,omitempty"` // the seat that asks to get it by a swap or a take-over
	Recheck  bool     `json:"recheck,omitempty"`  // it was done, or its result written, for an earlier time
	// Booked is the time that a resource holds for it, once a plan gives it to that resource. It covers the job's time.
	Booked *Slot `json:"booked,omitempty"`
}

// Offer is what a need would cost a seat.
type Offer struct {
	Seat    string `json:"seat"`
	Minutes uint64 `json:"minutes"` // 0: no estimate was given
	Effort  string `json:"effort"`
}

// Slot is a time that people may be able to make.
type Slot struct {
	ID    string `json:"id"`
	Label string `json:"label"`
	Start string `json:"start"`
	End   string `json:"end"` // equals Start if none was given
	// AllDay slots are dates, which are read as written in every time zone.
	AllDay bool   `json:"all_day,omitempty"`
	Zone   string `json:"zone,omitempty"` // the IANA name of the zone in which it takes place, if one was given
}

// Common is the outcome of comparing times by private set intersection.
type Common struct {
	Slots        []string `json:"slots"`         // ids
	CountPrivate int      `json:"count_private"` // the viewer's own times that nobody learned
	Compared     int      `json:"compared"`      // seats
}

// Set is the outcome of comparing one of a pack's sets.
type Set struct {
	ID           string   `json:"id"`
	Label        string   `json:"label"`
	Values       []string `json:"values"` // empty in the mode count
	Count        int      `json:"count"`
	CountPrivate int      `json:"count_private"`
	Compared     int      `json:"compared"`
}

// Line is something said in the room.
type Line struct {
	ID     string `json:"id"`
	At     string `json:"at"`
	Seat   string `json:"seat"`
	By     string `json:"by"` // agent or person
	Text   string `json:"text"`
	Intent string `json:"intent,omitempty"`
	// Automatic marks talk that the room's model wrote for the seat.
	Automatic bool `json:"automatic,omitempty"`
}

// Plan is one way to share the tasks.
type Plan struct {
	ID          string       `json:"id"`
	Label       string       `json:"label"`
	Assignments []Assignment `json:"assignments"` // the viewer's own
	Minutes     uint64       `json:"minutes"`     // in all
	Accepted    []string     `json:"accepted"`    // the deciders who chose it
	Chosen      bool         `json:"chosen"`
	Jobs        []Job        `json:"jobs"`  // everybody's, with those of the other parts and of agreed plans
	Parts       []string     `json:"parts"` // ID, and the other open plans that complete this one
}

// Job says who does a need.
type Job struct {
	NeedID string `json:"need_id"`
	Seat   string `json:"seat"` // "": its holder has not disclosed it
}

// Assignment gives a need to a seat.
type Assignment struct {
	NeedID  string `json:"need_id"`
	Seat    string `json:"seat"`
	Minutes uint64 `json:"minutes"`
}

// Result is an outcome of a job, or a draft of one. Tree has passed the catalog's validator; Data is
// its data model, and Messages sends both as A2UI.
type Result struct {
	ID         string            `json:"id"` // of the event
	NeedID     string            `json:"need_id"`
	Kind       string            `json:"kind"`
	Title      string            `json:"title"`
	By         string            `json:"by"`
	Source     string            `json:"source"` // person, model, or rules for a search or a booking
	Text       string            `json:"text"`
	Draft      bool              `json:"draft"` // no person has confirmed it
	Tree       json.RawMessage   `json:"tree"`
	Data       json.RawMessage   `json:"data"`
	Messages   []catalog.Message `json:"messages"`
	ReplacedBy string            `json:"replaced_by,omitempty"` // a later result, or the need that is being planned in its place
}

// Change is a change that somebody reported, and the needs that it reopened.
type Change struct {
	ID    string   `json:"id"`
	At    string   `json:"at"`
	Seat  string   `json:"seat"`
	Text  string   `json:"text"`
	Needs []string `json:"needs"`
}

// Stop records that a message or a search was held back. It never has the words.
type Stop struct {
	ID      string `json:"id"`
	At      string `json:"at"`
	Seat    string `json:"seat"`
	To      string `json:"to"` // room, search or image
	Policy  string `json:"policy"`
	Explain string `json:"explain"`
}

// Activity is a coalition.tool event.
type Activity struct {
	ID     string `json:"id"`
	At     string `json:"at"`
	Seat   string `json:"seat"`
	Tool   string `json:"tool"`
	Args   string `json:"args"`
	Result string `json:"result"`
	Status string `json:"status"`
}

// Search is a screened query that left the host.
type Search struct {
	Seat  string `json:"seat"`
	Query string `json:"query"`
}

// Mine is what only this viewer sees.
type Mine struct {
	Seat        string     `json:"seat"`
	Brief       []Question `json:"brief"`
	BriefCloses string     `json:"brief_closes,omitempty"`
	Asks        []Ask      `json:"asks"`
	Feed        []Line     `json:"feed"`    // what the viewer's agent has done for them
	ForYou      string     `json:"for_you"` // one sentence: what to do now
	Tasks       []Task     `json:"tasks"`
	Inputs      []Input    `json:"inputs"`
	Objects     bool       `json:"objects"` // plans that the viewer has refused are being avoided
	Dated       []Dated    `json:"dated"`

	// Advice is a revised offer that the viewer's agent proposes. POST /v1/room/job confirms it.
	Advice *JobRequest `json:"advice,omitempty"`
}

// Question is a question of the brief. The value of an answer depends on Kind: for choice an
// option's id, or a list of ids if Multiple; for slots a list of slot ids; for amount a number
// from 0 to Max; for text a string.
type Question struct {
	ID       string            `json:"id"`
	Kind     string            `json:"kind"`
	Text     string            `json:"text"`
	Why      string            `json:"why"`
	Options  []Option          `json:"options"`
	Multiple bool              `json:"multiple"`
	Unit     string            `json:"unit,omitempty"`
	Max      float64           `json:"max,omitempty"`
	Public   bool              `json:"public"`           // the whole room will see the answer
	Status   string            `json:"status"`           // open, answered, skipped or closed
	Answer   json.RawMessage   `json:"answer,omitempty"` // from the viewer's vault
	Tree     json.RawMessage   `json:"tree"`             // binds /answer, and has the action room.brief
	Messages []catalog.Message `json:"messages"`
}

// Option is a possible answer.
type Option struct {
	ID    string `json:"id"`
	Label string `json:"label"`
}

// Ask is an open consent request. POST /v1/agent/answers takes its InterruptID. Each plan of a
// proposal is a request of its own, whose Subject is the plan's id.
type Ask struct {
	InterruptID string   `json:"interrupt_id"`
	Kind        string   `json:"kind"` // charter, plan, tension_option or commitment
	Subject     string   `json:"subject"`
	NeedID      string   `json:"need_id,omitempty"` // of a commitment
	Message     string   `json:"message"`
	Options     []Option `json:"options,omitempty"` // of a tension: the answer's choice
	Expires     string   `json:"expires,omitempty"`
}

// Task is a need that the plan gives to the viewer.
type Task struct {
	TaskID  string `json:"task_id"`
	Title   string `json:"title"`
	Status  string `json:"status"`
	CanDone bool   `json:"can_done"` // POST /v1/room/done would succeed
}

// Input is a recent reading of the viewer's voice or photo.
type Input struct {
	At    string `json:"at"`
	Kind  string `json:"kind"` // voice or photo
	Words string `json:"words"`
}
