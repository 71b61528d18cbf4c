package bounce

import (
	"errors"
	"fmt"

	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// Keys of the machine. Texts are stored as they are: JSON could make them six times as long.
const (
	keyHeader     = "h/" // RUN: header
	keyRun        = "r/" // RUN: the Run without its documents
	keyConforming = "c/" // RUN: Run.Conforming
	keyDisputed   = "d/" // RUN: Run.Disputed
	keyEntry      = "e/" // RUN CALL: the Entry without its action
	keyAction     = "a/" // RUN CALL: the action as it was signed
	keyParty      = "p/" // PARTY NUL RUN
	keyAsked      = "q/" // AGENT NUL DEADLINE(8) RUN: whose turn it is
	deadlines     = machine.Schedule("x/")
	nul           = "\x00"
)

// Estimates for machine.Work: bytes that are judged, or hashed and stored, in a microsecond.
const (
	judgedPerMicro = 4
	storedPerMicro = 100
)

// header is the small part of a run, which lists, asks and access checks read.
type header struct {
	Status
	TurnMS int64  `json:"turn_ms"`
	Seq    uint64 `json:"seq"` // of the log entry that changed it last
}

// turnKeys are the index entries of the current turn.
func (h *header) turnKeys() [][]byte {
	if h.Turn == nil {
		return nil
	}
	return [][]byte{deadlines.Key(h.Deadline, h.Run), machine.Schedule(keyAsked+h.Turn.Agent+nul).Key(h.Deadline, h.Run)}
}

func entryID(run string, call int) string { return fmt.Sprintf("%s%03d", run, call) }

// mustLoad reads a record to which another key refers.
func mustLoad[T any](tx machine.Tx, key string) (*T, error) {
	v, err := machine.Load[T](tx, key)
	if err == nil && v == nil {
		err = ucd.Errorf("bounce: local state is corrupt: key %q is missing", key)
	}
	return v, err
}

// readable refuses with not_found, also where the run is private to others.
func (s *step) readable(id string) (*header, error) {
	h, err := machine.Load[header](s.Tx, keyHeader+id)
	if err == nil && h == nil {
		return nil, archive.Missing(s.Tx, id, noRun(id))
	}
	if err == nil && !h.readableBy(s.Actor) {
		return nil, noRun(id)
	}
	return h, err
}

func noRun(id string) error {
	return machine.Refuse(machine.CodeNotFound, "bounce.list shows your runs", "there is no run %s that you may read", id)
}

func (s *step) text(key string) (string, error) {
	text, err := s.Get([]byte(key))
	return string(text), err
}

func (s *step) loadRun(id string) (*Run, error) {
	run, err := mustLoad[Run](s.Tx, keyRun+id)
	if err == nil {
		run.Conforming, err = s.text(keyConforming + id)
	}
	if err == nil {
		run.Disputed, err = s.text(keyDisputed + id)
	}
	return run, err
}

// appendEntry adds the action being applied to a run's history, and saves the run.
func (s *step) appendEntry(h *header, run *Run, result *Result) error {
	id := entryID(h.Run, run.Calls)
	h.Previous = hexSHA256(s.Signed)
	return errors.Join(s.Put([]byte(keyAction+id), s.Signed), machine.Save(s.Tx, keyEntry+id, Entry{At: s.Now, Result: result}), s.save(h, run))
}

// save stores a run that has moved on, and brings its header and the indexes up to date.
func (s *step) save(h *header, run *Run) (err error) {
	s.Work.Spend(100 + (len(run.Conforming)+len(run.Disputed))/storedPerMicro)
	for _, key := range h.turnKeys() {
		err = errors.Join(err, s.Delete(key))
	}
	h.Calls, h.Outcome, h.Reason, h.DocumentSHA256 = run.Calls, run.Outcome, run.Reason, hexSHA256([]byte(run.Final()))
	h.Seq, h.Turn, h.Deadline = s.Seq, nil, 0
	if turn, ok := run.Turn(); ok {
		h.Turn, h.Deadline = &turn, s.Now+machine.Stamp(h.TurnMS)
	}
	for _, key := range h.turnKeys() {
		err = errors.Join(err, s.Put(key, []byte{1}))
	}
	rest := *run
	rest.Conforming, rest.Disputed, rest.Report = "", "", nil // the last action has the report
	return errors.Join(err,
		s.Put([]byte(keyConforming+h.Run), []byte(run.Conforming)),
		s.Put([]byte(keyDisputed+h.Run), []byte(run.Disputed)),
		machine.Save(s.Tx, keyRun+h.Run, rest),
		machine.Save(s.Tx, keyHeader+h.Run, h))
}

// CountPending is how many runs have not ended, up to most. tx is the machine's.
func CountPending(tx machine.Tx, most int) (int, error) {
	return machine.Count(tx, string(deadlines), most)
}
