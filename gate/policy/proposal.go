package policy

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// Agora puts a call to a vote.
type Agora struct {
	Voters    []string `yaml:"voters"`
	Domain    string   `yaml:"domain"`    // instead of Voters: all who have authority in it
	Approvals uint64   `yaml:"approvals"` // yes votes that a call needs; more than half of Voters by default
	Vetoers   []string `yaml:"vetoers"`

	ruled bool // Approvals was left out
}

// Ruled reports whether the number of approvals is left to the rule of the domain, which must then have one.
func (a *Agora) Ruled() bool { return a != nil && a.ruled }

// ACP makes a call a proposal, to which those with a grant in the domain respond.
type ACP struct {
	Domain         string `yaml:"domain"`
	Quorum         uint64 `yaml:"quorum"` // responses that resolve it
	Human          bool   `yaml:"human"`  // instead of Quorum: a human of the domain decides
	Classification uint64 `yaml:"classification"`
	// Override lets one human approve a call that a participant has escalated. Otherwise a
	// human stands in for the quorum only after a tie.
	Override bool `yaml:"override"`
}

// Deliberatic makes a call a round with the options "allow" and "deny", whose winner
// two thirds of the participants must confirm.
type Deliberatic struct {
	Participants []string `yaml:"participants"` // by default all who have authority in the domain
	Domain       string   `yaml:"domain"`
	Reviewers    []string `yaml:"reviewers"` // humans who decide when the participants do not
}

// BaseProposal is the part of [Rule.Proposal] that identifies a call. The keys of stored holds are made from it, so
// it must not change. It is never sent, but it is the whole proposal of a call that was opened before clusters
// recorded approvers.
func (r *Rule) BaseProposal(gate, title string, call json.RawMessage) (kind string, body any) {
	ms := r.Timeout.Milliseconds()
	switch {
	case r.Agora != nil:
		// The gate's own veto closes the round of a call that nobody waits for any more.
		vetoers := slices.Compact(slices.Sorted(slices.Values(append([]string{gate}, r.Agora.Vetoers...))))
		return string(agora.KindPropose), agora.ProposeBody{Action: call, Voters: r.Agora.Voters, Domain: r.Agora.Domain, Vetoers: vetoers, Quorum: agora.Count(r.Agora.Approvals), TimeoutMS: ms}
	case r.ACP != nil:
		b := acp.SubmitBody{Type: acp.ProposalType, Domain: r.ACP.Domain, Payload: call, Quorum: r.ACP.Quorum, Classification: r.ACP.Classification, ExpiresInMS: ms}
		if r.ACP.Human {
			b.Quorum, b.EscalatePolicy = 1, r.Name
		}
		return string(acp.KindSubmit), b
	}
	// Under the majority rule silence is overridden, and one participant could approve alone.
	b := deliberatic.OpenBody{
		Title: title, Task: call, Options: []json.RawMessage{canon.MustMarshal(Allow), canon.MustMarshal(Deny)}, Rule: deliberatic.Supermajority,
		Participants: r.Deliberatic.Participants, Domain: r.Deliberatic.Domain, Reviewers: r.Deliberatic.Reviewers,
		Windows: deliberatic.Windows{Collect: ms * 2 / 5, Evidence: ms / 5, Confirm: ms / 5, Review: ms},
	}
	if len(b.Reviewers) > 0 {
		b.OnRejected = deliberatic.EndHuman
	}
	return string(deliberatic.KindOpen), b
}

// Proposal is the kind and the body of the action by which a gate asks for the decision on a call, which is a JSON
// object. The rule has no Then. The cluster counts the approvals, and each participant of a round has one vote.
func (r *Rule) Proposal(gate, title string, call json.RawMessage) (kind string, body any) {
	kind, body = r.BaseProposal(gate, title, call)
	switch b := body.(type) {
	case agora.ProposeBody:
		b.Quorum, b.Approvals = agora.Quorum{}, r.Agora.Approvals
		return kind, b
	case acp.SubmitBody:
		b.HumanOverride = r.ACP.Override
		return kind, b
	case deliberatic.OpenBody:
		b.Influence = deliberatic.OneVote
		return kind, b
	}
	return kind, body
}

// prepareProposal finds now what the cluster would refuse at the first call.
func (r *Rule) prepareProposal() error {
	switch a, d := r.Agora, r.Deliberatic; {
	case a != nil && len(a.Voters) > 0:
		if a.Approvals = cmp.Or(a.Approvals, uint64(len(a.Voters)/2+1)); a.Approvals > uint64(len(a.Voters)) {
			return fmt.Errorf("%d voters cannot give %d approvals", len(a.Voters), a.Approvals)
		}
	case a != nil && a.Approvals == 0 && a.Domain == "":
		return errors.New("agora needs voters or a domain")
	case a != nil && a.Approvals == 0:
		a.Approvals, a.ruled = 1, true
	case r.ACP != nil && r.ACP.Human == (r.ACP.Quorum > 0):
		return errors.New("acp needs either a quorum or human: true")
	case r.ACP != nil && r.ACP.Human && r.ACP.Override:
		return errors.New("override applies to a quorum, and with human: true there is none")
	case d != nil && len(d.Participants) > 0 && len(d.Participants) < deliberatic.DefaultMinimum:
		return fmt.Errorf("a round needs %d participants", deliberatic.DefaultMinimum)
	}
	kind, body := r.BaseProposal("gate", "A call", json.RawMessage("{}"))
	text, err := canon.Marshal(body)
	if err != nil {
		return err
	}
	methods := slices.Concat(agora.New().Methods(), acp.New().Methods(), deliberatic.New().Methods())
	_, err = methods[slices.IndexFunc(methods, func(m machine.Method) bool { return m.Name == kind })].Decode(text)
	return err
}

// Deciders lists the principals whom the rule names.
func (r *Rule) Deciders() []string {
	switch {
	case r.Agora != nil:
		return slices.Concat(r.Agora.Voters, r.Agora.Vetoers)
	case r.Deliberatic != nil:
		return slices.Concat(r.Deliberatic.Participants, r.Deliberatic.Reviewers)
	}
	return nil
}

// String says what the rule does with a call, such as "wait for 2 of ada, ben, cyd (Agora)".
func (r *Rule) String() string {
	among := func(named []string, domain string) string {
		return cmp.Or(strings.Join(named, ", "), "the grant holders in "+domain)
	}
	switch {
	case r.Agora.Ruled():
		return fmt.Sprintf("wait for the approvals that the rule of %s asks for (Agora)", r.Agora.Domain)
	case r.Agora != nil:
		return fmt.Sprintf("wait for %d of %s (Agora)", r.Agora.Approvals, among(r.Agora.Voters, r.Agora.Domain))
	case r.ACP != nil && r.ACP.Human:
		return fmt.Sprintf("wait for a human in %s (ACP)", r.ACP.Domain)
	case r.ACP != nil && r.ACP.Override:
		return fmt.Sprintf("wait for %d responses in %s, or for one human after an escalation (ACP)", r.ACP.Quorum, r.ACP.Domain)
	case r.ACP != nil:
		return fmt.Sprintf("wait for %d responses in %s (ACP)", r.ACP.Quorum, r.ACP.Domain)
	case r.Deliberatic != nil:
		return fmt.Sprintf("wait for two thirds of %s (Deliberatic)", among(r.Deliberatic.Participants, r.Deliberatic.Domain))
	}
	return string(r.Then)
}
