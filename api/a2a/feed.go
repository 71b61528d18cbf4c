package a2a

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"maps"
	"net/http"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/surface"
)

// feed serves a viewer's own projection as AG-UI events: a snapshot, then what
// is added to it. AG-UI cannot resume, so whoever comes back gets a new snapshot.
func (d *Door) feed(w http.ResponseWriter, r *http.Request) {
	choice, err := logChoice(r)
	if err != nil {
		d.fail(w, r, err)
		return
	}
	d.serve(w, r.WithContext(surface.WithFeed(r.Context())), nil, func(ctx context.Context, s *session, first Page) error {
		f := follower{session: s, logChoice: choice}
		return f.follow(ctx, first)
	})
}

// follower writes one feed.
type follower struct {
	*session
	state, room surface.Fields // those of [stateOf], as the viewer's copy has them
	activity    surface.Activity

	logChoice *bool
	hasLog    bool
	logged    uint64 // entries in the viewer's copy
	unsent    []coalition.ExportLine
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
	for comma, view, first := "", page.View, page; ; out = out[:0] {
		err := f.read(page, func(e member.Event, _ string) error {
			entry, err := entryOf(e)
			out, comma = append(append(canon.AppendText(append(out, comma...), e.ID), ':'), entry...), ","
			return err
		})
		if f.view = view; err != nil { // if it has changed between pages, another snapshot follows
			return page, err
		}
		if f.inside = page.More; !page.More {
			return page, f.endSnapshot(ctx, append(out, '}'), first, page)
		}
		if err := f.write(out); err != nil {
			return page, err
		}
		if page, err = f.page(ctx, f.at); err != nil {
			return page, err
		}
	}
}

func (f *follower) endSnapshot(ctx context.Context, out []byte, first, last Page) (err error) {
	f.state, f.room = stateOf(last)
	if out = surface.AppendFields(out, f.state); f.room != nil {
		out = append(append(out, `,"room":`...), surface.Join(f.room)...)
	}
	if f.hasLog = first.live() != nil && *cmp.Or(f.logChoice, new(f.room != nil)); f.hasLog {
		if out, err = f.snapshotLog(ctx, out, first); err != nil {
			return err
		}
	}
	if err := f.write(append(out, "}}\n\n"...)); err != nil {
		return err
	}
	f.inside = false
	return f.send(f.derived(last)...)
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
	state, room := stateOf(page)
	patch = surface.Diff(surface.Diff(patch, "", f.state, state), "/room", f.room, room)
	if f.state, f.room = state, room; f.hasLog && page.live() != nil {
		patch = f.logDelta(patch, page)
	}
	if patch != nil { // the delta does not wait for the composition
		if err := f.write(append(surface.AppendPatch([]byte(`data: {"delta":`), patch), ",\"type\":\"STATE_DELTA\"}\n\n"...)); err != nil {
			return page, err
		}
	}
	return page, f.send(append(frames, f.derived(page)...)...)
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

// stateOf is the part of the viewer's state that can change, besides the events and the log.
func stateOf(page Page) (state, room surface.Fields) {
	state = surface.Fields{}
	if live := page.live(); live != nil {
		maps.Copy(state, live.State)
		room = live.Room
	}
	if page.Unreachable {
		state["notices"] = json.RawMessage(unreachableNotice)
	}
	return state, room
}
