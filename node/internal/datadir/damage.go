// Errors of the disk and of damaged files become refusals that tell the operator what to do.

package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/internal/service/migrate"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// Codes of damaged data folders.
const (
	CodeCorrupt    = "data_corrupt" // a database of the data folder cannot be read
	CodeDiskFailed = "disk_failed"  // the disk has answered with an I/O error

	codeJournal = "journal_corrupt" // the journal of PBFT votes is damaged
)

const corruptFix = "remove this node from the cluster and join again with a new data directory; a copy of the directory from earlier does not know what this node has signed since"

// ExplainDisk adds a refusal that says what to do to an error of the disk or its files.
func ExplainDisk(err error, dir string) error {
	switch {
	case errors.Is(err, store.ErrDamaged):
		return fmt.Errorf("%w (%w)", machine.Refuse(CodeCorrupt, corruptFix, "%v", err), store.ErrDamaged)
	case errors.Is(err, bftpath.ErrJournalCorrupt):
		return fmt.Errorf("%w (%w)", machine.Refuse(codeJournal, "delete the file and start the node, which then casts no PBFT votes; replace it soon (`deliberd help recovery`)",
			"the journal %s is damaged", filepath.Join(dir, BFTFile)), err)
	case errors.Is(err, syscall.EIO):
		return fmt.Errorf("%w (%w)", machine.Refuse(CodeDiskFailed, "read the kernel's log; mount the disk anew before the node starts again, or replace the node",
			"the disk of %s fails: %v", dir, err), syscall.EIO)
	}
	return err
}

// ExplainGenesis names the file in an error of [LoadGenesis] that is about its content. The code stays.
func ExplainGenesis(err error, dir string) error {
	r, ok := machine.IsRefusal(err)
	if errors.As(err, new(*fs.PathError)) || ok && slices.Contains([]string{CodeNotFounded, migrate.CodeFormatNewer, migrate.CodeFormatInvalid}, r.Code) {
		return err
	}
	code := CodeCorrupt
	if ok {
		code = r.Code
	}
	return fmt.Errorf("%w (%w)",
		machine.Refuse(code, "copy the file from another member's data directory", "%s is damaged",
			filepath.Join(dir, GenesisFile)), err)
}

// RecoverCorrupt turns what a damaged database does to its reader (a failed
// assertion, a fault in mapped memory) into a refusal that says what to do.
func RecoverCorrupt(err *error, dir string) {
	if why := recover(); why != nil {
		*err = machine.Refuse(CodeCorrupt, corruptFix, "a database in %s is damaged: %.200s", dir, fmt.Sprint(why))
	}
}
