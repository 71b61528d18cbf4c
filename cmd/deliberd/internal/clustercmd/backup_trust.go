package clustercmd

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/trustfile"
	"github.com/deliberd/deliberd/internal/service/backup"
	"github.com/deliberd/deliberd/internal/service/migrate"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// verifyBackup verifies a file, and that it is of the trusted genesis if one is named.
func (a *app) verifyBackup(path, trusted string) (*backup.Verified, error) {
	in := a.In
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return nil, &cli.UsageError{Message: "cannot read " + path + ": " + cli.RootCause(err).Error(), Fix: "name a file that deliberd backup wrote"}
		}
		defer f.Close()
		in = f
	}
	v, err := backup.Verify(in)
	if err != nil || trusted == "" {
		return v, err
	}
	file, err := cli.ReadWith(input.Source{}, trusted, trustfile.Parse)
	if err != nil {
		return nil, err
	}
	if g := file.Genesis; g.Hash() != v.Head.Genesis {
		return nil, machine.Refuse(attest.CodeWrongCluster, "use the genesis of the cluster that was backed up", "a backup of cluster %.12s…, not %.12s…", v.Head.Genesis, g.Hash())
	}
	for _, r := range v.Recoveries {
		if !slices.Contains(a.Cfg.Recoveries, r.Hash) {
			return nil, r.Refusal()
		}
	}
	if err := a.checkBackupVoters(v, file); err != nil {
		return nil, cli.IfEpochEnded(err, "use a later backup, or the trust file of this one's time")
	}
	first, err := migrate.FirstVoters(filepath.Dir(trusted))
	if err == nil && v.First != nil && !reflect.DeepEqual(first, v.First) {
		err = machine.Refuse(attest.CodeUntrusted, "put "+migrate.FirstVotersFile+" from a member's data directory next to "+trusted,
			"nothing links the genesis to the voters of epoch %d, from whom the backup's signatures start", v.First.Epoch)
	}
	return v, err
}

// checkBackupVoters applies a trust file. One member signs a backup's state, so that state must be of the file's epoch or
// a later one. A removed member could otherwise put a false state under a true log from its own time.
func (a *app) checkBackupVoters(v *backup.Verified, file trustfile.File) (err error) {
	if len(file.Links) == 0 {
		return nil
	}
	if last := file.Links[len(file.Links)-1]; v.Head.Size <= last.Index {
		return machine.Refuse(proof.CodeEpochEnded, "", "the backup's state is from before the trust file's voters took over")
	}
	v.Faults, err = a.CheckVoters(file, v.Log.Links, v.Log.Note)
	return err
}
