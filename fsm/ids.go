package fsm

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// Answer is what one action of an entry got.
type Answer struct {
	ActionID string           `json:"action_id"`
	Seq      uint64           `json:"seq"`
	Stamp    machine.Stamp    `json:"stamp_ms"`
	Result   json.RawMessage  `json:"result,omitempty"`
	Refusal  *machine.Refusal `json:"refusal,omitempty"`
	Repeated bool             `json:"repeated,omitempty"` // the first answer, given again
}

// Kept is the first answer as the state holds it: codes and values, never
// texts, so that a build with better sentences computes the same state.
type Kept struct {
	Code   string          `json:"code,omitempty"`
	Data   map[string]any  `json:"data,omitempty"`
	Hash   []byte          `json:"hash"` // of the action, see [sign.Verified.Hash]
	Result json.RawMessage `json:"result,omitempty"`
	Seq    uint64          `json:"seq"`
	Stamp  machine.Stamp   `json:"stamp"`
}

func idKey(id, actor string) []byte { return appendIDKey(nil, id, actor) }

func appendIDKey(b []byte, id, actor string) []byte {
	return append(append(append(slices.Grow(b, 1+len(id)+len(actor)), nsID), id...), actor...)
}

// Answered is the answer of an action whose id settles it in this state: the
// first answer, if it has been applied; a refusal, if the id was used for
// another or is so old that apply would not even look.
func (f *FSM) Answered(tx machine.Tx, v machine.Verified) (answer Answer, ok bool, err error) {
	if answer, ok, err = earlier(tx, nil, v); ok || err != nil {
		return answer, ok, err
	}
	head, err := ReadHead(tx)
	if err != nil {
		return Answer{}, false, err
	}
	refusal := f.inWindow(v.Action().ID, head, head.Stamp, head.Stamp)
	if refusal == nil || refusal.Code == machine.CodeIDFromFuture { // the next entry may be much later than the last
		return Answer{}, false, nil
	}
	return Answer{ActionID: v.Action().ID, Refusal: refusal}, true, nil
}

// earlier returns the answer kept for this action, if its id was used before
// by the same actor: the same answer for the same action, a refusal for another.
// It may use the memory of buffer.
func earlier(tx machine.Tx, buffer []byte, v machine.Verified) (Answer, bool, error) {
	a := v.Action()
	raw, err := tx.Get(appendIDKey(buffer[:0], a.ID, a.Actor))
	if err != nil || raw == nil {
		return Answer{}, false, err
	}
	var k Kept
	if err := json.Unmarshal(raw, &k); err != nil {
		return Answer{}, false, fmt.Errorf("answer of %s: %w", a.ID, err)
	}
	hash := v.Hash()
	if string(hash[:]) != string(k.Hash) {
		return Answer{ActionID: a.ID, Refusal: machine.Refuse(machine.CodeIDReused, "use a new ULID for a new action", "id %s was used for another action", a.ID)}, true, nil
	}
	answer := Answer{ActionID: a.ID, Seq: k.Seq, Stamp: k.Stamp, Result: k.Result, Repeated: true}
	if k.Code != "" {
		answer.Refusal = machine.Refuse(k.Code, "send it again under a new ULID if the reason is gone", "action %s was refused before, in entry %d", a.ID, k.Seq)
		answer.Refusal.Data = k.Data
	}
	return answer, true, nil
}

// keep stores the first answer, and notes its hash.
func (r *run) keep(v *machine.Verified, answer Answer) (err error) {
	r.hash = v.Hash()
	k := Kept{Hash: r.hash[:], Result: answer.Result, Seq: answer.Seq, Stamp: answer.Stamp}
	if answer.Refusal != nil {
		k.Code, k.Data = answer.Refusal.Code, answer.Refusal.Data
	}
	t, a := r.tail, v.Action()
	if t.buffer, err = k.encodeIn(t.buffer); err != nil {
		return fmt.Errorf("keep answer: %w", err)
	}
	leaf, size := hashLeaf(t.buffer), len(t.buffer)
	r.kept, t.oldest = append(r.kept, leaf[:]...), min(t.oldest, a.ID)
	t.buffer = appendIDKey(t.buffer, a.ID, a.Actor)
	r.bill.bytes += int64(len(t.buffer))
	return r.top.Put(t.buffer[size:], t.buffer[:size])
}

// Neither refusal of an id's time is kept, and neither is final: time goes on, and can be set back.
// An old id's action may also have run before its answer was pruned.
const (
	fixOldID = "check the sender's clock; the action may have run, or may run if cluster time is set back, " +
		"so find out before you sign it anew"
	fixFutureID = "check the sender's clock, and send the same action again: it can run once its time has come"
)

// inWindow refuses an id that is too old at the time late, or too far ahead at the time early.
func (f *FSM) inWindow(id string, head Head, early, late machine.Stamp) *machine.Refusal {
	parsed, err := ulid.ParseStrict(id)
	if err != nil {
		return machine.Refuse(machine.CodeMalformed, "make the id with a ULID library", "id is not a ULID")
	}
	at := machine.Stamp(parsed.Time())
	if at < late-f.window {
		return machine.Refuse(machine.CodeIDTooOld, fixOldID, "the id's time is %d ms before the cluster's", late-at).
			With("now_ms", late)
	}
	if refused := max(head.Forgotten, head.Outdated); refused > nothingForgotten && at <= refused {
		return machine.Refuse(machine.CodeIDTooOld, fixOldID, "the id is from before cluster time was set back").
			With("now_ms", late)
	}
	if at > early+f.future {
		return machine.Refuse(machine.CodeIDFromFuture, fixFutureID, "the id's time is %d ms ahead of the cluster's", at-early).
			With("now_ms", early)
	}
	return nil
}

// prune forgets answers whose ids have left the window, at most limit of them:
// an action with such an id is refused by its age alone.
func (r *run) prune(limit int) error {
	tx, before := r.top, r.head.Stamp-r.f.window
	if before <= 0 {
		return nil
	}
	var floor ulid.ULID
	if err := floor.SetTime(uint64(before)); err != nil {
		return errors.Join(errors.New("prune ids"), err)
	}
	lowest := floor.String()
	if r.tail.oldest >= lowest {
		return nil
	}
	var old [][]byte
	from := idKey(r.tail.oldest, "") // below it the store would step over every deletion that is not on disk yet
	r.tail.oldest = "\xff"
	err := tx.Range(from, []byte{nsID + 1}, func(k, kept []byte) (bool, error) {
		if len(old) == limit || string(k[1:]) >= lowest || r.version >= feature.ClockReports && seqOfKept(kept)+r.f.keptEntries() > r.head.Seq {
			r.tail.oldest = string(k[1:])
			return false, nil
		}
		old = append(old, bytes.Clone(k))
		return true, nil
	})
	if err != nil {
		return err
	}
	for _, k := range old {
		if err := tx.Delete(k); err != nil {
			return err
		}
	}
	if len(old) > 0 && r.version >= feature.ClockReports {
		last, err := ulid.Parse(string(old[len(old)-1][1:][:ulid.EncodedSize]))
		r.head.Forgotten = max(r.head.Forgotten, machine.Stamp(last.Time()))
		return err
	}
	return nil
}

// keptEntries is for how many entries a response is kept even outside the window. The window
// may have moved because the clocks are ahead, and time cannot go back beyond a forgotten id.
// The default window gives 20,000.
func (f *FSM) keptEntries() uint64 { return uint64(f.window / 180) }

// seqOfKept reads the entry of an encoded [Kept], which ends with that and the timestamp.
func seqOfKept(text []byte) uint64 {
	const name = `"seq":`
	digits, _, _ := bytes.Cut(text[bytes.LastIndex(text, []byte(name))+len(name):], []byte(","))
	seq, _ := strconv.ParseUint(string(digits), 10, 64) // 0 lets it go
	return seq
}

// encodeIn is [json.Marshal] that may use the memory of buffer, quick for an accepted action. Its result is canonical JSON,
// in which encoding/json would change only <, >, & and two characters that begin with 0xe2.
func (k Kept) encodeIn(buffer []byte) ([]byte, error) {
	if k.Code != "" || len(k.Result) == 0 || bytes.ContainsAny(k.Result, "<>&") || bytes.IndexByte(k.Result, 0xe2) >= 0 {
		return json.Marshal(k)
	}
	out := append(buffer[:0], `{"hash":"`...)
	out = base64.StdEncoding.AppendEncode(out, k.Hash)
	out = append(append(out, `","result":`...), k.Result...)
	out = strconv.AppendUint(append(out, `,"seq":`...), k.Seq, 10)
	out = strconv.AppendInt(append(out, `,"stamp":`...), int64(k.Stamp), 10)
	return append(out, '}'), nil
}
