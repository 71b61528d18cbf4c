package acp

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// Protocol says what kind of thing an id names.
type Protocol string

// The protocols whose decisions a proposal can require.
const (
	ACP         Protocol = "acp"         // a child proposal (§9.3), approved
	Agora       Protocol = "agora"       // a round, approved
	Deliberatic Protocol = "deliberatic" // a round, ended with a verdict
	Bounce      Protocol = "bounce"      // a run, converged or adjudicated
)

// Requirement is a decision without which a proposal is not approved. It never
// replaces the proposal's own quorum. What it names must exist when the proposal
// is submitted, so requirements form no cycle and nobody can claim the id later.
type Requirement struct {
	Protocol       Protocol        `json:"protocol" enum:"acp,agora,deliberatic,bounce"`
	ID             string          `json:"id" is:"line" minLength:"1" maxLength:"512" doc:"An existing proposal, round or run."`
	Opener         string          `json:"opener,omitempty" is:"principal" doc:"Principal that must have opened the required proposal, round or run."`
	Answer         json.RawMessage `json:"answer,omitempty" maxBytes:"1024" doc:"For deliberatic: the answer that must win. By default any verdict meets the requirement."`
	DocumentSHA256 string          `json:"document_sha256,omitempty" is:"sha256" doc:"For bounce: SHA-256 of the document that the run must end with."`
}

// Progress is how far a requirement is.
type Progress string

// A requirement is open until what it names has ended.
const (
	Open   Progress = "open"
	Met    Progress = "met"
	Failed Progress = "failed"
)

// Dependency is a requirement as it stands. Opener is filled in, and so is
// DocumentSHA256 once a Bounce run has met it.
type Dependency struct {
	Requirement
	Progress Progress `json:"progress" enum:"open,met,failed"`
	Outcome  string   `json:"outcome,omitempty" doc:"The outcome, as its own protocol names it."`
}

// Ending is how a round or run of another protocol has ended.
type Ending struct {
	Outcome        string          // Agora's or Bounce's outcome; Deliberatic's status, verdict or no_verdict
	Answer         json.RawMessage // of a verdict
	DocumentSHA256 string          // of a Bounce run, in hex
}

// subject is what is known of a proposal, round or run that can be required.
type subject struct {
	Opener     string   `json:"opener,omitempty"`
	Outcome    string   `json:"outcome,omitempty"` // "": it has not ended
	Ended      Time     `json:"ended,omitzero"`
	AnswerHash string   `json:"answer_hash,omitempty"`
	Document   string   `json:"document,omitempty"`
	Restricted bool     `json:"restricted,omitempty"` // only Readers may name it
	Readers    []string `json:"readers,omitempty"`
}

func (s *subject) end(e Ending, now Time) (err error) {
	if e.Outcome == "" {
		return machine.Refuse(CodeInvalidOutcome, "say how it ended", "the outcome is missing")
	}
	if len(e.Answer) > 0 {
		if s.AnswerHash, err = payloadHash(e.Answer); err != nil {
			return machine.Refuse(machine.CodeMalformed, "give one JSON value", "the answer is not JSON")
		}
	}
	s.Outcome, s.Document, s.Ended = e.Outcome, e.DocumentSHA256, now
	return nil
}

// proposalSubject is a proposal as its parents see it. An escalated one has not ended.
func proposalSubject(author string, decisions []DecisionEvent) *subject {
	s := &subject{Opener: author}
	if n := len(decisions); n > 0 && decisions[n-1].Outcome != OutcomeEscalated {
		s.Outcome, s.Ended = string(decisions[n-1].Outcome), decisions[n-1].DecidedAt
	}
	return s
}

// ref names a proposal, round or run in keys and messages.
func ref(p Protocol, id string) string { return string(p) + ":" + id }

func (r Requirement) ref() string { return ref(r.Protocol, r.ID) }

// standing judges a requirement of the proposal in state. What ended after the
// proposal's time ran out does not count, whether or not a sweep came first.
func (r Requirement) standing(of *subject, state *State) Dependency {
	d := Dependency{Requirement: r, Progress: Open}
	d.Opener = of.Opener
	if of.Outcome == "" || state.Escalation == "" && state.pastDeadline(of.Ended) {
		return d
	}
	d.Progress, d.Outcome = Failed, of.Outcome
	if r.metBy(of) {
		d.Progress, d.DocumentSHA256 = Met, of.Document
	}
	return d
}

func (r Requirement) metBy(s *subject) bool {
	switch r.Protocol {
	case Deliberatic:
		wanted, err := payloadHash(r.Answer)
		return s.Outcome == "verdict" && (len(r.Answer) == 0 || err == nil && wanted == s.AnswerHash)
	case Bounce:
		return (s.Outcome == "converged" || s.Outcome == "adjudicated") && (r.DocumentSHA256 == "" || r.DocumentSHA256 == s.Document)
	}
	return s.Outcome == string(Approved)
}

// unmet is Failed if any has failed, else Open if any is open, else "".
func unmet(all []Dependency) (worst Progress) {
	for _, d := range all {
		if d.Progress != Met && worst != Failed {
			worst = d.Progress
		}
	}
	return worst
}

// maxLinks is how many sources, and how many requirements, an entry may have, as
// the tags of SubmitBody say.
const maxLinks = 16

// checkLinks refuses what is wrong with an entry's links whatever they name.
func checkLinks(id string, t EntryType, sources []string, requires []Requirement) error {
	if len(sources) > maxLinks || len(requires) > maxLinks {
		return machine.Refuse(machine.CodeOutOfRange, "group them under further entries", "an entry has at most %d sources and %d requirements", maxLinks, maxLinks)
	}
	if slices.Contains(sources, id) {
		return cycle(id)
	}
	for i, r := range requires {
		switch {
		case t != ProposalType:
			return machine.Refuse(CodeInvalidRequirement, "submit a proposal, or use derived_from", "an entry of type %s waits for nothing", t)
		case r.Protocol == ACP && r.ID == id:
			return cycle(id)
		case len(r.Answer) > 0 && (r.Protocol != Deliberatic || !fitsInEvents(r.Answer)):
			return machine.Refuse(CodeInvalidRequirement, "give an answer for Deliberatic rounds only: JSON of up to 1024 bytes and 16 levels", "%s cannot have this answer", r.ref())
		case r.DocumentSHA256 != "" && r.Protocol != Bounce:
			return machine.Refuse(CodeInvalidRequirement, "give document_sha256 for Bounce runs only", "%s has no document", r.ref())
		case slices.ContainsFunc(requires[:i], func(o Requirement) bool { return o.ref() == r.ref() }):
			return machine.Refuse(CodeInvalidRequirement, "name it once", "%s is required twice", r.ref())
		}
	}
	return nil
}

// fitsInEvents reports whether an answer is short JSON that can still be encoded
// inside the events, results and inboxes that repeat it.
func fitsInEvents(answer json.RawMessage) bool {
	const maxBytes, around = 1024, canon.MaxDepth - 16
	return len(answer) <= maxBytes && json.Valid(answer) &&
		canon.Check([]byte(strings.Repeat("[", around)+string(answer)+strings.Repeat("]", around))) == nil
}

// admit refuses a new requirement that can never be met. of is nil if there is no such thing.
func (r Requirement) admit(of *subject) error {
	switch {
	case of == nil && r.Protocol == ACP:
		return machine.Refuse(machine.CodeNotFound, "submit the children first, then their parent; a child cannot wait for its parent", "there is no proposal %.64q to wait for", r.ID)
	case of == nil:
		return machine.Refuse(machine.CodeNotFound, "open the round or run first, then submit what requires it", "there is no %s to wait for", r.ref())
	case r.Opener != "" && r.Opener != of.Opener:
		return machine.Refuse(CodeInvalidRequirement, "check the id", "%s was opened by %s, not by %s", r.ref(), of.Opener, r.Opener)
	case of.Outcome != "" && !r.metBy(of):
		return machine.Refuse(CodeRequirementFailed, "have it decided anew, and require that decision", "%s has ended (%s), and not as required", r.ref(), of.Outcome)
	}
	return nil
}

func cycle(id string) error {
	return machine.Refuse(CodeCycle, "name earlier entries only", "%s would depend on itself", id)
}

// checkChild refuses to wait for an entry that can be approved without a vote.
func checkChild(id string, t EntryType) error {
	if t == ProposalType {
		return nil
	}
	return machine.Refuse(CodeInvalidRequirement, "name it in derived_from instead", "%s is of type %s, and only a proposal can be a child", id, t)
}
