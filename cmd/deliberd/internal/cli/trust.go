package cli

import (
	"bytes"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/trustfile"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

// TooFewVoters is a verifier's warning that it relies on an epoch which tolerates no fault.
const TooFewVoters = "the cluster had fewer than four voters on the way: one of them could have lied"

// IfEpochEnded replaces the advice to renew a proof, for a file that cannot be renewed.
func IfEpochEnded(err error, fix string) error {
	if r, ok := client.AsError(err); ok && r.Code == proof.CodeEpochEnded {
		return Advise(err, "%s", fix)
	}
	return err
}

// OfLaterVoters reports whether one checkpoint names a later epoch than another. It verifies neither.
func OfLaterVoters(note, than string) bool {
	later, err := attest.ReadView(note)
	earlier, _ := attest.ReadView(than) // no checkpoint counts as one of the first epoch
	return err == nil && later.Epoch > earlier.Epoch
}

// Trusted is what --trust names: a genesis or a trust file with its verifier, or else a signed checkpoint.
type Trusted struct {
	Genesis  membership.Genesis
	Verifier *proof.Trust // nil for a checkpoint
	note     string
}

// Check verifies a proof.
func (t Trusted) Check(p *proof.Proof) (*proof.Checked, error) {
	if t.Verifier == nil {
		return proof.CheckUnder(t.note, p)
	}
	return t.Verifier.Check(p)
}

// ReadTrusted reads a genesis, a trust file or a signed checkpoint.
func (a *App) ReadTrusted(path string) (Trusted, error) {
	f, err := a.ReadInput(path)
	if err != nil {
		return Trusted{}, err
	}
	if bytes.HasPrefix(f.Unwrapped(), []byte("{")) {
		return a.ParseVoters(f)
	}
	note := f.Checkpoint()
	if _, _, err := attest.ReadHead(note); err != nil {
		return Trusted{}, Advise(InFile(f.Name, err),
			"name the cluster's genesis.json, a trust file, or a checkpoint from `deliberd proof note`")
	}
	return Trusted{note: note}, nil
}

// ReadVoters reads a genesis or a trust file.
func (a *App) ReadVoters(path string) (Trusted, error) {
	f, err := a.ReadInput(path)
	if err != nil {
		return Trusted{}, err
	}
	return a.ParseVoters(f)
}

// ParseVoters is [App.ReadVoters] for a file that has been read.
func (a *App) ParseVoters(f input.File) (Trusted, error) {
	file, err := ParseWith(f, trustfile.Parse)
	if err != nil {
		return Trusted{}, err
	}
	verifier, err := file.Trust(a.Cfg.Recoveries)
	return Trusted{Genesis: file.Genesis, Verifier: verifier}, err
}

// CheckProof verifies a proof against the file that --trust names.
func (a *App) CheckProof(p *proof.Proof, path string) (*proof.Checked, error) {
	trusted, err := a.ReadTrusted(path)
	if err != nil {
		return nil, err
	}
	return trusted.Check(p)
}

// CheckVoters checks that a trust file's voters or their successors have signed a checkpoint, and returns the verifier.
func (a *App) CheckVoters(file trustfile.File, links []proof.Leaf, note string) (*proof.Trust, error) {
	trust, err := file.Trust(a.Cfg.Recoveries)
	if err != nil {
		return nil, err
	}
	if err = trust.Follow(links); err == nil {
		_, err = trust.Open(note)
	}
	return trust, err
}
