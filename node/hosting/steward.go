package hosting

import (
	"bytes"
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/machine"
)

// stewardTime is how long the operator's Steward has for one message.
const stewardTime = 5 * time.Second

// review asks the operator's Steward about a message before it is ordered; nil
// where there is none. Without an answer the message is not judged and may be
// sent again: nothing gets past a Steward that is down.
func (s *Service) review(ctx context.Context, m coalition.Message) (*steward.Verdict, error) {
	if s.cfg.Steward == "" {
		return nil, nil
	}
	var q steward.Question
	var budget string
	err := s.cfg.Read(func(r host.Reader) (err error) {
		if q, err = r.Question(m); err == nil {
			budget, err = budgetState(r, m.CoalitionID)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	body, err := canon.Marshal(q)
	if err != nil {
		return nil, err
	}
	begun := time.Now()
	text, err := s.askSteward(ctx, body, budget)
	text, cost := cutModelCost(text)
	if err == nil && cost != nil {
		s.audited(ctx, m, *cost, begun)
	}
	var v steward.Verdict
	if err == nil {
		v, err = steward.ReadAnswer(text, m.EventID)
	}
	if err != nil {
		s.cfg.Log.Warn("the Steward gives no verdict", "event", m.EventID, "err", err)
		return nil, machine.Refuse(codeNotReady, "send the same again", "the Steward has not judged the message")
	}
	if v.CheckFor(q.Message) != nil {
		v = escalated(v)
	}
	return &v, nil
}

// escalated has the sender leave out what could not be redacted.
func escalated(v steward.Verdict) steward.Verdict {
	v = steward.Verdict{Action: steward.Escalate, PolicyID: v.PolicyID, Explain: "leave out " + strings.Join(v.Redact, ", ")}
	v.Explain = strings.ToValidUTF8(v.Explain[:min(len(v.Explain), 500)], "")
	return v
}

// settle orders a message with its verdict. One that is redacted counts once a quorum
// of voters' Stewards asks for the same; if they do not in time, it is held for review
// by the sender's person.
func (s *Service) settle(ctx context.Context, event string, v *steward.Verdict, order func(*steward.Verdict) error) error {
	late := time.After(stewardTime)
	for {
		err := order(v)
		if r, ok := machine.IsRefusal(err); !ok || r.Code != host.CodeAwaitsStewards {
			return err
		}
		for agreed := false; !agreed; {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-late:
				v := escalated(*v)
				return order(&v)
			case <-time.After(50 * time.Millisecond):
			}
			held, err := s.held()
			if err != nil {
				return err
			}
			agreed = !slices.ContainsFunc(held, func(h host.Held) bool {
				return h.Node == s.cfg.Node && h.Message.EventID == event && !slices.Equal(h.Agreed, v.Redact)
			})
		}
	}
}

func (s *Service) held() (all []host.Held, err error) {
	err = s.cfg.Read(func(r host.Reader) error {
		all, err = r.Held(mostHeld)
		return err
	})
	return all, err
}

// mostHeld is how many messages wait for Stewards at a time; others are held for review.
const mostHeld = 256

// Judge asks this node's Steward about messages that other nodes hold, and says which
// it redacts. Call it several times a second at every node, and never twice at once.
func (s *Service) Judge(ctx context.Context) error {
	if s.cfg.Steward == "" {
		return nil
	}
	held, err := s.held()
	if err != nil {
		return err
	}
	judged := map[string]bool{} // each is asked about once
	var asked sync.WaitGroup
	for _, h := range held {
		id := h.Node + h.Message.Digest()
		judged[id] = true
		if h.Asked[s.cfg.Node] != nil || s.judged[id] {
			continue
		}
		asked.Go(func() {
			v, err := s.review(ctx, h.Message)
			if err == nil && v.Action == steward.Redact {
				_, err = act(ctx, s, host.KindRedact, host.Redact{Coalition: h.Coalition, Participant: h.Participant, Node: h.Node, Digest: h.Message.Digest(), Redact: v.Redact})
			}
			if err != nil {
				s.cfg.Log.Info("no word about a message that another node holds", "event", h.Message.EventID, "err", err)
			}
		})
	}
	asked.Wait()
	s.judged = judged
	return nil
}

func (s *Service) askSteward(ctx context.Context, body []byte, budget string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, stewardTime)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, s.cfg.Steward, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set(budgetHeader, budget)
	return httpout.Policy{Client: s.steward, Retry: httpout.Retry{Attempts: 1}}.Do(r) // the sender repeats the message
}
