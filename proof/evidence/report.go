package evidence

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
)

// Report is what an export has shown.
type Report struct {
	SHA256       string              `json:"sha256"`  // of the export
	Cluster      string              `json:"cluster"` // genesis hash
	Name         string              `json:"name"`    // of the cluster
	Round        deliberatic.Round   `json:"round"`
	Verdict      deliberatic.Verdict `json:"verdict"`
	Participants []Participant       `json:"participants"` // ascending by agent
	Actions      int                 `json:"actions"`      // signed ones that it rests on
	Leaf         uint64              `json:"leaf"`         // of the decision, in the decision log
	Seq          uint64              `json:"seq"`          // its entry
	Size         uint64              `json:"size"`         // of the log that was signed
	Root         pbft.Digest         `json:"root"`
	Attested     Quorum              `json:"attested"`
	Certificate  *Quorum             `json:"certificate,omitempty"` // of a contested round
	Faults       int                 `json:"tolerated"`             // voters that could have lied without harm, in the weakest epoch on the way
	Recoveries   []proof.Recovery    `json:"recoveries,omitempty"`  // accepted on the way

	Restores []membership.Restore `json:"restores,omitempty"` // the backups that the cluster was continued from

	Outcomes   []deliberatic.Learned `json:"outcomes,omitempty"`   // reported before the export, in order
	Vindicated []string              `json:"vindicated,omitempty"` // dissenters whom they proved right, ascending

	Evidence []Item `json:"evidence,omitempty"` // of a merit round

	Erased []Erased `json:"erased,omitempty"` // before the export

	Account      *deliberatic.Account       `json:"-"` // all that the chain tells
	Constitution *constitution.Constitution `json:"-"` // that governed the round; nil without one
	Signed       []sign.Action              `json:"-"` // in the order of [deliberatic.Account.Trace]
}

// Quorum is who of an epoch's voters signed.
type Quorum struct {
	Epoch   uint64   `json:"epoch"`
	Signers []string `json:"signers"` // node ids, ascending
	Voters  int      `json:"voters"`
}

// Participant is somebody's part in the round, as he signed it.
type Participant struct {
	Agent      string          `json:"agent"`
	Position   string          `json:"position,omitempty"`
	Answer     json.RawMessage `json:"answer,omitempty"`
	SigmaNano  *int64          `json:"sigma_nano,omitempty"` // strength of the position, in 1e-9
	Challenges int             `json:"challenges,omitempty"`
	Supports   int             `json:"supports,omitempty"`
	Withdrew   int             `json:"withdrew,omitempty"` // arguments that he took back, counted nowhere else
	Vote       string          `json:"vote,omitempty"`     // his last word on the leading position, which a reviewer may pass over
	Ahead      bool            `json:"ahead,omitempty"`    // he gave it before the winner was known
	Moderated  bool            `json:"moderated,omitempty"`
}

// What a vote says.
const (
	Confirmed = "confirmed"
	Rejected  = "rejected"
)

// CarriedBy says in words what made the verdict, with the reviewer's reason if there is one.
func (r *Report) CarriedBy() string {
	v := &r.Verdict
	count := ""
	if v.Count != nil {
		count = fmt.Sprintf("%d of %d participants confirmed %s, %d rejected it",
			v.Count.Accepts, v.Count.Participants, r.votedOn(), v.Count.Rejects)
	}
	switch {
	case v.Reviewer != "":
		return "the review of " + v.Reviewer + "; before, " + count + r.reviewReason()
	case v.Path == deliberatic.PathConflict && r.Certificate != nil:
		return "the voters' certificate, since it was contested (" + string(v.Why) + "); " + count
	}
	return count
}

// votedOn names what the votes were about. That is the leading position, which need not have won.
func (r *Report) votedOn() string {
	v := &r.Verdict
	if len(v.Strengths) == 0 || v.Strengths[0].Position == v.Winner {
		return "it"
	}
	const maxQuoted = 60
	for _, p := range r.Participants {
		if p.Position == v.Strengths[0].Position && len(p.Answer) <= maxQuoted {
			return fmt.Sprintf("the leading answer (%s by %s)", p.Answer, p.Agent)
		}
	}
	return "the leading answer (by " + v.Strengths[0].Author + ")"
}

// reviewReason reads the reviewer's signed action, since the chain lacks the reason.
func (r *Report) reviewReason() string {
	for _, a := range r.Signed {
		var body deliberatic.ReviewBody
		if a.Kind == string(deliberatic.KindReview) && json.Unmarshal(a.Body, &body) == nil && body.Reason != "" {
			return ucd.Sprintf("; the reviewer's reason: %q", body.Reason)
		}
	}
	return ""
}

// tell adds what the chain says.
func (r *Report) tell(a *deliberatic.Account) {
	r.Round, r.Verdict, r.Account = a.Round, a.Verdict, a
	r.Evidence = Items(&a.Round, a.Arguments...)
	at := map[string]int{}
	for i, id := range a.Round.IDs() {
		at[id] = i
		r.Participants = append(r.Participants, Participant{Agent: id, Moderated: id == a.Vote.ClosedBy})
	}
	for _, arg := range a.Arguments {
		p := &r.Participants[at[arg.Author]]
		switch {
		case arg.Withdrawn != 0:
			p.Withdrew++
		case arg.Kind == deliberatic.PositionKind:
			p.Position, p.Answer = arg.ID, arg.Answer
		case arg.Kind == deliberatic.ChallengeKind:
			p.Challenges++
		default:
			p.Supports++
		}
	}
	for _, s := range a.Verdict.Strengths {
		r.Participants[at[s.Author]].SigmaNano = &s.SigmaNano
	}
	for _, v := range a.Vote.Votes {
		if v.Winner != a.Graded.Winner {
			continue // of a position that led before
		}
		p := &r.Participants[at[v.Agent]]
		p.Vote, p.Ahead = Rejected, v.Standing
		if v.Accept {
			p.Vote = Confirmed
		}
	}
}

// Erased says that a principal's names were erased. In place of the event that named it, the
// export has one that repeats only which key it was given.
type Erased struct {
	Principal string        `json:"principal"`
	Erasure   uint64        `json:"erasure"`
	At        machine.Stamp `json:"at_ms"`
}

func (r *Report) noteErased(e Erased) {
	if !slices.ContainsFunc(r.Erased, func(o Erased) bool { return o.Principal == e.Principal }) {
		r.Erased = append(r.Erased, e)
	}
}
