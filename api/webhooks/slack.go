package webhooks

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/webhook"
)

// Lengths in characters. Slack takes 3,000 in a section, which it may count in UTF-16, and
// splits a text above 4,000. Mattermost takes more.
const (
	detailsLength = 1400
	lineLength    = 300
)

// notice is a message for people. Only its details hold what users have written.
type notice struct {
	headline string
	details  []string
}

// decision is what a notice says about any round or proposal.
type decision struct {
	approve string // its ID, if `deliberd approve` answers it

	content    json.RawMessage
	title      string
	by         string
	classified bool
	deadline   machine.Stamp
}

// slack makes the body for an incoming webhook of Slack or Mattermost; nil for an event that
// neither opens, escalates nor ends a decision.
func slack(w webhook.Webhook, l Leaf) ([]byte, error) {
	if l.Type == webhook.TestedEvent && l.Subject == w.ID {
		return notice{headline: "This is a test message from deliberd"}.body(w.Console, plain)
	}
	var n notice
	var err error
	escape := plain
	if w.Team == "" {
		n, err = decisionNotice(w, l)
	} else {
		n, err = channel{w, l}.notice()
		escape = plainCommands
	}
	if _, refused := machine.IsRefusal(err); refused { // it only leaves the details out
		err = nil
	}
	if n.headline == "" || err != nil {
		return nil, err
	}
	subject := strings.NewReplacer("%2F", "/", "+", "%20").Replace(url.QueryEscape(l.Subject))
	return n.body(strings.TrimSuffix(w.Console, "/")+"/#/decisions/"+l.protocol()+"/"+subject, escape)
}

func (l Leaf) protocol() string {
	if l.Type == retracted {
		return "agora"
	}
	protocol, _, _ := strings.Cut(l.Type, ".")
	return protocol
}

func decisionNotice(w webhook.Webhook, l Leaf) (notice, error) {
	switch l.protocol() {
	case "acp":
		return acpNotice(w.Owner, l)
	case "agora":
		return agoraNotice(w.Owner, l)
	case deliberatic.Name:
		return roundNotice(w.Owner, l)
	case "bounce":
		return bounceNotice(w.Owner, l)
	}
	return notice{}, nil
}

// read runs a query as the webhook's owner.
func read[P, R any](l Leaf, owner string, query machine.QueryOf[P, R], params P) (result R, err error) {
	if l.Query == nil {
		return result, nil
	}
	text, err := json.Marshal(params)
	if err == nil {
		text, err = l.Query(owner, string(query), text)
	}
	if err == nil {
		err = json.Unmarshal(text, &result)
	}
	return result, err
}

// outcome is a protocol's outcome, unless that reads as an approval which the event's record denies.
func (l Leaf) outcome(own string) string {
	if a := approval.Read(l.Type, l.Data); a != nil && !a.Approved && (own == "approved" || own == "verdict") {
		return "not approved"
	}
	return own
}

func acpNotice(owner string, l Leaf) (notice, error) {
	var event acp.DecisionEvent
	if l.Type != "acp.submitted" && (l.Type != "acp.decided" || json.Unmarshal(l.Data, &event) != nil || event.Auto) {
		return notice{}, nil
	}
	v, err := read(l, owner, acp.QueryGet, acp.GetParams{ProposalID: l.Subject})
	d := decision{content: v.Payload, by: v.Author, approve: l.Subject}
	if v.Classification > 0 || v.MembersOnly { // a channel has more readers than the owner
		d.content, d.classified = nil, true
	}
	if _, isCall := toolcall.Read(v.Payload); v.ExpiresAt != nil && (isCall || l.Type == "acp.submitted") {
		d.deadline = v.ExpiresAt.Stamp()
	}
	switch {
	case event.Outcome == acp.OutcomeEscalated:
		return d.waits("needs a person's approval"), err
	case l.Type == "acp.decided":
		return d.ended(l.outcome(string(event.Outcome)), event.Actor), err
	case len(v.Decisions) > 0 && v.Decisions[0].ActionID == l.Subject: // it was decided or escalated on submission
		return notice{}, err
	}
	return d.waits("needs responses"), err
}

func agoraNotice(owner string, l Leaf) (notice, error) {
	if l.Type != "agora.proposed" && l.Type != "agora.resolved" {
		return notice{}, nil
	}
	v, err := read(l, owner, agora.QueryGet, agora.GetParams{RoundID: l.Subject})
	d := decision{content: v.Proposal.Action, by: v.ProposerID, approve: l.Subject}
	if v.Panel != nil && v.Panel.Restricted { // a channel has more readers than the owner
		d.content, d.classified = nil, true
	}
	if a := approval.Read(l.Type, l.Data); a != nil && a.Emergency != nil {
		return d.ended("EMERGENCY, which another member must acknowledge", a.Emergency.ID), err
	}
	if l.Type == "agora.resolved" {
		return d.ended(l.outcome(string(cmp.Or(v.Resolution, &agora.Resolution{Outcome: "resolved"}).Outcome)), ""), err
	}
	if v.Proposal.TimeoutMS != nil {
		d.deadline = machine.Stamp(v.Proposal.CreatedAt + *v.Proposal.TimeoutMS)
	}
	return d.waits("needs votes"), err
}

func roundNotice(owner string, l Leaf) (notice, error) {
	needs := map[string]string{"deliberatic.opened": "needs positions", "deliberatic.escalated": "needs a person's review"}[l.Type]
	if needs == "" && l.Type != deliberatic.DecidedEvent {
		return notice{}, nil
	}
	v, err := read(l, owner, deliberatic.QueryGet, deliberatic.RoundParams{Round: l.Subject})
	var d decision
	if v.Round != nil {
		d = decision{content: v.Round.Task, title: v.Round.Title, by: v.Round.Opener}
		if _, isCall := toolcall.Read(v.Round.Task); isCall {
			d.approve = l.Subject
		}
	}
	switch {
	case needs != "":
		return d.waits(needs), err
	case v.Verdict == nil || v.Verdict.Status != deliberatic.PhaseVerdict:
		return d.ended("no verdict", ""), err
	}
	n := d.ended(l.outcome("verdict"), v.Verdict.Reviewer)
	n.details = append(n.details, "answer: "+string(v.Verdict.Answer))
	return n, err
}

func bounceNotice(owner string, l Leaf) (notice, error) {
	n := notice{headline: map[string]string{"bounce.started": "A Bounce run has started", "bounce.ended": "A Bounce run has ended"}[l.Type]}
	if n.headline == "" {
		return n, nil
	}
	v, err := read(l, owner, bounce.QueryGet, bounce.GetParams{Run: l.Subject})
	if v.Starter != "" {
		n.details = []string{"from " + v.Starter}
	}
	return n, err
}

// describe names the decision, and lists what it is about with the short parts first.
func (d decision) describe() (noun string, details []string) {
	call, isCall := toolcall.Read(d.content)
	if noun = "A decision"; isCall {
		noun, d.title = "A tool call", toolcall.Name(call.Server)+": "+toolcall.Name(call.Tool)
		if call.Agent(nil) != "" { // behind the names, so that a command cannot pass for another line
			d.title += ": " + call.Title(nil)
		}
	} else if call.Arguments = d.content; d.title != "" {
		d.title = "title " + ucd.Quote(d.title) // so that it cannot pass for a tool call or a sender
	}
	if d.classified {
		d.title = "(classified)"
	}
	if d.title != "" {
		details = append(details, d.title)
	}
	details = append(details, "from "+d.by)
	if history := call.History(); history != "" {
		details = append(details, history)
	}
	fields := call.Fields()
	for _, f := range fields {
		details = append(details, "  "+toolcall.Name(f.Name)+" = "+string(f.Value))
	}
	if len(fields) == 0 && !isCall && len(d.content) > 0 {
		details = append(details, "  "+string(d.content))
	}
	return noun, details
}

func (d decision) waits(needs string) notice {
	noun, details := d.describe()
	if d.approve != "" { // first, where no argument can cut it off or pass for it
		details = append([]string{"to answer: deliberd approve " + agentcall.Quote(d.approve)}, details...)
	}
	return notice{noun + " " + needs + until(d.deadline), details}
}

// until ends a headline with a deadline, if there is one.
func until(deadline machine.Stamp) string {
	if deadline == 0 {
		return ""
	}
	return " by " + time.UnixMilli(int64(deadline)).UTC().Format("2006-01-02 15:04 UTC")
}

// ended takes an outcome that is the protocol's own word.
func (d decision) ended(outcome, decider string) notice {
	noun, details := d.describe()
	if decider != "" {
		details = append([]string{"decided by " + decider}, details...)
	}
	return notice{noun + " has ended: " + outcome, details}
}

// markup is what Slack or Mattermost acts on even in a code block, or in a notification's
// preview. An @ inside a word, as in an email address, is no mention.
var markup = lazyregexp.New("[<>&`]|\\B@|_@|://")

// plain writes markup as JSON would escape it. Slack's own &lt; would show as such in Mattermost.
func plain(line string) string {
	escapes := strings.NewReplacer("<", `\u003c`, ">", `\u003e`, "&", `\u0026`, "`", `\u0060`, "@", `\u0040`, "://", `:\/\/`)
	return markup.ReplaceAllStringFunc(toolcall.Escape(toolcall.Cut(line, lineLength)), escapes.Replace)
}

// plainCommands is plain, but keeps the && between commands readable. Before a space it begins no entity.
func plainCommands(line string) string {
	commands := strings.Split(toolcall.Cut(line, lineLength), " && ")
	for i, command := range commands {
		commands[i] = plain(command)
	}
	return strings.Join(commands, " && ")
}

// body has blocks for Slack, where plain_text is not parsed at all, and a text for Mattermost,
// which ignores blocks.
func (n notice) body(link string, escape func(string) string) ([]byte, error) {
	type object = map[string]any
	section := func(text object) object { return object{"type": "section", "text": text} }
	head := fmt.Sprintf("%s. <%s|Open in the console>", n.headline, strings.NewReplacer("<", "%3C", ">", "%3E", "|", "%7C", "(", "%28", ")", "%29").Replace(link))
	text, blocks := head, []object{section(object{"type": "mrkdwn", "text": head, "verbatim": true})}
	var lines []string
	for _, line := range n.details[:min(len(n.details), detailsLength/4)] {
		lines = append(lines, escape(line))
	}
	if details := toolcall.Cut(strings.Join(lines, "\n"), detailsLength); details != "" {
		text += "\n```\n" + details + "\n```"
		blocks = append(blocks, section(object{"type": "plain_text", "text": details, "emoji": false}))
	}
	return json.Marshal(object{"text": text, "blocks": blocks, "unfurl_links": false, "unfurl_media": false})
}
