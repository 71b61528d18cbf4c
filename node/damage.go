package node

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"syscall"

	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/internal/service/migrate"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// Codes of damaged data folders.
const (
	CodeCorrupt    = "data_corrupt"      // a database of the data folder cannot be read
	CodeRaftLost   = health.CodeRaftLost // Raft's log and votes are gone
	CodeDiskFailed = "disk_failed"       // the disk has answered with an I/O error

	codeJournal = "journal_corrupt" // the journal of PBFT votes is damaged
)

const corruptFix = "remove this node from the cluster and join again with a new data directory; a copy of the directory from earlier does not know what this node has signed since"

// explainDisk adds a refusal that says what to do to an error of the disk or its files.
func explainDisk(err error, dir string) error {
	switch {
	case errors.Is(err, store.ErrDamaged):
		return fmt.Errorf("%w (%w)", machine.Refuse(CodeCorrupt, corruptFix, "%v", err), store.ErrDamaged)
	case errors.Is(err, bftpath.ErrJournalCorrupt):
		return fmt.Errorf("%w (%w)", machine.Refuse(codeJournal, "delete the file and start the node, which then casts no PBFT votes; replace it soon (`deliberd help recovery`)",
			"the journal %s is damaged", Config{Dir: dir}.path(bftFile)), err)
	case errors.Is(err, syscall.EIO):
		return fmt.Errorf("%w (%w)", machine.Refuse(CodeDiskFailed, "read the kernel's log; mount the disk anew before the node starts again, or replace the node",
			"the disk of %s fails: %v", dir, err), syscall.EIO)
	}
	return err
}

// explainGenesis names the file in an error of [LoadGenesis] that is about its content. The code stays.
func explainGenesis(err error, dir string) error {
	r, ok := machine.IsRefusal(err)
	if errors.As(err, new(*fs.PathError)) || ok && slices.Contains([]string{CodeNotFounded, migrate.CodeFormatNewer, migrate.CodeFormatInvalid}, r.Code) {
		return err
	}
	code := CodeCorrupt
	if ok {
		code = r.Code
	}
	return fmt.Errorf("%w (%w)", machine.Refuse(code, "copy the file from another member's data directory", "%s is damaged", Config{Dir: dir}.path(genesisFile)), err)
}

// recoverCorrupt turns what a damaged database does to its reader (a failed
// assertion, a fault in mapped memory) into a refusal that says what to do.
func recoverCorrupt(err *error, dir string) {
	if why := recover(); why != nil {
		*err = machine.Refuse(CodeCorrupt, corruptFix, "a database in %s is damaged: %.200s", dir, fmt.Sprint(why))
	}
}

// checkVotes refuses to run a voter that has lost Raft's folder. It would vote
// again in a term in which it has voted, and for a log that lacks what it has
// acknowledged: a write that a majority has could be undone.
func (n *Node) checkVotes() error {
	ran, err := n.noted(votedRaft)
	if err != nil || !ran || health.HasRaft(n.cfg.Dir) {
		return err
	}
	return health.RaftLost(n.cfg.Dir)
}

// markRaft notes once that Raft runs here.
func (n *Node) markRaft() error {
	if n.marked || !health.HasRaft(n.cfg.Dir) {
		return nil
	}
	err := n.note(votedRaft)
	n.marked = err == nil
	return err
}
