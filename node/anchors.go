// An export of a Coalition proves its events in the decision log, so that a verifier need not trust the host's key.

package node

import (
	"context"
	"encoding/json"

	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/leaves"
	"github.com/deliberd/deliberd/proof"
)

// anchorCore is what an export needs of the core.
type anchorCore interface {
	Settle(context.Context) error
	ViewArchived(func(machine.Tx) error) error
}

// anchorProver is what an export needs of package finality.
type anchorProver interface {
	Prove(reader string, index uint64, note string) (*proof.Proof, error)
	Links(from uint64) ([]proof.Leaf, error)
}

// anchorer makes those proofs.
type anchorer struct {
	self     string
	genesis  membership.Genesis
	core     anchorCore
	finality anchorProver
}

// anchors proves a Coalition's events for one export, all under the same signed checkpoint.
// Only the first proof carries the changes of the voters.
func (a *anchorer) anchors(ctx context.Context, id string) (host.Prove, error) {
	if err := a.core.Settle(ctx); err != nil {
		return nil, err
	}
	note := ""
	return func(entry uint64, event host.AcceptedEvent) (json.RawMessage, error) {
		index, text, err := a.acceptedLeaf(id, entry, event)
		if err != nil || text == nil {
			return nil, err
		}
		p, err := a.finality.Prove(a.self, index, note)
		if err != nil {
			return nil, err
		}
		if p.Leaf.Text = text; note == "" { // the leaf is restricted, but says nothing that the event does not
			note, p.Genesis = p.Leaf.Note, nil
			if len(a.genesis.Restores) > 0 {
				p.Genesis = &a.genesis
			}
			p.Links, err = a.finality.Links(0)
		}
		return p.Encode(), err
	}, nil
}

// acceptedLeaf finds the leaf of an event among those of an entry. text is nil if the log has none.
func (a *anchorer) acceptedLeaf(id string, entry uint64, event host.AcceptedEvent) (index uint64, text []byte, err error) {
	err = a.core.ViewArchived(func(tx machine.Tx) error {
		from, err := leaves.OfEntry(tx, entry)
		if err != nil {
			return err
		}
		found := false
		err = fsm.Records(tx, from, func(r fsm.Record) (bool, error) {
			if gap, _ := r.Gap(); r.Type == fsm.ArchivedRecord {
				return false, archive.InSegment(gap.Segment, "the event's leaf")
			}
			var data host.AcceptedEvent
			index, found = r.Index, r.Type == "coalition.accepted" && r.Subject == id && json.Unmarshal(r.Data, &data) == nil && data == event
			return !found && r.Seq == entry, nil
		})
		if err != nil || !found {
			return err
		}
		stored, err := fsm.RecordText(tx, index)
		text = append(text, stored...)
		return err
	})
	if _, missing := archive.Needed(err); missing { // this node lacks the file
		return 0, nil, nil
	}
	return index, text, err
}
