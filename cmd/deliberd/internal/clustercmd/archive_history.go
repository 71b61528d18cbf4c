package clustercmd

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/trustfile"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

// How an archive file relates to the trusted genesis.
const (
	continued    = "continued"
	leftBehind   = "left_behind"
	conflicting  = "conflicting"
	otherRestore = "other_restore" // which this genesis cannot verify
)

var historyNotes = map[string]string{
	leftBehind:  "left behind by a restore: an earlier cluster archived this after its backup",
	conflicting: "conflicting: the voters signed another file with the same number, as after a rollback of their disks",
}

// checkArchived checks a file's proof against the trusted genesis, or against an earlier one
// that it names by hash. It notes the file's cluster and history in v.
func (a *app) checkArchived(p *proof.Proof, trusted string, v *verifiedArchive) (*proof.Checked, error) {
	v.Cluster = p.Cluster
	checked, err := a.CheckProof(p, trusted)
	if r, ok := machine.IsRefusal(err); !ok || r.Code != attest.CodeWrongCluster {
		return checked, cli.IfEpochEnded(err, "an archive file keeps the signatures of its own time, so name the genesis with --trust")
	}
	file, notGenesis := cli.ReadWith(input.Source{}, trusted, trustfile.Parse)
	g := file.Genesis
	if notGenesis != nil || len(g.Restores) == 0 {
		return nil, err
	}
	i := slices.IndexFunc(g.Restores, func(r membership.Restore) bool { return r.Cluster == p.Cluster })
	if i < 0 {
		if p.Genesis != nil && p.Genesis.Succeeds(g.Restores[0].Cluster) && !p.Genesis.Succeeds(g.Hash()) {
			v.History = otherRestore
		}
		return nil, err
	} else if p.Leaf.Index >= g.Restores[i].Size {
		v.History = leftBehind
	}
	trust, err := earlierTrust(p, filepath.Dir(v.File), filepath.Join(filepath.Dir(trusted), archivefile.DirName))
	if err != nil {
		return nil, err
	}
	trust.AcceptRecoveries(func(hash string) bool { return slices.Contains(a.Cfg.Recoveries, hash) })
	return trust.Check(p)
}

// earlierTrust finds the genesis whose hash a proof names: in the proof, or in a directory.
func earlierTrust(p *proof.Proof, dirs ...string) (*proof.Trust, error) {
	if p.Genesis != nil && p.Genesis.Hash() == p.Cluster {
		return proof.NewTrust(*p.Genesis)
	}
	name := archivefile.GenesisName(p.Cluster)
	for _, dir := range dirs {
		if g, err := cli.ReadGenesis(filepath.Join(dir, name)); err == nil && g.Hash() == p.Cluster {
			return proof.NewTrust(g)
		}
	}
	return nil, machine.Refuse(attest.CodeWrongCluster, "copy "+name+" next to it from archive/ of a restored node, or trust the old genesis",
		"a proof of the earlier cluster %.12s…, whose genesis is not at hand", p.Cluster)
}

// markConflicts marks continued files that differ under one number.
func markConflicts(files []*verifiedArchive) {
	first := map[uint64]string{}
	differs := map[uint64]bool{}
	for _, v := range files {
		if v.History == continued {
			first[v.Segment] = cmp.Or(first[v.Segment], v.key)
			differs[v.Segment] = differs[v.Segment] || first[v.Segment] != v.key
		}
	}
	for _, v := range files {
		if v.History == continued && differs[v.Segment] {
			v.History = conflicting
		}
	}
}

// line is equal for files that are known to be of one history.
func (v *verifiedArchive) line() string {
	return map[string]string{leftBehind: v.Cluster, conflicting: v.key}[v.History]
}

// gap is a run of numbers that no file of the continued history has.
type gap struct {
	From uint64 `json:"from"`
	To   uint64 `json:"to"`
}

func gapsIn(files []*verifiedArchive) []gap {
	var numbers []uint64
	for _, v := range files {
		if v.History != leftBehind {
			numbers = append(numbers, v.Segment)
		}
	}
	slices.Sort(numbers)
	gaps, next := []gap{}, uint64(1)
	for _, n := range numbers {
		if n > next {
			gaps = append(gaps, gap{next, n - 1})
		}
		next = n + 1
	}
	return gaps
}
