package deliberatic

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/spare"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/semantics"
)

// OpenBody opens a round (§3.2).
type OpenBody struct {
	Title        string            `json:"title" is:"line" minLength:"1" maxLength:"256" doc:"In one line, what is to be decided."`
	Question     string            `json:"question,omitempty" maxBytes:"65536" doc:"Full text of the question."`
	Domain       string            `json:"domain,omitempty" is:"domain"`
	Workspace    string            `json:"workspace,omitempty" pattern:"^[A-Za-z0-9][A-Za-z0-9._-]*$" maxLength:"64" doc:"The PULSE workspace that the round's events name; default if omitted."`
	Task         json.RawMessage   `json:"task,omitempty" type:"object" maxBytes:"16384" doc:"Task metadata. Its traceparent field continues a W3C trace context. Its domain field selects the ratings of a round without a domain."`
	Options      []json.RawMessage `json:"options,omitempty" minItems:"2" maxItems:"64" uniqueItems:"true" maxBytes:"16384" doc:"The allowed answers, at most 64 KiB in total. By default any answer is allowed."`
	Participants []string          `json:"participants,omitempty" is:"principal" maxItems:"256" uniqueItems:"true" doc:"Agents and humans who take part; by default all grant holders in the domain."`
	Reviewers    []string          `json:"reviewers,omitempty" is:"principal" maxItems:"256" uniqueItems:"true" doc:"Humans who review the round when on_rejected is human or the constitution requires a review; by default the domain's human grant holders who are not participants."`
	Evaluators   []string          `json:"evaluators,omitempty" is:"principal" minItems:"1" maxItems:"16" uniqueItems:"true" doc:"Agents that may report the outcome, in addition to humans and holders of an evaluation grant. They must not be participants. With method merit, the round also waits for a measurement from each."`
	Rule         Rule              `json:"rule,omitempty" enum:"majority,supermajority" doc:"Share of the participants that must confirm the winner; majority by default."`
	Minimum      *int              `json:"minimum,omitempty" minimum:"1" maximum:"256" doc:"Minimum number of participants (quorum.minimum); 3 by default. A constitution's quorum block sets the default and the least value."`
	Tau          *float64          `json:"tau,omitempty" minimum:"0" maximum:"10" doc:"Threshold τ: the round takes the fast path if the best position leads by more than this; 0.15 by default."`
	TauNano      *int64            `json:"tau_nano,omitempty" minimum:"0" maximum:"10000000000" doc:"tau as an integer, in units of 1e-9."`
	GammaPlus    *float64          `json:"gamma_plus,omitempty" exclusiveMinimum:"0" exclusiveMaximum:"1" doc:"Factor by which a supporter's strength raises its target; 0.6 by default."`
	GammaMinus   *float64          `json:"gamma_minus,omitempty" exclusiveMinimum:"0" exclusiveMaximum:"1" doc:"Factor by which an attacker's strength lowers its target; 0.8 by default."`
	Method       string            `json:"method,omitempty" enum:"fixed-point,quadratic-energy,rectified,literal-jacobi,track-record,merit,specification" enumSince:"merit=5,specification=5" doc:"How arguments count. merit is recommended: it weighs track records and checked evidence, and bounds what a liar can do. specification follows the protocol's formulas exactly. The default is the constitution's method, or fixed-point."`
	WeightMethod string            `json:"weight_method,omitempty" enum:"literal,discounted-gm" doc:"Method that computes an argument's weight from its evidence; literal by default."`
	EmptyWeight  *float64          `json:"empty_weight,omitempty" minimum:"0" maximum:"1" doc:"Weight of an argument without evidence, 0 by default."`
	Windows      Windows           `json:"windows,omitzero" doc:"Time limits of the phases."`
	OnRejected   string            `json:"on_rejected,omitempty" enum:"no_verdict,human" doc:"What happens if the participants do not confirm the winner: no_verdict (the default) or review by a human."`

	Influence        Influence `json:"influence,omitempty" enum:"per-author,per-argument,one-vote" enumSince:"one-vote=3" doc:"Whether an author's arguments share one weight (per-author, the default), each has its own (per-argument), or all together count at most one vote (one-vote)."`
	MinTurnout       int       `json:"min_turnout,omitempty" minimum:"1" maximum:"256" doc:"Fewest participants that must submit an argument; with fewer the round ends as on_rejected says."`
	MinConfirmations int       `json:"min_confirmations,omitempty" minimum:"1" maximum:"256" doc:"Fewest participants that must confirm the winner, on either path; with fewer the round ends as on_rejected says."`
	ReviewBelow      float64   `json:"review_below,omitempty" minimum:"0" maximum:"1" doc:"With method merit or track-record: a human reviews a verdict whose probability of being right is below this."`
	ReviewOverruled  bool      `json:"review_overruled,omitempty" doc:"With method merit or track-record: a human reviews a verdict that overrules the head count."`

	Documents []Document `json:"documents,omitempty" since:"5" minItems:"1" maxItems:"64" doc:"With method merit: the files from which participants may quote."`
	Checker   string     `json:"checker,omitempty" since:"5" is:"principal" doc:"Who signs whether each quotation is in its document; not a participant."`

	_ struct{} `atMostOne:"tau,tau_nano" atLeastOne:"domain,participants"`
}

// Check implements machine.Checker.
func (b OpenBody) Check() error {
	size := 0
	for _, o := range b.Options {
		size += len(o)
	}
	switch {
	case ucd.TrimSpace(b.Title) == "":
		return machine.Refuse(machine.CodeMalformed, "say in one line what is to be decided", "title is blank")
	case size > MaxText:
		return machine.Refuse(CodeTooLarge, "shorten the answers", "options have %d bytes together, more than %d", size, MaxText).With("limit", MaxText)
	case !usesVoices(b.Method) && b.doubts():
		return machine.Refuse(machine.CodeMalformed, "set method to track-record", "review_below and review_overruled need a verdict's probability, which only that method gives")
	case b.Method == TrackRecord && b.Influence != "":
		return machine.Refuse(machine.CodeMalformed, "leave influence out", "under track-record every participant has one voice")
	}
	_, _, err := TraceParent(b.Task)
	return cmp.Or(err, b.checkConfiguration(), b.checkDocuments())
}

// doubts reports whether the round may ask a human because of its forecast.
func (b OpenBody) doubts() bool { return b.ReviewBelow > 0 || b.ReviewOverruled }

// needsSharedRules reports whether the body uses what version 1 lacks.
func (b OpenBody) needsSharedRules() bool {
	return b.Method == TrackRecord || b.Influence != "" || b.MinTurnout > 0 || b.MinConfirmations > 0 || b.Workspace != ""
}

// round is the round that a body describes under a state-machine version, defaults filled in.
func (b OpenBody) round(version uint64) *Round {
	r := &Round{
		Title: b.Title, Question: b.Question, Domain: b.Domain, Task: b.Task, Options: b.Options,
		Rule: cmp.Or(b.Rule, Majority), Minimum: or(b.Minimum, DefaultMinimum), TauNano: or(b.TauNano, DefaultTau),
		GammaPlus: or(b.GammaPlus, semantics.DefaultGammaPlus), GammaMinus: or(b.GammaMinus, semantics.DefaultGammaMinus), EmptyWeight: or(b.EmptyWeight, 0),
		Method: cmp.Or(b.Method, string(semantics.FixedPoint)), WeightMethod: cmp.Or(b.WeightMethod, string(semantics.Literal)),
		Windows: Windows{
			Collect: cmp.Or(b.Windows.Collect, DefaultWindow), Confirm: cmp.Or(b.Windows.Confirm, DefaultWindow),
			Evidence: cmp.Or(b.Windows.Evidence, DefaultWindow), Review: cmp.Or(b.Windows.Review, DefaultReview),
		},
		OnRejected: cmp.Or(b.OnRejected, EndNoVerdict), Evaluators: slices.Sorted(slices.Values(b.Evaluators)),
	}
	if b.Tau != nil {
		r.TauNano = semantics.Nano(*b.Tau)
	}
	if version >= feature.SharedWeight {
		r.Rules, r.MinTurnout, r.MinConfirmations, r.ReviewBelow, r.ReviewOverruled = feature.SharedWeight, b.MinTurnout, b.MinConfirmations, b.ReviewBelow, b.ReviewOverruled
		r.Workspace = b.Workspace
		if isConfiguration(r.Method) {
			r.configure(b)
		} else if r.Method != TrackRecord {
			r.setInfluence(cmp.Or(b.Influence, PerAuthor))
		}
	}
	return r
}

// setInfluence also sets the rules that the influence needs.
func (r *Round) setInfluence(influence Influence) {
	if r.Influence = influence; influence == OneVote {
		r.Rules = max(r.Rules, feature.OneVote)
	}
}

func or[T any](given *T, otherwise T) T {
	if given == nil {
		return otherwise
	}
	return *given
}

// Opened is the data of deliberatic.opened.
type Opened struct {
	Round        string   `json:"round"`
	Title        string   `json:"title"`
	Domain       string   `json:"domain,omitempty"`
	Workspace    string   `json:"workspace,omitempty"`
	Opener       string   `json:"opener"`
	Participants []string `json:"participants"`
	Rule         Rule     `json:"rule"`
	Deadline     Stamp    `json:"deadline_ms"`
}

// describe points the step at the round that an opening asks for, if the opener and the constitution allow it.
func (s *step) describe(b OpenBody) (*constitution.Constitution, error) {
	if err := b.supportedAt(s.Version); err != nil {
		return nil, err
	}
	taken, err := archive.Taken(s.Tx, key('d', s.ID), s.ID)
	if err != nil {
		return nil, err
	}
	if taken {
		return nil, spare.Offer(s.Step, machine.Refuse(machine.CodeAlreadyExists, "make a new id", "round %s is there already", s.ID))
	}
	if err := s.mayOpen(b.Domain); err != nil {
		return nil, err
	}
	charter, law, err := s.lawInForce()
	if err != nil {
		return nil, err
	}
	r, err := b.lawful(s.Version, law)
	if err != nil {
		return nil, err
	}
	r.ID, r.Opener, r.OpenedAt, r.Constitution = s.ID, s.Actor, s.Now, charter
	s.round = r
	return law, nil
}

// openRound freezes the electorate with its ratings and starts collecting.
func (s *step) openRound(b OpenBody) (Answer, error) {
	law, err := s.describe(b)
	if err != nil {
		return Answer{}, err
	}
	r := s.round
	ids, err := s.candidates(r, b.Participants)
	if err != nil {
		return Answer{}, err
	}
	s.state = &State{Bytes: len(r.Question) + len(r.Task)}
	notes, err := s.adoptTaskDomain(ids)
	if err != nil {
		return Answer{}, err
	}
	if err := s.electorate(r, ids); err != nil {
		return Answer{}, err
	}
	if err := s.evaluators(); err != nil {
		return Answer{}, err
	}
	if err := s.admitWitnesses(); err != nil {
		return Answer{}, err
	}
	if err := s.chooseAccount(); err != nil {
		return Answer{}, err
	}
	reviewed, err := s.govern(r, law, b.Influence)
	if err != nil {
		return Answer{}, err
	}
	if r.Influence == OneVote {
		capRho(r.Participants)
	}
	if err := s.reviewers(r, b.Reviewers, reviewed || b.doubts()); err != nil {
		return Answer{}, err
	}
	s.state.Approval = approval.OfCall(s.Step, r.Task, uint64(TwoThirdsOf(len(r.Participants))))
	if s.Version >= feature.OneVote {
		s.state.Version = s.Version
	}
	countsKeys := s.state.Approval != nil || law != nil && (law.Quorum != nil || law.NamesQuorum())
	if countsKeys && s.Version >= feature.Authority {
		s.state.Opening = &Opening{Seq: s.Seq}
	}
	if claim, err := s.claim(); err != nil {
		return Answer{}, err
	} else if claim != nil {
		s.state.OpenedInClaim = s.Seq
	}
	s.move(PhaseCollecting, r.Windows.Collect)
	if err := s.save(key('d', r.ID), r); err != nil {
		return Answer{}, err
	}
	if err := s.keep(slotOpen); err != nil {
		return Answer{}, err
	}
	for _, id := range r.audience() {
		if err := s.Put(key('o', id, "\x00", r.ID), []byte{1}); err != nil {
			return Answer{}, err
		}
	}
	s.emit("deliberatic.opened", Opened{Round: r.ID, Title: r.Title, Domain: r.Domain, Workspace: r.Workspace, Opener: r.Opener, Participants: r.IDs(), Rule: r.Rule, Deadline: s.state.Deadline})
	s.Began(r.Opener)
	if s.Version >= feature.UnusedFields {
		notes = append(notes, b.unused(r, reviewed || b.doubts() || r.OnRejected == EndHuman)...)
	}
	out, err := s.answer("")
	out.Note = strings.Join(notes, "; ")
	return out, err
}

// AnswerHash is the hex SHA-256 of an answer's canonical JSON: equal answers
// have equal hashes. It errs with malformed on what is no JSON value.
func AnswerHash(answer json.RawMessage) (string, error) {
	text, err := canon.Canonicalize(answer)
	if err != nil {
		return "", machine.Refuse(machine.CodeMalformed, "send one JSON value", "the answer is no JSON value")
	}
	sum := canon.Hash(text)
	return hex.EncodeToString(sum[:]), nil
}
