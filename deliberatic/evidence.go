package deliberatic

import (
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/semantics"
)

// Evidence is one typed item (§2.3). Only items with a value weigh: measurements
// such as {"type": "resource", "tokens": 1200} are on record for readers.
type Evidence struct {
	Type       string   `json:"type" enum:"performance,resource,schema,latency,historical,external"`
	Value      *float64 `json:"value,omitempty" minimum:"0" maximum:"1" doc:"Value normalized to the range 0 to 1. An item without a value is recorded but has no weight."`
	Confidence *float64 `json:"confidence,omitempty" minimum:"0" maximum:"1" doc:"Width of the confidence interval, 0 (certain) to 1 (unknown): larger means weaker. 1 by default."`
	SampleSize int64    `json:"sample_size,omitempty" minimum:"1"`
	N          int64    `json:"n,omitempty" minimum:"1" doc:"Alias of sample_size."`
	Tokens     *float64 `json:"tokens,omitempty" minimum:"0" doc:"A measurement that is recorded but does not affect the weight."`
	LatencyMS  *float64 `json:"latency_ms,omitempty" minimum:"0" doc:"A measurement that is recorded but does not affect the weight."`
	Output     string   `json:"output,omitempty" maxBytes:"512" doc:"Name or URI of the schema that the output conforms to. Does not affect the weight."`
	Source     string   `json:"source,omitempty" maxBytes:"512" doc:"URI of the evidence's source."`
	Timestamp  string   `json:"timestamp,omitempty" is:"date-time" doc:"Time of the observation, such as 2026-01-15T00:00:00Z; must not be in the future."`

	Quote    string `json:"quote,omitempty" since:"5" minLength:"1" maxBytes:"2048" doc:"Exact text from one of the round's documents, in an item of the type external. The round's checker looks for it."`
	Document string `json:"document,omitempty" since:"5" maxLength:"256" doc:"Name of the quoted document; needed if the round has several."`

	_ struct{} `atMostOne:"sample_size,n" atLeastOne:"value,tokens,latency_ms,output,source,quote" atLeastOneSince:"source=5,quote=5"`
}

// maxAhead is how far a clock that stamps evidence may be ahead of the cluster's,
// in milliseconds: as far as one that makes ids.
const maxAhead = 120_000

// observed refuses evidence from the future.
func (s *step) observed(items []Evidence) error {
	for i, e := range items {
		at, err := time.Parse(time.RFC3339Nano, e.Timestamp)
		if err == nil && at.UnixMilli() > int64(s.Now)+maxAhead {
			return machine.Refuse(machine.CodeOutOfRange, "say when it was observed, or leave the timestamp out",
				"evidence[%d] is from the future: %s, and it is %s", i, e.Timestamp, time.UnixMilli(int64(s.Now)).UTC().Format(time.RFC3339))
		}
	}
	return nil
}

// weigh is the weight w of an argument with this evidence in a round.
func (r *Round) weigh(all []Evidence) (float64, error) {
	var items []semantics.Evidence
	for _, e := range all {
		if e.Value != nil {
			items = append(items, semantics.Evidence{Value: *e.Value, Confidence: or(e.Confidence, 1)})
		}
	}
	return semantics.Weight(items, semantics.WeightRule(r.WeightMethod), r.EmptyWeight)
}

// weighing counts the items that weigh on their author's word.
func (r *Round) weighing(all []Evidence) (n int) {
	if r.Method == Merit {
		return 0
	}
	for _, e := range all {
		if e.Value != nil {
			n++
		}
	}
	return n
}

// EvidenceTypes are the types of §2.3.
var EvidenceTypes = []string{"performance", "resource", "schema", "latency", "historical", "external"}

// evidenceBytes is what items count for in a participant's share.
func evidenceBytes(items []Evidence) int {
	n := 0
	for _, e := range items {
		n += 160 + len(e.Source) + len(e.Output) + len(e.Quote) + len(e.Document)
	}
	return n
}

// EvidenceBody adds evidence to an argument of one's own.
type EvidenceBody struct {
	Round    string     `json:"round" is:"ulid" doc:"The round's id."`
	Argument string     `json:"argument" is:"ulid" doc:"Id of an argument of one's own."`
	Evidence []Evidence `json:"evidence" minItems:"1" maxItems:"64"`
	Final    bool       `json:"final,omitempty" doc:"Also declare that you have nothing more to add in this phase."`
}

// addEvidence takes evidence while collecting and in the conflict path's
// window; later the round is frozen.
func (s *step) addEvidence(body EvidenceBody) (Answer, error) {
	if err := s.enter(body.Round, PhaseCollecting, PhasePrepare); err != nil {
		return Answer{}, err
	}
	items := body.Evidence
	if err := s.observed(items); err != nil {
		return Answer{}, err
	}
	arg, err := s.ownArgument(body.Argument)
	if err != nil {
		return Answer{}, err
	}
	if len(arg.Evidence)+len(items) > MaxEvidence {
		return Answer{}, tooMany("items of evidence in one argument", MaxEvidence)
	}
	if err := s.afford(s.Actor, items); err != nil {
		return Answer{}, err
	}
	earlier := arg.Evidence
	arg.Evidence = append(arg.Evidence, items...)
	s.state.Evidence += s.round.weighing(items)
	if err := s.amend(arg); err != nil {
		return Answer{}, err
	}
	if s.state.Phase == PhasePrepare {
		before := s.state.Outcome.Winner
		if err := s.evaluate(); err != nil {
			return Answer{}, err
		}
		if err := s.keepsWinner(before); err != nil {
			return Answer{}, err
		}
		if s.round.weighing(items) > 0 {
			if err := s.markStale(s.Actor, before); err != nil {
				return Answer{}, err
			}
		}
	}
	s.emit("deliberatic.evidence_added", EvidenceAdded{Round: s.round.ID, Argument: arg.ID, Agent: s.Actor, Items: len(items), Outcome: s.brief()})
	if err := s.acted(s.Actor, body.Final); err != nil {
		return Answer{}, err
	}
	out, err := s.answer(arg.ID)
	if err != nil {
		return Answer{}, err
	}
	return s.tellLowered(out, earlier)
}

// afford counts evidence against its author's shares. In the conflict path's
// window every addition recomputes semantics (§3.1), which takes time inside
// Apply: their number is bounded too.
func (s *step) afford(actor string, items []Evidence) error {
	m, err := s.member(s.round.ID, actor)
	if err != nil {
		return err
	}
	if err := s.admitQuotations(m, items); err != nil {
		return err
	}
	if err := s.grow(m, evidenceBytes(items)); err != nil {
		return err
	}
	if s.state.Phase == PhasePrepare {
		if share := s.round.Share(MaxLateEvidence); m.Late >= share {
			return tooMany("evidence actions of one participant in the conflict path's window", share)
		}
		m.Late++
	}
	return s.saveMember(m)
}

// EvidenceAdded is the data of deliberatic.evidence_added. Outcome is what
// semantics makes of it in the conflict path's window; absent while collecting.
type EvidenceAdded struct {
	Round    string        `json:"round"`
	Argument string        `json:"argument"`
	Agent    string        `json:"agent"`
	Items    int           `json:"items"`
	Outcome  *OutcomeBrief `json:"outcome,omitempty"`
}
