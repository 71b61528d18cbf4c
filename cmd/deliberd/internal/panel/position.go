package panel

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
)

// vote is an answer that models can vote for in a round.
type vote struct {
	text      string
	synthesis bool
}

// marked is the answer of a position that a plain string would misstate. A model's own answer is
// always recorded as a string, so it cannot pass for one.
type marked struct {
	Synthesis string `json:"synthesis,omitempty"`
	Begins    string `json:"begins,omitempty"`
	Bytes     int    `json:"bytes,omitempty"`  // of the whole text, if only its start is here
	SHA256    string `json:"sha256,omitempty"` // likewise
}

func digest(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }

// position is the vote as the answer of a position. A text that does not fit is bound by its hash,
// and the position's text has all of it that fits there.
func (v vote) position() json.RawMessage {
	whole := canon.MustMarshal(v.text)
	if v.synthesis {
		whole = canon.MustMarshal(marked{Synthesis: v.text})
	}
	if len(whole) <= maxAnswer {
		return whole
	}
	m := marked{Begins: strings.ToValidUTF8(v.text[:maxQuoted], ""), Bytes: len(v.text), SHA256: digest(v.text)}
	if v.synthesis {
		m.Synthesis, m.Begins = m.Begins, ""
	}
	return canon.MustMarshal(m)
}

func markOf(answer json.RawMessage) (m marked) {
	_ = json.Unmarshal(answer, &m) // a string has no mark
	return m
}

// answerText is the text of a position's answer, with a note if that is only its start.
func answerText(answer json.RawMessage) string {
	m := markOf(answer)
	switch text := m.Synthesis + m.Begins; {
	case text == "":
		return jsonText(answer)
	case m.SHA256 == "":
		return text
	default:
		return fmt.Sprintf("%s… [%d more bytes left out; SHA-256 %s]", text, m.Bytes-len(text), m.SHA256)
	}
}

// jsonText is a string's content, or any other JSON value as written.
func jsonText(value json.RawMessage) string {
	var text string
	if json.Unmarshal(value, &text) != nil {
		return string(value)
	}
	return text
}

// wholeText is [answerText], but finds a long answer in the texts of the round if one holds all of it.
func wholeText(view deliberatic.View, answer json.RawMessage) string {
	m := markOf(answer)
	start := m.Synthesis + m.Begins
	if start == "" || m.Bytes <= 0 {
		return answerText(answer)
	}
	for _, a := range view.Arguments {
		for rest := a.Text; strings.Contains(rest, start); rest = rest[1:] {
			rest = rest[strings.Index(rest, start):]
			if len(rest) >= m.Bytes && digest(rest[:m.Bytes]) == m.SHA256 {
				return rest[:m.Bytes]
			}
		}
	}
	return answerText(answer)
}
