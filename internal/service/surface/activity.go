package surface

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
)

// Frame is an AG-UI event.
type Frame = map[string]any

// maxUnfinished bounds the steps and tool calls that a run keeps open: a host may never record an end.
const maxUnfinished = 64

// Activity reports the Gardener's steps and agents' tool calls in one run. Every start gets
// exactly one end, which AG-UI's clients insist on.
type Activity struct {
	unfinished map[string]Frame // the ending frames, by the id of what began
}

// Frames reports one event. cause is its causation_id.
//
// There is no TOOL_CALL_ARGS: released readers of the feed take every "delta" for a patch.
// A call's arguments and result are in the state, under its id.
func (a *Activity) Frames(e member.Event, cause string) []Frame {
	switch e.Type {
	case coalition.TypeTool:
		var t coalition.Tool
		if json.Unmarshal(e.Payload, &t) != nil || t.Tool == "" {
			return nil
		}
		start, end := Frame{"type": "TOOL_CALL_START", "toolCallId": e.ID, "toolCallName": t.Tool}, Frame{"type": "TOOL_CALL_END", "toolCallId": e.ID}
		if t.Status == "started" {
			return a.begin(e.ID, start, end)
		}
		if ended := a.end(cause); ended != nil {
			return ended
		}
		return []Frame{start, end}
	case coalition.TypeQuery, coalition.TypeAnswer:
		var q struct {
			ID string `json:"query_id"`
		}
		_ = json.Unmarshal(e.Payload, &q) // a projection may lack it
		name := "query:" + q.ID
		if e.Type == coalition.TypeAnswer {
			return a.end(name)
		}
		return a.begin(name, step("STARTED", name), step("FINISHED", name))
	case coalition.TypePropose, coalition.TypeTension: // planning is one step of the state machine
		name := strings.TrimPrefix(string(e.Type), "coalition.") + ":" + e.ID
		return append(a.endAll("query:"), step("STARTED", name), step("FINISHED", name))
	case coalition.TypeDissolve:
		return a.Close()
	}
	return nil
}

// Close ends whatever is unfinished.
func (a *Activity) Close() []Frame { return a.endAll("") }

func step(phase, name string) Frame { return Frame{"type": "STEP_" + phase, "stepName": name} }

func (a *Activity) begin(id string, start, end Frame) []Frame {
	if a.unfinished[id] != nil {
		return nil
	}
	if len(a.unfinished) == maxUnfinished {
		return []Frame{start, end}
	}
	if a.unfinished == nil {
		a.unfinished = map[string]Frame{}
	}
	a.unfinished[id] = end
	return []Frame{start}
}

func (a *Activity) end(id string) []Frame {
	end := a.unfinished[id]
	if end == nil {
		return nil
	}
	delete(a.unfinished, id)
	return []Frame{end}
}

func (a *Activity) endAll(prefix string) (frames []Frame) {
	for _, id := range slices.Sorted(maps.Keys(a.unfinished)) {
		if strings.HasPrefix(id, prefix) {
			frames = append(frames, a.end(id)...)
		}
	}
	return frames
}
