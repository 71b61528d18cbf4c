package webhooks

// A team's channel hears of a tool call or a push only if that needs somebody other than the requester's owner, and
// then also if a rule restricts it. Other decisions reach it as they reach any Slack webhook.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/rules/handover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/webhook"
)

// projectLength keeps a project's name from pushing the change out of a message.
const projectLength = 60

// endings complete "A request". Any other result is no approval either.
var endings = map[string]string{
	activity.Approved:  "was approved",
	activity.Rejected:  "was rejected",
	activity.Withdrawn: "was withdrawn",
	activity.TimedOut:  "has expired",
	activity.Emergency: "has ended as an EMERGENCY, which another member must acknowledge",
}

// channel words one leaf for a team's channel.
type channel struct {
	webhook.Webhook
	leaf Leaf
}

// notice has no headline if the channel is told nothing.
func (c channel) notice() (notice, error) {
	ownerReads, err := c.leaf.MayRead(c.Owner)
	if err != nil {
		return notice{}, err
	}
	reader := c.Operator // a lead need not be a member of the rule
	if ownerReads {
		reader = c.Owner
	}
	r, err := readRequest(reader, c.leaf)
	if err != nil {
		return notice{}, err
	}
	about, isRequest := r.describe(c.Team)
	if !isRequest && ownerReads {
		return decisionNotice(c.Webhook, c.leaf)
	} else if !isRequest {
		return notice{}, nil
	}
	requester, err := c.principal(r.by)
	if err != nil || !r.needsColleague(cmp.Or(requester.Owner, r.by)) {
		return notice{}, err
	}
	ours := requester.Operator == c.Operator && (requester.Kind != machine.Operator || c.Owner == r.by)
	if !ours {
		if asked, err := c.inTeam(r.asked); err != nil || !asked || !ownerReads {
			return notice{}, err
		}
	}
	n := r.heading(c.leaf, requester)
	if r.classified || r.restricted && !ours {
		n.details = append(n.details, "(classified)")
	} else {
		n.details = append(n.details, about...)
	}
	return n, nil
}

func (c channel) principal(id string) (machine.Principal, error) {
	v, err := read(c.leaf, c.Owner, registry.QueryGet, registry.GetParams{ID: id})
	return v.Principal, err
}

// inTeam reports whether the channel's operator manages any of these principals.
func (c channel) inTeam(ids []string) (bool, error) {
	for _, id := range ids {
		if p, err := c.principal(id); err != nil || p.Operator == c.Operator {
			return err == nil, err
		}
	}
	return false, nil
}

// heading begins a notice with what the cluster itself knows, where the requester's words cannot cut it off.
func (r request) heading(l Leaf, requester machine.Principal) notice {
	from := "from: " + r.by
	if requester.Owner != "" {
		from += ", the agent of " + requester.Owner
	}
	if r.retractedBy != "" {
		return notice{"An approval was withdrawn", []string{"by: " + r.retractedBy, from}}
	}
	var end activity.Summary
	if !r.ended || !end.Conclude(l.Data) {
		return notice{"A request needs approval" + until(r.deadline), []string{"asked: " + strings.Join(r.asked, ", "), from}}
	}
	if end.Result == activity.Rejected && slices.Equal(end.By, []string{r.by}) { // a gate gives up with a veto
		end.Result, end.By = activity.Withdrawn, nil
	}
	n := notice{headline: "A request " + cmp.Or(endings[end.Result], "was not approved")}
	if len(end.By) > 0 {
		n.details = []string{"answered by: " + strings.Join(end.By, ", ")}
	}
	n.details = append(n.details, from)
	return n
}

// describe reports false for what is neither a tool call nor the push for which a git server has somebody ask.
func (r request) describe(detail webhook.Detail) ([]string, bool) {
	if call, isCall := toolcall.Read(r.content); isCall {
		return describeCall(call, r.held, detail), true
	}
	pushes := handover.Pushes(r.content)
	if len(pushes) == 0 || len(pushes[0].Updates) == 0 {
		return nil, false
	}
	return []string{"project: " + pushes[0].Project(), "change: " + pushes[0].Summary()}, true
}

// describeCall has the requester's words, each behind a label so that it cannot pass for another line.
func describeCall(call toolcall.Call, held *machine.Held, detail webhook.Detail) (lines []string) {
	add := func(label, text string) {
		if text != "" {
			lines = append(lines, label+": "+text)
		}
	}
	where := cmp.Or(held, &machine.Held{})
	add("project", toolcall.Cut(where.Project, projectLength))
	add("change", cmp.Or(call.Change(held).Summary(), strings.Join(where.Does, ", ")))
	if detail == webhook.Commands {
		add("command", call.Headline(held))
	}
	return lines
}
