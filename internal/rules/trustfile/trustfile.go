// Package trustfile reads what an offline verifier trusts: a genesis, or a trust file, which adds the
// changes of the voters and a checkpoint of the current ones.
package trustfile

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

// CodeBadTrustFile refuses a trust file that cannot be read or does not verify.
const CodeBadTrustFile = "bad_trust_file"

const format = 1

// File is a trust file. One that was read from a genesis has only that.
type File struct {
	Format  int                `json:"trust"`
	Genesis membership.Genesis `json:"genesis"`
	Links   []proof.Leaf       `json:"links"`
	Note    string             `json:"note"` // a checkpoint of the current voters
}

// New names the voters that have signed a proof, which has all its links.
func New(g membership.Genesis, p *proof.Proof) File {
	return File{Format: format, Genesis: g, Links: p.Links, Note: p.Leaf.Note}
}

// Is reports whether a text is meant as a trust file.
func Is(text []byte) bool {
	var fields map[string]json.RawMessage
	return json.Unmarshal(text, &fields) == nil && fields["trust"] != nil
}

// Parse reads a trust file or a genesis. It refuses with bad_trust_file, or as [membership.ParseGenesis].
func Parse(text []byte) (File, error) {
	broken := !json.Valid(text) && bytes.Contains(text, []byte(`"genesis"`)) // a genesis has no such field
	if !broken && !Is(text) {
		g, err := membership.ParseGenesis(text)
		return File{Genesis: g}, err
	}
	var f File
	if err := canon.DecodeExact(text, &f); err != nil {
		return File{}, bad("not a trust file: %v", err)
	}
	if f.Format != format {
		return File{}, machine.Refuse(CodeBadTrustFile, "install a later release",
			"the trust file has format %d, and this build reads format %d", f.Format, format)
	}
	if err := f.Genesis.Check(); err != nil {
		return File{}, bad("the trust file's genesis has been changed: %v", err)
	}
	return f, nil
}

// Encode is the file's canonical JSON.
func (f File) Encode() []byte { return canon.MustMarshal(f) }

// Trust returns a verifier that accepts the file's voters, their successors, and the recoveries with these
// hashes. It refuses with bad_trust_file, recovery_not_accepted, or as [proof.NewTrust].
func (f File) Trust(recoveries []string) (*proof.Trust, error) {
	t, err := proof.NewTrust(f.Genesis)
	if err != nil {
		return nil, err
	}
	t.AcceptRecoveries(func(hash string) bool { return slices.Contains(recoveries, hash) })
	if f.Format == 0 {
		return t, nil
	}
	if err = t.Follow(f.Links); err == nil {
		_, err = t.Open(f.Note)
	}
	if refusal, ok := machine.IsRefusal(err); ok && refusal.Code != proof.CodeRecovered {
		return nil, bad("the trust file does not verify: %s", refusal.Message)
	}
	if err != nil {
		return nil, err
	}
	return t, t.Pin(t.Pins())
}

func bad(message string, args ...any) error {
	return machine.Refuse(CodeBadTrustFile, "get the file again, as `deliberd proof trust` writes it", message, args...)
}
