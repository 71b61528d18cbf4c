package surface

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/catalog"
)

const (
	room = "01JD000000000000000000R00M"
	task = "01JD000000000000000000TASK"
	plan = "01JD000000000000000000P1AN"
)

var (
	noon        = time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	planSubject = coalition.Subject{Kind: coalition.SubjectPlan, ID: plan, Revision: 1}
)

func event(seq int, from string, typ coalition.Type, payload any) member.Event {
	text, _ := json.Marshal(payload)
	return member.Event{ID: strconv.Itoa(seq), Seq: uint64(seq), Type: typ, From: from, Payload: text}
}

// planned is Ada's view of one plan that is open until 13:00.
func planned(device, goal, deadline string) *Viewer {
	v := NewViewer(room, "ada", device)
	for _, e := range []member.Event{
		event(1, "host", coalition.TypeCharter, coalition.Charter{Goal: goal, Revision: 1, Deciders: []string{"ada"}, Deadline: deadline}),
		event(2, "ada", coalition.TypeJoin, coalition.Join{RolesRequested: []string{"guest", "cook"}}),
		event(3, "host", coalition.TypeNeed, coalition.Need{NeedID: task, Description: goal}),
		event(4, "host", coalition.TypePropose, coalition.Propose{ProposalSetID: "set", DecisionDeadline: "2030-01-01T13:00:00Z",
			Plans: []coalition.Plan{{PlanID: plan, Revision: 1, Assignments: []coalition.Assignment{{TaskID: task, Assignee: "ada"}}}}}),
	} {
		v.Add(e, noon)
	}
	return v
}

func shown(v any) string {
	text, _ := json.Marshal(v)
	return string(text)
}

func expect(t *testing.T, v any, has []string, lacks ...string) {
	t.Helper()
	text := shown(v)
	for _, word := range append(has, lacks...) {
		if strings.Contains(text, word) == slices.Contains(lacks, word) {
			t.Errorf("wrong about %q: %s", word, text)
		}
	}
}

func TestARequestEndsAtItsDeadlineWithoutAnEvent(t *testing.T) {
	t.Parallel()
	v := planned("wide", "Dinner", "")
	hidden := coalition.Subject{Kind: coalition.SubjectPlan, ID: task, Revision: 1} // its event is outside the scope
	v.Update(&Live{Open: []coalition.Subject{planSubject, hidden}}, noon)
	expect(t, v.AgentRun("t", "r"), []string{"plan:" + plan + ":1:ada", `"expiresAt":"2030-01-01T13:00:00Z"`}, "plan:"+task)
	expect(t, v.Surface(), []string{"createSurface", "ConsentCard", "proposed"})
	if v.AgentRun("t", "r") != nil || v.Surface() != nil || !v.Expiry().Equal(noon.Add(time.Hour)) {
		t.Errorf("something is sent twice, or the expiry is %v", v.Expiry())
	}
	v.Update(&Live{}, noon) // others have settled it, unseen
	expect(t, v.AgentRun("t", "r"), []string{"success"})
	changed := v.Surface()[0]["content"].(object)
	expect(t, changed["messages"], []string{"proposed"}, "createSurface", "ConsentCard")
	expect(t, changed["a2ui_operations"], []string{"createSurface", "updateComponents", "proposed"})
	v.Update(&Live{}, noon.Add(2*time.Hour))
	if expect(t, v.Surface(), []string{"negotiating"}); !v.Expiry().IsZero() {
		t.Errorf("the view still expires at %v", v.Expiry())
	}
}

func TestAnInvalidTreeBecomesTheFixedLayout(t *testing.T) {
	t.Parallel()
	v := planned("lens", "Dinner", "") // a redacted deadline, which a ConsentCard needs
	v.Update(&Live{Open: []coalition.Subject{{Kind: coalition.SubjectCharter, ID: room, Revision: 1}}}, noon)
	expect(t, v.Surface(), []string{`"path":"/fields"`, "Answers needed", `"text":`}, "ConsentCard")
}

func TestAPacksViewsOrderTheSurfaceAndHideNothing(t *testing.T) {
	t.Parallel()
	views, problems := catalog.ParseViews([]byte(`{"order":{"cook":{"wide":["Table","Card"],"compact":["Text"]}}}`), []string{"cook"})
	if problems != nil {
		t.Fatal(problems)
	}
	ask := "ask-" + plan
	for device, want := range map[string][]string{
		"wide": {"tasks", "about", ask, "progress"}, "compact": {"progress", ask, "about", "tasks"}, "mcp-app": {"about", ask, "progress", "tasks"},
	} {
		v := planned(device, "Dinner", "")
		v.Update(&Live{Open: []coalition.Subject{planSubject}, Views: &views}, noon)
		expect(t, v.Surface(), []string{`"children":` + shown(want)})
	}
}

var update = flag.Bool("update", false, "rewrite testdata/messages.json")

// Package catalog checks the file against A2UI's JSON Schemas.
func TestTheSampleMessagesAreCurrent(t *testing.T) {
	t.Parallel()
	v := planned("wide", "Dinner", "2030-02-01T00:00:00Z")
	other := coalition.Subject{Kind: coalition.SubjectPlan, ID: "01JD000000000000000000P2AN", Revision: 1}
	tension := coalition.Subject{Kind: coalition.SubjectTension, ID: "01JD000000000000000000TENS", Revision: 1}
	const deadline = "2030-01-01T13:00:00Z"
	v.Add(event(5, "host", coalition.TypePropose, coalition.Propose{ProposalSetID: "set", DecisionDeadline: deadline, Plans: []coalition.Plan{{PlanID: other.ID, Revision: 1}}}), noon)
	v.Add(event(6, "host", coalition.TypeTension, coalition.Tension{TensionID: tension.ID, Revision: 1, Deciders: []string{"ada"}, DecisionDeadline: deadline,
		Options: []coalition.Option{{OptionID: "in", Summary: "Indoors"}, {OptionID: "out", Summary: "Outdoors"}}}), noon)
	charter := coalition.Subject{Kind: coalition.SubjectCharter, ID: room, Revision: 1}
	v.Add(event(7, "bob", coalition.TypeDecide, coalition.Decide{Subject: charter, Consent: true}), noon)
	v.Update(&Live{Open: []coalition.Subject{charter, planSubject, other, tension}}, noon)
	var all []catalog.Message
	for _, device := range []string{"wide", "mcp-app"} {
		all = append(all, Scene{View: v.view, Participant: "ada", Requests: v.asked, Device: device}.Surface().Messages(device)...)
	}
	expect(t, all, []string{"ConsentCard", "PlanCompare", "TensionCard", "ButtonGroup", "Table", "DecisionLog"})
	text := strings.ReplaceAll(shown(all), `,{"version"`, ",\n"+`{"version"`) + "\n"
	if *update {
		_ = os.WriteFile("testdata/messages.json", []byte(text), 0o644) // read back below
	}
	if old, err := os.ReadFile("testdata/messages.json"); err != nil || strings.ReplaceAll(string(old), "\r", "") != text {
		t.Errorf("testdata/messages.json is out of date (%v); run the test with -update", err)
	}
}

func FuzzPeoplesTextNeverSpoilsATree(f *testing.F) {
	f.Add("<b>x</b> &amp; <\n/i>")
	f.Add("")
	f.Fuzz(func(t *testing.T, words string) {
		v := planned("wide", words[:min(len(words), 2000)], "")
		v.Update(&Live{Open: []coalition.Subject{planSubject}}, noon)
		expect(t, v.Surface(), []string{`"component":"ConsentCard"`})
	})
}

func TestOnlyMessagesToTheViewerAreSentAndEachOnce(t *testing.T) {
	t.Parallel()
	v := NewViewer(room, "ada", "wide")
	say := func(from, to int) {
		for seq := from; seq <= to; seq++ {
			v.Add(event(seq, "bob", coalition.TypeSay, coalition.Say{To: []string{"ada", "room"}[seq%2], Text: fmt.Sprint("line ", seq, ".")}), noon)
		}
	}
	say(1, 2*maxTexts+2)
	v.Forget(func(id string) bool { return id == "6" })
	expect(t, v.AgentRun("t", "r"), []string{"line 4.", "line 102."}, "line 2.", "line 5.", "line 6.")
	v.Restart()
	say(1, 300)
	expect(t, v.AgentRun("t", "r"), []string{"line 104.", "line 300."}, "line 102.")
}

func TestEveryStartHasOneEnd(t *testing.T) {
	t.Parallel()
	var a Activity
	var got []string
	note := func(frames []Frame) {
		var names []string
		for _, f := range frames {
			names = append(names, fmt.Sprint(f["type"], " ", f["toolCallId"], f["stepName"]))
		}
		got = append(got, strings.ReplaceAll(strings.Join(names, ", "), "<nil>", ""))
	}
	tool := func(seq int, status, cause string) []Frame {
		return a.Frames(event(seq, "host", coalition.TypeTool, coalition.Tool{Tool: "model:offer", Status: status}), cause)
	}
	query := func(typ coalition.Type, id string) []Frame {
		return a.Frames(event(9, "", typ, object{"query_id": id}), "")
	}
	for _, frames := range [][]Frame{
		tool(1, "started", ""), tool(2, "started", ""), tool(3, "failed", "1"), tool(4, "done", "1"),
		query(coalition.TypeQuery, "a"), query(coalition.TypeQuery, "b"), query(coalition.TypeQuery, "b"), query(coalition.TypeAnswer, "a"), query(coalition.TypeAnswer, "c"),
		query(coalition.TypePropose, ""), a.Close(), a.Close(),
	} {
		note(frames)
	}
	want := []string{
		"TOOL_CALL_START 1", "TOOL_CALL_START 2", "TOOL_CALL_END 1", "TOOL_CALL_START 4, TOOL_CALL_END 4",
		"STEP_STARTED query:a", "STEP_STARTED query:b", "", "STEP_FINISHED query:a", "",
		"STEP_FINISHED query:b, STEP_STARTED propose:9, STEP_FINISHED propose:9", "TOOL_CALL_END 2", "",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
	for seq := range 2 * maxUnfinished {
		tool(seq, "started", "")
	}
	if n := len(a.Close()); n != maxUnfinished {
		t.Errorf("%d calls were kept open", n)
	}
}

// apply carries out one change below a value.
func apply(at any, path []string, c Change) any {
	if len(path) == 0 {
		var value any
		_ = json.Unmarshal(c.Value, &value)
		return value
	}
	if list, ok := at.([]any); ok {
		i, _ := strconv.Atoi(path[0])
		if len(path) == 1 && c.Op == "add" {
			return slices.Insert(list, i, apply(nil, nil, c))
		}
		list[i] = apply(list[i], path[1:], c)
		return list
	}
	fields, key := at.(object), strings.NewReplacer("~1", "/", "~0", "~").Replace(path[0])
	if len(path) == 1 && c.Op == "remove" {
		delete(fields, key)
	} else {
		fields[key] = apply(fields[key], path[1:], c)
	}
	return fields
}

func FuzzAPatchTurnsOneStateIntoTheOther(f *testing.F) {
	f.Add(`{"a":{"b/~":[1,{"c":2}],"gone":1},"l":[1,2],"n":1}`, `{"a":{"b/~":[1,{"c":3},4],"new":[]},"l":[1],"n":null}`)
	f.Add(`{"a":[1,[2]],"b":[1],"c":[],"d":["x"]}`, `{"a":[1,[2],3,{}],"b":[12,3],"c":[1],"d":["y",1]}`)
	f.Add(`{"a":[],"b":{}}`, `{"a":{},"b":"x"}`)
	f.Fuzz(func(t *testing.T, from, to string) {
		var a, b map[string]json.RawMessage
		var got, want any
		if json.Unmarshal([]byte(from), &a) != nil || json.Unmarshal([]byte(to), &b) != nil || a == nil || b == nil || canon.Check([]byte(from)) != nil || canon.Check([]byte(to)) != nil ||
			json.Unmarshal([]byte(from), &got) != nil || json.Unmarshal([]byte(to), &want) != nil {
			return
		}
		patch := Diff(nil, "", a, b)
		for _, c := range patch {
			got = apply(got, strings.Split(c.Path, "/")[1:], c)
		}
		if !reflect.DeepEqual(got, want) || Diff(nil, "", b, b) != nil {
			t.Errorf("%s gives %s", shown(patch), shown(got))
		}
	})
}
