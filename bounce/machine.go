package bounce

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/spare"
	"github.com/deliberd/deliberd/machine"
)

var (
	speakers = []machine.PrincipalKind{machine.Agent, machine.Human, machine.Operator}
	table    = machine.NewTable[*step]("bounce")
)

// The kinds of action.
var (
	KindStart = machine.DeclareAction(table, "start", speakers, "Start a run in the cluster, in which two agents take turns to refine a document.", (*step).start)
	KindPass  = machine.DeclareAction(table, "pass", speakers, "Submit the whole revised document for your turn; rejected answers are recorded too.", (*step).pass, machine.Binding)
	KindAbort = machine.DeclareAction(table, "abort", speakers, "Abort a run that you started or take part in; its passes are kept.", (*step).abort, machine.Binding)
)

// The queries.
var (
	QueryGet   = machine.DeclareQuery(table, "get", "Show the status of a run and whose turn it is.", (*step).get)
	QueryList  = machine.DeclareQuery(table, "list", "List the runs that you started or take part in.", (*step).list)
	QueryEntry = machine.DeclareQuery(table, "entry", "Show the signed action that started a run, or one signed answer and its result.", (*step).entry)
)

// The events. Their subject is the run's id and their data its [Status].
const (
	StartedEvent  = "bounce.started"
	AcceptedEvent = "bounce.accepted"
	RejectedEvent = "bounce.rejected"
	EndedEvent    = "bounce.ended"
)

// Machine is Bounce as a replicated state machine, named "bounce". Every node judges
// each signed answer with a [Run]. The parties of a run are its starter and its two agents.
type Machine struct {
	machine.Base[*step]
	machine.Passive
}

// New makes the machine.
func New() *Machine {
	return &Machine{Base: machine.NewBase(table, func(s *machine.Step) *step { return &step{s} })}
}

// step is one action being applied, what is due, or one query.
type step struct{ *machine.Step }

// Status is how a run in a cluster stands, without its texts.
type Status struct {
	Run            string        `json:"run"`
	Starter        string        `json:"starter"`
	Agents         []string      `json:"agents"`
	Passes         int           `json:"passes"`
	Private        bool          `json:"private,omitempty"`
	Calls          int           `json:"calls" doc:"Number of answers so far, including rejected ones."`
	Authors        []string      `json:"authors" doc:"The agents with an accepted answer. A run can converge before the second has had a turn."`
	Previous       string        `json:"previous" doc:"SHA-256 of the last signed answer, or of the start. Each answer names the one before it."`
	DocumentSHA256 string        `json:"document_sha256" doc:"SHA-256 of the current document, which is the final one once the run has ended."`
	Turn           *Turn         `json:"turn,omitempty" doc:"The current turn; absent once the run has ended."`
	Deadline       machine.Stamp `json:"deadline_ms,omitempty" doc:"Deadline of the current turn, in Unix milliseconds."`
	Outcome        Outcome       `json:"outcome,omitempty" enum:"converged,adjudicated,stuck,aborted"`
	Reason         string        `json:"reason,omitempty" doc:"Why the run is stuck or was aborted."`
	Rules          int           `json:"rules,omitempty" doc:"2 if the run began under state-machine version 2, which removes or rejects what a model puts around the document."`
}

func (s Status) parties() []string {
	return slices.Compact(slices.Sorted(slices.Values(append([]string{s.Starter}, s.Agents...))))
}

func (s Status) readableBy(who string) bool { return !s.Private || slices.Contains(s.parties(), who) }

func hexSHA256(text []byte) string { return fmt.Sprintf("%x", sha256.Sum256(text)) }

// PassAnswer is the answer of bounce.pass: how the run stands after it, and its judgement.
type PassAnswer struct {
	Status
	Result Result `json:"result"`
}

func (s *step) start(b StartBody) (Status, error) {
	if b.Format != "" && s.Version < feature.DocumentFormats {
		return Status{}, machine.Refuse(machine.CodeMalformed, "leave it out, or upgrade all nodes", "format needs state-machine version %d, and the cluster is at %d", feature.DocumentFormats, s.Version)
	}
	if taken, err := archive.Taken(s.Tx, keyHeader+s.ID, s.ID); err != nil {
		return Status{}, err
	} else if taken {
		return Status{}, spare.Offer(s.Step, machine.Refuse(machine.CodeAlreadyExists, "sign it with a new id", "there is a run %s already", s.ID))
	}
	for _, id := range b.Agents {
		who, ok, err := s.World.Principal(id)
		if err != nil {
			return Status{}, err
		}
		if !ok || !who.Active || who.Kind == machine.Node {
			return Status{}, machine.Refuse(CodeInvalidAgents, "registry.list shows who can take part", "%s is not an active agent, human or operator", id)
		}
	}
	run, err := Start(b.config(), b.Document)
	if err != nil {
		return Status{}, err
	}
	if s.Version < feature.DocumentFormats {
		run.Rules = 0
	}
	h := &header{TurnMS: cmp.Or(b.TurnMS, DefaultTurnMS), Status: Status{Run: s.ID, Starter: s.Actor, Agents: b.Agents, Passes: b.Passes, Private: b.Private, Authors: []string{}, Rules: run.Rules}}
	for _, party := range h.parties() {
		if err := s.Put([]byte(keyParty+party+nul+h.Run), []byte{1}); err != nil {
			return Status{}, err
		}
	}
	if err := s.appendEntry(h, run, nil); err != nil {
		return Status{}, err
	}
	s.announce(StartedEvent, h)
	s.Began(h.Starter)
	return h.Status, nil
}

func (s *step) pass(b PassBody) (PassAnswer, error) {
	h, err := s.running(b.Run)
	switch {
	case err != nil:
		return PassAnswer{}, err
	case b.Previous != h.Previous:
		return PassAnswer{}, machine.Refuse(CodeStaleTurn, "read the current turn with bounce.get", "this does not answer the current turn, call %d", h.Turn.Call)
	case s.Actor != h.Turn.Agent:
		return PassAnswer{}, machine.Refuse(CodeNotYourTurn, "wait until your inbox asks you", "pass %d belongs to %s", h.Turn.Pass, h.Turn.Agent)
	}
	run, err := s.loadRun(h.Run)
	if err != nil {
		return PassAnswer{}, err
	}
	judged := len(run.Document()) + len(b.Output)
	if run.Rules >= feature.DocumentFormats {
		judged *= 2 // unwrapping reads both texts again
	}
	s.Work.Spend(judged / judgedPerMicro)
	result, err := b.applyTo(run)
	if err != nil {
		return PassAnswer{}, err
	}
	result.Report = nil // it can be long, and the signed output has it
	event := RejectedEvent
	if result.Accepted {
		if event = AcceptedEvent; !slices.Contains(h.Authors, s.Actor) {
			h.Authors = append(h.Authors, s.Actor)
		}
	}
	if err := s.appendEntry(h, run, &result); err != nil {
		return PassAnswer{}, err
	}
	if s.announce(event, h); h.Outcome != "" {
		s.announceEnd(h)
	}
	return PassAnswer{h.Status, result}, nil
}

func (s *step) abort(b AbortBody) (Status, error) {
	h, err := s.running(b.Run)
	if err != nil {
		return Status{}, err
	}
	err = s.abortRun(h, fmt.Sprintf("ended by %s: %s", s.Actor, b.Reason))
	return h.Status, err
}

func (s *step) abortRun(h *header, reason string) error {
	run, err := s.loadRun(h.Run)
	if err != nil {
		return err
	}
	run.Abort(reason)
	if err := s.save(h, run); err != nil {
		return err
	}
	s.announceEnd(h)
	return nil
}

// running reads a run in which the actor may act now. One whose deadline has passed
// counts as ended, also before Due has come to it.
func (s *step) running(id string) (*header, error) {
	h, err := s.readable(id)
	switch {
	case err != nil:
		return nil, err
	case !slices.Contains(h.parties(), s.Actor):
		return nil, machine.Refuse(machine.CodeNotAuthorized, "bounce.list shows your runs", "%s is not a party to run %s", s.Actor, id)
	case h.Outcome != "" || h.Deadline <= s.Now:
		return nil, (&Run{Outcome: cmp.Or(h.Outcome, Aborted)}).finished()
	}
	return h, s.Work.Busy()
}

func (s *step) announce(event string, h *header) {
	s.Events = append(s.Events, machine.Event{Type: event, Subject: h.Run, To: h.parties(), Restricted: h.Private, Data: h.Status})
}

func (s *step) announceEnd(h *header) {
	s.announce(EndedEvent, h)
	s.Ended(h.Starter)
}

// Due implements machine.Machine: it aborts the runs whose agent has not answered in time.
func (*Machine) Due(tx machine.Tx, ctx machine.Ctx) ([]machine.Event, error) {
	s := &step{&machine.Step{Tx: tx, Ctx: ctx}}
	err := deadlines.Settle(tx, ctx.Now+1, ctx.Work, func(id string) error {
		h, err := mustLoad[header](tx, keyHeader+id)
		if err != nil {
			return err
		}
		return s.abortRun(h, fmt.Sprintf("%s did not answer pass %d in time", h.Turn.Agent, h.Turn.Pass))
	})
	return s.Events, err
}

// Next implements machine.Machine: the earliest deadline.
func (*Machine) Next(tx machine.Tx) (machine.Stamp, bool, error) { return deadlines.First(tx) }
