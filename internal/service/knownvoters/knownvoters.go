// Package knownvoters remembers, for all of a user's processes, which changes of a cluster's voters they
// have verified.
//
// Each of [proof.Trust.Pins] is the name of an empty file. Files are only added, so processes need no
// lock, none can undo what another has learned, and there is no content to be damaged. The SDKs use the
// same files.
package knownvoters

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/datahome"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

// Outdated describes a node for which [Memory.Outdates] holds.
const Outdated = "shows earlier voters than this user has verified, so it lags, or runs on an old copy of its data"

// Dir holds the memories of all clusters; ok is false if the user has no data directory.
func Dir() (dir string, ok bool) { return datahome.Dir("epochs") }

// Memory holds the pins of one cluster. The zero value stores nothing.
type Memory struct {
	cluster string
	dir     string // empty: the user has no data directory
}

// learned has the pins that this process has verified, so that its clients share them at once, and without a disk.
var learned = struct {
	sync.Mutex
	pins map[Memory][]string
}{pins: map[Memory][]string{}}

// Learned lists the pins that this process has verified. It does not read the disk.
func (m Memory) Learned() []string {
	learned.Lock()
	defer learned.Unlock()
	return slices.Clip(learned.pins[m])
}

// Learn remembers verified pins for this process only, if they continue those that it has.
func (m Memory) Learn(pins []string) {
	learned.Lock()
	defer learned.Unlock()
	if known := learned.pins[m]; m.cluster != "" && len(pins) > len(known) && slices.Equal(pins[:len(known)], known) {
		learned.pins[m] = pins
	}
}

// pins adds those of the disk.
func (m Memory) pins() []string {
	pins := m.Learned()
	entries, _ := os.ReadDir(m.dir) // what cannot be read is not remembered
	for _, entry := range entries {
		pins = append(pins, entry.Name())
	}
	return pins
}

// Of returns the user's memory of the cluster with this genesis hash. Tests give one genesis many
// histories, so a test binary stores nothing outside the temporary directory.
func Of(cluster string) Memory {
	switch dir, ok := Dir(); {
	case testing.Testing() && !strings.HasPrefix(dir, os.TempDir()):
		return Memory{}
	case !ok:
		return Memory{cluster: cluster}
	default:
		return Memory{cluster, filepath.Join(dir, filepath.Base(cluster))}
	}
}

// Any reports whether the disk has a memory of any cluster.
func Any() bool {
	_, err := os.Stat(Of(".").dir)
	return err == nil
}

// Recall restricts a verifier to the remembered voters and their successors. It refuses with epoch_conflict.
func (m Memory) Recall(t *proof.Trust) error {
	err := t.Pin(m.pins())
	if refusal, ok := machine.IsRefusal(err); ok && m.dir != "" {
		refusal.Message += ", as " + m.dir + " shows"
	}
	return err
}

// Advance restricts a verifier to the latest voters whose checkpoint it has verified, and stores that if
// the disk allows. It refuses with epoch_conflict if another process has stored other voters.
func (m Memory) Advance(t *proof.Trust) error {
	pins := t.Pins()
	if len(pins) == 0 {
		return nil
	}
	if err := m.Recall(t); err != nil {
		return err
	}
	m.Learn(pins)
	_ = m.store(pins) // the process remembers them in any case
	return t.Pin(pins)
}

// Empty reports whether no change of the voters is remembered.
func (m Memory) Empty() bool { return len(m.pins()) == 0 }

// Outdates reports whether a later epoch is remembered.
func (m Memory) Outdates(epoch uint64) bool {
	next := fmt.Sprint(epoch+1, "-")
	return slices.ContainsFunc(m.pins(), func(pin string) bool { return strings.HasPrefix(pin, next) })
}

// Check verifies that the remembered voters or their successors have signed a checkpoint, for a caller that only passes
// it on. An empty memory accepts anything. Recoveries are left to whoever relies on the checkpoint.
func (m Memory) Check(genesis membership.Genesis, links []proof.Leaf, note string) error {
	if m.Empty() {
		return nil
	}
	t, err := proof.NewTrust(genesis)
	if err != nil {
		return err
	}
	t.AcceptRecoveries(func(string) bool { return true })
	if err = cmp.Or(m.Recall(t), t.Follow(links)); err == nil {
		_, err = t.Open(note)
	}
	return err
}

func (m Memory) store(pins []string) error {
	if m.dir == "" {
		return nil
	}
	if err := os.MkdirAll(m.dir, 0o700); err != nil {
		return err
	}
	for _, pin := range pins {
		path := filepath.Join(m.dir, pin)
		if _, err := os.Lstat(path); err == nil {
			continue
		}
		if err := os.WriteFile(path, nil, 0o600); err != nil {
			return err
		}
	}
	return nil
}
