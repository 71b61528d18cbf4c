package room

import (
	"encoding/json"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/roomview"
)

// The bodies of the routes. POST /v1/genesis/start {draft, owner_name} starts a room. Routes
// take "Authorization: Bearer VIEWER_TOKEN" unless they are called public, and refuse with
// {"error": CODE, "detail", "fix"}.

// InviteRequest is the body of POST /v1/invitations, which only the owner may call.
type InviteRequest struct {
	Kind  string `json:"kind,omitempty"`  // member (default) or business
	Count int    `json:"count,omitempty"` // default 1
}

// Invitations is its response.
type Invitations struct {
	Invitations []Invitation `json:"invitations"`
}

// Invitation admits one participant. Link opens the join page.
type Invitation struct {
	Invitation string `json:"invitation"`
	Link       string `json:"link"`
}

// AcceptRequest is the body of the public POST /v1/invitations/accept. Invitation may be a whole link.
type AcceptRequest struct {
	Invitation  string `json:"invitation"`
	DisplayName string `json:"display_name,omitempty"`
}

// JoinRequest is the body of the public POST /v1/door/join. With a card, the visitor's own agent takes the seat.
type JoinRequest struct {
	Code        string          `json:"code"`
	Role        string          `json:"role,omitempty"`
	DisplayName string          `json:"display_name,omitempty"`
	CardURL     string          `json:"card_url,omitempty"`
	Card        json.RawMessage `json:"card,omitempty"`
}

// Joined is the response to both.
type Joined struct {
	CoalitionID string             `json:"coalition_id"`
	Participant string             `json:"participant"`
	Token       string             `json:"token"`
	HostKey     coalition.OwnerKey `json:"host_key"`
}

// Door is the response of GET /v1/coalition/door (the owner) and of the public GET /v1/door/{code}.
type Door struct {
	CoalitionID string   `json:"coalition_id"`
	Goal        string   `json:"goal"`
	Code        string   `json:"code"` // such as K7QM-2XWP; it admits everybody who has it
	Link        string   `json:"link"` // of the join page
	Title       string   `json:"title"`
	Slots       []Slot   `json:"slots"`
	Jobs        []string `json:"jobs"` // titles of those that the whole room sees
	Roles       []Role   `json:"roles"`
	Seats       int      `json:"seats"`
	Filled      int      `json:"filled"`
	Open        bool     `json:"open"`
	Pack        string   `json:"pack,omitempty"`

	Place     string         `json:"place"`
	When      *Slot          `json:"when"` // null until the time is known
	Coming    int            `json:"coming"`
	Limit     int            `json:"limit,omitempty"` // as in the overview
	Free      int            `json:"free,omitempty"`
	OpenEnded bool           `json:"open_ended"`
	JobList   []roomview.Job `json:"job_list"` // without names

	GuestNote *roomview.GuestNote `json:"guest_note,omitempty"`
}

// Role is a role that a visitor may take.
type Role struct {
	ID    string `json:"id"`
	Label string `json:"label"`
}

// DissolveRequest is the body of POST /v1/coalition/dissolve (the owner). The response is [Sent].
type DissolveRequest struct {
	Reason string `json:"reason,omitempty"` // completed (default) or cancelled
}

// Sent is the position of an event in the Coalition's log.
type Sent struct {
	Seq uint64 `json:"seq"`
}

// Packs is the response of the public GET /v1/packs.
type Packs struct {
	Packs    []Pack `json:"packs"`
	Upgraded bool   `json:"upgraded"` // always true
	Choices  bool   `json:"choices"`  // always true
}

// Pack is an installed pack.
type Pack struct {
	Name     string   `json:"name"`
	Version  string   `json:"version"`
	Roles    []Role   `json:"roles"`
	Needs    []string `json:"needs"`
	Examples []string `json:"examples"` // goals
}

// Rooms is the response of GET /v1/rooms: the viewer's rooms, or with the admin token all.
type Rooms struct {
	Rooms []Summary `json:"rooms"`
}

// Summary is a room in a list.
type Summary struct {
	CoalitionID string `json:"coalition_id"`
	Goal        string `json:"goal"`
	Phase       Phase  `json:"phase"`
	Seats       int    `json:"seats"`
	Filled      int    `json:"filled"`
}

// Standing is the response of the public GET /v1/standing.
type Standing struct {
	Room *StandingRoom `json:"room"`
}

// StandingRoom is the open standing room.
type StandingRoom struct {
	Goal        string  `json:"goal"`
	Code        string  `json:"code"`
	Link        string  `json:"link"`
	Seats       int     `json:"seats"`
	Filled      int     `json:"filled"`
	Open        bool    `json:"open"`
	EndsAt      string  `json:"ends_at"`
	MinutesLeft int     `json:"minutes_left"`
	Pack        *string `json:"pack"`
	BudgetUSD   float64 `json:"budget_usd"`
	SpentUSD    float64 `json:"spent_usd"`
}

// BeginRequest is the body of POST /v1/room/begin (the owner).
type BeginRequest struct {
	Helpers bool `json:"helpers,omitempty"` // agents take the open seats
	Now     bool `json:"now,omitempty"`     // plan without waiting for further answers
}

// Begun is its response.
type Begun struct {
	Phase Phase `json:"phase"`
}

// BriefRequest is the body of POST /v1/room/brief. See [Question] for values.
type BriefRequest struct {
	QuestionID string          `json:"question_id"`
	Value      json.RawMessage `json:"value,omitempty"`
	Skip       bool            `json:"skip,omitempty"`  // without a question: all that are open
	Share      bool            `json:"share,omitempty"` // of times: tell the room too
}

// Briefed is its response.
type Briefed struct {
	Status string `json:"status"` // answered or skipped
}

// SayRequest is the body of POST /v1/room/say.
type SayRequest struct {
	Text  string   `json:"text"`            // up to 500 characters
	Via   string   `json:"via,omitempty"`   // voice or photo
	Needs []string `json:"needs,omitempty"` // makes it a change to these needs; otherwise it is only talk
	Share bool     `json:"share,omitempty"` // talk goes only to the room's people, and may hold contact details
}

// Said is its response.
type Said struct {
	Route   string `json:"route"` // room, change or stopped
	Reply   string `json:"reply"`
	EventID string `json:"event_id,omitempty"`
	Stopped *Stop  `json:"stopped,omitempty"`
}

// TimesRequest is the body of POST /v1/room/times (the owner). The response is [Sent].
type TimesRequest struct {
	Times  []coalitionstart.Time `json:"times,omitzero"`   // replace the room's; empty: no fixed time
	Choose string                `json:"choose,omitempty"` // or the id of the event's slot
}

// JobRequest is the body of POST /v1/room/job. The response is [Sent].
type JobRequest struct {
	NeedID  string `json:"need_id,omitempty"`
	Want    string `json:"want"`              // take, refuse, any, swap or helper
	For     string `json:"for,omitempty"`     // of a swap: the other person's need
	Minutes uint64 `json:"minutes,omitempty"` // the caller's estimate
}

// NewJobRequest is the body of POST /v1/room/jobs (the owner).
type NewJobRequest struct {
	Title     string               `json:"title"`
	Places    int                  `json:"places,omitempty"`
	Everybody bool                 `json:"everybody,omitempty"`
	Time      *coalitionstart.Time `json:"time,omitempty"`
	JobID     string               `json:"job_id,omitempty"` // the job that this corrects
	Remove    bool                 `json:"remove,omitempty"`
}

// NewJob is its response.
type NewJob struct {
	NeedID string `json:"need_id"` // of its first place
	JobID  string `json:"job_id"`
}

// SuggestRequest is the body of POST /v1/room/suggest.
type SuggestRequest struct {
	Text string `json:"text"`
}

// Suggested is its response. Want is take, refuse or times.
type Suggested struct {
	Suggestion *JobRequest `json:"suggestion"`
}

// ResultRequest is the body of POST /v1/room/result, with one of Text, Keep and Discard. The response is [Sent].
type ResultRequest struct {
	TaskID  string `json:"task_id"`
	Text    string `json:"text,omitempty"`
	Keep    bool   `json:"keep,omitempty"` // confirms the draft
	Discard bool   `json:"discard,omitempty"`
	Share   bool   `json:"share,omitempty"` // as in [SayRequest]
}

// DoneRequest is the body of POST /v1/room/done. The response is [Sent].
type DoneRequest struct {
	TaskID string `json:"task_id"`
}

// Heard is the response of POST /v1/room/voice, whose body is a WAV file.
type Heard struct {
	Text   string `json:"text"`
	MS     int64  `json:"ms"`
	Source string `json:"source"`
}

// Seen is the response of POST /v1/room/photo?question_id=ID or ?purpose=say, whose body is the image.
type Seen struct {
	Answer      json.RawMessage `json:"answer"` // a value for POST /v1/room/brief, or null
	Words       string          `json:"words"`
	Description string          `json:"description"`
	MS          int64           `json:"ms"`
	Source      string          `json:"source"`
}

// Minted is the response of POST /v1/room/mint (multipart: label, needs, and template or video
// and voice) and of POST /v1/room/mint/approve.
type Minted struct {
	Device string `json:"device"`
	State  string `json:"state"`
}

// ApproveRequest is the body of POST /v1/room/mint/approve.
type ApproveRequest struct {
	Device string `json:"device"`
}

// Framed is the response of POST /v1/room/mint/frame (multipart: device, frame).
type Framed struct {
	Accepted bool      `json:"accepted"`
	Reading  []Reading `json:"reading"`
	Rippled  bool      `json:"rippled"`
}
