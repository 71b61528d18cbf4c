package migrate

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// Format 1 signed no log. After the migration the voters of each old epoch sign its end,
// which links the genesis to today's voters. If too many voters of an epoch have been
// removed, that chain cannot be made, and it starts with the voters of a later epoch.

// FirstVotersFile names those voters. It exists only where the chain does not start at the genesis.
const FirstVotersFile = "first-voters.json"

// firstVoters finds the earliest epoch from which all epochs can be signed; nil if that is the first.
func firstVoters(tx machine.Tx, members []membership.Node) (first *membership.VotersChanged, err error) {
	broken := false
	err = machine.EachRecord(tx, "e/", "", func(_ string, epoch *membership.VotersChanged) (bool, error) {
		n, left := len(epoch.Voters), 0
		if broken {
			first = &membership.VotersChanged{Epoch: epoch.Epoch, N: n, F: membership.Faults(n), Quorum: membership.Quorum(n), Voters: epoch.Voters}
		}
		for _, v := range epoch.Voters {
			if slices.ContainsFunc(members, func(m membership.Node) bool { return m.Node == v.Node }) {
				left++
			}
		}
		broken = left < membership.Quorum(n)
		return true, nil
	})
	return first, err
}

func (m *migration) stageFirstVoters() error {
	if m.own.First == nil {
		return nil
	}
	m.Logger.Warn("too few voters of an early epoch are left to sign it: proofs begin at a checkpoint, not at the genesis, and a joining node needs a copy of "+
		FirstVotersFile+"; see `deliberd help upgrading#if-early-voters-were-removed`", "first_epoch", m.own.First.Epoch)
	text, err := json.MarshalIndent(m.own.First, "", "  ")
	if err != nil {
		return err
	}
	return disk.Replace(filepath.Join(m.staged, FirstVotersFile), append(text, '\n'))
}

// FirstVoters reads a data directory's [FirstVotersFile]; nil if there is none.
func FirstVoters(dir string) (*membership.VotersChanged, error) {
	path := filepath.Join(dir, FirstVotersFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", FirstVotersFile, err)
	}
	first := new(membership.VotersChanged)
	if err := canon.DecodeExact(text, first); err != nil {
		return nil, machine.Refuse(machine.CodeMalformed, "copy the file from a member's data directory again", "%s: %v", path, err)
	}
	return first, nil
}
