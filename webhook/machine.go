package webhook

import (
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// Name is the machine's name and the first word of its kinds.
const Name = "webhook"

var (
	anybody = []machine.PrincipalKind{machine.Agent, machine.Human, machine.Operator}
	nodes   = []machine.PrincipalKind{machine.Node}

	table = machine.NewTable[*step](Name)
)

// The kinds of action.
var (
	KindAdd      = machine.DeclareAction(table, "add", anybody, "Add a webhook that delivers events to a URL.", (*step).add)
	KindAddSlack = machine.DeclareAction(table, "add_slack", anybody, "Add a webhook that posts readable messages to Slack or Mattermost.",
		(*step).addSlack, machine.Since(feature.SlackWebhooks))
	KindAddPush = machine.DeclareAction(table, "add_push", anybody, "Add a webhook that notifies a browser of the requests that wait for you, by Web Push.",
		(*step).addPush, machine.Since(feature.WebPush))
	KindRemove    = machine.DeclareAction(table, "remove", anybody, "Remove a webhook.", (*step).remove)
	KindResume    = machine.DeclareAction(table, "resume", anybody, "Resume a paused webhook, or redeliver past events.", (*step).resume)
	KindTest      = machine.DeclareAction(table, "test", anybody, "Send a webhook.tested event to a webhook, regardless of its filters.", (*step).test)
	KindDelivered = machine.DeclareAction(table, "delivered", nodes, "Record the delivery progress of webhooks.", (*step).delivered)
	KindKey       = machine.DeclareAction(table, "key", nodes, "Publish the key with which a node signs webhook deliveries.", (*step).key)
)

// The queries.
var (
	QueryList = machine.DeclareQuery(table, "list", "List your webhooks; operators also see those of the principals they manage.", (*step).list)
	QueryKeys = machine.DeclareQuery(table, "keys", "List the public keys with which voters sign webhook deliveries.", (*step).keys)
)

// Types of events.
const (
	TestedEvent = Name + ".tested" // its subject is the webhook
	PausedEvent = Name + ".paused"
)

// Limits besides the quota of what is open.
const (
	MaxEach    = 16                // webhooks of one principal
	MaxAll     = 256               // of an operator with all that it answers for
	PauseAfter = 3 * 24 * 3600_000 // ms
)

// Codes of this machine's refusals, besides those of package machine.
const (
	CodeTooMany = "too_many" // one webhook more than [MaxEach] or [MaxAll]
	CodePaused  = "paused"
)

// Machine implements machine.Machine. It keeps nothing outside its keys.
type Machine struct {
	machine.Base[*step]
	machine.Passive
}

// New makes the machine.
func New() *Machine {
	return &Machine{Base: machine.NewBase(table, func(s *machine.Step) *step { return &step{s} })}
}

// step is one action being applied, or one query.
type step struct{ *machine.Step }

// Keys of the state: a webhook by its id, ids by owner and by operator, and the
// voters' public keys by node.
const (
	byID     = "w"
	byOwner  = "o"
	byPayer  = "p"
	ofLeads  = "l" // like byPayer, for a channel that a lead has connected
	keysOf   = "k"
	boundary = "\x00"
)
