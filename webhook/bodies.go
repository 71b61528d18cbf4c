package webhook

import "github.com/deliberd/deliberd/machine"

// Form is how a webhook tells events.
type Form string

// The forms. Log and Pulse are CloudEvents 1.0.
const (
	Log   Form = "log"   // each record of the decision log, as GET /events has it
	Pulse Form = "pulse" // the phases of Deliberatic rounds (PULSE, OS-010)
	Slack Form = "slack" // messages for people, for an incoming webhook of Slack or Mattermost
	Push  Form = "push"  // Web Push messages about the requests that wait for the owner
)

// Add is the body of webhook.add.
type Add struct {
	URL     string   `json:"url" is:"web-url" doc:"Where events are sent: https, or http where the nodes' operators allow the address."`
	Form    Form     `json:"form,omitempty" enum:"log,pulse" doc:"Event format: log (the default) for the events of all protocols, or pulse for the phases of Deliberatic rounds."`
	Types   []string `json:"types,omitempty" is:"domain-pattern" minItems:"1" maxItems:"32" uniqueItems:"true" doc:"Event types or patterns, such as acp.resolved or deliberatic.*; all by default."`
	Subject string   `json:"subject,omitempty" is:"line" minLength:"1" maxLength:"256" doc:"Only events about this subject, such as a round ID."`
	Wait    string   `json:"wait,omitempty" enum:"attested,ordered" doc:"Finality that an event must reach before delivery; attested by default."`
	After   *uint64  `json:"after,omitempty" maximum:"9007199254740991" doc:"Start after this index of the decision log; by default only new events are delivered."`
}

// AddSlack is the body of webhook.add_slack.
type AddSlack struct {
	URL     string   `json:"url" is:"web-url" doc:"An incoming webhook of Slack or Mattermost."`
	Console string   `json:"console" is:"web-url" maxLength:"256" doc:"Address of the console that the messages link to, such as https://deliberd.example."`
	Types   []string `json:"types,omitempty" is:"domain-pattern" minItems:"1" maxItems:"32" uniqueItems:"true" doc:"Event types or patterns, such as acp.*; all by default."`
	Team    Detail   `json:"team,omitempty" enum:"changes,commands" since:"5" doc:"Makes it a team's channel, which hears of the tool calls that need a colleague, also restricted ones. With commands, messages name the command. Only for an operator or its lead. Needs state-machine version 5."`
}

// AddPush is the body of webhook.add_push.
type AddPush struct {
	URL  string   `json:"url" is:"web-url" doc:"The endpoint of a browser's push subscription."`
	Keys PushKeys `json:"keys"`
}

// PushKeys are the keys of one push subscription, in base64url. The browser also creates the
// application server's key (VAPID), for this subscription alone, so that any leader can send.
type PushKeys struct {
	P256DH string `json:"p256dh" pattern:"^[A-Za-z0-9_-]{87}$" doc:"The subscription's public key."`
	Auth   string `json:"auth" pattern:"^[A-Za-z0-9_-]{22}$" doc:"Its authentication secret."`
	VAPID  string `json:"vapid" is:"key" doc:"The private P-256 key whose public key the subscription names."`
}

// Named is the body of what is done to one webhook.
type Named struct {
	Webhook string `json:"webhook" is:"ulid" doc:"The webhook's id."`
}

// Resume is the body of webhook.resume.
type Resume struct {
	Webhook string  `json:"webhook" is:"ulid" doc:"The webhook's id."`
	After   *uint64 `json:"after,omitempty" maximum:"9007199254740991" doc:"Redeliver the events after this index of the decision log; by default delivery continues where it stopped."`
}

// Tested is the answer of webhook.test: once the webhook's last is above After, its
// receiver has taken the event.
type Tested struct {
	Webhook string `json:"webhook"`
	After   uint64 `json:"after"`
}

// Webhook is one subscription. It is also the answer of the actions on it.
type Webhook struct {
	ID       string        `json:"webhook"`
	Owner    string        `json:"owner"`
	Operator string        `json:"operator"` // who answers for the owner
	URL      string        `json:"url"`
	Form     Form          `json:"form"`
	Console  string        `json:"console,omitempty"` // of the form slack
	Team     Detail        `json:"team,omitempty"`    // of the form slack, for a team's channel
	Push     *PushKeys     `json:"push,omitempty"`    // of the form push
	Types    []string      `json:"types,omitempty"`
	Subject  string        `json:"subject,omitempty"`
	Wait     string        `json:"wait"`
	Created  machine.Stamp `json:"created_ms"`
	KID      string        `json:"kid,omitempty" doc:"The key that added the webhook, or resumed it after that key ended. Absent if it was added before state-machine version 3."`
	Place
	Failing machine.Stamp `json:"failing_ms,omitempty"` // since when the receiver takes nothing
	Problem string        `json:"problem,omitempty"`    // why, as one voter says
	Paused  bool          `json:"paused,omitempty"`     // until webhook.resume
}

// Place is how far a receiver has got, in leaves of the decision log.
type Place struct {
	Run     uint64 `json:"run"`     // raised by webhook.resume and webhook.test: what is said of earlier runs is void
	Last    uint64 `json:"last"`    // the last event it has taken, or where the run began
	Through uint64 `json:"through"` // up to here nothing is left for it
}

// Delivered is the body of webhook.delivered.
type Delivered struct {
	Marks []Mark `json:"marks" minItems:"1" maxItems:"256"`
}

// Mark is what a voter says of one webhook.
type Mark struct {
	Webhook string `json:"webhook" is:"ulid"`
	Run     uint64 `json:"run" maximum:"9007199254740991"`
	Last    uint64 `json:"last" maximum:"9007199254740991"`
	Through uint64 `json:"through" maximum:"9007199254740991"`
	Problem string `json:"problem,omitempty" pattern:"^[a-z0-9_]{1,32}$" doc:"Why delivery of the next event fails; gone if the receiver wants no more events."`
}

// Gone is the problem of a receiver that wants no more (HTTP status 410).
const Gone = "gone"

// Done answers what needs no other answer.
type Done struct {
	Done bool `json:"done"`
}

// Key is the body of webhook.key.
type Key struct {
	Key string `json:"key" is:"key" doc:"x of the public key with which the node signs what it delivers."`
}

// Paging asks for one page.
type Paging struct {
	After string `json:"after,omitempty" is:"ulid" doc:"Pagination cursor: the next field of the previous page."`
	Limit *int   `json:"limit,omitempty" minimum:"1" maximum:"256" doc:"Maximum number of webhooks; 100 by default."`
}

// List is the answer of webhook.list.
type List struct {
	Webhooks []Webhook `json:"webhooks"`
	Next     string    `json:"next,omitempty"`
}

// Keys is the answer of webhook.keys.
type Keys struct {
	Keys []NodeKey `json:"keys"` // ascending by node
}

// NodeKey is the key with which a voter signs what it delivers.
type NodeKey struct {
	Node   string `json:"node"`
	Key    string `json:"key"`    // x, base64url
	Public string `json:"public"` // as Standard Webhooks writes it: whpk_…
}
