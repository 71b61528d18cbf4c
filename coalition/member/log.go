package member

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/machine"
)

// Export writes the Coalition's log as this member may see it: originals,
// projections, and stubs for the rest. Not every host hands it out (not_served).
func (m *Member) Export(ctx context.Context, out io.Writer) error { return m.export(ctx, "", out) }

// ExportProven is [Member.Export] with a proof for each visible event that a deliberd
// cluster's signed log includes it. Other hosts add none.
func (m *Member) ExportProven(ctx context.Context, out io.Writer) error {
	return m.export(ctx, "proofs=true", out)
}

func (m *Member) export(ctx context.Context, query string, out io.Writer) error {
	res, stop, err := m.door.stream(ctx, "log", query)
	if err != nil {
		return err
	}
	defer stop()
	defer res.Body.Close()
	if _, err = io.Copy(out, res.Body); err != nil {
		return brokeOff(err)
	}
	return nil
}

// CheckLog reads an exported log and checks it whole: the chain from the genesis,
// all signatures, and every receipt that this member kept. It errs with a
// *[coalition.LogError] if the log is not the one that the host signed for: whoever
// had the file may have cut or changed it. Only where signatures of the host
// contradict each other it errs with a *[Breach], whose proof shows them.
func (m *Member) CheckLog(log io.ReadSeeker) (coalition.ExportHead, error) {
	head, err := m.checkLog(log, nil, nil)
	var b *Breach
	if errors.As(err, &b) && (len(b.Proof.Said) == 0 || b.Proof.Check() != nil) {
		err = &coalition.LogError{Reason: coalition.Reason(b.Reason), Seq: b.Seq, Detail: b.Detail}
	}
	return head, err
}

// visitor is told of each line of a log.
type visitor = func(coalition.ExportLine, coalition.Stub) error

// checkLog fills known, which is empty or nil.
func (m *Member) checkLog(log io.ReadSeeker, known *coalition.Known, visit visitor) (coalition.ExportHead, error) {
	var receipts []coalition.Message
	if err := m.book.state(func(j *journal) { receipts = slices.Clone(j.receipts) }); err != nil {
		return coalition.ExportHead{}, m.blame(err)
	}
	head, err := coalition.CheckExport(log, coalition.Check{Host: &m.host, Receipts: receipts, Visit: visit, Known: known})
	if err == nil && (head.CoalitionID != m.seat.Coalition || head.HostCardURL != m.seat.HostCard) {
		err = machine.Refuse(machine.CodeMalformed, "export the log of this Coalition", "the log belongs to Coalition %s", head.CoalitionID)
	}
	var wrong *coalition.LogError
	if !errors.As(err, &wrong) {
		return head, err
	}
	b := &Breach{Reason: Reason(wrong.Reason), Seq: wrong.Seq, Detail: wrong.Detail, Proof: m.prove(log, receipts)}
	for _, r := range receipts {
		if len(b.Proof.Said) == 0 && r.Body().(coalition.Receipt).Seq == wrong.Seq {
			b.Proof = Proof{CoalitionID: m.seat.Coalition, Said: []json.RawMessage{r.Text()}}
		}
	}
	if wrong.Reason == coalition.ReceiptUnreached {
		return head, m.blame(behind{b})
	}
	return head, m.blame(b)
}

// Log reads the Coalition's log as this member may see it, and checks it as
// [Member.CheckLog] does. visit is told of each line with its place in the log; what it
// has been told holds only if Log returns nil.
func (m *Member) Log(ctx context.Context, visit func(coalition.ExportLine, coalition.Stub) error) error {
	return m.readLog(ctx, nil, visit)
}

func (m *Member) readLog(ctx context.Context, known *coalition.Known, visit visitor) error {
	if m.cfg.Storage != nil {
		return m.streamLog(ctx, known, visit)
	}
	f, err := os.CreateTemp(m.cfg.Dir, ".log-*") // made with mode 0600
	if err != nil {
		return err
	}
	defer func() { _ = errors.Join(f.Close(), os.Remove(f.Name())) }() // a copy
	if err := m.Export(ctx, f); err != nil {
		return err
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return err
	}
	_, err = m.checkLog(f, known, visit)
	return err
}

// streamLog checks the log as it arrives. A breach comes with the receipt alone.
func (m *Member) streamLog(ctx context.Context, known *coalition.Known, visit visitor) error {
	res, stop, err := m.door.stream(ctx, "log", "")
	if err != nil {
		return err
	}
	defer stop()
	defer res.Body.Close()
	in := &download{body: res.Body}
	if _, err = m.checkLog(in, known, visit); in.err != nil && in.err != io.EOF {
		return brokeOff(in.err) // no fault of the log's
	}
	return err
}

func brokeOff(err error) error {
	return machine.Refuse(CodeUnreachable, "try again", "the log broke off: %v", err)
}

// download is a log that can be read once. It remembers how it ended.
type download struct {
	body io.Reader
	err  error
}

func (d *download) Read(p []byte) (n int, err error) {
	n, d.err = d.body.Read(p)
	return n, d.err
}

func (*download) Seek(int64, int) (int64, error) { return 0, errors.ErrUnsupported }

// eventOf reads the event of a line that has one.
func eventOf(line coalition.ExportLine, at coalition.Stub) (Event, error) {
	e, err := coalition.Stored(line.Event) // the reader of the export has checked it
	if p, ok := e.Body().(coalition.Projection); ok {
		return Event{ID: p.Source.EventID, Seq: at.Seq, Type: p.Source.Type, From: p.Source.OnBehalfOf, Payload: p.Payload}, err
	}
	accepted, _ := coalition.ParseTime(e.TS) // without one the time is unknown
	return Event{ID: e.EventID, Seq: at.Seq, Type: e.Type, From: e.OnBehalfOf, Payload: e.Payload, at: accepted, scope: e.Scope}, err
}

// prove looks for what the host signed in the log itself and what contradicts the
// receipts. It is empty where there is nothing: the log alone carries no signature.
func (m *Member) prove(log io.ReadSeeker, receipts []coalition.Message) Proof {
	if _, err := log.Seek(0, io.SeekStart); err != nil {
		return Proof{}
	}
	var seen []coalition.Message
	dec := json.NewDecoder(log)
	for {
		var line coalition.ExportLine
		if dec.Decode(&line) != nil {
			break // the end, or where the log is no log any more
		}
		if e, err := coalition.Read(line.Event); err == nil && (e.Type != coalition.TypeProjection || verify(e, m.host) == nil) {
			seen = append(seen, e)
		}
	}
	all := statements{}
	slices.Reverse(seen) // an original counts through what follows it
	for _, e := range append(slices.Clone(receipts), seen...) {
		var b *Breach
		if errors.As(all.hear(e), &b) {
			return b.Proof
		}
	}
	return Proof{}
}
