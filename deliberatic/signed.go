package deliberatic

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/merkle"
)

// What a round's evidence rests on is kept as it was signed: the opening, each
// argument and what has been added to it, the moderator's word, everybody's last
// vote and the review. [Account.Trace] names these actions again from the evidence
// chain, and holds what the chain tells against what they say.

// Slots of actions of which only an actor's last one counts. All others are kept
// under their own id.
const (
	slotOpen    = "open"
	slotResolve = "resolve"
	slotConfirm = "confirm"
	slotDecline = "decline"
	slotReview  = "review"
	slotMeasure = "measure"
)

// keep stores the action that is being applied.
func (s *step) keep(slot string) error {
	return s.Put(key('b', s.round.ID, slot, s.Actor), s.Signed)
}

// amend saves an argument to which the action that is being applied has added.
func (s *step) amend(arg *Argument) error {
	arg.Amended = append(arg.Amended, s.ID)
	if err := s.keep(s.ID); err != nil {
		return err
	}
	return s.saveArgument(arg)
}

// CodeNotSigned is the refusal of evidence that tells something else than what was signed.
const CodeNotSigned = "not_signed"

// Account is an evidence chain taken apart.
type Account struct {
	Round     Round
	Arguments []ArgumentRecord // positions first, each kind by id
	Check     ConstitutionalCheck
	Graded    Graded
	Vote      ConsensusVote
	Verdict   Verdict

	rejected []json.RawMessage // facts of the positions in Check, once they are traced
	imposed  bool              // the round has an influence that its opener did not sign: the constitution must require it
}

// CodeNewerRules is the refusal of evidence that this build cannot check, because its round
// follows later rules. Its data are the state-machine versions needs_version and supported_version.
const CodeNewerRules = "newer_rules"

// latestRules is the highest [Round.Rules] that this build can check.
const latestRules = feature.Merit

// knownRules reads only the version from a round's metadata, whose other fields may be unknown.
func knownRules(metadata json.RawMessage) error {
	var r struct {
		Rules uint64 `json:"rules"`
	}
	if json.Unmarshal(metadata, &r) != nil || r.Rules <= latestRules {
		return nil
	}
	return machine.Refuse(CodeNewerRules, fmt.Sprintf("use a deliberd that supports state-machine version %d; `deliberd version` shows it", r.Rules),
		"the round follows the rules of state-machine version %d, and this verifier knows them up to version %d", r.Rules, latestRules).
		With("needs_version", r.Rules).With("supported_version", latestRules)
}

// ReadChain takes a chain apart. It refuses with newer_rules, or with malformed what is no chain of a round.
func ReadChain(c *merkle.Chain) (*Account, error) {
	a := &Account{}
	for _, l := range c.Leaves() {
		var into any
		switch l.Kind {
		case merkle.RoundMetadata:
			if err := knownRules(l.Data); err != nil {
				return nil, err
			}
			into = &a.Round
		case merkle.Position, merkle.Challenge:
			a.Arguments = append(a.Arguments, ArgumentRecord{})
			into = &a.Arguments[len(a.Arguments)-1]
		case merkle.ConstitutionalCheck:
			into = &a.Check
		case merkle.GradedSemantics:
			into = &a.Graded
		case merkle.ConsensusVote:
			into = &a.Vote
		case merkle.Verdict:
			into = &a.Verdict
		default:
			continue
		}
		if err := canon.DecodeChecked(l.Data, into); err != nil {
			return nil, machine.Refuse(machine.CodeMalformed, "use a build that knows it", "leaf %d (%s): %v", l.Index, l.Kind, err)
		}
	}
	return a, nil
}

// Next finds the next signed action of an account: by this actor, kept under this slot.
type Next func(actor, slot string) (sign.Action, error)

// Trace asks for every action that the account rests on, always in the same
// order, and refuses with not_signed where one does not say what the account
// tells of it. Who signed them is for next to find out.
func (a *Account) Trace(next Next) error {
	if err := a.traceOpening(next); err != nil {
		return err
	}
	for i := range a.Arguments {
		if err := a.traceArgument(next, &a.Arguments[i]); err != nil {
			return err
		}
	}
	if err := a.traceFindings(next); err != nil {
		return err
	}
	if err := a.traceMeasurements(next); err != nil {
		return err
	}
	if err := a.traceRejected(next); err != nil {
		return err
	}
	if by := a.Vote.ClosedBy; by != ClosedAllFinal && by != ClosedWindow {
		if _, _, err := said(next, KindResolve, by, slotResolve, func(b ResolveBody) bool { return b.Round == a.Round.ID }); err != nil {
			return err
		}
	}
	for _, v := range a.Vote.Votes {
		if err := a.traceVote(next, v); err != nil {
			return err
		}
	}
	for _, d := range a.declined() {
		if _, _, err := said(next, KindDecline, d.Agent, slotDecline, func(b DeclineBody) bool { return b == DeclineBody{a.Round.ID, d.Reason} }); err != nil {
			return err
		}
	}
	if a.Vote.Reviewer == "" {
		return nil
	}
	_, _, err := said(next, KindReview, a.Vote.Reviewer, slotReview, func(b ReviewBody) bool {
		return b.Round == a.Round.ID && b.Winner == a.Verdict.Winner
	})
	return err
}

// said is the next action, which must be of a kind and say what is true.
func said[B, R any](next Next, kind machine.ActionOf[B, R], actor, slot string, is func(B) bool) (b B, id string, err error) {
	action, err := next(actor, slot)
	if err != nil {
		return b, "", err
	}
	if action.Kind != string(kind) || action.Actor != actor || canon.DecodeChecked(action.Body, &b) != nil || !is(b) {
		return b, "", notSigned(actor, string(kind), action.ID)
	}
	return b, action.ID, nil
}

func notSigned(actor, kind, id string) error {
	return machine.Refuse(CodeNotSigned, "ask another node for the evidence", "%s has not signed what the evidence tells of %s (%s)", actor, kind, id)
}

// traceOpening compares all but what opening adds: when it was, under which
// constitution and rules, and who takes part with which rating.
func (a *Account) traceOpening(next Next) error {
	_, _, err := said(next, KindOpen, a.Round.Opener, slotOpen, func(b OpenBody) bool {
		// Uphold compares the method, the quorum and the Elo rule with the constitution's text.
		r, err := b.lawful(a.Round.Rules, &constitution.Constitution{Method: a.Round.RequiredMethod, Quorum: a.Round.Quorum})
		if err != nil || b.supportedAt(a.Round.Rules) != nil {
			return false
		}
		if r.Method == Merit { // the log attests the credit, and the measurements are traced later
			r.Credit, r.Measurements = a.Round.Credit, a.Round.Measurements
		}
		r.ID, r.Opener, r.OpenedAt, r.Participants, r.Reviewers = a.Round.ID, a.Round.Opener, a.Round.OpenedAt, a.Round.Participants, a.Round.Reviewers
		r.Constitution = a.Round.Constitution
		if a.imposed = b.Influence == "" && r.Influence == PerAuthor && a.Round.Influence == OneVote; a.imposed {
			r.setInfluence(OneVote)
		}
		if r.Influence == PerAuthor && a.Round.Rules == feature.OneVote { // see chargeEdges
			r.Rules = max(r.Rules, feature.OneVote)
		}
		if r.Constitution != nil && a.Round.Rules == feature.RoundQuorum { // see hold
			r.Rules = max(r.Rules, feature.RoundQuorum)
		}
		r.setElo(a.Round.Elo)
		if len(r.Participants) < r.Minimum {
			return false
		}
		return same(r, &a.Round) && named(b.Participants, a.Round.IDs()) && named(b.Reviewers, a.Round.Reviewers)
	})
	return err
}

// named reports whether ids are those that were named, if any were.
func named(names, ids []string) bool {
	return names == nil || slices.Equal(slices.Sorted(slices.Values(names)), ids)
}

func same(a, b any) bool { return bytes.Equal(canon.MustMarshal(a), canon.MustMarshal(b)) }

// traceArgument makes an argument anew from what its author signed.
func (a *Account) traceArgument(next Next, told *ArgumentRecord) error {
	made, err := a.made(next, told)
	if err != nil {
		return err
	}
	for _, id := range told.Amended {
		action, err := next(told.Author, id)
		if err != nil {
			return err
		}
		if action.ID != id || action.Actor != told.Author || !made.amendedBy(action, a.Round.ID, told) {
			return notSigned(told.Author, action.Kind, action.ID)
		}
	}
	for _, f := range told.Findings { // traceFindings checks who has signed them
		if a.Round.addFinding(&made.Argument, f) != nil {
			return unfounded("argument %s has a finding on no quotation, or two on one", told.ID)
		}
	}
	if !same(made, told) {
		return notSigned(told.Author, string(told.Kind), told.ID)
	}
	return nil
}

// made is an argument as its author first signed it.
func (a *Account) made(next Next, told *ArgumentRecord) (*ArgumentRecord, error) {
	if told.Kind == PositionKind {
		b, id, err := said(next, KindPosition, told.Author, told.ID, func(b PositionBody) bool { return b.Round == a.Round.ID })
		if err != nil {
			return nil, err
		}
		hash, err := AnswerHash(b.Answer)
		made := b.record(id, told.Author, hash, told.At)
		made.Constitution = told.Constitution // the cluster's word, not the author's
		return made, err
	}
	kind := KindChallenge
	if told.Kind == SupportKind {
		kind = KindSupport
	}
	b, id, err := said(next, kind, told.Author, told.ID, func(b ArgueBody) bool { return b.Round == a.Round.ID })
	return b.record(id, told.Author, told.Kind, told.At), err
}

// amendedBy adds what a further action says; false when it says nothing of this
// argument. The stamps of cross-references and of a withdrawal are the log's, not the author's.
func (r *ArgumentRecord) amendedBy(action sign.Action, round string, told *ArgumentRecord) bool {
	r.Amended = append(r.Amended, action.ID)
	var more EvidenceBody
	var edge RelateBody
	var back WithdrawBody
	switch action.Kind {
	case string(KindEvidence):
		err := canon.DecodeChecked(action.Body, &more)
		r.Evidence = append(r.Evidence, more.Evidence...)
		return err == nil && more.Round == round && more.Argument == r.ID
	case string(KindRelate):
		err := canon.DecodeChecked(action.Body, &edge)
		if err != nil || edge.Round != round || edge.From != r.ID || len(r.Refs) >= len(told.Refs) {
			return false
		}
		r.Refs = append(r.Refs, CrossRef{To: edge.To, Relation: edge.Relation, At: told.Refs[len(r.Refs)].At})
		return true
	case string(KindWithdraw):
		err := canon.DecodeChecked(action.Body, &back)
		r.Withdrawn = told.Withdrawn
		return err == nil && back.Round == round && back.Argument == r.ID && r.Withdrawn != 0
	}
	return false
}

// traceRejected learns what the positions that the constitution rejected declared.
func (a *Account) traceRejected(next Next) error {
	a.rejected = nil
	for i, r := range a.Check.Violations {
		if i > 0 && r.Action <= a.Check.Violations[i-1].Action {
			return unfounded("rejection %s is told twice, or out of order", r.Action)
		}
		b, id, err := said(next, KindPosition, r.Author, r.Action, func(b PositionBody) bool {
			hash, err := AnswerHash(b.Answer)
			return b.Round == a.Round.ID && r.Round == b.Round && err == nil && hash == r.AnswerHash
		})
		if err != nil {
			return err
		}
		if id != r.Action {
			return notSigned(r.Author, string(KindPosition), id)
		}
		a.rejected = append(a.rejected, b.Facts)
	}
	return nil
}

func (a *Account) traceVote(next Next, v MemberVote) error {
	_, id, err := said(next, KindConfirm, v.Agent, slotConfirm, func(b ConfirmBody) bool {
		if b.Round != a.Round.ID || (b.Standing != nil) != v.Standing {
			return false
		}
		if b.Standing == nil {
			return b.Winner == v.Winner && b.Accept != nil && *b.Accept == v.Accept
		}
		st, err := b.Standing.given(v.Action)
		return err == nil && v.Accept && st.covers(v.Winner, a.answerHash(v.Winner), v.At)
	})
	if err == nil && id != v.Action {
		return notSigned(v.Agent, string(KindConfirm), id)
	}
	return err
}

func (a *Account) answerHash(position string) string {
	if r := a.Argument(position); r != nil {
		return r.AnswerHash
	}
	return ""
}

// Argument finds an argument by id; nil when there is none.
func (a *Account) Argument(id string) *ArgumentRecord {
	i := slices.IndexFunc(a.Arguments, func(r ArgumentRecord) bool { return r.ID == id })
	if i < 0 {
		return nil
	}
	return &a.Arguments[i]
}

// Signed are the actions that an ended round's account rests on, as they were
// signed and in the order of [Account.Trace], and the entry in which the round
// ended. There are no actions for a round that the first release opened. tx is this
// machine's.
func Signed(tx machine.Tx, a *Account) (actions []json.RawMessage, ended uint64, err error) {
	_, state, err := book{tx}.round(a.Round.ID)
	if err != nil {
		return nil, 0, err
	}
	if state == nil {
		return nil, 0, archive.Missing(tx, a.Round.ID, nil)
	}
	if unsigned, err := (book{tx}).unsigned(a.Round.ID); err != nil || unsigned {
		return nil, state.Ended, err
	}
	err = a.Trace(func(actor, slot string) (sign.Action, error) {
		text, err := tx.Get(key('b', a.Round.ID, slot, actor))
		if err != nil {
			return sign.Action{}, err
		}
		actions = append(actions, bytes.Clone(text))
		return sign.Decode(text)
	})
	return actions, state.Ended, err
}
