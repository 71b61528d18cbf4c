package proof

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
)

// CodeEpochConflict refuses a change of the voters that differs from the known one.
const CodeEpochConflict = "epoch_conflict"

// closingPin names the epoch that follows a closing checkpoint. The root covers its voters.
func closingPin(s attest.Statement) string {
	return fmt.Sprintf("%d-%d-%s", s.View.Epoch+1, s.Head.Size, s.Head.Root)
}

// recoveryPin names the epoch that a recovery opens. The hash covers its voters.
func recoveryPin(epoch uint64, hash string) string { return fmt.Sprintf("%d-0-%s", epoch, hash) }

// epochOfPin returns 0 for text that is no pin.
func epochOfPin(pin string) uint64 {
	parts := strings.Split(pin, "-")
	if len(parts) != 3 || len(parts[2]) != 64 || strings.Trim(parts[2], "0123456789abcdef") != "" {
		return 0
	}
	epoch, badEpoch := strconv.ParseUint(parts[0], 10, 64)
	_, badSize := strconv.ParseUint(parts[1], 10, 64)
	if badEpoch != nil || badSize != nil {
		return 0
	}
	return epoch
}

// Pins identifies each change of the voters, oldest first, up to the latest epoch of which the verifier
// has opened a checkpoint. A pin is a short string that can be a file's name.
func (t *Trust) Pins() []string {
	var pins []string
	for epoch := t.first + 1; epoch <= t.signed; epoch++ {
		pins = append(pins, t.pins[epoch])
	}
	return pins
}

// Pin makes the verifier accept only the voters to whom [Trust.Pins] of the same genesis lead, and their
// successors. [Trust.Since] alone would not do, because replaced voters can sign successors of their own.
//
// Pins only restrict: proofs still need their links, and recoveries their acceptance. They may come in
// any order. Other text, and pins after a missing one, are ignored. Pin refuses with epoch_conflict.
func (t *Trust) Pin(pins []string) error {
	byEpoch := map[uint64][]string{}
	for _, pin := range pins {
		epoch := epochOfPin(pin)
		byEpoch[epoch] = append(byEpoch[epoch], pin)
	}
	for epoch := t.first + 1; len(byEpoch[epoch]) > 0; epoch++ {
		for _, pin := range byEpoch[epoch] {
			if err := t.checkPin(epoch, pin); err != nil {
				return err
			}
			t.pins[epoch] = pin
		}
		t.pinned = max(t.pinned, epoch)
		t.Since(epoch)
	}
	return nil
}

// checkPin refuses another beginning of an epoch than the known one.
func (t *Trust) checkPin(epoch uint64, pin string) error {
	known, ok := t.pins[epoch]
	if !ok || known == pin {
		return nil
	}
	const fix = "tell the cluster's operators, and see `deliberd help reference/trust`"
	return machine.Refuse(CodeEpochConflict, fix, "two different changes of the voters lead to epoch %d", epoch).
		With("known", known).With("shown", pin)
}
