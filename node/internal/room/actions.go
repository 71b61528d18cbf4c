package room

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode"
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

func (c *caller) finish(ctx context.Context, in DoneRequest) (any, error) {
	n := c.need(in.TaskID)
	if n != nil && n.committer == c.me.id {
		if e := c.logged[c.idOf("done", n.commitment)]; e != nil {
			return Sent{e.seq}, nil
		}
	}
	if n == nil || !c.canFinish(c.me, n) {
		return nil, notOpen("approve your commitment, and wait for its result", "you have no such task with an approved commitment and a result")
	}
	seq, err := c.submit(ctx, c.me.id, c.idOf("done", n.commitment), n.scope, n.done())
	return Sent{seq}, err
}

const maxSay = 500 // characters

var (
	cannot  = anyOf(`can['’]?t|cannot|can not|unable|no longer|won['’]t be able`)
	changed = anyOf(`changed?|changes|cancell?ed|closed|moved|postponed|instead|fell through|booked out|unavailable|sick|ill|redo`)
)

// say sends a person's words: to the room, or as a change to the needs that they touch.
func (c *caller) say(ctx context.Context, in SayRequest) (any, error) {
	text, source := strings.TrimSpace(in.Text), map[string]string{"": "chat", "text": "chat", "voice": "voice", "photo": "camera", "camera": "camera"}[in.Via]
	if text == "" || utf8.RuneCountInString(text) > maxSay {
		return nil, machine.Refuse(machine.CodeMalformed, "say it in a sentence or two", "text has 1 to %d characters", maxSay)
	} else if source == "" {
		return nil, machine.Refuse(machine.CodeMalformed, "use voice or photo, or leave it out", "via cannot be %.64q", in.Via)
	}
	touched, err := c.touched(text, in.Needs)
	if err != nil {
		return nil, err
	}
	out := Said{Route: "room", Reply: "Said to the room.", EventID: newID()}
	if key := c.request.Header.Get("Idempotency-Key"); key != "" {
		out.EventID = c.idOf("say", c.me.id, key, text)
	}
	if len(touched) > 0 {
		out.Route, out.Reply = "change", "The agents will plan again: "+titles(touched)+"."
		err = c.report(ctx, c.me.id, out.EventID, text, touched)
	} else {
		if len(c.proposals) > 0 && (cannot.MatchString(text) || changed.MatchString(text)) {
			out.Reply += " If this changes a job, name the job."
		}
		_, err = c.submit(ctx, c.me.id, out.EventID, everybody, coalition.Observe{Source: source, Content: text})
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
		all = append(all, "“"+n.Description+"”")
	}
	return strings.Join(all, ", ")
}

// touched are the needs that a change is about: those given, or those that its words name.
// "I can't" alone means the speaker's own tasks. Before the first plan there is nothing to change.
func (c *caller) touched(text string, given []string) ([]*need, error) {
	var current []*need
	if len(c.proposals) > 0 && slices.Contains(c.people(), c.me) {
		current = slices.DeleteFunc(slices.Clone(c.needs), func(n *need) bool { return n.successor != nil || !c.me.sees(n.event) })
	}
	only := func(keep func(*need) bool) []*need {
		return slices.DeleteFunc(slices.Clone(current), func(n *need) bool { return !keep(n) })
	}
	if len(given) > 0 {
		found := only(func(n *need) bool { return slices.Contains(given, n.NeedID) })
		if len(found) != len(given) {
			return nil, notOpen("name each need once, by an id from room.needs, once there is a plan", "you cannot report a change to these needs")
		}
		return found, nil
	}
	if !cannot.MatchString(text) && !changed.MatchString(text) {
		return nil, nil
	}
	if named := only(func(n *need) bool { return mentions(text, n.Description) }); len(named) > 0 || !cannot.MatchString(text) {
		return named, nil
	}
	return only(func(n *need) bool {
		t := c.tasks.byID[n.NeedID]
		return t.Assignee == c.me.id && t.Status != lifecycle.StatusDone && firstPerson.MatchString(text)
	}), nil
}

var (
	firstPerson = anyOf(`i (can['’]?t|cannot|can not|am unable|can no longer|won['’]t be able) (do|make|come|help|take|to|any)|i['’]m unable`)
	filler      = anyOf(`the|and|for|our|with|find|plan|make|get|some|that|this|from|who|what|all|are|can|not`)
)

// mentions reports whether a text shares a word with a need's title, or has a word of its kind.
func mentions(text, title string) bool {
	words := func(s string) []string {
		all := strings.FieldsFunc(strings.ToLower(s), func(r rune) bool { return !unicode.IsLetter(r) })
		for i := range all {
			all[i] = strings.TrimSuffix(all[i], "s")
		}
		return all
	}
	said, kind := words(text), kindOf(title)
	return kind.words.MatchString(title) && kind.words.MatchString(text) ||
		slices.ContainsFunc(words(filler.ReplaceAllString(title, " ")), func(w string) bool { return len(w) >= 3 && slices.Contains(said, w) })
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
