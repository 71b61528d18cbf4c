package hosting

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"io"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine"
)

// FormerCoalition is the archived or erased Coalition of a member's token; otherwise "".
func (s *Service) FormerCoalition(token string) (id string, err error) {
	err = s.cfg.Read(func(r host.Reader) error {
		id, err = r.FormerCoalition(hashOf(token))
		return err
	})
	return id, err
}

// ExportStubs writes the log of an archived or erased Coalition. If proven is set, its last
// stub has a proof from the cluster's signed log.
func (s *Service) ExportStubs(ctx context.Context, id string, proven bool, out io.Writer) error {
	if err := s.cfg.CatchUp(ctx); err != nil {
		return err
	}
	var head *coalition.ExportHead
	err := s.cfg.Read(func(r host.Reader) (err error) {
		if head, err = r.StubsHead(id); err == nil && head == nil {
			err = machine.Refuse(machine.CodeNotFound, "check the id; members export a log that the state still has", "no Coalition %.64q is archived or erased", id)
		}
		return err
	})
	var prove host.Prove
	if err == nil && proven && s.cfg.Anchors != nil {
		prove, err = s.cfg.Anchors(ctx, id)
	}
	if err != nil {
		return err
	}
	text := bufio.NewWriterSize(out, exportSize)
	lines := json.NewEncoder(text)
	err = lines.Encode(head)
	for last := (coalition.Stub{Hash: head.Hash()}); err == nil && last.Seq < head.Size; {
		var part []coalition.ExportLine
		err = s.cfg.Read(func(r host.Reader) (err error) {
			part, err = r.Stubs(id, last)
			return errors.Join(err, ctx.Err())
		})
		for i := 0; i < len(part) && err == nil; i++ {
			if last = *part[i].Stub; prove != nil && last.Seq == head.Size {
				part[i].Proof, err = prove(part[i].Anchor, host.AcceptedEvent{Seq: last.Seq, Hash: last.Hash})
			}
			err = errors.Join(err, lines.Encode(part[i]))
		}
	}
	if err != nil {
		return err
	}
	return text.Flush()
}
