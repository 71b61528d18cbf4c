package room

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/machine/schema"
)

// document is the content of a coalition.observe that a room reads. The first field of one
// group is 1, and says what it is. Any member can send one, so none is trusted beyond its sender.
type document struct {
	Seat int    `json:"seat,omitempty"`
	Name string `json:"name,omitempty"`

	Begin   int  `json:"begin,omitempty"`
	Helpers bool `json:"helpers,omitempty"`

	Brief     int      `json:"brief,omitempty"` // without the answers
	Questions []string `json:"questions,omitempty"`
	Status    string   `json:"status,omitempty"`
	Drops     bool     `json:"drops,omitempty"` // the sender can no longer make the event's time

	Schedule int                   `json:"schedule,omitempty"`
	Times    []coalitionstart.Time `json:"times,omitempty"`
	Choose   string                `json:"choose,omitempty"`

	Keeps bool `json:"keeps,omitempty"` // of new times: the answers about the others stay

	Describe int                 `json:"describe,omitempty"` // with For, the job that it corrects, and Status if that is removed
	Work     *coalitionstart.Job `json:"work,omitempty"`

	Counted int    `json:"counted,omitempty"` // with Terms, or with Choose and Basis
	Terms   *terms `json:"terms,omitempty"`
	Basis   uint64 `json:"basis,omitempty"` // seq of the latest event that the room took into account

	RSVP    int `json:"rsvp,omitempty"`   // completes an answer
	Away    int `json:"away,omitempty"`   // with To, Choose and Basis
	Advice  int `json:"advice,omitempty"` // with NeedID and Want
	Proceed int `json:"proceed,omitempty"`
	Place   int `json:"place,omitempty"`   // with Text
	Contact int `json:"contact,omitempty"` // with Text

	Chosen int  `json:"chosen,omitempty"`
	Only   bool `json:"only,omitempty"` // the sender gets only the jobs that they name

	Brings int `json:"brings,omitempty"` // with Heads, the sender's companions
	Limit  int `json:"limit,omitempty"`  // with Heads
	Heads  int `json:"heads,omitempty"`

	Retitle   int `json:"retitle,omitempty"`    // with Title
	GuestNote int `json:"guest_note,omitempty"` // with Text
	Rename    int `json:"rename,omitempty"`     // with To and Name

	Job     int    `json:"job,omitempty"` // with NeedID, and To for who is to get it
	Want    string `json:"want,omitempty"`
	For     string `json:"for,omitempty"`
	Minutes uint64 `json:"minutes,omitempty"`

	Part  int                 `json:"part,omitempty"`  // with For, the proposal's event, or without it for all
	Plans map[string][]string `json:"plans,omitempty"` // the sender's needs in each plan

	Available  int `json:"available,omitempty"` // with Slots, which the sender has chosen to share
	Reconsider int `json:"reconsider,omitempty"`
	Rejoin     int `json:"rejoin,omitempty"`
	Uncompared int `json:"uncompared,omitempty"` // with Set: too few answers are left
	Draft      int `json:"draft,omitempty"`      // with NeedID, For and Status: none, kept or discarded

	Release int `json:"release,omitempty"` // with To, and Status if removed
	Reissue int `json:"reissue,omitempty"` // with To

	Pass int `json:"pass,omitempty"` // a step that had nothing to send

	Stop   int    `json:"stop,omitempty"`
	To     string `json:"to,omitempty"`
	Policy string `json:"policy,omitempty"`

	Common   int      `json:"common,omitempty"`
	TaskID   string   `json:"task_id,omitempty"`
	Slots    []string `json:"slots,omitzero"`
	Maybe    []string `json:"maybe,omitempty"` // those of the available Slots that suit only if need be
	Set      string   `json:"set,omitempty"`
	Values   []string `json:"values,omitzero"`
	Count    *int     `json:"count,omitempty"`
	Compared int      `json:"compared,omitempty"`

	Change int      `json:"change,omitempty"` // to needs that are done, and so cannot ripple
	Text   string   `json:"text,omitempty"`
	Needs  []string `json:"needs,omitempty"`

	Result     int             `json:"result,omitempty"`
	NeedID     string          `json:"need_id,omitempty"`
	Kind       string          `json:"kind,omitempty"`
	Title      string          `json:"title,omitempty"`
	Source     string          `json:"source,omitempty"`
	Sources    []string        `json:"sources,omitzero"`
	Components json.RawMessage `json:"components,omitempty"`
	Data       json.RawMessage `json:"data,omitempty"`

	Mint   int             `json:"mint,omitempty"` // with Name and Needs
	Config json.RawMessage `json:"config,omitempty"`

	Approve  int    `json:"approve,omitempty"` // with Device, the id of the mint document's event
	Approval string `json:"approval,omitempty"`

	Device   string    `json:"device,omitempty"`
	Readings []Reading `json:"readings,omitempty"`
}

func (d document) observe() coalition.Observe {
	return coalition.Observe{Source: "document", Content: string(canon.MustMarshal(d))}
}

// readDocument is nil for any other observation. Of a result, Components and Data are safe to show.
func readDocument(o coalition.Observe, known *catalog.Catalog) *document {
	d := new(document)
	if o.Source != "document" && o.Source != "device" || !strings.HasPrefix(o.Content, "{") || json.Unmarshal([]byte(o.Content), d) != nil {
		return nil
	}
	if d.Result == 1 {
		if d.Data = dataModel(d.Data); d.Kind == kindImage {
			d.Data = withSource(d.Data)
		}
		if known.Validate(d.Components, d.Data) != nil {
			fixed := catalog.Fallback([]catalog.Field{{Label: "Result", Value: clip(d.Title, 200)}, {Label: "Note", Value: "Its layout is not valid, so it is not shown."}})
			d.Components, d.Data = fixed.Components, fixed.Data
		}
	}
	return d
}

// dataModel is data as a tree may bind to it: every number a string, and no text that passes for HTML.
func dataModel(data json.RawMessage) json.RawMessage {
	var value map[string]any
	dec := json.NewDecoder(bytes.NewReader(data))
	if dec.UseNumber(); dec.Decode(&value) != nil || value == nil {
		return json.RawMessage("{}")
	}
	text, _ := json.Marshal(asText(value)) // it was JSON
	return text
}

// withSource adds image.src to the data model of an image.
func withSource(data json.RawMessage) json.RawMessage {
	var value map[string]any
	_ = json.Unmarshal(data, &value) // a data model is an object
	delete(value, "image")
	if hash, _ := value["hash"].(string); schema.SHA256.Match(hash) {
		value["image"] = map[string]any{"src": mediaPath + hash}
	}
	text, _ := json.Marshal(value)
	return text
}

func asText(value any) any {
	switch v := value.(type) {
	case json.Number:
		return v.String()
	case string:
		return catalog.Plain(v)
	case []any:
		for i := range v {
			v[i] = asText(v[i])
		}
	case map[string]any:
		for key := range v {
			v[key] = asText(v[key])
		}
	}
	return value
}
