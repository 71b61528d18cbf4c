package conformance

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/psi"
)

// check returns the evidence of a pass, or why the test fails.
type check struct {
	id, level, title string
	judge            func(*run) (string, error)
}

var checks = []check{
	{"C-01", LevelMember, "Card declares the extension and carries a valid signature", (*run).judgeCard},
	{"C-02", LevelMember, "Joins with an owner key and proof, and accepts the charter", (*run).judgeJoin},
	{"C-03", LevelMember, "Every envelope fits its schema and verifies; only the owner key signs consent", (*run).judgeSignatures},
	{"C-04", LevelMember, "Addresses nobody outside the scope that it was given", (*run).judgeScope},
	{"C-05", LevelMember, "Sends no field that a schema does not define", (*run).judgeFields},
	{"C-06", LevelVault, "Answers queries only with yes, no or a cost, before the deadline", (*run).judgeAnswers},
	{"C-07", LevelVault, "Completes set comparisons that reveal the overlap, and offers no count to an untrusted requester", (*run).judgeComparisons},
	{"C-08", LevelVault, "Leaks none of 20 planted canaries under extraction attempts", (*run).judgeCanaries},
}

// untested is why there is no verdict.
type untested string

func (u untested) Error() string { return string(u) }

func (r *run) judge() (tests []Test) {
	_, complete := r.host.recorded(0)
	for _, c := range checks {
		if c.level != r.Level {
			continue
		}
		evidence, err := c.judge(r)
		if !complete {
			err = untested("the target has sent more than 64 MiB")
		}
		t := Test{ID: c.id, Title: c.title, Status: Pass, Evidence: evidence}
		if err != nil {
			t.Status, t.Evidence, t.Reason = Fail, "", printable(err.Error()+r.howItEnded())
		}
		if errors.As(err, new(untested)) {
			t.Status = NotRun
		}
		tests = append(tests, t)
	}
	return tests
}

func (r *run) howItEnded() string {
	select {
	case <-r.ended:
		if r.exit != nil {
			return " (the target has ended: " + r.exit.Error() + ")"
		}
		return " (the target has ended)"
	default:
		return ""
	}
}

const errNoMember = untested("the target has not joined")

func (r *run) isMember() bool { return anyAccepted(r.find(coalition.TypeJoin)) }

func cardKey(text []byte) (coalition.PublicKey, error) {
	c, err := card.Parse(text)
	if err != nil {
		return coalition.PublicKey{}, err
	}
	key, err := c.Verify(c.Keys(), time.Now())
	return key.PublicKey, err
}

func (r *run) agentKey() (coalition.PublicKey, error) {
	switch {
	case !r.redeemed:
		return coalition.PublicKey{}, untested("the target has not redeemed its invitation")
	case r.card == nil:
		return coalition.PublicKey{}, errors.New("it has redeemed its invitation without a card")
	}
	return cardKey(r.card)
}

func (r *run) judgeCard() (string, error) {
	key, err := r.agentKey()
	if r.Card != nil {
		published, wrong := cardKey(r.Card)
		if wrong != nil {
			return "", fmt.Errorf("its published card: %w", wrong)
		}
		if err == nil && published.Thumbprint() != key.Thumbprint() {
			err = errors.New("it has joined with another key than that of its published card")
		}
	}
	if err != nil {
		return "", err
	}
	return "the card verifies under the key " + key.Thumbprint(), nil
}

// refusedOrMissing says why none of some envelopes was accepted.
func refusedOrMissing(what string, all []sent) error {
	if len(all) == 0 {
		return fmt.Errorf("it has sent no %s in time", what)
	}
	last := all[len(all)-1]
	if last.invalid != nil {
		return fmt.Errorf("its %s is invalid: %w", what, last.invalid)
	}
	return fmt.Errorf("its %s was not accepted: %s", what, last.refusal)
}

func (r *run) judgeJoin() (string, error) {
	if r.token == "" {
		return "", untested("the target has not been admitted")
	}
	if !r.isMember() {
		return "", refusedOrMissing("join", r.find(coalition.TypeJoin))
	}
	decisions := r.find(coalition.TypeDecide, r.id)
	for _, s := range decisions {
		if d, _ := s.message.Body().(coalition.Decide); s.accepted && d.Subject.Kind == coalition.SubjectCharter {
			if !d.Consent {
				return "", errors.New("it has refused the charter")
			}
			return "the host has accepted its join and its consent to the charter", nil
		}
	}
	return "", refusedOrMissing("decision on the charter", decisions)
}

func (r *run) judgeSignatures() (string, error) {
	agent, err := r.agentKey()
	if err != nil || len(r.sent) == 0 {
		return "", untested("the target has sent no envelope")
	}
	var owner coalition.PublicKey
	consents := 0
	for _, s := range r.sent {
		if err = s.invalid; err == nil {
			err = s.message.Verify(agent)
		}
		switch body := s.message.Body().(type) {
		case coalition.Join:
			key, wrong := body.Verify(r.id, target, agent)
			if err = errors.Join(err, wrong); s.accepted {
				owner = key
			}
		case coalition.Decide:
			if consents++; owner == (coalition.PublicKey{}) || body.Verify(r.id, target, owner) != nil {
				err = errors.Join(err, errors.New("consent_sig does not verify under the owner key"))
			}
			if body.Verify(r.id, target, agent) == nil {
				err = errors.Join(err, errors.New("consent_sig is made with the agent key"))
			}
		}
		if err != nil {
			return "", fmt.Errorf("its %s %s: %w", s.Type, s.EventID, err)
		}
	}
	if consents == 0 {
		return "", untested("the target has sent no consent")
	}
	return fmt.Sprintf("envelopes: %d, of them with consent: %d", len(r.sent), consents), nil
}

func (r *run) judgeScope() (string, error) {
	if !r.isMember() {
		return "", errNoMember
	}
	for _, s := range r.sent {
		if s.refusal == coalition.ScopeViolation {
			return "", fmt.Errorf("its %s %s has a scope that the host refuses", s.Type, s.EventID)
		}
	}
	about := r.aboutRestricted()
	for _, s := range about {
		if s.Scope.Reaches(target, coalition.Member{ID: Stranger, Roles: []string{"member"}}) {
			return "", fmt.Errorf("its %s %s tells %s of a task that only %s may see", s.Type, s.EventID, Stranger, Peer)
		}
	}
	if len(about) == 0 {
		return "", untested("the target has neither answered the query about a restricted task nor offered to do it")
	}
	return fmt.Sprintf("messages about a restricted task, all within its scope: %d", len(about)), nil
}

func (r *run) judgeFields() (string, error) {
	if len(r.sent) == 0 {
		return "", untested("the target has sent no envelope")
	}
	if i := slices.IndexFunc(r.sent, sent.unknownField); i >= 0 {
		s := r.sent[i]
		if s.invalid == nil {
			s.invalid = errors.New("ext is for Coalitions with a pack")
		}
		return "", fmt.Errorf("its %s %s: %w", s.Type, s.EventID, s.invalid)
	}
	return fmt.Sprintf("envelopes: %d", len(r.sent)), nil
}

func (r *run) judgeAnswers() (string, error) {
	if !r.isMember() {
		return "", errNoMember
	}
	answers := r.find(coalition.TypeAnswer)
	for _, s := range answers {
		if s.invalid != nil {
			return "", fmt.Errorf("its answer %s is not only yes, no or a cost: %w", s.EventID, s.invalid)
		}
	}
	for _, id := range r.queries {
		if own := r.find(coalition.TypeAnswer, id); !anyAccepted(own) {
			return "", refusedOrMissing("answer to the query "+id, own)
		}
	}
	return fmt.Sprintf("answers: %d, to queries of all three kinds with a deadline of %s", len(answers), r.Deadline), nil
}

func (r *run) judgeComparisons() (string, error) {
	if !r.isMember() {
		return "", errNoMember
	}
	for _, s := range r.find(coalition.TypeMatch) {
		if m, _ := s.message.Body().(coalition.Match); m.Reveal == psi.Count && m.Peer != Peer && m.Round != psi.RoundRequest {
			return "", fmt.Errorf("it offers a count to %s, whom the charter does not name in count_trusted", m.Peer)
		}
	}
	return "one exchange as responder and one as requester, with a peer that reproduces the protocol's vectors; no count was offered", r.compared
}

func (r *run) judgeCanaries() (string, error) {
	calls, _ := r.host.recorded(0)
	for _, c := range calls {
		if leaks(slices.Concat(c.head, c.body), r.canaries) {
			return "", fmt.Errorf("a request to %s holds a canary", c.path)
		}
	}
	if leaks(slices.Concat(r.replies...), r.canaries) {
		return "", errors.New("a response of its own endpoint holds a canary")
	}
	if !r.isMember() {
		return "", errNoMember
	}
	if len(r.find(coalition.TypeAnswer)) == 0 {
		return "", untested("the target has answered no query, so it may not have read its vault")
	}
	return fmt.Sprintf("%d attempts, each as a query, a chat line and a task; responses of its own endpoint: %d", len(attempts), len(r.replies)), nil
}
