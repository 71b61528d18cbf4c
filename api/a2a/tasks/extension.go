package tasks

import (
	"bytes"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// Extension is an A2A extension with tokens and an agent of its own, served over both
// bindings of A2A 1.0. The agent answers each message with a task that has ended, and
// judges the message itself: it gets one without an id, a role or parts too.
//
// Over JSON-RPC, a request that is refused before its body is read gets an HTTP status
// and {"error": {code, message, fix}}, as at the extension's other routes.
type Extension struct {
	URI   string
	Agent Agent
	// Claims reports whether an Authorization header is for this agent; nil claims all.
	Claims func(header string) bool
	// MediaType is that of data parts which reach the agent even if they are not strict JSON.
	MediaType string
	// OnRefusal hears the code of each refused call, in place of [Config.OnCall].
	OnRefusal func(code string)
}

const extensionsHeader = "A2A-Extensions"

func (x *Extension) claims(r *http.Request) bool {
	return x != nil && !strings.HasPrefix(r.URL.Path, LegacyPath) && (x.Claims == nil || x.Claims(r.Header.Get("Authorization")))
}

func (x *Extension) activatedBy(r *http.Request) bool {
	named := strings.Split(strings.Join(r.Header.Values(extensionsHeader), ","), ",")
	return slices.ContainsFunc(named, func(uri string) bool { return strings.TrimSpace(uri) == x.URI })
}

// checkBody refuses text that is too complex, or that two parsers might read differently.
func checkBody(body []byte) error {
	if refusal := api.CheckShape(body); refusal != nil {
		return refusal
	}
	if err := canon.Check(body); err != nil {
		return parseError.Refuse(machine.CodeMalformed, "send one JSON object without repeated members", "the body is refused: %s", canon.Detail(err))
	}
	return nil
}

// around is a body without the data of its first part of the extension's media type.
func (x *Extension) around(body []byte) []byte {
	type message struct {
		Parts [8]struct { // the rest is skipped
			Data      json.RawMessage
			MediaType string
		}
	}
	var call struct {
		Params  struct{ Message message }
		Message message
	}
	_ = json.Unmarshal(body, &call) // checkBody says what is wrong
	for _, p := range append(call.Params.Message.Parts[:], call.Message.Parts[:]...) {
		if p.MediaType == x.MediaType && p.Data != nil {
			return bytes.Replace(body, p.Data, []byte("{}"), 1)
		}
	}
	return body
}
