package clustercmd

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/succession"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/registry"
)

// typFounder is the JWS type of an operator's signature over its founding voter.
const typFounder = "deliberd-founder"

// founder is what one founding node hands to whoever writes the genesis.
type founder struct {
	Operator membership.Operator `json:"operator"`
	Voter    membership.Voter    `json:"voter"`
	History  succession.History  `json:"history,omitzero"` // the operator's, for a restore
	// Signature is the operator's, over Voter. Earlier releases write none. The genesis has no place for it.
	Signature string `json:"signature,omitempty"`
}

func newFounder(me *client.Identity, v membership.Voter) (f founder, err error) {
	f = founder{Operator: membership.Operator{ID: me.ID, JWK: me.PublicJWK()}, Voter: v, History: me.History}
	f.Signature, err = me.Key().Detached(typFounder, canon.MustMarshal(v))
	return f, err
}

// ownFounder describes the node in the data directory, and generates the keys that it lacks.
func (a *app) ownFounder(operator string) (founder, error) {
	me, err := a.foundingOperator(operator)
	if err != nil {
		return founder{}, err
	}
	keys, err := node.EnsureKeys(a.Cfg.Data, rand.Reader)
	if err != nil {
		return founder{}, err
	}
	a.warnAnnounced()
	return newFounder(me, voterOf(keys, me.ID, a.announced()))
}

// foundingOperator generates a key only for --operator, so that a mistyped --as stays an error.
func (a *app) foundingOperator(id string) (*client.Identity, error) {
	switch {
	case id == "":
		return a.Me()
	case a.Flags.As != "":
		return nil, cli.Usage("give only one of --operator and --as")
	case !registry.ValidID(id):
		return nil, cli.Usage("--operator is %q, which is no id", id)
	}
	path := a.IdentityPath(cli.FileName(id))
	me, err := ensureIdentity(path, id, "")
	if err == nil && !a.JSONErrors() {
		cli.Facts(a.Err, "operator", me.ID, "public key", me.PublicJWK().X, "file", path)
	}
	return me, err
}

// signedBy reports whether a key has signed the founder's voter.
func (f founder) signedBy(jwk sign.JWK) bool {
	key, err := jwk.Public()
	return err == nil && key.VerifyDetached(typFounder, canon.MustMarshal(f.Voter), f.Signature) == nil
}

// readFounder refuses a file whose voter is in another operator's name, or has changed since it was signed.
func readFounder(file string) (f founder, err error) {
	const fix = "use what `deliberd genesis founder` printed"
	text, err := input.Read(file, input.MaxValue)
	switch {
	case err != nil:
		return f, err
	case canon.Decode(text.Unwrapped(), &f) != nil:
		return f, machine.Refuse(membership.CodeBadGenesis, fix, "%s is no founder's file: %v", file, text.JSON(&f))
	case f.Voter.Operator != f.Operator.ID:
		return f, machine.Refuse(membership.CodeBadGenesis, fix, "%s is the file of %q, and its voter is in the name of %q", file, f.Operator.ID, f.Voter.Operator)
	case f.Signature != "" && !f.signedBy(f.Operator.JWK):
		return f, machine.Refuse(machine.CodeBadSignature, fix+", unedited", "%s: %q has not signed this voter", file, f.Operator.ID)
	}
	return f, nil
}

// checkOwnVoters compares the voters in an operator's name with its nodes: the one in the data
// directory, and those of the founder's files that it has signed. It refuses a voter that has a node's
// ID and other keys. Among several operators it also refuses one that has replaced the node, or that
// the files lack. Any other voter may be its node on another machine, so it warns.
func (a *app) checkOwnVoters(g membership.Genesis, me *client.Identity, files []string) error {
	own, err := a.ownVoters(g, me, files)
	if err != nil {
		return err
	}
	listed := slices.DeleteFunc(slices.Clone(g.Voters), func(v membership.Voter) bool { return !named(g, v.Operator, me) })
	find := func(v membership.Voter) int {
		return slices.IndexFunc(own, func(o membership.Voter) bool { return o.Node == v.Node })
	}
	replaced := len(own) > 0 && !slices.ContainsFunc(listed, func(v membership.Voter) bool { return find(v) >= 0 })
	const how = "name a node's directory with --data, or your own files from `genesis founder` with --founder"
	for _, v := range listed {
		switch i := find(v); {
		case i >= 0 && own[i].PBFTKey == v.PBFTKey && own[i].AttestKey == v.AttestKey:
		case i >= 0 || len(g.Operators) > 1 && (replaced || len(files) > 0):
			return machine.Refuse(membership.CodeWrongGenesis, "do not sign unless you run that node; if you do, "+how,
				"voter %s is in the name of %s, but has other keys than its nodes", v.Node, v.Operator)
		default:
			a.Warn(fmt.Sprintf("voter %s is in the name of %s, and was not compared with its keys; before you pass the file on, %s", v.Node, v.Operator, how))
		}
	}
	return nil
}

func (a *app) ownVoters(g membership.Genesis, me *client.Identity, files []string) (own []membership.Voter, err error) {
	for _, file := range files {
		f, err := readFounder(file)
		if err != nil {
			return nil, err
		}
		if !f.signedBy(me.PublicJWK()) {
			return nil, machine.Refuse(machine.CodeBadSignature, "run `deliberd genesis founder` for that node again", "%s is not signed by %s", file, me.ID)
		}
		own = append(own, f.Voter)
	}
	keys, err := node.LoadKeys(a.Cfg.Data)
	if errors.Is(err, fs.ErrNotExist) {
		return own, nil
	}
	if err != nil || a.servesAnother(g, keys, me) {
		return own, err
	}
	return append(own, voterOf(keys, me.ID, nil)), nil
}

// servesAnother reports whether the node in the data directory is of another cluster, as before a
// restore, or of another operator whose key is here too, as in a trial on one machine.
func (a *app) servesAnother(g membership.Genesis, keys node.Keys, me *client.Identity) bool {
	if old, err := node.LoadGenesis(a.Cfg.Data); err == nil && old.Hash() != g.Hash() {
		return true
	}
	i := slices.IndexFunc(g.Voters, func(v membership.Voter) bool { return v.Node == keys.ID() })
	if i < 0 || named(g, g.Voters[i].Operator, me) {
		return false
	}
	other, err := client.ReadIdentity(a.IdentityPath(cli.FileName(g.Voters[i].Operator)))
	return err == nil && named(g, g.Voters[i].Operator, other)
}

// named reports whether a genesis gives an identity's key this id. The key decides, as it does
// when it signs: whoever wrote the genesis may have listed it under another id.
func named(g membership.Genesis, id string, who *client.Identity) bool {
	return slices.ContainsFunc(g.Operators, func(o membership.Operator) bool { return o.ID == id && o.JWK.X == who.PublicJWK().X })
}
