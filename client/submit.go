package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/advice"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// maxUnsettled bounds the actions with an unknown outcome that a client remembers.
const maxUnsettled = 4096

// Submit sends a signed action until a node answers it. Submitting the same action again is
// safe and gets the first answer. After an error, [UnknownOutcome] tells whether the action
// may have run, or may still run.
func (c *Client) Submit(ctx context.Context, a Action) (Answer, error) {
	text, err := a.Encode()
	if err != nil {
		return Answer{}, err
	}
	s := submission{c: c, action: a, text: text, past: attempts{reached: c.unsettled.Contains(a.ID)}}
	var answer Answer
	if c.checker != nil && c.wait == "" {
		answer, err = c.checker.run(ctx, s)
	} else {
		answer, err = s.run(ctx)
	}
	if _, unknown := UnknownOutcome(err); unknown {
		c.unsettled.Add(a.ID, struct{}{})
	}
	return answer, err
}

// UnknownOutcome reports whether the action of a failed write may have run, or may still run,
// and returns that action. Pass it to [Client.Submit] to try again: under a new id the work
// could be done twice. The error's data then holds the action_id.
//
// The outcome is unknown if no node could serve, and after a refusal that the replicated state
// does not keep, such as over_quota. For a [Proven] client it is unknown after every refusal
// without a valid proof; see also [ProvenIfPossible]. Other clients trust any other refusal of an
// action's first attempt.
func UnknownOutcome(err error) (Action, bool) {
	if e, ok := errors.AsType[*Error](err); ok && e.unsettled != nil {
		return *e.unsettled, true
	}
	return Action{}, false
}

// submission is one call of [Client.Submit].
type submission struct {
	c      *Client
	action Action
	text   json.RawMessage
	past   attempts
}

// run asks nodes in turn until one settles the outcome.
func (s *submission) run(ctx context.Context) (Answer, error) {
	left := 1
	if s.c.trust != nil {
		left = s.c.witnesses()
	}
	var search epochSearch
	for {
		answer, settled, err := s.ask(ctx)
		e, coded := errors.AsType[*Error](err)
		if settled || !coded {
			return answer, err
		}
		if search.passOver(ctx, s.c, s.past.last, e) {
			continue
		}
		if left--; left == 0 || ofOtherVoters(e) || e.elsewhere() || ctx.Err() != nil {
			return Answer{}, s.unknown(e)
		}
		s.c.leave(s.past.last)
	}
}

// witnesses is how many nodes are asked for a proof: more than may be Byzantine among those
// that the client knows, and two if it knows two.
func (c *Client) witnesses() int {
	n := len(c.endpoints)
	return max((n-1)/3+1, min(n, 2))
}

// ask gets the response of the next node that can serve. settled: that response is final.
func (s *submission) ask(ctx context.Context) (answer Answer, settled bool, err error) {
	params := func(time.Duration) (json.RawMessage, error) { return s.text, nil }
	err = s.c.poll(ctx, s.action.Kind, params, false, 0, &s.past, &answer)
	refusal, refused := errors.AsType[*Error](err)
	switch {
	case err == nil && s.c.trust == nil:
		return answer, true, nil
	case err == nil:
		s.past.reached = true
		answer, err = s.verify(ctx, answer)
		return answer, err == nil, err
	case !refused || refusal.elsewhere():
		return Answer{}, false, err
	case s.neverRuns(), s.trusts(refusal):
		return Answer{}, true, refusal
	case s.c.trust == nil && !s.past.reached:
		return Answer{}, false, refusal // the state keeps no answer to look up
	}
	s.past.reached = true
	return s.lookUp(ctx, refusal)
}

// neverRuns reports whether the action itself shows that every node refuses it.
func (s *submission) neverRuns() bool {
	_, err := sign.Read(s.text)
	me := s.c.me
	return err != nil || me != nil && me.Cluster != "" && me.Cluster != s.action.Cluster
}

// trusts reports whether a node's word makes a refusal final.
func (s *submission) trusts(refusal *Error) bool {
	if s.c.trust != nil {
		return false
	}
	switch refusal.Code {
	case machine.CodeIDReused:
		return true // the state keeps the answer to the other action
	case machine.CodeIDTooOld, machine.CodeIDFromFuture, machine.CodeOverQuota, api.CodeInternal, CodeBadAnswer:
		return false
	}
	return !s.past.reached && refusal.Data["wait_ms"] == nil
}

// verify checks every field of a successful response against its proof.
func (s *submission) verify(ctx context.Context, got Answer) (Answer, error) {
	if got.Proof == nil {
		return Answer{}, unproven("the node says that it is %.40s, and proves nothing", string(got.Finality))
	}
	kept, p, err := s.open(ctx, s.c.trust, got.Proof)
	if err != nil {
		return Answer{}, err
	}
	if !s.matches(got, kept) {
		return Answer{}, anotherAnswer()
	}
	got.Proof = p
	return got, nil
}

// matches reports whether a successful response is the one that the state keeps.
func (s *submission) matches(got Answer, kept *fsm.Kept) bool {
	return kept.Code == "" && got.Seq == kept.Seq && got.StampMS == kept.Stamp && got.ActionID == s.action.ID &&
		got.Finality == api.Attested && sameJSON(got.Result, kept.Result)
}

func anotherAnswer() error { return unproven("the proof is that of another answer") }

// lookUp replaces a refusal with the answer that the state keeps, if there is one. Nodes of
// release 0.4.0 send no proof with a refusal, but give one when they are asked.
func (s *submission) lookUp(ctx context.Context, refusal *Error) (answer Answer, settled bool, err error) {
	p := refusal.proof
	if p == nil {
		if p, err = s.c.Prove(ctx, api.Wanted{Action: s.action.ID}); err != nil {
			return Answer{}, false, refusal
		}
	}
	kept, p, err := s.open(ctx, s.c.trust, p)
	switch {
	case err != nil && refusal.proof != nil, ofOtherVoters(err):
		return Answer{}, false, err
	case err != nil:
		return Answer{}, false, refusal
	}
	answer, err = s.outcomeOf(kept, p, refusal)
	return answer, true, err
}

// outcomeOf is the kept answer, with the wording of a node's refusal if that has the same code.
func (s *submission) outcomeOf(kept *fsm.Kept, p *proof.Proof, refusal *Error) (Answer, error) {
	switch {
	case kept.Code == "":
		return s.answerOf(kept, p), nil
	case kept.Code != refusal.Code:
		message := fmt.Sprintf("action %s was refused in entry %d", s.action.ID, kept.Seq)
		refusal = &Error{Code: kept.Code, Message: message, Fix: "sign it again if the reason is gone"}
	}
	refusal.Data = kept.Data
	return Answer{}, refusal
}

// open returns the action's kept answer and the proof that shows it. Without a trust, that proof
// is not verified.
func (s *submission) open(ctx context.Context, t *trust, p *proof.Proof) (kept *fsm.Kept, _ *proof.Proof, err error) {
	if t != nil {
		kept, p, err = s.c.checkAnswer(ctx, t, s.action.ID, p)
	} else if p.Answer != nil && json.Unmarshal([]byte(p.Answer.Text), &kept) != nil {
		kept = nil
	}
	if err != nil {
		return nil, nil, err
	}
	read, err := sign.Read(s.text)
	if hash := read.Hash(); err != nil || kept == nil || !bytes.Equal(kept.Hash, hash[:]) {
		return nil, nil, anotherAnswer()
	}
	return kept, p, nil
}

func (s *submission) answerOf(kept *fsm.Kept, p *proof.Proof) Answer {
	return Answer{Seq: kept.Seq, StampMS: kept.Stamp, ActionID: s.action.ID, Result: kept.Result, Finality: api.Attested, Proof: p}
}

// sendAgain is the advice after an unknown outcome.
const sendAgain = "it may take effect nevertheless, so to try again send the same action, which runs once"

// unknown reports an error as an unknown outcome.
func (s *submission) unknown(cause *Error) *Error {
	e := *cause
	e.Data = map[string]any{}
	maps.Copy(e.Data, cause.Data)
	e.Data["action_id"] = s.action.ID
	if cause.unsent() && !s.past.reached {
		return &e
	}
	e.unsettled = &s.action
	if code := s.recode(cause.Code); code != "" {
		e.Code, e.Data["refusal"] = code, cause.Code
		e.Message = "the outcome is unknown, although a node has refused the action: " + cause.Error()
	}
	if e.Fix = advice.Without(e.Fix, "new id", "new ULID"); !strings.Contains(e.Fix, "same action") {
		e.Fix = advice.Add(e.Fix, sendAgain)
	}
	return &e
}

// recode is the code that replaces that of a refusal which is not final, or "" to keep it.
// Programs react to these refusals by signing the same body anew. Others need a correction first.
func (s *submission) recode(code string) string {
	ofID := code == machine.CodeIDTooOld || code == machine.CodeIDFromFuture || code == machine.CodeIDReused
	switch {
	case ofID && s.c.trust != nil:
		return CodeUnproven
	case ofID && s.past.reached, code == machine.CodeOverQuota && s.past.lost:
		return api.CodeUnknown
	}
	return ""
}

// attempts is what the failed requests of one call show about a write.
type attempts struct {
	last    uint32 // position of the endpoint that was asked last
	reached bool   // an earlier request may have reached a node, which may order the action
	lost    bool   // an earlier request of this call got no response, or one that left the outcome open
	doubt   *Error // the first timeout: what later requests say does not change it
}

// note takes the error of a request that is repeated.
func (a *attempts) note(e *Error) {
	if e.unsent() || e.Code == machine.CodeWrongCluster {
		return
	}
	a.reached = true
	if e.Code == api.CodeUnknown || e.Code == api.CodeTimeout {
		a.doubt = cmp.Or(a.doubt, e)
	}
	a.lost = a.lost || a.doubt != nil || e.Code == CodeUnreachable || e.Code == CodeBadAnswer
}

// report is the error of a call that gives up after this one.
func (a *attempts) report(last *Error) error { return cmp.Or(a.doubt, last) }
