package clustercmd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"os"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// keyRequest is what an operator needs to give a principal a key. It holds no secret.
type keyRequest struct {
	ID       string   `json:"id"`
	JWK      sign.JWK `json:"jwk"`
	Cluster  string   `json:"cluster"`  // or [registry.Any]
	Operator string   `json:"operator"` // or [registry.Any]
	Register string   `json:"register"` // the proof for registry.register
	Rotate   string   `json:"rotate"`   // the proof for registry.rotate
}

// requestPath is where the request of an identity file is written.
func requestPath(identity string) string { return strings.TrimSuffix(identity, ".json") + ".request" }

// requestOf makes an identity's request. The cluster and the operator may be empty.
func requestOf(me *client.Identity, cluster, operator string) (keyRequest, error) {
	r := keyRequest{ID: me.ID, JWK: me.PublicJWK(), Cluster: cmp.Or(cluster, registry.Any), Operator: cmp.Or(operator, registry.Any)}
	register, err := registry.NewRegister(r.Cluster, r.Operator, r.ID, machine.Agent, "", me.Key())
	if err != nil {
		return r, err
	}
	rotate, err := registry.NewRotate(r.Cluster, r.ID, me.Key())
	r.Register, r.Rotate = register.Proof, rotate.Proof
	return r, err
}

// writeRequest writes an identity's request to path, unless it is there.
func writeRequest(path string, me *client.Identity, operator string) error {
	r, err := requestOf(me, me.Cluster, operator)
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

// parseRequest reads a request, and checks both of its proofs.
func parseRequest(text []byte) (r keyRequest, err error) {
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

// readRequest reads a request that c can use for the principal id.
func (a *app) readRequest(ctx context.Context, c *client.Client, path, id string) (keyRequest, error) {
	r, err := cli.ReadWith(a.Source(), path, parseRequest)
	if err != nil {
		return r, err
	}
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return r, err
	}
	again := "have its holder run `deliberd agent new " + id + " --cluster " + cluster + " --operator " + c.Me().ID + " --out FILE`"
	switch {
	case r.ID != id:
		return r, cli.Usage("%s is the request of %.128q, not of %s", path, r.ID, id)
	case r.Cluster != registry.Any && r.Cluster != cluster:
		return r, machine.Refuse(machine.CodeWrongCluster, again, "%s is for cluster %.12q", path, r.Cluster)
	case r.Operator != registry.Any && r.Operator != c.Me().ID:
		return r, machine.Refuse(machine.CodeNotAuthorized, again, "%s is for the operator %.128q", path, r.Operator)
	case r.Cluster == registry.Any || r.Operator == registry.Any:
		return r, needVersion4(ctx, c, "a request that does not name both its cluster and its operator", again)
	}
	return r, nil
}

// registration puts the request's key into the body of registry.register.
func (r keyRequest) registration(b registry.Register) registry.Register {
	b.JWK, b.Proof = r.JWK, r.Register
	b.AnyCluster, b.AnyOperator = r.Cluster == registry.Any, r.Operator == registry.Any
	return b
}

func (r keyRequest) rotation() registry.Rotate {
	return registry.Rotate{ID: r.ID, JWK: r.JWK, Proof: r.Rotate, AnyCluster: r.Cluster == registry.Any}
}

// HasOwners reports whether the cluster's version has owners, origins and the scopes of devices.
func HasOwners(ctx context.Context, c *client.Client) (bool, error) {
	members, err := client.Query(ctx, c, membership.QueryMembers, membership.None{})
	return members.FSMVersion >= authority.Since, err
}

// needVersion4 refuses what an earlier version would only call malformed.
func needVersion4(ctx context.Context, c *client.Client, what, instead string) error {
	if has, err := HasOwners(ctx, c); has || err != nil {
		return err
	}
	return machine.Refuse(machine.CodeMalformed, "run `deliberd upgrade 4`, or "+instead, "%s needs state-machine version 4", what)
}
