// An answer carries the checkpoint of its entry, so that a waiting request notices a revocation.

package core

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// orderedAnswer is an action's answer and the history that gave it. The answer's entry
// number does not identify that history: after a reset, another entry has the same number.
type orderedAnswer struct {
	fsm.Answer
	// end is read in the same transaction as the answer, which stands once end is attested.
	end machine.Checkpoint
}

// endSize is the length of an encoded orderedAnswer.end.
const endSize = 8 + 8 + 32

// encode writes the answer as raftpath carries it, and may use the memory of buffer. A
// node decodes only its own answers, since raftpath replaces those of a leader.
func (a orderedAnswer) encode(buffer []byte) ([]byte, error) {
	b, err := encodeAnswerIn(buffer, a.Answer)
	b = binary.BigEndian.AppendUint64(b, a.end.Seq)
	b = binary.BigEndian.AppendUint64(b, a.end.Size)
	return append(b, a.end.Root[:]...), err
}

func decodeOrderedAnswer(b []byte) (a orderedAnswer, err error) {
	if len(b) < endSize {
		return a, errors.New("decode answer: too short")
	}
	text, end := b[:len(b)-endSize], b[len(b)-endSize:]
	if err := canon.Unmarshal(text, &a.Answer); err != nil {
		return a, fmt.Errorf("decode answer: %w", err)
	}
	a.end = machine.Checkpoint{
		Seq:  binary.BigEndian.Uint64(end),
		Size: binary.BigEndian.Uint64(end[8:]),
		Root: [32]byte(end[16:]),
	}
	return a, nil
}
