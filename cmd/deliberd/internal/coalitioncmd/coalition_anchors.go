package coalitioncmd

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// anchored says how much of a Coalition's log the cluster's voters have signed.
type anchored struct {
	Cluster string `json:"cluster"`
	Events  int    `json:"events"`          // all that the viewer may see
	Stubs   int    `json:"stubs,omitempty"` // the last one, if the Coalition is archived or erased
	Faults  int    `json:"faults"`
}

func (s *anchored) String() string {
	if s == nil {
		return ""
	}
	text := fmt.Sprintf("all %d visible events, in cluster %s", s.Events, s.Cluster)
	if s.Events == 0 {
		text = "the hash of the last entry, in cluster " + s.Cluster
	}
	if s.Faults == 0 {
		text += ", which had fewer than four voters on the way"
	}
	return text
}

// checkAnchors follows each visible event of an export into the cluster's signed log.
// Without a genesis file it does nothing.
func (a *app) checkAnchors(log io.ReadSeeker, id, genesisFile string) (*anchored, error) {
	if genesisFile == "" {
		return nil, nil
	}
	voters, err := a.ReadVoters(genesisFile)
	if err != nil {
		return nil, err
	}
	trust := voters.Verifier
	if _, err := log.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}
	out, lastProven := &anchored{Cluster: voters.Genesis.Hash()}, false
	_, err = coalition.CheckExport(log, coalition.Check{Visit: func(line coalition.ExportLine, at coalition.Stub) error {
		switch lastProven = line.Proof != nil; {
		case line.Event != nil:
			out.Events++
		case lastProven:
			out.Stubs++
		default:
			return nil // the next visible event covers its hash
		}
		return checkAnchor(trust, id, line, at)
	}})
	if err == nil && out.Events == 0 && !lastProven {
		err = notAnchored("the export shows no event, and its last stub has no proof")
	}
	out.Faults = trust.Faults()
	return out, err
}

func notAnchored(format string, args ...any) error {
	return machine.Refuse("not_anchored", "export the log again, if possible at another node: deliberd coalition export --proofs --out FILE", format, args...)
}

func checkAnchor(trust *proof.Trust, id string, line coalition.ExportLine, at coalition.Stub) error {
	if line.Proof == nil {
		return notAnchored("entry %d has no proof", at.Seq)
	}
	p, err := proof.Parse(line.Proof)
	if err != nil {
		return err
	}
	checked, err := trust.Check(p)
	if err != nil {
		return err
	}
	var data host.AcceptedEvent
	if r := checked.Record; r == nil || r.Type != "coalition.accepted" || r.Subject != id || r.Seq != line.Anchor ||
		json.Unmarshal(r.Data, &data) != nil || data != (host.AcceptedEvent{Seq: at.Seq, Hash: at.Hash}) {
		return notAnchored("the proof of entry %d is for something else: the voters have not signed this event", at.Seq)
	}
	return nil
}
