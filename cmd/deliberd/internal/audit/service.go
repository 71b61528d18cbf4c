package audit

import (
	"context"
	"log/slog"
	"net/http"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/sys/keyed"
	"github.com/deliberd/deliberd/machine"
)

const (
	maxCalls   = 8 // to the model at once
	remembered = 4096
	patience   = 4 * time.Second // a node waits for 5
)

// service remembers verdicts, without the messages. Several voters ask about a redaction and must
// get the same paths, and the retry of a message that took the model too long finds its verdict.
type service struct {
	*Auditor
	ctx      context.Context
	log      *slog.Logger
	http     httpapi.Interface
	verdicts *keyed.LRU[string, steward.Verdict]
	calls    singleflight.Group
	slots    chan struct{}
	patience time.Duration

	unreported *keyed.LRU[string, struct{}] // verdicts whose cost no node has heard of
}

// Handler answers a node's questions at any path. Calls to the model outlive their requests, and end with ctx.
func (a *Auditor) Handler(ctx context.Context, log *slog.Logger) http.Handler {
	verdicts := keyed.NewLRU[string, steward.Verdict](remembered)
	unreported := keyed.NewLRU[string, struct{}](remembered)
	return &service{Auditor: a, unreported: unreported, ctx: ctx, log: log, http: httpapi.New(httpapi.Coalitions, log), verdicts: verdicts, slots: make(chan struct{}, maxCalls), patience: patience}
}

func (s *service) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	answer, err := s.answer(w, r)
	s.http.Respond(w, answer, err)
}

func (s *service) answer(w http.ResponseWriter, r *http.Request) (out chargedAnswer, err error) {
	if r.Method != http.MethodPost {
		return out, httpapi.WrongMethod(w, r, http.MethodPost)
	}
	if r.Header.Get("Origin") != "" { // a web page must not spend the model's credit
		return out, machine.Refuse(machine.CodeNotAuthorized, "set steward_url on the nodes", "the audit does not serve browsers")
	}
	body, err := s.http.ReadJSON(w, r, canon.MaxBytes)
	if err != nil {
		return out, err
	}
	q, err := steward.ReadQuestion(body)
	if err != nil {
		return out, err
	}
	return s.charged(r.Context(), q, r.Header.Get(budgetHeader))
}

func notJudged(why string) error {
	return machine.Refuse(machine.CodeBusy, "send the same message again", "%s", why).With("wait_ms", 1000)
}

func (s *service) verdict(ctx context.Context, q steward.Question) (steward.Verdict, error) {
	if !audited(q.Message) { // without waiting for a slot
		return s.Judge(ctx, q.Message)
	}
	key, err := canon.HexHash(q)
	if err != nil {
		return steward.Verdict{}, machine.Malformed("%s", canon.Detail(err))
	}
	select {
	case done := <-s.calls.DoChan(key, func() (any, error) { return s.judgeOnce(key, q) }):
		return done.Val.(steward.Verdict), done.Err
	case <-ctx.Done():
	case <-time.After(s.patience):
	}
	return steward.Verdict{}, notJudged("the model is still judging the message")
}

func (s *service) judgeOnce(key string, q steward.Question) (steward.Verdict, error) {
	if v, ok := s.verdicts.Get(key); ok {
		return v, nil
	}
	select {
	case s.slots <- struct{}{}:
		defer func() { <-s.slots }()
	case <-time.After(s.patience):
		return steward.Verdict{}, notJudged("the model is judging too many messages")
	}
	v, err := s.Judge(s.ctx, q.Message)
	if err != nil {
		s.log.Warn("the model gave no verdict", "event", q.EventID, "err", err)
		return v, notJudged("the model gave no verdict")
	}
	if v.Action != steward.Allow {
		s.log.Info("verdict", "coalition", q.CoalitionID, "event", q.EventID, "action", v.Action, "policy", v.PolicyID)
	}
	s.unreported.Add(key, struct{}{})
	s.verdicts.Add(key, v)
	return v, nil
}
