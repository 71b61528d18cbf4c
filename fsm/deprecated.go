package fsm

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"

	"github.com/deliberd/deliberd/machine"
)

// DumpRecord is the type of a leaf that holds a [StateHash]. Only logs begun by the first release have any.
//
// Deprecated: Every entry's leaf holds the hash of what the entry wrote; compare [Head.Root].
const DumpRecord = "state.dumped"

// ErrVersion matches, with errors.Is, the error of [FSM.Version] for a version that this build does not support.
//
// Deprecated: Use [machine.IsRefusal] and compare the code with [CodeVersion].
var ErrVersion error = &machine.Refusal{Code: CodeVersion}

// StateHash returns the SHA-256 of all keys of the machines and all kept responses, and how many there are.
//
// Deprecated: Compare [Head.Root], which commits to the state and needs no scan.
func StateHash(tx machine.Tx) (string, uint64, error) {
	h, keys := sha256.New(), uint64(0)
	for _, ns := range []byte{nsID, nsMachine} {
		err := tx.Range([]byte{ns}, []byte{ns + 1}, func(k, v []byte) (bool, error) {
			for _, part := range [][]byte{k, v} {
				h.Write(binary.AppendUvarint(nil, uint64(len(part))))
				h.Write(part)
			}
			keys++
			return true, nil
		})
		if err != nil {
			return "", 0, err
		}
	}
	return hex.EncodeToString(h.Sum(nil)), keys, nil
}

// Key returns the actor's active key that kid names. It refuses with unknown_actor, revoked or bad_signature.
//
// Deprecated: Use [FSM.Authenticate], which does not reveal whether an actor exists.
func (f *FSM) Key(tx machine.Tx, actor, kid string) (machine.PublicKey, error) {
	w := world{f, tx}
	key, revoked, err := w.key(actor, kid)
	switch {
	case err != nil:
		return machine.PublicKey{}, err
	case revoked != nil:
		return machine.PublicKey{}, revoked
	case !key.IsZero():
		return key, nil
	}
	if _, known, err := w.Principal(actor); err != nil {
		return key, err
	} else if !known {
		return key, machine.Refuse(machine.CodeUnknownActor, "have an operator register it", "%.128q is not registered", actor)
	}
	return key, notSigned(actor)
}
