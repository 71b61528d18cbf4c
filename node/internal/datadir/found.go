// A data directory belongs to one cluster, from the moment at which it holds the genesis.

package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/deliberd/deliberd/internal/service/migrate"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// Codes of this package's refusals.
const (
	CodeNotFounded = "not_founded"     // the data folder belongs to no cluster yet
	CodeFounded    = "already_founded" // the data folder belongs to a cluster

)

// Found puts a signed genesis into a data folder whose node the genesis
// names. Found again with the same genesis it does nothing.
func Found(dir string, g membership.Genesis) error {
	if _, err := FounderKeys(dir, g); err != nil {
		return err
	}
	if len(g.Restores) > 0 {
		return machine.Refuse(membership.CodeWrongGenesis, "run deliberd restore BACKUP DIR --genesis FILE", "the genesis continues a backup")
	}
	return SaveGenesis(dir, g)
}

// FounderKeys loads the keys of a node that a signed genesis names.
func FounderKeys(dir string, g membership.Genesis) (Keys, error) {
	if err := g.Check(); err != nil {
		return Keys{}, err
	}
	keys, err := LoadKeys(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return keys, machine.Refuse(CodeNotFounded, "name the data directory in which \"deliberd genesis founder\" made the node's keys", "folder %s holds no node", dir)
	}
	if err != nil {
		return keys, fmt.Errorf("keys of the node: %w", err)
	}
	if !IsFounder(g, keys.ID()) {
		return keys, machine.Refuse(membership.CodeWrongGenesis, "found the cluster with a genesis that lists this node, or join it by an invitation",
			"the genesis does not name node %s", keys.ID())
	}
	if !slices.ContainsFunc(g.Voters, func(v membership.Voter) bool {
		return v.Node == keys.ID() && v.PBFTKey == keys.PBFT.Public().X() && v.AttestKey == keys.Attest
	}) {
		return keys, machine.Refuse(membership.CodeWrongGenesis, "tell the other operators, and make a new genesis from the founders' files",
			"the genesis gives node %s other keys than its own, so somebody else could sign for it", keys.ID())
	}
	return keys, nil
}

// IsFounder reports whether a genesis lists a node among its voters.
func IsFounder(g membership.Genesis, node string) bool {
	return slices.ContainsFunc(g.Voters, func(v membership.Voter) bool { return v.Node == node })
}

// SaveGenesis writes the genesis, or checks that the folder holds the same.
func SaveGenesis(dir string, g membership.Genesis) error {
	old, err := LoadGenesis(dir)
	if err == nil {
		if old.Hash() != g.Hash() {
			return machine.Refuse(CodeFounded, "use another data directory", "folder %s belongs to cluster %s, not %s", dir, old.Hash(), g.Hash())
		}
		return nil
	}
	if r, ok := machine.IsRefusal(err); !ok || r.Code != CodeNotFounded {
		return err
	}
	if err := migrate.Record(dir); err != nil {
		return err
	}
	return disk.Replace(filepath.Join(dir, GenesisFile), append(g.Encode(), '\n'))
}

// LoadGenesis reads and checks a data folder's genesis. It refuses with
// not_founded when there is none.
func LoadGenesis(dir string) (membership.Genesis, error) {
	if _, err := migrate.Recorded(dir); err != nil {
		return membership.Genesis{}, err
	}
	raw, err := os.ReadFile(filepath.Join(dir, GenesisFile))
	if errors.Is(err, fs.ErrNotExist) {
		return membership.Genesis{}, machine.Refuse(CodeNotFounded, "run deliberd init, genesis new or join first", "folder %s belongs to no cluster", dir)
	}
	if err != nil {
		return membership.Genesis{}, err
	}
	g, err := membership.ParseGenesis(raw)
	if err != nil {
		return membership.Genesis{}, err
	}
	return g, g.Check()
}
