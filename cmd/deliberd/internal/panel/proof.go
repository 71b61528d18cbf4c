package panel

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/rules/trustfile"
	"github.com/deliberd/deliberd/internal/service/knownvoters"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	exported "github.com/deliberd/deliberd/proof/evidence"
)

// Proof is an exported round on disk.
type Proof struct {
	File    string `json:"file"`
	Genesis string `json:"genesis"`
	Verify  string `json:"verify"` // the command that checks it offline
}

func makeDir(dir, flag string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return machine.Refuse(CodeNoDataDir, "name a directory that you can write to with "+flag, "cannot keep data in %s: %v", dir, err)
	}
	return nil
}

// verifyExport accepts only the voters that the user's clients know, and their successors.
func (c *Cluster) verifyExport(text []byte, g membership.Genesis) error {
	trust, err := trustfile.File{Genesis: g}.Trust(c.Recoveries)
	if err != nil {
		return err
	}
	if err := knownvoters.Of(g.Hash()).Recall(trust); err != nil {
		return err
	}
	_, err = exported.VerifyWith(text, g, trust)
	return err
}

// saveProof exports a round, verifies the export, and writes it with the cluster's genesis
// into dir. It returns nil for a round that has not ended.
func (c *Cluster) saveProof(ctx context.Context, me *client.Client, view deliberatic.View, dir string) (*Proof, error) {
	if !view.State.Phase.Ended() {
		return nil, nil
	}
	cluster, err := me.Cluster(ctx)
	if err != nil {
		return nil, err
	}
	founding, err := client.Query(ctx, me, membership.QueryGenesis, membership.None{})
	if err != nil {
		return nil, err
	}
	if founding.Genesis.Hash() != cluster {
		return nil, machine.Refuse(client.CodeUnproven, "ask another node with --node", "the node shows the genesis of another cluster")
	}
	text, err := client.Query(ctx, me, deliberatic.QueryExport, deliberatic.RoundParams{Round: view.Round.ID})
	if err != nil {
		return nil, err
	}
	if err := c.verifyExport(text, founding.Genesis); err != nil {
		return nil, err
	}
	if err := makeDir(dir, "--proofs"); err != nil {
		return nil, err
	}
	p := &Proof{File: filepath.Join(dir, view.Round.ID+".json"), Genesis: filepath.Join(dir, "genesis-"+cluster[:8]+".json")}
	verify := []string{"evidence", "verify", p.File, "--trust", p.Genesis}
	for _, hash := range c.Recoveries {
		verify = append(verify, "--accept-recovery", hash)
	}
	p.Verify = Command(verify...)
	unlock, err := lock(ctx, dir, c.Patience) // processes would share the genesis's temporary file
	if err != nil {
		return nil, err
	}
	defer unlock()
	return p, errors.Join(disk.Replace(p.File, text), disk.Replace(p.Genesis, founding.Genesis.Encode()))
}
