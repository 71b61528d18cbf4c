package decidecmd

// A person asks for a push with the action that a git server prints. It has refs and commit ids, and is no tool call.

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/handover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

// readPush refuses an action with any other field, which must be shown as it was sent.
func readPush(action json.RawMessage) (push handover.Push, ok bool) {
	err := canon.Decode(action, &push)
	return push, err == nil && push.Repository != "" && len(push.Updates) > 0
}

// pushOf reads the push that a row asks to vote on.
func pushOf(ask client.Ask) (handover.Push, bool) {
	row, err := contextOf[struct{ Action json.RawMessage }](ask)
	push, ok := readPush(row.Action)
	return push, ok && err == nil && ask.Kind == string(agora.KindVote)
}

func pushTitle(push handover.Push) string {
	return "Push to " + toolcall.Name(toolcall.Cut(push.Repository, 80)) + " (" + push.Summary() + ")"
}

func printPushRequest(w io.Writer, push handover.Push) {
	fmt.Fprintf(w, "  repository: %s\n", toolcall.Name(push.Repository))
	if push.Server != "" {
		fmt.Fprintf(w, "  server: %s\n", toolcall.Name(push.Server))
	}
	for _, u := range push.Updates {
		fmt.Fprintf(w, "  ref %s: %s → %s\n", toolcall.Name(u.Ref), toolcall.Name(u.Old), toolcall.Name(u.New))
	}
	fmt.Fprintln(w, "The request lists no commits, and may remove some. Compare these ids in your own clone.")
}
