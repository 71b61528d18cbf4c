package deliberatic

import (
	"encoding/hex"
	"encoding/json"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
)

// traceParent is a W3C trace context header: version, trace id, span id, flags.
var traceParent = lazyregexp.New(`^([0-9a-f]{2})-([0-9a-f]{32})-([0-9a-f]{16})-[0-9a-f]{2}$`)

// TraceParent is the trace to which a round belongs, and the caller's span in it: the
// task's member "traceparent", as the W3C's header of this name. Without one both are
// zero. It refuses with malformed what is no such header.
func TraceParent(task json.RawMessage) (trace [16]byte, span [8]byte, err error) {
	var members map[string]json.RawMessage
	if len(task) > 0 {
		err = json.Unmarshal(task, &members)
	}
	text, given := members["traceparent"]
	if err != nil || !given {
		return trace, span, err
	}
	var header string
	if json.Unmarshal(text, &header) == nil {
		if parts := traceParent.FindStringSubmatch(header); parts != nil && parts[1] != "ff" {
			_, _ = hex.Decode(trace[:], []byte(parts[2]))
			_, _ = hex.Decode(span[:], []byte(parts[3]))
		}
	}
	if trace == [16]byte{} || span == [8]byte{} {
		return [16]byte{}, [8]byte{}, machine.Refuse(machine.CodeMalformed, "write it as 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01, or leave it out", "the task's traceparent is no W3C trace context")
	}
	return trace, span, nil
}
