package agora

import (
	"encoding/json"
	"reflect"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// Content is what agents send each other about a round: a [Proposal], a
// [Vote], a [Veto] or a [Resolution]. [EncodeA2A] and [EncodeMCP] write it as
// messages of these protocols.
type Content interface {
	// message is the type of the message and the round it belongs to; a
	// proposal names its round itself.
	message(round string) (messageType, ofRound string)
}

func (p Proposal) message(string) (string, string)       { return "propose", p.ID }
func (Vote) message(round string) (string, string)       { return "vote", round }
func (Veto) message(round string) (string, string)       { return "veto", round }
func (Resolution) message(round string) (string, string) { return "resolution", round }

// readContent reads the content of a message of a type.
func readContent(messageType, round string, raw json.RawMessage) (string, Content, error) {
	var c Content
	var err error
	switch messageType {
	case "propose":
		var p Proposal
		if err = read(raw, &p); err == nil && p.Quorum == (Quorum{}) {
			err = unreadable("its proposal has no quorum")
		}
		c = p
	case "vote":
		c, err = readAs[Vote](raw)
	case "veto":
		c, err = readAs[Veto](raw)
	case "resolution":
		c, err = readAs[Resolution](raw)
	default:
		err = unreadable("its type is %.32q", messageType)
	}
	if err != nil {
		return "", nil, err
	}
	if _, round = c.message(round); round == "" {
		return "", nil, unreadable("it names no round")
	}
	return round, c, nil
}

func readAs[T Content](raw json.RawMessage) (v T, err error) {
	err = read(raw, &v)
	return v, err
}

// read fills a struct from an object. Members it has no field for are skipped;
// encoding/json alone would take "Choice" for "choice".
func read(raw json.RawMessage, v any) error {
	if err := canon.Check(raw); err != nil {
		return unreadable("%v", err)
	}
	var all map[string]json.RawMessage
	if err := json.Unmarshal(raw, &all); err != nil || all == nil {
		return unreadable("%.64s is not an object", raw)
	}
	known := map[string]json.RawMessage{}
	for _, f := range reflect.VisibleFields(reflect.TypeOf(v).Elem()) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if value, ok := all[name]; ok {
			known[name] = value
		}
	}
	text, err := json.Marshal(known)
	if err == nil {
		err = json.Unmarshal(text, v)
	}
	if err != nil {
		return unreadable("%v", err)
	}
	return nil
}

func unreadable(format string, args ...any) error {
	return machine.Refuse(machine.CodeMalformed, "send what EncodeA2A or EncodeMCP writes", "not an Agora message: "+format, args...)
}
