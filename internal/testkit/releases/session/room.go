package session

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"time"
)

// Viewer is the holder of a hosted seat in a room.
type Viewer struct {
	*Session
	URL   string // of a node
	Token string
}

// Post sends a request to a route, and returns the response's body.
func (v Viewer) Post(path string, body any) []byte { return v.Send(v.URL+path, v.Token, body) }

// Get returns a field of the key "room" in the first snapshot of the viewer's feed.
func (v Viewer) Get(path ...any) string {
	// The read outlasts the session, so that AwaitField can report the last value.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(v.Ctx), time.Minute)
	defer cancel()
	feed := v.open(ctx, v.URL+"/v1/feed?log=false", v.Token, nil)
	defer feed.Close()
	for lines := bufio.NewReader(feed); ; {
		line, err := lines.ReadBytes('\n')
		v.check(err)
		if event := bytes.TrimPrefix(line, []byte("data:")); Field(event, "type") == "STATE_SNAPSHOT" {
			return Field(event, append([]any{"snapshot", "room"}, path...)...)
		}
	}
}

// AwaitField waits until a field of the viewer's room has a value.
func (v Viewer) AwaitField(want string, path ...any) {
	v.Await(func() error {
		if got := v.Get(path...); got != want {
			return fmt.Errorf("the room has %v = %q, want %q", path, got, want)
		}
		return nil
	})
}

// Consent waits for a request of this kind, such as "charter", and accepts it.
func (v Viewer) Consent(kind string) {
	v.AwaitField(kind, "mine", "asks", 0, "kind")
	v.Post("/v1/agent/answers", Object{"interrupt_id": v.Get("mine", "asks", 0, "interrupt_id"), "consent": true})
}

// Overview returns the overview of the viewer's room.
func (v Viewer) Overview() []byte { return v.Send(v.URL+"/v1/room/overview", v.Token, nil) }
