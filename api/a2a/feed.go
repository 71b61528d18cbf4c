package a2a

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"maps"
	"net/http"
	"slices"

	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/canon"
	"github.com/deliberd/deliberd/internal/surface"
)

// feed serves a viewer's own projection as AG-UI events: a snapshot, then what
// is added to it. AG-UI cannot resume, so whoever comes back gets a new snapshot.
func (d *Door) feed(w http.ResponseWriter, r *http.Request) {
	d.serve(w, r, nil, func(ctx context.Context, s *session, first Page) error {
		f := follower{session: s}
		return f.follow(ctx, first)
	})
}

// follower writes one feed.
type follower struct {
	*session
	state    map[string]json.RawMessage // the keys of [stateOf], as the viewer's copy has them
	activity surface.Activity
}

// follow writes a feed until its time is over, and then returns nil.
func (f *follower) follow(ctx context.Context, first Page) error {
	if err := f.send(f.frame("RUN_STARTED")); err != nil {
		return err
	}
	last, err := f.snapshot(ctx, first)
	if err == nil {
		err = f.watch(ctx, last, f.delta, f.snapshot)
	}
	if err != nil {
		return err
	}
	return f.send(append(f.activity.Close(), f.frame("RUN_FINISHED"))...)
}

// frame says that the run begins or ends.
func (f *follower) frame(typ string) surface.Frame {
	return surface.Frame{"type": typ, "threadId": cmp.Or(f.run.ThreadID, f.viewer.CoalitionID), "runId": f.run.RunID}
}

// snapshot writes all that the viewer sees so far, page by page: a long log is
// never in memory as a whole.
func (f *follower) snapshot(ctx context.Context, page Page) (Page, error) {
	out := append([]byte(`data: {"type":"STATE_SNAPSHOT","snapshot":{"coalition_id":`), canon.AppendText(nil, f.viewer.CoalitionID)...)
	if page.Pack != nil {
		out = append(append(out, `,"pack":`...), page.Pack...)
	}
	out = append(out, `,"events":{`...)
	f.seen.Restart()
	for comma, view := "", page.View; ; out = out[:0] {
		err := f.read(page, func(e member.Event, _ string) error {
			entry, err := entryOf(e)
			out, comma = append(append(canon.AppendText(append(out, comma...), e.ID), ':'), entry...), ","
			return err
		})
		if f.view = view; err != nil { // if it has changed between pages, another snapshot follows
			return page, err
		}
		if f.inside = page.More; !page.More {
			return page, f.endSnapshot(append(out, '}'), page)
		}
		if err := f.write(out); err != nil {
			return page, err
		}
		if page, err = f.page(ctx, f.at); err != nil {
			return page, err
		}
	}
}

func (f *follower) endSnapshot(out []byte, page Page) error {
	f.state = stateOf(page)
	for _, key := range slices.Sorted(maps.Keys(f.state)) {
		out = append(append(canon.AppendText(append(out, ','), key), ':'), f.state[key]...)
	}
	if err := f.write(append(out, "}}\n\n"...)); err != nil {
		return err
	}
	return f.send(f.derived(page)...)
}

// delta adds what is new. Where all of it is hidden, nothing is written.
func (f *follower) delta(_ context.Context, page Page) (Page, error) {
	var patch []surface.Change
	var frames []surface.Frame
	err := f.read(page, func(e member.Event, cause string) error {
		entry, err := entryOf(e)
		patch = append(patch, surface.Change{Op: "add", Path: "/events/" + e.ID, Value: entry})
		frames = append(frames, f.activity.Frames(e, cause)...)
		return err
	})
	if err != nil {
		return page, err
	}
	state := stateOf(page)
	if patch, f.state = surface.Diff(patch, "", f.state, state), state; patch != nil {
		// The delta does not wait for the composition.
		if err := f.send(slices.Insert(frames, 0, surface.Frame{"type": "STATE_DELTA", "delta": patch})...); err != nil {
			return page, err
		}
	}
	return page, f.send(f.derived(page)...)
}

// derived is a changed surface, and a run of the agent session for clients that keep one connection.
func (f *follower) derived(page Page) []surface.Frame {
	if !f.current(page) {
		return nil
	}
	frames := f.seen.Surface()
	for _, frame := range f.seen.AgentRun(agentThread(f.viewer), rand.Text()) {
		frames = append(frames, surface.Frame{"type": "CUSTOM", "name": "coalitionkit.agent", "value": frame})
	}
	return frames
}

// entryOf is an event in the viewer's copy.
func entryOf(e member.Event) (json.RawMessage, error) {
	return canon.Marshal(map[string]any{"type": e.Type, "seq": e.Seq, "on_behalf_of": e.From, "payload": e.Payload})
}

// unreachableNotice is how the owner of an agent hears that the host has stopped calling it.
const unreachableNotice = `[{"code":"agent_unreachable","fix":"start the agent; the host delivers what it has missed once the agent sends any message","message":"the host cannot reach your agent at the endpoint in its card"}]`

// stateOf is the part of the viewer's state that can change, besides the events.
func stateOf(page Page) map[string]json.RawMessage {
	state := map[string]json.RawMessage{}
	if page.live() != nil {
		maps.Copy(state, page.live().State)
	}
	if page.Unreachable {
		state["notices"] = json.RawMessage(unreachableNotice)
	}
	return state
}
