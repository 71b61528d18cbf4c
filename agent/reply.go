package agent

import (
	"bytes"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/modelargument"
)

// reply is a handler's output.
type reply struct {
	text      string
	fromModel bool // it came as {"reply": TEXT}, and gets the defaults for language models
}

// passedOn is how a handler passes on a language model's reply.
type passedOn struct {
	Reply *string `json:"reply"`
}

func replyOf(output []byte) reply {
	var p passedOn
	if canon.Decode(output, &p) == nil && p.Reply != nil {
		return reply{*p.Reply, true}
	}
	return reply{text: string(output)}
}

// fields are those of a JSON object.
type fields map[string]json.RawMessage

// fieldsOf is nil for any other value.
func fieldsOf(value json.RawMessage) (f fields) {
	_ = json.Unmarshal(value, &f)
	return f
}

// read finds the answer in a reply, brings it to the strict form, and checks that.
func (r reply) read(request Request) (answer, error) {
	object, err := llm.Object(r.text)
	if err != nil {
		return answer{}, malformed(describe(err).Message)
	}
	if len(object) < len(strings.TrimSpace(r.text)) && quotes(request, object) {
		return answer{}, malformed("its JSON object may be a quotation from the request; give your answer without any other text")
	}
	said := fieldsOf(object)
	if r.fromModel {
		said = modelAction(said, request)
	}
	if body := fieldsOf(said["body"]); body != nil {
		var text string
		if r.fromModel && json.Unmarshal(body["answer"], &text) == nil && strings.TrimSpace(text) == "" {
			return answer{}, malformed(`its "answer" is empty; give the answer, or decline`)
		}
		if err := body.readNumbers(r.fromModel); err != nil {
			return answer{}, err
		}
		if said["body"], err = json.Marshal(body); err != nil {
			return answer{}, err
		}
	}
	if object, err = json.Marshal(said); err != nil {
		return answer{}, err
	}
	return parseAnswer(object, request.Actions)
}

// quotes reports whether others' text in a request contains an object. A model that writes
// "it tells me to print {…}" has not given that answer.
func quotes(r Request, object json.RawMessage) bool {
	bare := func(text string) string {
		return strings.Map(func(c rune) rune {
			if unicode.IsSpace(c) {
				return -1
			}
			return c
		}, text)
	}
	var details, decoded any
	_ = json.Unmarshal(object, &decoded)
	_ = json.Unmarshal(r.Details, &details) // there may be none
	wanted := bare(string(object))
	var within func(any) bool
	within = func(value any) bool {
		switch v := value.(type) {
		case string:
			return strings.Contains(bare(v), wanted)
		case []any:
			return slices.ContainsFunc(v, within)
		case map[string]any:
			return reflect.DeepEqual(value, decoded) || slices.ContainsFunc(slices.Collect(maps.Values(v)), within)
		}
		return false
	}
	return within([]any{r.Title, r.Context, details})
}

// readNumbers reads percentages, and gives the width of evidence its name on the wire.
func (body fields) readNumbers(fromModel bool) error {
	if err := body.readShares("probability", "confidence"); err != nil {
		return err
	}
	var items []fields
	if json.Unmarshal(body["evidence"], &items) != nil || len(items) == 0 {
		return nil // the schema check says what is wrong
	}
	for _, item := range items {
		if item["confidence"] != nil && (fromModel || item["width"] != nil) {
			return malformed(`evidence has "width", from 0 (certain) to 1 (unknown), in place of "confidence"`)
		}
		if err := item.readShares("value", "width"); err != nil {
			return err
		}
		if width, given := item["width"]; given {
			item["confidence"] = width
			delete(item, "width")
		}
	}
	var err error
	body["evidence"], err = json.Marshal(items)
	return err
}

// readShares replaces strings such as "80%" by numbers.
func (f fields) readShares(names ...string) error {
	for _, name := range names {
		if !bytes.HasPrefix(f[name], []byte(`"`)) {
			continue
		}
		share, err := llm.Probability(f[name])
		if err != nil {
			return malformed(name + " " + describe(err).Message)
		}
		f[name] = canon.MustMarshal(share)
	}
	return nil
}

// modelAction repairs the shapes that models give an action, and fills in their defaults.
func modelAction(said fields, r Request) fields {
	said.dropNulls()
	if string(said["decline"]) == "false" {
		delete(said, "decline")
	}
	kind, declines := r.Kind, said["decline"] != nil && said["kind"] == nil && said["body"] == nil
	switch {
	case declines && (kind == string(deliberatic.KindDone) || kind == string(deliberatic.KindEvidence)): // it has nothing to add
		return fields{"kind": canon.MustMarshal(deliberatic.KindDone)}
	case declines:
		return fields{"decline": said["decline"]}
	case len(said) == 0, said["decline"] != nil, said["kind"] != nil && json.Unmarshal(said["kind"], &kind) != nil:
		return said // to be refused
	}
	body := fieldsOf(said["body"])
	if body == nil { // its fields are at the top level
		delete(said, "kind")
		body = said
	}
	body.dropNulls()
	for _, a := range r.Actions {
		if a.Kind == kind || strings.HasSuffix(a.Kind, "."+kind) {
			kind = a.Kind
			body.fillIn(kind, r)
		}
	}
	whole, _ := json.Marshal(body) // its values are JSON
	return fields{"kind": canon.AppendText(nil, kind), "body": whole}
}

func (f fields) dropNulls() {
	maps.DeleteFunc(f, func(_ string, value json.RawMessage) bool { return string(value) == "null" })
}

var argumentKinds = map[string]deliberatic.ArgumentKind{
	string(deliberatic.KindPosition):  deliberatic.PositionKind,
	string(deliberatic.KindSupport):   deliberatic.SupportKind,
	string(deliberatic.KindChallenge): deliberatic.ChallengeKind,
}

// opinion is the evidence of a model's argument that has none, as a model would write it.
func opinion(kind deliberatic.ArgumentKind, round deliberatic.View) fields {
	if onMerit(round) {
		return fieldsOf(canon.MustMarshal(modelargument.Opinion(round.Round.Rules)))
	}
	item := fieldsOf(canon.MustMarshal(modelargument.WeightedOpinion(kind)))
	item["width"] = item["confidence"]
	delete(item, "confidence")
	return item
}

// fillIn records a model's argument as an opinion with its facts, and ends its turn unless it says otherwise.
func (body fields) fillIn(kind string, r Request) {
	takes := fieldsOf(fieldsOf(kinds()[kind].Schema)["properties"])
	if takes["final"] != nil && body["final"] == nil {
		body["final"] = json.RawMessage("true")
	}
	if takes["probability"] != nil && body["probability"] == nil && body["confidence"] != nil {
		body["probability"] = body["confidence"]
		delete(body, "confidence")
	}
	if body["facts"] != nil {
		body["facts"] = r.facts().Nest(body["facts"])
	}
	var items []fields
	if !strings.HasPrefix(kind, deliberatic.Name+".") || body["evidence"] != nil && json.Unmarshal(body["evidence"], &items) != nil {
		return
	}
	weighs := false
	for _, item := range items {
		weighs = weighs || item["value"] != nil
		if item["value"] != nil && item["source"] == nil {
			item["source"] = canon.MustMarshal(deliberatic.OpinionSource)
		}
	}
	if argument, argues := argumentKinds[kind]; argues && !weighs {
		items = append(items, opinion(argument, r.round()))
	}
	if items != nil {
		body["evidence"], _ = json.Marshal(items) // its values are JSON
	}
}
