package member

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/coalition"
)

// entry is one line of a journal: something sent, its answer, or how far the
// events were handled.
type entry struct {
	Sent    json.RawMessage `json:"sent,omitempty"` // an envelope that goes out next
	For     string          `json:"for,omitempty"`  // event id of the envelope that is answered
	Receipt json.RawMessage `json:"receipt,omitempty"`
	Event   json.RawMessage `json:"event,omitempty"` // comes with the receipt where the sender may see it
	Refused coalition.Code  `json:"refused,omitempty"`
	Seen    uint64          `json:"seen,omitempty"` // the events up to this place were handled
}

// journal is what a member did and was told. Several processes may use one: each
// line is written at once, and read by the others when they look.
type journal struct {
	mu   sync.Mutex
	file appendFile
	read int64 // bytes understood so far

	waiting  []coalition.Message // sent, not answered
	accepted map[string]accepted // by event id
	places   map[uint64]string   // their ids by seq
	left     bool                // the member has left: the host shows it nothing more
	receipts []coalition.Message
	signed   statements
	seen     uint64
	breach   error // the host has contradicted itself: nothing it says counts any more
}

// accepted is what a member knows of an event of its own.
type accepted struct {
	typ     coalition.Type
	seq     uint64
	shown   bool              // the host let the sender see it
	payload [sha256.Size]byte // as sent; of an original only
	whole   bool              // it was shown as the original
}

func openJournal(cfg Config) (*journal, error) {
	file, err := cfg.openJournalFile()
	if err != nil {
		return nil, err
	}
	j := &journal{file: file, accepted: map[string]accepted{}, places: map[uint64]string{}, signed: statements{}}
	if err := j.look(); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return j, nil
}

// write adds a line. What must not be lost is on disk when it returns.
func (j *journal) write(e entry) error {
	text, err := json.Marshal(e)
	if err != nil {
		return err
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	// The newline before it ends a line that a crash has cut.
	if _, err := j.file.Write(slices.Concat([]byte("\n"), text, []byte("\n"))); err != nil {
		return err
	}
	if e.Seen == 0 {
		if err := j.file.Sync(); err != nil {
			return err
		}
	}
	return errors.Join(j.look(), j.breach)
}

// look reads what was added since the last time.
func (j *journal) look() error {
	text, err := io.ReadAll(io.NewSectionReader(j.file, j.read, 1<<62))
	if err != nil {
		return err
	}
	for {
		line, rest, whole := bytes.Cut(text, []byte("\n"))
		if !whole {
			return nil // somebody is writing it
		}
		j.read += int64(len(line)) + 1
		text = rest
		var e entry
		if json.Unmarshal(line, &e) != nil {
			continue // empty, or cut by a crash: nothing was sent or told that it would hold
		}
		if err := j.learn(e); err != nil {
			return err
		}
	}
}

// learn takes in one line.
func (j *journal) learn(e entry) error {
	j.seen = max(j.seen, e.Seen)
	if e.Sent != nil {
		m, err := coalition.Read(e.Sent)
		if err == nil {
			j.waiting = append(j.waiting, m)
		}
		return err
	}
	at := slices.IndexFunc(j.waiting, func(m coalition.Message) bool { return m.EventID == e.For })
	if at < 0 {
		return nil // answered before: the same envelope went out twice
	}
	sent := j.waiting[at]
	j.waiting = slices.Delete(j.waiting, at, at+1)
	if e.Receipt == nil {
		return nil
	}
	receipt, err := coalition.Read(e.Receipt)
	if err != nil {
		return err
	}
	known := accepted{typ: sent.Type, seq: receipt.Body().(coalition.Receipt).Seq, shown: e.Event != nil, payload: sha256.Sum256(sent.Payload)}
	j.receipts = append(j.receipts, receipt)
	j.hear(receipt)
	if e.Event != nil {
		event, err := coalition.Read(e.Event)
		if err != nil {
			return err
		}
		known.whole = event.Type != coalition.TypeProjection
		j.hear(event)
	}
	j.accepted[sent.EventID] = known
	j.places[known.seq] = sent.EventID
	j.left = j.left || sent.Type == coalition.TypeLeave
	return nil
}

func (j *journal) hear(m coalition.Message) {
	if err := j.signed.hear(m); err != nil && j.breach == nil {
		j.breach = err
	}
}

// state calls f with what the journal holds now. It errs with a *Breach once the
// host has contradicted itself.
func (j *journal) state(f func(*journal)) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	err := j.look()
	f(j)
	return errors.Join(err, j.breach)
}
