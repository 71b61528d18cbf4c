package agora

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/internal/rules/inbox"
	"github.com/deliberd/deliberd/internal/rules/listing"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// GetParams are the parameters of agora.get.
type GetParams struct {
	RoundID string `json:"roundId" is:"line" minLength:"1" maxLength:"257" doc:"PROPOSER/ID, as agora.propose returns it."`
}

// View is the answer of agora.get: the round's state, which [FromState] takes,
// and what the cluster knows besides. The proposal's id is the round's name.
type View struct {
	Origin
	State
	Decidable    bool   `json:"decidable"` // a veto or the quorum applies: agora.evaluate resolves it
	Tally        Tally  `json:"tally"`
	VotesNeeded  uint64 `json:"votesNeeded"` // that meet the quorum
	Vetoes       []Veto `json:"vetoes"`      // the last of each vetoer, by vetoer
	AutoEvaluate bool   `json:"autoEvaluate"`
	ActionHash   string `json:"actionHash"` // hex SHA-256 of the action's canonical JSON
	// CastBy maps each voter whose vote counts by delegation to who cast it.
	CastBy map[string]string `json:"castBy,omitempty"`
	// Approval is present once a tool call or a round with approvals is resolved.
	Approval *machine.Approval `json:"approval,omitempty"`

	Held *machine.Held `json:"held,omitempty" doc:"Where a tool call was held, as its requester says."`

	StartWithinMS int64    `json:"startWithinMs,omitempty" doc:"An approval lapses unless the call starts within this time of the decision."`
	Uncounted     []string `json:"uncounted,omitempty" doc:"While a round with approvals is pending: the voters whose yes is in the tally and no longer counts, as after a revocation."`

	Panel          *PanelView `json:"panel,omitempty" doc:"Under a rule: what it asks for, and what is still missing."`
	Unacknowledged bool       `json:"unacknowledged,omitempty" doc:"The round has ended as an emergency, which is still in a member's inbox."`
	AcknowledgedBy string     `json:"acknowledgedBy,omitempty" doc:"Who has last acknowledged the emergency, unless the round was archived by then."`
}

func (s *step) get(p GetParams) (View, error) {
	v, r, err := s.view(p.RoundID)
	if err == nil {
		v.Panel, err = s.panelView(r)
	}
	if err == nil {
		v.Uncounted, err = s.uncounted(r, v.State)
	}
	return v, err
}

// view is a round without its panel, and needs no World.
func (s *step) view(name string) (View, *record, error) {
	r, err := s.findReadable(name)
	if err != nil {
		return View{}, nil, err
	}
	round, vetoes, err := s.everybody(r)
	v := View{
		Origin: r.origin(), State: round.ToState(), CastBy: round.CastBy(), Held: r.Held, StartWithinMS: r.StartWithinMS,
		Decidable: r.decidable(), Tally: r.Tally, Vetoes: vetoes, AutoEvaluate: r.AutoEvaluate, ActionHash: r.ActionHash,
	}
	if err == nil && r.Resolution != nil {
		v.Approval, err = s.wholeApproval(r)
	}
	if v.AcknowledgedBy = r.AcknowledgedBy; err == nil && r.rule() != nil {
		v.Unacknowledged, err = machine.Has(s.Tx, keyAlarm+r.id())
	}
	v.VotesNeeded, _ = r.Proposal.Quorum.Needed(r.Tally.VotersRegistered)
	return v, r, err
}

// defaultPage is how many items a list has when no limit is given.
const defaultPage = 50

func pageSize(limit int) int { return cmp.Or(limit, defaultPage) }

// ListParams are the parameters of agora.list.
type ListParams struct {
	Status  Status   `json:"status,omitempty" enum:"pending,resolved"`
	Outcome Outcome  `json:"outcome,omitempty" enum:"approved,rejected,vetoed,timed-out,emergency,withdrawn"`
	After   string   `json:"after,omitempty" is:"line" minLength:"1" maxLength:"257" doc:"Pagination cursor: the next field of the previous page."`
	Limit   int      `json:"limit,omitempty" minimum:"1" maximum:"500" doc:"Maximum number of results; 50 by default."`
	Newest  bool     `json:"newest,omitempty" doc:"List the newest first."`
	Text    string   `json:"text,omitempty" is:"line" minLength:"1" maxLength:"256" doc:"Only those with all of these words, in any case, in the name, the domain or the action. A page may then be short or empty and still have a next."`
	_       struct{} `atMostOne:"status,outcome"`
}

// Row is one round in agora.list.
type Row struct {
	Result
	Quorum    Quorum `json:"quorum"`
	CreatedAt int64  `json:"createdAt"`
	TimeoutMS *int64 `json:"timeoutMs,omitempty"`
	Approvals uint64 `json:"approvals,omitempty"`
}

// Page is the answer of agora.list; Next continues it as "after", "" ends it.
type Page struct {
	Rounds []Row  `json:"rounds"`
	Next   string `json:"next,omitempty"`
}

func (s *step) list(p ListParams) (Page, error) {
	out, page := Page{Rounds: []Row{}}, listing.Page{Newest: p.Newest, Limit: pageSize(p.Limit), Text: p.Text}
	source, before, err := s.candidates(p, &page)
	if err != nil {
		return out, err
	}
	next, err := page.Fill(source, func(id string) (bool, error) {
		r, err := s.round(id[before:])
		if err != nil || !p.admits(r) {
			return false, err
		}
		if may, err := s.mayRead(r.id(), r.Restricted); err != nil || !may {
			return false, err
		}
		if p.Text != "" {
			if action, err := s.Get([]byte(keyAction + r.id())); err != nil || !page.Matches(r.id(), r.Domain, string(action)) {
				return false, err
			}
		}
		out.Rounds = append(out.Rounds, Row{Result: r.result(), Quorum: r.Proposal.Quorum, CreatedAt: r.Proposal.CreatedAt, TimeoutMS: r.Proposal.TimeoutMS, Approvals: r.Proposal.Approvals})
		return true, nil
	})
	if next != "" {
		out.Next = next[before:]
	}
	return out, err
}

func (p ListParams) admits(r *record) bool {
	return (p.Status == "" || p.Status == r.status()) && (p.Outcome == "" || r.Resolution != nil && p.Outcome == r.Resolution.Outcome)
}

// candidates chooses the index for a list, and sets the page's cursor. Each id of the
// source has so many bytes before the round's name.
func (s *step) candidates(p ListParams, page *listing.Page) (_ listing.Source, before int, _ error) {
	if !p.Newest {
		if page.After = p.After; p.Status == "" && p.Outcome == "" {
			return listing.Under(s.Tx, keyRound), 0, nil
		}
		return listing.Under(s.Tx, keyStatus+string(p.Status)+string(p.Outcome)+nul), 0, nil // one of them at most
	}
	if p.After != "" {
		last, err := s.round(p.After)
		if err != nil {
			return nil, 0, err
		}
		page.After = last.moment()
	}
	source, err := s.history(p.Status == Pending)
	return source, stampSize, err
}

// MaxAsks is the most asks a principal is shown at once. The proposers share them, each
// with the rounds whose time is up first. More appear as these are answered.
const MaxAsks = 500

// inlineAction is the longest action an ask carries; a longer one is read with agora.get.
const inlineAction = 4096

// Asks implements machine.Machine: a vote for every pending round in which the
// principal may vote and has not, a veto for those he may stop, and the evaluation
// of his own that wait for nothing else. Emergencies have rows of their own, so that no
// number of rounds hides one.
func (*Machine) Asks(tx machine.Tx, ctx machine.Ctx, principal string) ([]machine.Ask, error) {
	s := &step{&machine.Step{Tx: tx, Ctx: ctx}}
	var requests []inbox.Request
	for _, prefix := range []string{keyToVote, keyToVeto, keyToEvaluate} {
		var ids []string
		err := machine.Each(tx, prefix+principal+nul, "", func(id string, _ []byte) (bool, error) {
			ids = append(ids, id)
			return true, nil
		})
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			r, err := s.round(id)
			if err != nil {
				return nil, err
			}
			deadline, _ := r.timeout()
			requests = append(requests, inbox.Request{
				Ask:  machine.Ask{From: r.Proposal.ProposerID, Subject: id, Deadline: deadline},
				Read: func() (machine.Ask, error) { return s.ask(principal, id, prefix) },
			})
		}
	}
	waiting, err := s.alarms(principal)
	if err != nil {
		return nil, err
	}
	alarms, err := inbox.Select(ctx.World, waiting, MaxAsks/2)
	if err != nil {
		return nil, err
	}
	asks, err := inbox.Select(ctx.World, requests, MaxAsks-len(alarms))
	asks = append(asks, alarms...)
	slices.SortStableFunc(asks, func(a, b machine.Ask) int {
		return cmp.Or(machine.CompareDeadlines(a.Deadline, b.Deadline), cmp.Compare(a.Subject, b.Subject))
	})
	return asks, err
}

// askContext is what one needs to know to answer.
type askContext struct {
	Origin
	Action     json.RawMessage `json:"action,omitempty"` // absent when long: read it with agora.get
	ActionHash string          `json:"actionHash"`
	Tally      Tally           `json:"tally"`
	Quorum     Quorum          `json:"quorum"`
	Veto       *Veto           `json:"veto,omitempty"` // one that waits for the evaluation
	Approvals  uint64          `json:"approvals,omitempty"`

	NeedsReason  bool `json:"needsReason,omitempty"`  // the round's rule refuses a yes without one
	NeedsPasskey bool `json:"needsPasskey,omitempty"` // likewise

	Passkeys map[string]string `json:"passkeys,omitempty"` // the reader's pinned passkey, which every answer needs
}

func (s *step) ask(principal, id, index string) (machine.Ask, error) {
	r, err := s.round(id)
	if err != nil {
		return machine.Ask{}, err
	}
	action, err := s.Get([]byte(keyAction + id))
	if err != nil {
		return machine.Ask{}, err
	}
	c := askContext{Origin: r.origin(), ActionHash: r.ActionHash, Tally: r.Tally, Quorum: r.Proposal.Quorum, Veto: r.Veto, Approvals: r.Proposal.Approvals}
	if rule, err := s.ruling(r); err != nil {
		return machine.Ask{}, err
	} else if rule != nil {
		c.NeedsReason, c.NeedsPasskey = rule.Panel.Reason, rule.Panel.Passkey
		c.Passkeys = rule.passkeysFor(principal, index)
	}
	if len(action) <= inlineAction {
		c.Action = slices.Clone(action)
	}
	ask := machine.Ask{Ask: "vote", Kind: string(KindVote), Subject: id, Context: c, Title: fmt.Sprintf("Vote on round %s", id)}
	switch index {
	case keyToVeto:
		ask.Kind, ask.Title = string(KindVeto), fmt.Sprintf("Veto round %s if it must not happen", id)
	case keyToEvaluate:
		ask.Ask, ask.Kind, ask.Title = "evaluate", string(KindEvaluate), fmt.Sprintf("Evaluate round %s: nothing else is missing", id)
	}
	ask.From = r.Proposal.ProposerID
	ask.Deadline, _ = r.timeout()
	if ask.Call = toolcall.Row(action, r.Proposal.ProposerID, r.Held); ask.Call != nil {
		ask.Call.StartWithinMS = r.StartWithinMS
	}
	return ask, nil
}
