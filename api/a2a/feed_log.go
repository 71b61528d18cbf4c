package a2a

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/service/surface"
	"github.com/deliberd/deliberd/machine"
)

// The key "log" of a feed has the lines of GET /v1/log, so a screen can check the chain as it grows.

// maxUnsent is how many stubs wait for the next delta. A hidden event causes none by itself.
const maxUnsent = 200

// logChoice reads the parameter log. It is nil without one: only rooms then have the key,
// which more than doubles a feed.
func logChoice(r *http.Request) (*bool, error) {
	switch text := r.URL.Query().Get("log"); text {
	case "":
		return nil, nil
	case "true", "false":
		return new(text == "true"), nil
	default:
		return nil, machine.Refuse(machine.CodeMalformed, "use true or false, or leave it out", "the parameter log is %.40q", text)
	}
}

// snapshotLog adds the key to a snapshot that reaches f.at. It reads the pages after the first again.
func (f *follower) snapshotLog(ctx context.Context, out []byte, page Page) ([]byte, error) {
	head, err := json.Marshal(page.live().Log)
	if err != nil {
		return nil, err
	}
	out = append(append(append(out, `,"log":`...), head[:len(head)-1]...), `,"entries":[`...)
	for f.logged, f.unsent = 0, nil; ; out = out[:0] {
		entries := page.live().Entries
		for _, line := range entries[:min(uint64(len(entries)), f.at-f.logged)] {
			if f.logged++; f.logged > 1 {
				out = append(out, ',')
			}
			out = appendLine(out, line)
		}
		if f.logged == f.at {
			return append(out, "]}"...), nil
		} else if len(entries) == 0 {
			return nil, errors.New("the log is shorter than it was")
		}
		f.inside = true
		if err := f.write(out); err != nil {
			return nil, err
		}
		if page, err = f.page(ctx, f.logged); err != nil {
			return nil, err
		}
	}
}

// logDelta appends a page's entries to a patch, unless that is empty and they can wait.
func (f *follower) logDelta(patch []surface.Change, page Page) []surface.Change {
	if f.unsent = append(f.unsent, page.live().Entries...); patch == nil && len(f.unsent) < maxUnsent {
		return nil
	}
	for _, line := range f.unsent {
		patch = append(patch, surface.Change{Op: "add", Path: "/log/entries/" + strconv.FormatUint(f.logged, 10), Value: appendLine(nil, line)})
		f.logged++
	}
	f.unsent = nil
	return patch
}

// appendLine does not encode an event's canonical text again.
func appendLine(out []byte, line coalition.ExportLine) []byte {
	event := line.Event
	line.Event = nil
	rest, _ := json.Marshal(line) // strings and numbers; it always has the anchor
	if event == nil {
		return append(out, rest...)
	}
	return append(append(append(append(out, `{"event":`...), event...), ','), rest[1:]...)
}
