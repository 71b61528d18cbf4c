package workload

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/jepsen/history"
)

// coalitionWrites are writes although the client signs no action for them.
var coalitionWrites = []string{"coalition.create", "coalition.join", "coalition.decide", "coalition.say"}

// stepsPerSession keeps a Coalition's log short, since each read verifies all of it.
const stepsPerSession = 40

// session is a Coalition with one member, who speaks at one node and reads the log at the next.
type session struct {
	member     *member.Member
	steps      int
	unanswered bool // the last message is to be sent again
	route      route
}

func (s *session) step(ctx context.Context, w *worker) {
	if s.member == nil || s.steps == stepsPerSession {
		s.begin(ctx, w)
		return
	}
	s.steps++
	outcome := s.record(ctx, w, "coalition.say", s.member.Coalition(), s.say).Outcome
	if s.unanswered = outcome == history.Unknown; outcome == history.Refused {
		s.steps = stepsPerSession
	}
	if s.steps%4 == 0 {
		w.moveOn()
		s.record(ctx, w, "coalition.log", s.member.Coalition(), s.readLog)
	}
}

func (s *session) begin(ctx context.Context, w *worker) {
	*s = session{}
	web := &http.Client{Transport: &s.route}
	var made member.Invited
	s.record(ctx, w, "coalition.create", "", func(ctx context.Context, op *history.Op) error {
		operator, err := member.NewOperator([]string{w.node.URL}, w.cfg.AdminToken, web)
		if err != nil {
			return err
		}
		made, err = operator.Create(ctx, coalition.Charter{Goal: "Deploy", Roles: []coalition.CharterRole{{ID: "member"}}, Rules: []string{},
			Deadline: time.Now().Add(time.Hour).UTC().Format(time.RFC3339), Deciders: []string{w.agent.ID}})
		op.Key = made.CoalitionID
		return err
	})
	if len(made.Invitations) == 0 {
		return
	}
	joined := s.record(ctx, w, "coalition.join", made.CoalitionID, func(ctx context.Context, _ *history.Op) (err error) {
		owner := member.NewOwner(must(coalition.NewKey(w.agent.Key().Seed(), "owner")), consent)
		s.member, err = member.Join(ctx, member.Config{Storage: memory{}, Owner: owner, HTTP: web}, made.Invitations[0].Link, "member")
		return err
	})
	if joined.Outcome != history.Acknowledged {
		return
	}
	s.record(ctx, w, "coalition.log", made.CoalitionID, s.readLog)
	// If the charter is not accepted, the first message is refused and another session begins.
	s.unanswered = s.record(ctx, w, "coalition.decide", made.CoalitionID, func(ctx context.Context, op *history.Op) error {
		at, err := s.member.AcceptCharter(ctx)
		op.Receipt = history.Link{Seq: at.Seq, EventID: at.EventID}
		return err
	}).Outcome == history.Unknown
}

func consent(context.Context, member.Question) (member.Reply, error) { return member.Yes, nil }

// say sends a new message, or the last one again.
func (s *session) say(ctx context.Context, op *history.Op) error {
	if before := len(s.member.Resent()); s.unanswered {
		if err := s.member.Resume(ctx); err != nil {
			return err
		}
		if again := s.member.Resent()[before:]; len(again) > 0 {
			if again[0].Refused != nil {
				return again[0].Refused
			}
			op.Receipt = history.Link{Seq: again[0].Seq, EventID: again[0].EventID}
			return nil
		}
	}
	at, err := s.member.Send(ctx, coalition.Say{Text: fmt.Sprint("step ", s.steps)})
	op.Receipt = history.Link{Seq: at.Seq, EventID: at.EventID}
	return err
}

func (s *session) readLog(ctx context.Context, op *history.Op) error {
	var text bytes.Buffer
	if err := s.member.Export(ctx, &text); err != nil {
		return err
	}
	if _, err := s.member.CheckLog(bytes.NewReader(text.Bytes())); err != nil {
		op.Invalid = err.Error()
	}
	_, entries, _ := bytes.Cut(text.Bytes(), []byte("\n"))
	for line := range bytes.Lines(entries) {
		op.Chain = append(op.Chain, linkOf(line))
	}
	return nil
}

// linkOf reads a line of an exported log. An unreadable one leaves a gap in the chain.
func linkOf(text []byte) history.Link {
	var line coalition.ExportLine
	if json.Unmarshal(text, &line) == nil && line.Stub != nil {
		return history.Link{Seq: line.Stub.Seq, Prev: line.Stub.PrevHash, Hash: line.Stub.Hash}
	}
	m, err := coalition.Read(line.Event)
	if err != nil {
		return history.Link{}
	}
	if p, ok := m.Body().(coalition.Projection); ok {
		return history.Link{Seq: p.Source.Seq, EventID: p.Source.EventID, Prev: p.Source.PrevHash, Hash: p.Source.Hash}
	}
	at := m.Stub()
	return history.Link{Seq: at.Seq, EventID: m.EventID, Prev: at.PrevHash, Hash: at.Hash}
}

// record is [worker.record] for calls of package member.
func (s *session) record(ctx context.Context, w *worker, method, key string, request func(context.Context, *history.Op) error) history.Op {
	return w.record(ctx, history.Op{Method: method, Key: key, Actor: w.agent.ID}, func(ctx context.Context, op *history.Op) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		s.route = route{w.cfg.HTTP, must(url.Parse(w.node.URL)), cancel}
		err := request(ctx, op)
		if breach := (*member.Breach)(nil); errors.As(err, &breach) {
			op.Invalid = breach.Error()
		}
		if refusal := (*coalition.Refusal)(nil); errors.As(err, &refusal) {
			return &client.Error{Code: string(refusal.Code)}
		}
		return err
	})
}

// route takes a member's requests to one node, whichever its invitation named, and
// keeps the member from trying again when that node cannot be reached.
type route struct {
	web    *http.Client
	node   *url.URL
	giveUp context.CancelFunc
}

func (r *route) RoundTrip(req *http.Request) (*http.Response, error) {
	req = req.Clone(req.Context())
	req.URL.Scheme, req.URL.Host, req.Host = r.node.Scheme, r.node.Host, ""
	res, err := r.web.Do(req)
	if err != nil {
		r.giveUp()
	}
	return res, err
}

// memory is a [member.Storage].
type memory map[string][]byte

func (m memory) Get(name string) ([]byte, bool, error) { return m[name], m[name] != nil, nil }
func (m memory) Put(name string, data []byte) error    { m[name] = data; return nil }
func (m memory) Delete(name string) error              { delete(m, name); return nil }
