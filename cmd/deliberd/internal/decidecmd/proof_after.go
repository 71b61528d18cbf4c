package decidecmd

import (
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// checkAfter checks a proof for a verifier that believes the changes of the voters in an earlier
// one. A least epoch would not do, because replaced voters can sign successors of their own.
func (a *app) checkAfter(p *proof.Proof, file, trusted string) (*proof.Checked, error) {
	earlier, err := cli.ReadWith(a.Source(), file, proof.Parse)
	if err != nil {
		return nil, err
	}
	known, err := a.CheckProof(earlier, trusted)
	if err != nil {
		return nil, cli.InFile(file, err)
	}
	if _, err := a.CheckProof(p, trusted); err != nil { // it must hold alone, since it may be kept as the next earlier one
		return nil, err
	}
	joined := *p
	joined.Links = slices.Concat(earlier.Links, p.Links)
	checked, err := a.CheckProof(&joined, trusted)
	if err == nil && checked.Epoch < known.Epoch {
		return nil, machine.Refuse(attest.CodeUntrusted, "get the proof again, from another node",
			"the voters of epoch %d have signed it, and %s shows that those of epoch %d have replaced them", checked.Epoch, file, known.Epoch)
	}
	return checked, err
}
