package proof

import (
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// ClusterAt is the genesis hash that was in force when a leaf was written. It differs
// from the trusted one for leaves from before a restore.
func (t *Trust) ClusterAt(index uint64) string { return clusterAt(t.cluster, t.restores, index) }

func clusterAt(cluster string, restores []membership.Restore, index uint64) string {
	for _, r := range restores {
		if index < r.Size {
			return r.Cluster
		}
	}
	return cluster
}

// begin trusts the founders of a checked genesis. Epochs before a restore stay unknown:
// nothing that their voters sign counts for the new cluster.
func (t *Trust) begin(g membership.Genesis) error {
	if t.restores = g.Restores; len(g.Restores) == 0 {
		return t.add(1, g.Voters)
	}
	return t.Assume(g.Founders())
}

// beginsAt reports whether an epoch is the first after the latest restore.
func (t *Trust) beginsAt(epoch uint64) bool {
	return len(t.restores) > 0 && t.restores[len(t.restores)-1].Epoch+1 == epoch && t.knows(epoch)
}

// restores are those that the proof's own copy of the genesis shows. The cluster's id
// is that copy's hash, so it needs no other trust.
func (p *Proof) restores() ([]membership.Restore, error) {
	if p.Genesis == nil {
		return nil, nil
	}
	if p.Genesis.Validate() != nil || p.Genesis.Hash() != p.Cluster {
		return nil, wrong("the proof carries the genesis of another cluster")
	}
	return p.Genesis.Restores, nil
}

// wrongCluster refuses a proof of another cluster than the trusted one.
func (t *Trust) wrongCluster(p *Proof) error {
	if _, err := p.restores(); err == nil && p.Genesis != nil && p.Genesis.Succeeds(t.cluster) {
		return machine.Refuse(attest.CodeWrongCluster, "if you accept the restore, get the new genesis file from an operator and trust that (`deliberd help reference/backup`)",
			"a proof of cluster %.12s…, which says that it was restored from a backup of the trusted cluster %.12s…", p.Cluster, t.cluster)
	}
	return machine.Refuse(attest.CodeWrongCluster, "use the genesis of the cluster that the proof names", "a proof of cluster %.12s…, not %.12s…", p.Cluster, t.cluster)
}
