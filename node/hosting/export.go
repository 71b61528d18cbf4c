package hosting

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine"
)

var _ a2a.Exporter = (*Service)(nil)

// exportSize is about how many bytes of a log are read at a time. A slow reader
// must not keep the store from using its pages again.
const exportSize = 64 << 10

// Export implements a2a.Exporter: the log up to where it stands now.
func (s *Service) Export(ctx context.Context, viewer a2a.Caller, out io.Writer) error {
	return s.ExportAfter(ctx, viewer, 0, out)
}

// ExportAfter is [Service.Export] without the first entries. It leaves none out for
// somebody who is no member now, to whom they look different than before.
func (s *Service) ExportAfter(ctx context.Context, viewer a2a.Caller, after uint64, out io.Writer) error {
	return s.export(ctx, viewer, after, false, out)
}

// ExportProven is [Service.ExportAfter] with a proof for each visible event that the cluster's signed log includes it.
func (s *Service) ExportProven(ctx context.Context, viewer a2a.Caller, after uint64, out io.Writer) error {
	return s.export(ctx, viewer, after, s.cfg.Anchors != nil, out)
}

// exportStart is the head of the log to export, and how many entries are left out.
func (s *Service) exportStart(ctx context.Context, viewer a2a.Caller, after uint64) (*host.Head, uint64, error) {
	if err := s.cfg.CatchUp(ctx); err != nil {
		return nil, 0, err
	}
	var head *host.Head
	err := s.cfg.Read(func(r host.Reader) (err error) {
		if head, err = r.Head(viewer.CoalitionID); err != nil || head == nil || after == 0 {
			return err
		}
		view, err := r.View(viewer.CoalitionID)
		if err != nil {
			return err
		}
		member, err := view.Member(viewer.Participant)
		if member == nil || after > head.Size {
			after = 0
		}
		return err
	})
	if err == nil {
		err = s.cfg.Settled(ctx)
	}
	return head, after, err
}

func (s *Service) export(ctx context.Context, viewer a2a.Caller, after uint64, proven bool, out io.Writer) error {
	head, after, err := s.exportStart(ctx, viewer, after)
	var prove host.Prove
	if err == nil && proven {
		prove, err = s.cfg.Anchors(ctx, viewer.CoalitionID)
	}
	if err != nil {
		return err
	}
	voice, err := s.voice(head)
	if err != nil {
		return err
	}
	key, err := s.key(head.HostKey)
	if err != nil {
		return err
	}
	var text bytes.Buffer
	lines := json.NewEncoder(&text)
	lines.SetEscapeHTML(false)
	err = lines.Encode(coalition.ExportHead{Genesis: head.Genesis, HostKey: key.Public().JWK(), Viewer: viewer.Participant, Size: head.Size, After: after})
	for written := after; err == nil && written < head.Size; {
		var part []coalition.ExportLine
		part, err = s.exportPart(viewer, voice, written, head.Size)
		for i := 0; i < len(part) && err == nil; i++ {
			if written++; prove != nil && part[i].Event != nil {
				part[i].Proof, err = prove(part[i].Anchor, acceptedOf(part[i].Event))
			}
			err = errors.Join(err, lines.Encode(part[i]))
		}
		if _, gone := text.WriteTo(out); err == nil {
			err = errors.Join(gone, ctx.Err())
		}
	}
	if err == nil { // the head, if no entry follows
		_, err = text.WriteTo(out)
	}
	return err
}

// exportPart reads about exportSize bytes of lines behind a place, up to another.
func (s *Service) exportPart(viewer a2a.Caller, voice host.Voice, after, end uint64) (part []coalition.ExportLine, err error) {
	size := 0
	err = s.cfg.Read(func(r host.Reader) error {
		return r.ExportLines(viewer.CoalitionID, viewer.Participant, after, voice, nil, func(line coalition.ExportLine) (bool, error) {
			part, size = append(part, line), size+len(line.Event)+200 // about the size of a stub
			return after+uint64(len(part)) < end && size < exportSize, nil
		})
	})
	if err == nil && len(part) == 0 {
		err = machine.Refuse(machine.CodeNotFound, "ask again for its stubs", "the Coalition was archived or erased meanwhile")
	}
	return part, err
}

// acceptedOf is what the decision log holds of an event, or of the source of a projection.
func acceptedOf(text []byte) host.AcceptedEvent {
	m, _ := coalition.Stored(text) // this node has just written it
	if p, ok := m.Body().(coalition.Projection); ok {
		return host.AcceptedEvent{Seq: p.Source.Seq, Hash: p.Source.Hash}
	}
	return host.AcceptedEvent{Seq: m.Seq, Hash: m.Hash()}
}
