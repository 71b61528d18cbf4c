package decidecmd

import (
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/trustfile"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// checkAfter accepts only the voters that a trust file or an earlier proof names, and their successors.
func (a *app) checkAfter(p *proof.Proof, file, trusted string) (*proof.Checked, error) {
	f, err := a.ReadInput(file)
	if err != nil {
		return nil, err
	}
	if !trustfile.Is(f.Unwrapped()) {
		return a.checkAfterProof(p, f, trusted)
	}
	current, err := a.ParseVoters(f)
	if err != nil {
		return nil, err
	}
	if _, err := a.CheckProof(p, trusted); err != nil {
		return nil, err
	}
	return current.Check(p)
}

func (a *app) checkAfterProof(p *proof.Proof, f input.File, trusted string) (*proof.Checked, error) {
	earlier, err := cli.ParseWith(f, proof.Parse)
	if err != nil {
		return nil, err
	}
	current, err := a.ReadTrusted(trusted)
	if err != nil {
		return nil, err
	}
	namesVoters := current.Verifier != nil && len(current.Verifier.Pins()) > 0
	known, err := current.Check(earlier)
	if r, ok := machine.IsRefusal(err); ok && r.Code == proof.CodeEpochEnded && namesVoters { // the trust file is the later one
		return a.CheckProof(p, trusted)
	}
	if err == nil && current.Verifier != nil {
		err = current.Verifier.Pin(current.Verifier.Pins())
	}
	if err != nil {
		return nil, cli.InFile(f.Name, err)
	}
	alone, err := a.CheckProof(p, trusted) // it may be kept as the next earlier one
	if err != nil {
		return nil, err
	}
	if alone.Epoch < known.Epoch { // even a closing checkpoint, which would take the next check back an epoch
		return nil, machine.Refuse(attest.CodeUntrusted, "get the proof again, from another node",
			"the voters of epoch %d have signed it, and %s shows that those of epoch %d have replaced them",
			alone.Epoch, f.Name, known.Epoch)
	}
	return current.Check(p)
}
