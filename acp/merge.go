package acp

import (
	"cmp"
	"encoding/json"
	"slices"
)

// ResponseSet is a grow-only set of the responses to one proposal (§18.3), for
// replicas without a cluster. Replicas that have merged the same responses hold
// equal sets, in whatever order and however often they merged. It is immutable,
// the zero value is empty, and its JSON is an array of wire responses.
//
// Responses are not signed: merge only what comes from replicas you trust.
type ResponseSet struct{ all []member } // sorted, without repeats

type member struct {
	Response
	text string // its JSON
}

// NewResponseSet refuses what [DecodeResponse] refuses. Weights are recomputed.
func NewResponseSet(responses ...Response) (ResponseSet, error) {
	all := make([]member, 0, len(responses))
	for _, r := range responses {
		r.SchemaVersion = cmp.Or(r.SchemaVersion, SchemaVersion)
		r.Weight = Weight(r.DomainAuthority, r.Confidence, r.TrustScore)
		r, _, err := readBack(r, DecodeResponse)
		if err != nil {
			return ResponseSet{}, err
		}
		text, err := json.Marshal(r)
		if err != nil {
			return ResponseSet{}, err
		}
		all = append(all, member{r, string(text)})
	}
	return setOf(all), nil
}

func setOf(all []member) ResponseSet {
	slices.SortFunc(all, func(a, b member) int {
		return cmp.Or(cmp.Compare(a.ParticipantID, b.ParticipantID), a.Timestamp.Compare(b.Timestamp.Time), cmp.Compare(a.text, b.text))
	})
	return ResponseSet{slices.CompactFunc(all, func(a, b member) bool { return a.text == b.text })}
}

// Merge is the union: commutative, associative and idempotent.
func (s ResponseSet) Merge(other ResponseSet) ResponseSet {
	return setOf(slices.Concat(s.all, other.all))
}

// Responses lists the response that counts for each participant, by participant:
// the earliest (§15.3). At equal timestamps the lesser JSON text counts, which
// puts a challenge before an endorsement.
func (s ResponseSet) Responses() []Response { return s.list(false) }

// Duplicates lists the further responses of participants who answered more than
// once. They stay in the set and do not count.
func (s ResponseSet) Duplicates() []Response { return s.list(true) }

func (s ResponseSet) list(duplicates bool) []Response {
	out := []Response{}
	for i, m := range s.all {
		if again := i > 0 && s.all[i-1].ParticipantID == m.ParticipantID; again == duplicates {
			m.Reason = copied(m.Reason)
			out = append(out, m.Response)
		}
	}
	return out
}

// MarshalJSON writes equal sets as equal bytes.
func (s ResponseSet) MarshalJSON() ([]byte, error) {
	return json.Marshal(append(s.Responses(), s.Duplicates()...))
}

// UnmarshalJSON reads an array of what [DecodeResponse] reads, in any order.
func (s *ResponseSet) UnmarshalJSON(raw []byte) (err error) {
	var items []json.RawMessage
	if json.Unmarshal(raw, &items) != nil {
		return invalidObject("a set of responses is an array")
	}
	responses := make([]Response, len(items))
	for i, item := range items {
		if responses[i], err = DecodeResponse(item); err != nil {
			return err
		}
	}
	set, err := NewResponseSet(responses...)
	if err == nil {
		*s = set
	}
	return err
}

// Responses is all that the workspace has taken or merged for a proposal, to be
// sent to other replicas. Refusal: not_found.
func (w *Workspace) Responses(proposalID string) (ResponseSet, error) {
	e := w.entries[proposalID]
	if e == nil {
		return ResponseSet{}, notFound(proposalID)
	}
	own, err := NewResponseSet(e.proposal.Responses...)
	return own.Merge(e.merged), err
}

// Merge takes another replica's responses to a proposal, counts them together
// with its own, and only then looks at the quorum. The author's responses and
// those stamped after the deadline do not count.
//
// A resolution never changes: once there is one, only the set grows. Replicas that
// resolve on different subsets can disagree, so act on the decisions of one (§15.4).
// Refusals: not_found, out_of_range, invalid_time, invalid_object.
func (w *Workspace) Merge(proposalID string, other ResponseSet, now Time) error {
	e, err := w.find(proposalID, now)
	if err != nil {
		return err
	}
	all, err := w.Responses(proposalID)
	if err != nil {
		return err
	}
	all = all.Merge(other)
	if e.state.Status == Pending {
		if err := w.recount(e, all.Responses(), now); err != nil {
			return err
		}
	}
	e.merged = all
	return nil
}

// recount replaces the responses of a pending proposal.
func (w *Workspace) recount(e *entry, responses []Response, now Time) error {
	p, state := e.proposal, e.state
	p.Responses = slices.DeleteFunc(responses, func(r Response) bool { return r.ParticipantID == p.Author || state.pastDeadline(r.Timestamp) })
	var err error
	if p, state.Tally, err = p.reweighed(w.Weigher); err != nil {
		return err
	}
	_, size, err := readBack(p, DecodeProposal)
	if size > maxSize {
		return tooLong()
	}
	if err != nil {
		return err
	}
	if state.Quorum = bind(state.Quorum, p); state.review(now) {
		if err := w.decide(e, state, "", ""); err != nil {
			return err
		}
	}
	e.proposal, e.state, e.size = p, state, size
	return nil
}
