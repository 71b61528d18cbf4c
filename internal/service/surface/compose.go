package surface

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/service/roomview"
)

// What a surface shows at most, so that its tree stays within the catalog's limits.
const (
	maxRequests  = 20
	maxOptions   = 16
	maxTasks     = 200
	maxDecisions = 20
)

// Scene is what a surface is composed from.
type Scene struct {
	View        member.View
	Participant string
	Requests    []member.Question // that wait for the participant
	Views       *catalog.Views    // of the bound pack, or nil
	Device      string
	Room        *roomview.Overview // nil outside rooms
}

// Surface is the composed tree, or the fixed layout if that is invalid.
func (s Scene) Surface() catalog.Surface { return s.validated(s.compose()) }

// Text renders a surface for a device without a screen, and is empty for the others.
func (s Scene) Text(valid catalog.Surface) string {
	if !slices.Contains([]string{"message", "voice", "lens"}, s.Device) {
		return ""
	}
	words, _ := catalog.Core().Text(valid, s.Device)
	return words
}

func (s Scene) validated(composed catalog.Surface) catalog.Surface {
	if len(catalog.Core().Validate(composed.Components, composed.Data)) == 0 {
		return composed
	}
	fields := append([]catalog.Field{{Label: "Goal", Value: s.View.Charter.Goal}}, s.about()...)
	fields = append(fields, catalog.Field{Label: "Answers needed", Value: strconv.Itoa(len(s.Requests))})
	for i := range fields {
		fields[i].Value = member.Printable(fields[i].Value, 500)
	}
	return catalog.Fallback(fields)
}

// tree is a flat list of components.
type tree []object

// add appends a component. Its strings become plain text, and empty ones are left out.
func (t *tree) add(id, component string, props object) object {
	for name, value := range props {
		if words, isText := value.(string); isText && words == "" {
			delete(props, name)
		} else if isText {
			props[name] = catalog.Plain(words)
		}
	}
	props["id"], props["component"] = id, component
	*t = append(*t, props)
	return props
}

func (s Scene) compose() catalog.Surface {
	var t tree
	top := []object{t.add("about", "Card", object{"title": s.View.Charter.Goal, "fields": s.about()})}
	if asks := s.asks(&t); s.Device == "wide" || s.Device == "mcp-app" {
		top = append(top, asks...)
	} else { // little room: what waits for the person comes first
		top = append(asks, top...)
	}
	tasks := []object{}
	if s.Room == nil { // a room's first card has its jobs
		tasks = s.tasks()
	}
	top = append(top, t.add("progress", "Text", object{"text": s.progress(), "tone": "muted"}))
	if len(tasks) > 0 {
		top = append(top, t.add("tasks", "Table", object{"columns": []string{"task", "status", "assignee", "offers"}, "rows": object{"path": "/tasks"}}))
	}
	if entries := s.decisions(); len(entries) > 0 && s.Room == nil {
		top = append(top, t.add("decisions", "DecisionLog", object{"entries": entries}))
	}
	t.add(catalog.Root, "Column", object{"children": s.ordered(top)})
	tensions := object{} // A2UI lets an action's context bind to an object, but not hold one
	for _, q := range s.Requests {
		if q.Subject.Kind == coalition.SubjectTension {
			tensions[q.Subject.ID] = q.Subject
		}
	}
	components, _ := json.Marshal(t)                                      // strings, lists and maps
	data, _ := json.Marshal(object{"tasks": tasks, "tensions": tensions}) // the same
	return catalog.Surface{Components: components, Data: data}
}

// ordered lists ids in the order that the pack gives for the first of the viewer's roles
// that has one. Components that it does not name follow, so a pack cannot hide a request.
func (s Scene) ordered(top []object) (ids []string) {
	var order []string
	for _, role := range s.View.Roles {
		if s.Views != nil && order == nil {
			order = s.Views.Order[role][s.Device]
		}
	}
	rank := func(node object) uint { return uint(slices.Index(order, node["component"].(string))) } // -1 is last
	slices.SortStableFunc(top, func(a, b object) int { return cmp.Compare(rank(a), rank(b)) })
	for _, node := range top {
		ids = append(ids, node["id"].(string))
	}
	return ids
}

func (s Scene) about() []catalog.Field {
	if s.Room != nil {
		return fieldsOf(s.Room.Text())
	}
	fields := []catalog.Field{{Label: "You are", Value: catalog.Plain(s.Participant)}, {Label: "Members", Value: catalog.Plain(strings.Join(s.View.Members, ", "))}}
	if s.View.Ended != "" {
		fields = append(fields, catalog.Field{Label: "Ended", Value: s.View.Ended})
	}
	return fields
}

func (s Scene) progress() string {
	done := 0
	for _, task := range s.View.Tasks {
		if task.Status == "done" {
			done++
		}
	}
	if len(s.View.Tasks) == 0 {
		return "There are no tasks yet."
	}
	return fmt.Sprintf("Tasks done: %d of %d.", done, len(s.View.Tasks))
}

func (s Scene) tasks() []object {
	rows := []object{}
	for _, t := range s.View.Tasks[max(0, len(s.View.Tasks)-maxTasks):] {
		rows = append(rows, object{"task": short(t.What), "status": t.Status, "assignee": catalog.Plain(t.Assignee), "offers": strconv.Itoa(t.Offers)})
	}
	return rows
}

func short(words string) string { return catalog.Plain(member.Printable(words, 200)) }

func (s Scene) decisions() (entries []object) {
	for _, q := range s.View.Questions {
		if len(q.Decided) > 0 {
			entries = append(entries, object{"label": short(kindOf(q.Subject) + ": " + q.About), "detail": catalog.Plain("answered by " + strings.Join(q.Decided, ", "))})
		}
	}
	return entries[max(0, len(entries)-maxDecisions):]
}

// asks shows the open requests. Their buttons lead to the request itself: no tree can answer.
func (s Scene) asks(t *tree) (top []object) {
	shown := s.cards()
	shown = shown[:min(len(shown), maxRequests)]
	hasAlternative := func(q member.Question) bool {
		return slices.ContainsFunc(shown, func(other member.Question) bool {
			return s.View.Alternatives(q.Subject.ID, other.Subject.ID)
		})
	}
	var plans []object
	for _, q := range shown {
		if hasAlternative(q) {
			plans = append(plans, object{"subject": q.Subject, "label": short(q.About), "detail": terms(q)})
		}
	}
	if len(plans) > 0 {
		top = append(top, t.add("plans", "PlanCompare", object{"plans": plans}))
	}
	for _, q := range shown {
		id, deadline := "ask-"+q.Subject.ID, deadlineOf(q, s.View)
		switch {
		case q.Subject.Kind == coalition.SubjectTension:
			top = append(top, s.tension(t, id, q))
		case !hasAlternative(q):
			top = append(top, t.add(id, "ConsentCard", object{
				"subject": q.Subject, "decision_deadline": deadline, "consequence": s.consequence(q), "yourPart": terms(q), "summary": needed(q),
			}))
		}
	}
	return top
}

func needed(q member.Question) string {
	return fmt.Sprintf("Your answer is needed: %s, revision %d", kindOf(q.Subject), q.Subject.Revision)
}

func terms(q member.Question) string { return catalog.Plain(strings.Join(q.Terms, "; ")) }

// tension has a button for each option in the MCP App, whose tool asks about one option at a time.
func (s Scene) tension(t *tree, id string, q member.Question) object {
	options, buttons := []object{}, []string{}
	for i, o := range q.Options[:min(len(q.Options), maxOptions)] {
		options = append(options, object{"option_id": catalog.Plain(o.OptionID), "summary": catalog.Plain(o.Summary)})
		if s.Device == "mcp-app" && catalog.Plain(o.OptionID) == o.OptionID { // a tree cannot carry any other
			action := object{"event": object{"name": "consent.open", "context": object{"subject": object{"path": "/tensions/" + q.Subject.ID}, "choice": o.OptionID}}}
			buttons = append(buttons, id+"."+strconv.Itoa(i))
			t.add(buttons[len(buttons)-1], "Button", object{"label": "Review: " + o.Summary, "variant": "primary", "action": action})
		}
	}
	if s.Device == "mcp-app" {
		t.add(id+".terms", "Text", object{"text": cmp.Or(terms(q), q.About)})
		t.add(id+".options", "ButtonGroup", object{"children": buttons})
		return t.add(id, "Card", object{"title": needed(q), "tone": "ask", "status": "needs-you", "children": []string{id + ".terms", id + ".options"}})
	}
	deciders := []string{}
	for _, who := range slices.Concat(q.Decided, q.Waits) {
		deciders = append(deciders, catalog.Plain(who))
	}
	return t.add(id, "TensionCard", object{"subject": q.Subject, "decision_deadline": deadlineOf(q, s.View), "options": options, "deciders": deciders})
}
