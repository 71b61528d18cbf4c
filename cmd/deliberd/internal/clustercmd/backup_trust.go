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
		return nil, machine.Refuse(attest.CodeWrongCluster, "use the genesis of the cluster that was backed up",
			"a backup of cluster %.12s…, not %.12s…", v.Head.Genesis, g.Hash())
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

// checkBackupVoters applies a trust file. One member signs a backup's state, and its log may leave out that member's
// removal. So the signer must be one of the latest voters, whom the links name.
func (a *app) checkBackupVoters(v *backup.Verified, file trustfile.File) error {
	if file.Format == 0 {
		return nil
	}
	if n := len(file.Links); n > 0 && v.Head.Size <= file.Links[n-1].Index {
		return machine.Refuse(proof.CodeEpochEnded, "", "the backup's state is from before the trust file's voters took over")
	}
	trust, err := a.CheckVoters(file, v.Log.Links, v.Log.Note)
	if err != nil {
		return err
	}
	voters, _ := trust.Committee(trust.Epoch())
	if !slices.ContainsFunc(voters.Members, func(m machine.Member) bool { return m.Node == v.Node }) {
		return machine.Refuse(attest.CodeUntrusted, "use a voter's backup; if you trust this node, name the genesis with --trust",
			"node %s has signed the backup's state, and is not a voter of epoch %d", v.Node, trust.Epoch())
	}
	v.Faults = trust.Faults()
	return nil
}
