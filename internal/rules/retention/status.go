package retention

import "github.com/deliberd/deliberd/internal/rules/archive"

// StatusParams are the parameters of retention.status.
type StatusParams struct {
	After *uint64 `json:"after,omitempty" doc:"List the 100 erasures after this number. By default the last 100 are listed."`
}

// Status is the result of retention.status.
type Status struct {
	AfterMS   int64           `json:"after_ms" doc:"The age at which ended decisions are archived; 0 if retention is off."`
	Segments  uint64          `json:"segments" doc:"Number of archive files."`
	Decisions uint64          `json:"decisions" doc:"Number of archived decisions."`
	Leaves    uint64          `json:"leaves" doc:"The decision log is archived below this leaf."`
	Erasures  []ErasureStatus `json:"erasures"`
}

// ErasureStatus is an erasure and the nodes that have not completed it.
type ErasureStatus struct {
	archive.Erasure
	Complete bool     `json:"complete"`
	Waiting  []string `json:"waiting" doc:"The members that have not reported that their files are purged."`
}

const listedErasures = 100

func (s *step) status(p StatusParams) (Status, error) {
	st, err := Read(s.Tx)
	if err != nil {
		return Status{}, err
	}
	after := st.Approved - min(st.Approved, listedErasures)
	if p.After != nil {
		after = *p.After
	}
	erasures, err := Erasures(s.Tx, after, after+listedErasures)
	if err != nil {
		return Status{}, err
	}
	out := Status{AfterMS: st.AfterMS, Segments: st.Segments, Decisions: st.Decisions, Leaves: st.Leaves, Erasures: []ErasureStatus{}}
	for _, e := range erasures {
		waiting, err := s.waitingFor(e.Number)
		if err != nil {
			return Status{}, err
		}
		out.Erasures = append(out.Erasures, ErasureStatus{e, len(waiting) == 0, waiting})
	}
	return out, nil
}

func (s *step) waitingFor(erasure uint64) ([]string, error) {
	members, err := s.whole().Members()
	waiting := []string{}
	for i := 0; i < len(members) && err == nil; i++ {
		var at uint64
		if at, err = PurgedAt(s.Tx, members[i]); at < erasure {
			waiting = append(waiting, members[i])
		}
	}
	return waiting, err
}
