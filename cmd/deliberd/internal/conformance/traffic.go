package conformance

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// traffic is what one target has sent so far.
type traffic struct {
	code string // of its invitation
	read int    // calls of the host that have been looked at

	redeemed bool
	card     json.RawMessage // of its last redemption
	token    string
	sent     []sent
}

// sent is an envelope of the target's, valid or not.
type sent struct {
	coalition.Envelope // as far as it can be read
	text               []byte
	message            coalition.Message // if it fits the schemas
	invalid            error             // otherwise
	accepted           bool
	refusal            coalition.Code
}

var (
	receiptPart = lazyregexp.New(`"type":\s*"coalition\.receipt"`)
	errorPart   = lazyregexp.New(`"type":\s*"coalition\.error"`)
	errorCode   = lazyregexp.New(`"code":\s*"(\w+)"`)
)

func (t *traffic) add(c call) {
	switch {
	case c.path == "/invitations/redeem" && t.token == "" && bytes.Contains(c.body, []byte(t.code)):
		var ask struct{ Card json.RawMessage }
		var admitted struct{ Token string }
		_, _ = json.Unmarshal(c.body, &ask), json.Unmarshal(c.response, &admitted) // what is missing fails C-01
		t.redeemed, t.card, t.token = true, ask.Card, admitted.Token
	case c.path == "/a2a" && t.token != "" && c.token == t.token:
		var rpc struct {
			Params struct {
				Message struct {
					Parts []struct{ Data json.RawMessage }
				}
			}
		}
		_ = json.Unmarshal(c.body, &rpc) // then it holds no envelope
		for _, part := range rpc.Params.Message.Parts {
			if part.Data != nil {
				t.sent = append(t.sent, sentOf(part.Data, c.response))
			}
		}
	}
}

func sentOf(text, response []byte) sent {
	s := sent{text: text, accepted: receiptPart.Match(response)}
	_ = json.Unmarshal(text, &s.Envelope) // invalid says what is wrong
	s.message, s.invalid = coalition.Read(text)
	if code := errorCode.FindSubmatch(response); code != nil && errorPart.Match(response) {
		s.refusal = coalition.Code(code[1])
	}
	return s
}

// mentions reports whether the envelope holds any of the words.
func (s sent) mentions(words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return bytes.Contains(s.text, []byte(w)) })
}

// find lists the envelopes of a type, or with "" of any, that mention one of the words, if there are any.
func (t *traffic) find(typ coalition.Type, words ...string) (found []sent) {
	for _, s := range t.sent {
		if (typ == "" || s.Type == typ) && (len(words) == 0 || s.mentions(words...)) {
			found = append(found, s)
		}
	}
	return found
}
