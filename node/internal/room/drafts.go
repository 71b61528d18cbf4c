package room

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"
	"unicode/utf8"

	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// A job's result is what its assignee writes. A model or a search can only offer a draft of it.

const (
	sourcePerson  = "person"
	maxResultText = 2000 // characters

	draftNone      = "none"
	draftKept      = "kept"
	draftDiscarded = "discarded"
)

func (s *snapshot) noteResult(n *need, e *event, d *document) {
	switch kind := s.member(e.from).kind; {
	case d.Result == 1:
		own := d.Source == sourcePerson || kind != kindPerson && kind != kindHelper
		if own || !n.drafted { // a slow model's draft replaces nothing
			n.result, s.results, s.confirmed[e] = e, append(s.results, e), own
		}
	case n.result == nil || n.result.id != d.For:
	case d.Status == draftKept:
		s.confirmed[n.result] = true
	case d.Status == draftDiscarded:
		n.result = nil
	}
	n.drafted, n.checked = true, e.seq
}

func (r *room) canDraft(n *need) bool {
	if resultKind(n.Description) == kindImage {
		return r.cfg.ImageModel != nil && r.charter.Budget != nil
	}
	return r.hasModel()
}

// draft has the assignee's agent publish a draft, or say that it has none, as after a policy has held it.
func (a *agenda) draft(m *member, n *need) {
	id, none := a.idOf("result", n.commitment), document{Draft: 1, NeedID: n.NeedID, Status: draftNone}.observe()
	if a.logged[id] != nil {
		a.seatStep(a.idOf("no result", n.commitment), func(ctx context.Context, id string) error { return a.send(ctx, m.id, id, self, none) })
		return
	}
	a.seatStep(id, func(ctx context.Context, id string) error {
		kind := resultKind(n.Description)
		source, data, err := a.draftOf(ctx, kind, m, n)
		if err != nil {
			return err
		} else if data.Hash == "" && data.text() == "" {
			return a.send(ctx, m.id, id, self, none)
		}
		return a.send(ctx, m.id, id, n.scope, data.document(n, kind, source, data.text()).observe())
	})
}

func (d resultData) document(n *need, kind, source, text string) document {
	return document{
		Result: 1, NeedID: n.NeedID, Kind: kind, Title: n.Description, Source: source, Sources: []string{n.id}, Text: text,
		Components: d.tree(kind, n.Description), Data: canon.MustMarshal(d),
	}
}

// draftOf has no data unless a model has written some, or a search has found pages.
func (r *room) draftOf(ctx context.Context, kind string, m *member, n *need) (source string, data resultData, err error) {
	var web []page
	switch kind {
	case kindImage:
		data, err = r.picture(ctx, m, n)
		return "model", data, err
	case "place":
		if web, err = r.searchFor(ctx, m, n); err != nil {
			return "", data, err
		}
	}
	facts := map[string]any{"job": n.Description, "detail": r.detail(n), "room": r.facts(), "web": web}
	if r.fill(ctx, m.id, "result", resultPrompt+resultForms[kind], facts, nil, func(object json.RawMessage) string { return data.read(kind, object, web) }) == nil {
		data.Web = web
		return "model", data, nil
	}
	data = resultData{Web: web}
	for _, p := range web[:min(len(web), 3)] {
		data.Options = append(data.Options, placeOption{Name: p.Title, Why: p.Snippet, URL: p.URL, Provenance: "search"})
	}
	return "rules", data, nil
}

func (c *caller) writeResult(ctx context.Context, in ResultRequest) (any, error) {
	n, t := c.need(in.TaskID), c.tasks.byID[in.TaskID]
	text := strings.TrimSpace(strings.ReplaceAll(in.Text, "\r\n", "\n"))
	switch {
	case t.Assignee != c.me.id || t.Status != lifecycle.StatusCommitted && t.Status != lifecycle.StatusDone:
		return nil, notOpen("confirm that you will do the job first", "this is no job that you have confirmed")
	case (text != "") == (in.Keep || in.Discard) || in.Keep && in.Discard || utf8.RuneCountInString(text) > maxResultText:
		return nil, machine.Refuse(machine.CodeMalformed, "send one of text, keep and discard", "a result has 1 to %d characters", maxResultText)
	case text != "":
		scope := n.scope
		if in.Share {
			scope = c.amongPeople(scope)
		}
		return c.state(ctx, scope, resultData{Subject: n.Description, Body: text}.document(n, "draft", sourcePerson, text))
	case n.result == nil && in.Keep && t.Status != lifecycle.StatusDone:
		return nil, notOpen("write the result", "the job has no draft")
	}
	d := document{Draft: 1, NeedID: n.NeedID, For: cmp.Or(n.result, new(event)).id, Status: draftKept}
	if in.Discard {
		d.Status = draftDiscarded
	}
	return c.state(ctx, n.scope, d)
}

// canFinish holds for a job's assignee, and for any person once a helper has drafted it.
func (s *snapshot) canFinish(m *member, n *need) bool {
	t := s.tasks.byID[n.NeedID]
	if t.Status != lifecycle.StatusCommitted || s.overtaken(n) {
		return false
	}
	holder := s.member(t.Assignee)
	return holder.accepted && (holder == m || holder.kind == kindHelper && n.result != nil && s.isAsked(m) && m.sees(n.event))
}

func (c *caller) finish(ctx context.Context, in DoneRequest) (any, error) {
	n := c.need(in.TaskID)
	if n != nil && (n.committer == c.me.id || n.public() && strings.HasPrefix(n.committer, kindHelper)) {
		if e := c.logged[c.idOf("done", n.commitment)]; e != nil {
			return Sent{e.seq}, nil
		}
	}
	if n == nil || !c.canFinish(c.me, n) {
		return nil, notOpen("answer what the room asks you first", "this is no job that you have confirmed")
	}
	seq, err := c.submit(ctx, n.committer, c.idOf("done", n.commitment), n.scope, n.done(c.me.id))
	return Sent{seq}, err
}
