//go:build e2e

package lifecycle

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/membership"
)

// found starts a cluster of one to four voters, a third of them at the state-machine version before this build's.
func (w *world) found() {
	m := w.newMachine(w.newArchiveDisk())
	w.keys, w.version = w.path("keys"), fsm.Version
	if w.chance(3) {
		w.version, w.speaks = fsm.Version-1, fsm.Version-1
	}
	w.note("found a cluster on %s, at version %d", m, w.version)
	if w.version < fsm.Version {
		w.must(w.setUp(m, "init", "--genesis", w.earlierGenesis(m)))
	} else {
		w.must(w.setUp(m, "init", "--operator", operator))
	}
	w.begin(m)
	for range pick(w, []int{0, 0, 0, 1, 2, 3}) {
		w.addNode()
	}
}

// earlierGenesis is a genesis as the last release writes it.
func (w *world) earlierGenesis(m *machine) string {
	run := func(result any, args ...string) { w.must(w.command(result, append(args, "--keys", w.keys)...)) }
	genesis := w.path("first.json")
	var founder json.RawMessage
	run(nil, "agent", "new", operator)
	run(&founder, "genesis", "founder", "--as", operator, "--data", m.Data(), "--listen", m.Listen)
	run(nil, "genesis", "new", w.writeFile(w.path("founder.json"), founder), "--name", "lab", "--out", genesis)
	now, earlier := membership.Nonce(fsm.Version, nil), membership.Nonce(w.version, nil)
	w.writeFile(genesis, bytes.Replace(w.readFile(genesis), []byte(now), []byte(earlier), 1))
	run(nil, "genesis", "sign", genesis, "--as", operator)
	return genesis
}

// begin starts the first voter of a new cluster. The operator keeps its genesis, and has a spare key.
func (w *world) begin(m *machine) {
	genesis := w.readFile(filepath.Join(m.Data(), "genesis.json"))
	w.voters, w.geneses = []*machine{m}, append(w.geneses, w.writeFile(w.path(w.newName("genesis")), genesis))
	w.start(m)
	w.awaitReady(m)
	w.awaitVersion()
	w.do("operator", "spare") // changes nothing if init or restore has made one
	w.lockSpareAway()
}

// awaitReady waits until a node is a voter that serves clients.
func (w *world) awaitReady(m *machine) {
	w.Helper()
	w.await(m.name+" is ready", func() error {
		var status api.Status
		if err := w.at(m, &status, "status"); err != nil || status.Ready && slices.Contains(status.Voters, m.id) {
			return err
		}
		return fmt.Errorf("its role is %s: %s", status.Role, status.Unready)
	})
}

func (w *world) awaitVersion() {
	w.Helper()
	w.await(fmt.Sprint("the cluster is at version ", w.version), func() error {
		var members struct {
			Version uint64 `json:"fsm_version"`
		}
		if err := w.ask(&members, "call", "membership.members"); err != nil || members.Version == w.version {
			return err
		}
		return fmt.Errorf("it is at version %d", members.Version)
	})
}

func (w *world) addNode() {
	m := w.newMachine(w.newArchiveDisk())
	w.note("add %s", m)
	invitation := w.path(m.name + ".invitation")
	w.do("invite", "--out", invitation)
	w.must(w.setUp(m, "join", "@"+invitation))
	w.voters = append(w.voters, m)
	w.start(m)
	w.awaitReady(m)
}

// loseNode takes a voter away, for a while or for good. The rest lose their quorum for good only
// if there is a backup.
func (w *world) loseNode() {
	m := pick(w, w.votersThat((*machine).sound))
	forGood := w.chance(2) && (len(w.backups) > 0 || w.sound() && w.mayFail() > 0)
	if forGood {
		w.destroy(m)
	} else {
		w.stop(m)
		m.fault = stopped
	}
	w.note("%s %s", m, m.fault)
}

func (w *world) restartNode() {
	m := pick(w, w.votersThat((*machine).runs))
	w.note("restart %s", m)
	w.stop(m)
	w.start(m)
}

// fillDisk fills a disk, or unmounts an archive disk. Where disks cannot be filled, it always does that.
func (w *world) fillDisk() {
	m, f := pick(w, w.votersThat((*machine).sound)), pick(w, []fault{dataFull, archiveFull, archiveFull, archiveAway})
	if !w.mounts {
		f = archiveAway
	}
	w.note("%s %s", m, f)
	w.breakDisk(m, f)
	if f != dataFull { // an archive disk is missed once there is something to write to it
		w.decide()
		w.archive()
	}
}

// mend removes a lost voter, starts a stopped one, or gives one its disk back.
func (w *world) mend() {
	m := w.mendable()
	w.note("mend that %s %s", m, m.fault)
	switch m.fault {
	case lost:
		w.do("remove", m.id)
		w.voters = slices.DeleteFunc(w.voters, func(v *machine) bool { return v == m })
		return
	case stopped:
		w.start(m)
	default:
		w.repairDisk(m)
	}
	m.fault = none
}

// upgrade installs this build on one node at a time, and then raises the version.
func (w *world) upgrade() {
	w.note("upgrade to version %d", fsm.Version)
	w.speaks, w.version = 0, fsm.Version
	for _, m := range w.voters {
		w.stop(m)
		w.start(m)
		w.awaitReady(m)
	}
	w.await("the upgrade is accepted", func() error { // once a voter has announced its build
		return w.ask(nil, "upgrade", fmt.Sprint(fsm.Version))
	})
	w.awaitVersion()
}
