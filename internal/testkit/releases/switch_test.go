//go:build e2e

package releases_test

// These tests disturb the switch to version 5 in the clusters that were killed, whose nodes stopped at different
// entries. TestTodaysNodesContinueTheClustersOfEveryRelease has the switch with all voters.

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/store"
)

func TestTheClusterOfEveryReleaseServesWithoutOneVoterWhichThenCatchesUp(t *testing.T) {
	t.Parallel()
	forEachRelease(t, releases.FourKilled, func(f *fixture) {
		c := f.prepare()
		c.migrate()
		c.run(c.configs[1:]...) // without the founder, which has taken the last writes
		c.awaitService()
		c.write()

		c.run(c.configs[0])
		c.wantNothingLost()
	})
}

func TestTheClusterOfEveryReleaseSwitchesAfterACrashBeforeAQuorumHasAsked(t *testing.T) {
	t.Parallel()
	forEachClusterThatSwitches(t, func(c *cluster) {
		c.holdSwitch()
		for _, n := range c.nodes {
			if s, err := n.Status(c.Ctx); err != nil || s.Ready {
				c.t.Errorf("before the switch a node has the status %+v (%v), want it not ready", s, err)
			}
		}
		c.crash()

		c.run(c.configs...)
		c.wantNothingLost()
	})
}

// One voter misses the switch, so it has to catch up from voters that have no snapshot of it.
func TestTheClusterOfEveryReleaseContinuesAfterACrashBeforeTheSnapshotOfItsSwitch(t *testing.T) {
	t.Parallel()
	forEachClusterThatSwitches(t, func(c *cluster) {
		c.migrate()
		quorum, absent := c.configs[:3], c.configs[3]
		earlier := c.snapshots(quorum...)
		c.run(quorum...)
		c.awaitService()
		c.write()
		// No test can stop a node between the entry and its snapshot, so the crash loses a finished one.
		for _, cfg := range quorum {
			c.Await(func() error {
				if len(without(c.snapshots(cfg), earlier)) == 0 {
					return fmt.Errorf("%s has no snapshot of the switch", cfg.Dir)
				}
				return nil
			})
		}
		c.crash()
		for _, file := range without(c.snapshots(quorum...), earlier) {
			c.must(os.Remove(file))
		}

		c.run(quorum...)
		c.awaitService()
		c.run(absent)
		c.wantNothingLost()
	})
}

func forEachClusterThatSwitches(t *testing.T, test func(*cluster)) {
	forEachRelease(t, releases.FourKilled, func(f *fixture) {
		if f.genesis.FSMVersion() >= feature.OldestServed {
			f.t.Skip("the release founds clusters that need no switch")
		}
		test(f.prepare())
	})
}

// migrate takes the first release's cluster through its migration, which needs all voters, and stops it before the switch.
func (c *cluster) migrate() {
	if c.first {
		c.holdSwitch()
		c.stop()
	}
}

// holdSwitch runs all four voters until two of them have asked for the switch. The other two do not ask, because they
// wait for a quorum of programs that are as new as their own.
func (c *cluster) holdSwitch() {
	configs := slices.Clone(c.configs)
	configs[0].Speaks, configs[1].Speaks = fsm.Version-1, fsm.Version-1
	c.run(configs...)
	scratch := filepath.Join(c.t.TempDir(), "data")
	c.Await(func() error {
		time.Sleep(time.Second) // copying is costly
		if err := copyAtRest(configs[0].Dir, scratch); err != nil {
			return err
		}
		if asked := c.switchRequests(scratch); len(asked) != 2 {
			return fmt.Errorf("the voters %v have asked for the switch, want two", asked)
		}
		return nil
	})
}

// switchRequests lists the voters that have asked for the switch. It reads the state in a copy of a data directory,
// because the nodes answer no query yet.
func (f *fixture) switchRequests(dir string) (asked []string) {
	machines, err := standard.New(nil, nil, 0)
	f.must(err)
	state, err := store.Open(dir)
	f.must(err)
	defer state.Close()
	f.must(state.View(func(tx machine.Tx) error {
		own, _, err := machines.View(tx, membership.Name)
		if err == nil {
			asked, err = membership.SwitchRequests(own)
		}
		return err
	}))
	return asked
}

// write has the cluster acknowledge one more action.
func (c *cluster) write() {
	c.Do("eve", "acp.submit", object{"type": "observation", "domain": "ops.load", "payload": object{"switched": true}})
}

// wantNothingLost checks that all voters serve, with all that the release and today's nodes have acknowledged.
func (c *cluster) wantNothingLost() {
	c.awaitService()
	c.compareQueries()
	c.compareEvents()
	c.Actions = append(c.Actions, c.Acknowledged...)
	c.repeatActions()
	c.decideContestedRound()
}

// stop ends all nodes cleanly.
func (c *cluster) stop() {
	for _, n := range c.nodes {
		c.must(n.Close())
	}
	c.nodes, c.URLs = nil, nil
}

// crash ends all nodes, and leaves their directories as they were while the nodes ran.
func (c *cluster) crash() {
	images := c.t.TempDir()
	image := func(i int) string { return filepath.Join(images, fmt.Sprint(i)) }
	for i, cfg := range c.configs {
		c.Await(func() error { return copyAtRest(cfg.Dir, image(i)) })
	}
	c.stop()
	for i, cfg := range c.configs {
		c.must(os.RemoveAll(cfg.Dir))
		c.must(os.Rename(image(i), cfg.Dir))
	}
}

// copyAtRest copies a directory, and fails if one of its files has changed meanwhile.
func copyAtRest(from, to string) error {
	before, err := modificationTimes(from)
	if err != nil {
		return err
	}
	time.Sleep(20 * time.Millisecond) // a later write gets another time, also from a coarse clock
	if err := errors.Join(os.RemoveAll(to), os.CopyFS(to, os.DirFS(from))); err != nil {
		return err
	}
	after, err := modificationTimes(from)
	if err == nil && !maps.Equal(before, after) {
		err = fmt.Errorf("%s has changed while it was copied", from)
	}
	return err
}

func modificationTimes(dir string) (map[string]time.Time, error) {
	times := map[string]time.Time{}
	return times, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err == nil {
			times[path] = info.ModTime()
		}
		return err
	})
}

// snapshots lists the finished snapshot files of nodes.
func (c *cluster) snapshots(configs ...node.Config) (files []string) {
	for _, cfg := range configs {
		found, err := filepath.Glob(filepath.Join(cfg.Dir, "dumps", "[0-9]*-*-*"))
		c.must(err)
		files = append(files, found...)
	}
	return files
}

func without(files, others []string) []string {
	return slices.DeleteFunc(files, func(file string) bool { return slices.Contains(others, file) })
}
