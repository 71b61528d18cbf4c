package a2a

import (
	"context"
	"encoding/json"

	"github.com/google/uuid"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/machine"
)

const exchangeRoute = "POST " + tasks.Path

// Extension serves the Coalition Protocol through an A2A server that has other skills too.
// The route POST /a2a of [Door.Routes] is a server with nothing else.
func (d *Door) Extension() *tasks.Extension {
	return &tasks.Extension{URI: card.Extension, MediaType: card.MediaType, Agent: exchanges{d}, OnRefusal: func(code string) { d.cfg.OnCall(exchangeRoute, code) }}
}

// exchanges is the host as an A2A agent. A task has ended when it is answered, and is not kept.
type exchanges struct{ *Door }

// Authenticate implements [tasks.Agent].
func (x exchanges) Authenticate(ctx context.Context, header string) (tasks.Caller, error) {
	who, err := x.authenticate(ctx, httpapi.BearerOf(header))
	return tasks.Caller{ID: who.CoalitionID + "/" + who.Participant, Operator: who.CoalitionID, Extra: who}, asRefusal(err)
}

// Get implements [tasks.Agent].
func (exchanges) Get(_ context.Context, _ tasks.Caller, id string, _ tasks.Detail) (*tasks.Task, tasks.Updates, error) {
	return nil, nil, notKept(id)
}

// List implements [tasks.Agent].
func (exchanges) List(context.Context, tasks.Caller) ([]*tasks.Task, error) { return nil, nil }

// Cancel implements [tasks.Agent].
func (exchanges) Cancel(_ context.Context, _ tasks.Caller, id, _ string) error { return notKept(id) }

func notKept(id string) error {
	return tasks.NotFound.Refuse(machine.CodeNotFound, "leave out taskId: every exchange is a task of its own", "there is no task %.300q", id)
}

// Send implements [tasks.Agent]: one envelope, and one finished task as its answer.
func (x exchanges) Send(ctx context.Context, who tasks.Caller, m *tasks.Message, _ tasks.Detail) (tasks.Event, tasks.Updates, error) {
	var envelopes [][]byte
	for _, part := range m.Parts {
		if part.MediaType == card.MediaType && part.Data != nil {
			envelopes = append(envelopes, part.Data)
		}
	}
	switch {
	case m.TaskID != "":
		return tasks.Event{}, nil, notKept(m.TaskID)
	case !who.Activated && len(envelopes) == 0:
		return tasks.Event{}, nil, tasks.BadMediaType.Refuse(httpapi.CodeMediaType, "send a part with data and the media type "+card.MediaType, "this token is for Coalition envelopes")
	}
	from := who.Extra.(Caller)
	a, err := x.judge(ctx, from, who.Activated, m.ContextID, envelopes)
	if err != nil {
		refusal := x.shown(err)
		if refusal.Code == api.CodeInternal {
			return tasks.Event{}, nil, refusal
		}
		return tasks.Event{}, nil, &tasks.Error{Class: tasks.Unavailable, Refusal: refusal} // the envelope was not judged, and may be sent again
	}
	x.cfg.OnCall(exchangeRoute, codeOf(a))
	return tasks.Event{Task: finished(from.CoalitionID, a)}, nil, nil
}

// judge has the host answer a message's envelope.
func (d *Door) judge(ctx context.Context, from Caller, activated bool, contextID string, envelopes [][]byte) (Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, d.cfg.Timeout)
	defer cancel()
	refuse := func(code coalition.Code, ref, why string) (Answer, error) {
		return d.cfg.Host.Refuse(ctx, from, coalition.Refusal{Code: code, Detail: coalition.Detail{Message: why}, Ref: ref})
	}
	switch {
	case !activated:
		return refuse(coalition.ExtensionNotActivated, "", "send the header A2A-Extensions: "+card.Extension)
	case len(envelopes) != 1:
		return refuse(coalition.SchemaInvalid, "", "a message holds exactly one part with an envelope")
	case contextID != from.CoalitionID:
		read, _ := coalition.Receive(envelopes[0]) // for its event id; none is as good
		return refuse(coalition.SchemaInvalid, read.EventID, "the message's contextId must be the Coalition of the bearer token")
	}
	return d.cfg.Host.Submit(ctx, from, envelopes[0])
}

// codeOf is the code of a signed error; "" of any other answer.
func codeOf(a Answer) string {
	if a.Error == nil {
		return ""
	}
	var e struct{ Payload struct{ Code string } }
	_ = json.Unmarshal(a.Error, &e) // the host wrote it
	return e.Payload.Code
}

// finished is the task that an exchange was.
func finished(coalitionID string, a Answer) *tasks.Task {
	state, texts := tasks.Completed, []json.RawMessage{a.Event, a.Receipt}
	if a.Error != nil {
		state, texts = tasks.Rejected, []json.RawMessage{a.Error}
	}
	m := &tasks.Message{ID: uuid.NewString(), TaskID: uuid.NewString(), ContextID: coalitionID, Role: tasks.RoleAgent, Extensions: []string{card.Extension}}
	for _, text := range texts {
		if text != nil {
			m.Parts = append(m.Parts, tasks.Part{Data: text, MediaType: card.MediaType})
		}
	}
	return &tasks.Task{ID: m.TaskID, ContextID: coalitionID, Status: tasks.Status{State: state, Message: m}}
}
