package node

import (
	"context"
	"encoding/json"

	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/leaves"
)

// anchors proves a Coalition's events for one export, all under the same signed checkpoint.
// Only the first proof carries the changes of the voters.
func (n *Node) anchors(ctx context.Context, id string) (host.Prove, error) {
	if err := n.settle(ctx); err != nil {
		return nil, err
	}
	note := ""
	return func(entry uint64, event host.AcceptedEvent) (json.RawMessage, error) {
		index, text, err := n.acceptedLeaf(id, entry, event)
		if err != nil || text == nil {
			return nil, err
		}
		p, err := n.finality.Prove(n.keys.ID(), index, note)
		if err != nil {
			return nil, err
		}
		if p.Leaf.Text = text; note == "" { // the leaf is restricted, but says nothing that the event does not
			note, p.Genesis = p.Leaf.Note, n.restoredGenesis()
			p.Links, err = n.finality.Links(0)
		}
		return p.Encode(), err
	}, nil
}

// acceptedLeaf finds the leaf of an event among those of an entry. text is nil if the log has none.
func (n *Node) acceptedLeaf(id string, entry uint64, event host.AcceptedEvent) (index uint64, text []byte, err error) {
	err = n.archives.view(func(tx machine.Tx) error {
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
