package a2a

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"net/http"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/surface"
	"github.com/deliberd/deliberd/machine"
)

// The agent session carries messages to a person and that person's consent requests. The
// requests are in the replicated state, so every connection to every voter shows them.

func agentThread(viewer Caller) string {
	return viewer.CoalitionID + ":" + viewer.Participant + ":agent"
}

// followAgent serves GET: a short run at once, and another after each change.
func (d *Door) followAgent(w http.ResponseWriter, r *http.Request) {
	d.serve(w, r, nil, func(ctx context.Context, s *session, first Page) error {
		show := func(ctx context.Context, page Page) (Page, error) {
			last, err := s.catchUp(ctx, page)
			if err != nil {
				return last, err
			}
			return last, s.send(s.seen.AgentRun(agentThread(s.viewer), rand.Text())...)
		}
		last, err := show(ctx, first)
		if err != nil {
			return err
		}
		return s.watch(ctx, last, show, func(ctx context.Context, page Page) (Page, error) {
			s.seen.Restart()
			return show(ctx, page)
		})
	})
}

// catchUp reads from a page to the end of the log.
func (s *session) catchUp(ctx context.Context, page Page) (_ Page, err error) {
	if page.live() == nil {
		return page, machine.Refuse(CodeNotServed, "read GET /v1/feed", "this host serves no agent sessions")
	}
	defer func(view uint64) { s.view = view }(page.View) // if it changes between pages, the session starts over
	for err == nil {
		if err = s.read(page, func(member.Event, string) error { return nil }); err != nil || s.current(page) {
			break
		}
		page, err = s.page(ctx, s.at)
	}
	return page, err
}

// agentInput is what only the agent session reads of a run input.
type agentInput struct {
	Messages []struct {
		ID string `json:"id"`
	} `json:"messages"`
	Resume []struct {
		InterruptID string          `json:"interruptId"`
		Status      string          `json:"status"`
		Payload     json.RawMessage `json:"payload"`
	} `json:"resume"`
}

const resumeFix = `send resume as [{"interruptId": ID, "status": "resolved", "payload": {"consent": true}}], or the status cancelled to answer later`

// runAgent serves POST: one run, which records the answers in resume and ends with what is still open.
func (d *Door) runAgent(w http.ResponseWriter, r *http.Request) {
	var in agentInput
	d.serve(w, r, &in, func(ctx context.Context, s *session, page Page) error {
		thread := cmp.Or(s.run.ThreadID, agentThread(s.viewer))
		if err := s.send(surface.Frame{"type": "RUN_STARTED", "threadId": thread, "runId": s.run.RunID}); err != nil {
			return err
		}
		if _, err := s.catchUp(ctx, page); err != nil {
			return err
		}
		if err := in.answer(ctx, s); err != nil {
			return err
		}
		known := map[string]bool{}
		for _, m := range in.Messages {
			known[m.ID] = true
		}
		s.seen.Forget(func(id string) bool { return known[id] })
		return s.send(s.seen.AgentRun(thread, s.run.RunID)[1:]...)
	})
}

// answer records the resolved entries in order, up to the first refusal. It records none if one is malformed.
// An answer that is recorded already succeeds, because AG-UI lets a client repeat a resume.
func (in agentInput) answer(ctx context.Context, s *session) error {
	var answers []surface.Answer
	for i, entry := range in.Resume {
		var reply struct {
			Consent bool   `json:"consent"`
			Choice  string `json:"choice,omitempty" minLength:"1" maxLength:"128"`
		}
		if entry.Status == "cancelled" {
			continue
		}
		if entry.Status != "resolved" || coalition.Decode(entry.Payload, &reply) != nil {
			return machine.Refuse(string(coalition.SchemaInvalid), resumeFix, "entry %d of resume is not cancelled, nor resolved with a payload that fits the responseSchema", i+1)
		}
		answers = append(answers, surface.Answer{InterruptID: entry.InterruptID, Consent: reply.Consent, Choice: reply.Choice})
	}
	sign := surface.SignerOf(ctx)
	if sign == nil && answers != nil {
		return machine.Refuse("own_agent", "send coalition.decide at /a2a", "your agent sends your decisions: the host has no key to sign them with")
	}
	for _, a := range answers {
		if s.seen.Recorded(a) {
			continue
		}
		refused := sign(ctx, a) // also if the same resume, sent twice, has come first
		if err := s.refresh(ctx); err != nil || refused != nil && !s.seen.Recorded(a) {
			return cmp.Or(refused, err)
		}
	}
	return nil
}

// refresh reads what the log has gained, or all of it again if earlier events look different now.
func (s *session) refresh(ctx context.Context) error {
	page, err := s.page(ctx, s.at)
	if err == nil && page.View != s.view {
		s.seen.Restart()
		page, err = s.page(ctx, 0)
	}
	if err == nil {
		_, err = s.catchUp(ctx, page)
	}
	return err
}
