package room

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// What people do in a room, besides answering questions and giving consent.

func (c *caller) begin(ctx context.Context, in BeginRequest) (any, error) {
	switch err := c.checkOwner(); {
	case err != nil:
		return nil, err
	case in.Now:
		return c.proceed(ctx, in.Helpers)
	case c.begun:
		return Begun{c.phase(c.now)}, nil
	case len(c.deciders()) == 0:
		return nil, notOpen("wait until somebody joins in a role that may decide", "nobody who is seated may decide")
	}
	if err := c.send(ctx, c.me.id, c.idOf("begin"), everybody, document{Begin: 1, Helpers: in.Helpers}.observe()); err != nil {
		return nil, err
	}
	if c.agreed() {
		return Begun{Brief}, nil
	}
	return Begun{Gather}, nil
}

func (c *caller) dissolve(ctx context.Context, in DissolveRequest) (any, error) {
	reason := cmp.Or(in.Reason, "completed")
	if err := c.checkOwner(); err != nil {
		return nil, err
	} else if reason != "completed" && reason != "cancelled" {
		return nil, machine.Refuse(machine.CodeMalformed, "use completed or cancelled", "a room cannot end for the reason %.64q", reason)
	}
	end := &host.Originate{Coalition: c.id, Type: coalition.TypeDissolve, Payload: canon.MustMarshal(map[string]string{"reason": reason})}
	step, err := c.cfg.Host.RoomStep(ctx, host.RoomStep{Coalition: c.id, Key: "dissolve", Originate: end})
	if err != nil {
		return nil, err
	}
	var out Sent
	err = c.cfg.Read(func(r host.Reader) error {
		d, _, err := r.Event(c.id, coalition.HostParticipant, step.Event)
		out.Seq = d.Message.Seq
		return err
	})
	return out, err
}

const maxSay = 500 // characters

func sentence(text string) (string, error) {
	if text = strings.TrimSpace(text); text == "" || utf8.RuneCountInString(text) > maxSay {
		return "", machine.Refuse(machine.CodeMalformed, "say it in a sentence or two", "text has 1 to %d characters", maxSay)
	}
	return text, nil
}

// state sends one of the caller's documents. The agenda draws its consequences.
func (c *caller) state(ctx context.Context, scope coalition.Scope, d document) (any, error) {
	id, body := newID(), d.observe()
	if key := c.request.Header.Get("Idempotency-Key"); key != "" {
		id = c.idOf("state", c.me.id, key, body.Content)
	}
	seq, err := c.submit(ctx, c.me.id, id, scope, body)
	return Sent{seq}, c.explained(err)
}

// explained words a policy's refusal for the person whose text it held.
func (s *snapshot) explained(err error) error {
	if no, ok := errors.AsType[*coalition.Refusal](err); ok && no.Detail.PolicyID != "" && !outOfSpace(err) {
		return machine.Refuse(string(no.Code), "change the words and send them again", "%s", s.explain(no.Detail.PolicyID)).
			With("policy", no.Detail.PolicyID)
	}
	return err
}

// say sends a person's words: to the room, or as a change to the needs that the request lists.
func (c *caller) say(ctx context.Context, in SayRequest) (any, error) {
	source := map[string]string{"": "chat", "text": "chat", "voice": "voice", "photo": "camera", "camera": "camera"}[in.Via]
	text, err := sentence(in.Text)
	if err != nil {
		return nil, err
	} else if source == "" {
		return nil, machine.Refuse(machine.CodeMalformed, "use voice or photo, or leave it out", "via cannot be %.64q", in.Via)
	}
	touched, err := c.touched(in.Needs)
	if err != nil {
		return nil, err
	}
	out := Said{Route: "room", Reply: "Said to the room.", EventID: newID()}
	if key := c.request.Header.Get("Idempotency-Key"); key != "" {
		out.EventID = c.idOf("say", c.me.id, key, text)
	}
	if len(touched) > 0 {
		out.Route, out.Reply = "change", "To be planned again: "+titles(touched)+"."
		err = c.report(ctx, c.me.id, out.EventID, text, touched)
	} else {
		scope := everybody
		if in.Share {
			scope = c.amongPeople(scope)
		}
		_, err = c.submit(ctx, c.me.id, out.EventID, scope, coalition.Observe{Source: source, Content: text})
	}
	if policy := heldBy(err); policy != "" {
		stop := Stop{c.idOf("stop", out.EventID), stamp(c.now), c.me.id, "room", policy, c.explain(policy)}
		return Said{Route: "stopped", Reply: "This was not sent. " + stop.Explain, Stopped: &stop}, c.stop(ctx, c.me.id, stop.ID, stop.To, policy)
	}
	return out, unlessTaken(err)
}

func titles(needs []*need) string {
	var all []string
	for _, n := range needs {
		all = append(all, n.job.named())
	}
	return strings.Join(all, ", ")
}

// touched are the needs that a change lists. Before the first plan there is nothing to change.
func (c *caller) touched(given []string) ([]*need, error) {
	found := slices.DeleteFunc(slices.Clone(c.needs), func(n *need) bool {
		return !slices.Contains(given, n.NeedID) || !n.current() || !c.me.sees(n.event)
	})
	if len(given) > 0 && (len(found) != len(given) || len(c.proposals) == 0 || !slices.Contains(c.party(), c.me)) {
		return nil, notOpen("name each need once, by an id from room.needs, once there is a plan", "you cannot report a change to these needs")
	}
	if !c.mayReopen(c.me, given) {
		return nil, errLatecomer
	}
	return found, nil
}

// report sends a change in the scope of its needs: a ripple, and a document for needs that are done.
func (r *room) report(ctx context.Context, from, id, text string, needs []*need) error {
	for len(needs) > 0 {
		first := needs[0]
		isDone := func(n *need) bool { return r.tasks.byID[n.NeedID].Status == lifecycle.StatusDone }
		var ids []string
		needs = slices.DeleteFunc(slices.Clone(needs), func(n *need) bool {
			together := n == first || n.public() && first.public() && isDone(n) == isDone(first)
			if together {
				ids = append(ids, n.NeedID)
			}
			return together
		})
		var body any = coalition.Ripple{Change: text, Invalidates: ids}
		if isDone(first) {
			body = document{Change: 1, Text: text, Needs: ids}.observe()
		}
		if _, err := r.submit(ctx, from, id, first.scope, body); err != nil {
			return err
		}
		id = r.idOf("after", id)
	}
	return nil
}
