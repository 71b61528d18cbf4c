// Package keyrequest writes and reads the file in which a public key travels to an operator.
package keyrequest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"os"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// Request is what an operator needs to give a principal a key. It holds no secret.
type Request struct {
	ID       string   `json:"id"`
	JWK      sign.JWK `json:"jwk"`
	Cluster  string   `json:"cluster"`  // or [registry.Any]
	Operator string   `json:"operator"` // or [registry.Any]
	Register string   `json:"register"` // the proof for registry.register
	Rotate   string   `json:"rotate"`   // the proof for registry.rotate
}

// Path is where the request of an identity file is written.
func Path(identity string) string { return strings.TrimSuffix(identity, ".json") + ".request" }

// Of makes an identity's request. The cluster and the operator may be empty.
func Of(me *client.Identity, cluster, operator string) (Request, error) {
	r := Request{ID: me.ID, JWK: me.PublicJWK(), Cluster: cmp.Or(cluster, registry.Any), Operator: cmp.Or(operator, registry.Any)}
	register, err := registry.NewRegister(r.Cluster, r.Operator, r.ID, machine.Agent, "", me.Key())
	if err != nil {
		return r, err
	}
	rotate, err := registry.NewRotate(r.Cluster, r.ID, me.Key())
	r.Register, r.Rotate = register.Proof, rotate.Proof
	return r, err
}

// Write writes an identity's request to path, unless it is there.
func Write(path string, me *client.Identity, operator string) error {
	r, err := Of(me, me.Cluster, operator)
	if err != nil {
		return err
	}
	text, err := json.MarshalIndent(r, "", "  ")
	text = append(text, '\n')
	if there, _ := os.ReadFile(path); err != nil || bytes.Equal(there, text) {
		return err
	}
	return disk.WriteFile(path, text, 0o644)
}

// Parse reads a request, and checks both of its proofs.
func Parse(text []byte) (r Request, err error) {
	const fix = "ask for the file NAME.request that `deliberd agent new` has written"
	if _, err := client.ParseIdentity(text); err == nil || client.CodeOf(err) == client.CodeLocked {
		return r, machine.Refuse(machine.CodeMalformed, fix+"; a key that has left its holder should be replaced",
			"this is an identity file, with a private key")
	}
	if err := canon.Decode(text, &r); err != nil {
		return r, machine.Refuse(machine.CodeMalformed, fix, "this is no request: %v", err)
	}
	key, err := r.JWK.Public()
	if err != nil {
		return r, machine.Refuse(registry.CodeBadKey, fix, "jwk: %v", err)
	}
	if key.VerifyDetached(sign.TypProof, registry.ProofPayload(r.Cluster, r.Operator, r.ID, r.JWK), r.Register) != nil ||
		key.VerifyDetached(sign.TypProof, registry.ProofPayload(r.Cluster, "", r.ID, r.JWK), r.Rotate) != nil {
		return r, machine.Refuse(registry.CodeBadProof, fix, "the request has been changed since its key signed it")
	}
	return r, nil
}

// Registration puts the request's key into the body of registry.register.
func (r Request) Registration(b registry.Register) registry.Register {
	b.JWK, b.Proof = r.JWK, r.Register
	b.AnyCluster, b.AnyOperator = r.Cluster == registry.Any, r.Operator == registry.Any
	return b
}

// Rotation is the body of registry.rotate that installs the request's key.
func (r Request) Rotation() registry.Rotate {
	return registry.Rotate{ID: r.ID, JWK: r.JWK, Proof: r.Rotate, AnyCluster: r.Cluster == registry.Any}
}
