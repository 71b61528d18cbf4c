// Package mint turns the configuration of a physical thing into an MCP server: a
// resource whose slots can be held, or a device whose fields can be read. The server
// refuses every call until its attack suite has passed and its owner has signed.
// A [Seat] takes the thing into a Coalition. docs/reference/mint.md is the user's side of it.
//
//	thing, err := mint.New(config, tests, owner.Public(), "ana")
//	report, err := thing.Approve(ctx, mint.SignedBy(owner))
//	seat, err := thing.Seat(ctx, nil)
package mint

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/machine"
)

// Codes of this package's refusals, besides those of package machine.
const (
	CodeNotApproved  = "mint_not_approved"  // the owner has not signed the manifest
	CodeAttackFailed = "mint_attack_failed" // the server accepted a call that it must refuse, or the reverse
	CodeUnsigned     = "mint_unsigned"      // the operation lacks the owner's signature
	CodeNoSlot       = "mint_no_slot"       // the slot does not exist, is taken, or exceeds the limit
	CodeNoReading    = "mint_no_reading"    // nothing has been recorded for the field
	CodeNoModel      = "mint_no_model"      // reading a description or an image needs a model
)

// Manifest is what an owner approves. Its hash binds every signature to one minted thing.
type Manifest struct {
	ArtifactID string             `json:"artifact_id"`
	Template   string             `json:"template"`
	Version    string             `json:"version"`
	ConfigHash string             `json:"config_hash"`
	Owner      coalition.OwnerKey `json:"owner"`
	OwnerID    string             `json:"owner_id"`
}

// Hash is the hex SHA-256 of the manifest's canonical JSON.
func (m Manifest) Hash() string {
	hash, _ := canon.HexHash(m) // strings only
	return hash
}

// Operation is one thing that an owner can sign.
type Operation struct {
	ManifestHash string         `json:"manifest_hash"`
	Action       string         `json:"action"` // approve, hold_slot, confirm or cancel
	Arguments    map[string]any `json:"arguments"`
	Span         Span           `json:"-"` // of the hold that it is about
}

// Payload is the text under the signature.
func (o Operation) Payload() []byte { return canon.MustMarshal(o) }

// Signer asks the owner for a detached JWS over an operation's payload.
type Signer func(context.Context, Operation) (string, error)

// SignedBy is an owner whose key is at hand, and who agrees to everything.
func SignedBy(owner coalition.Key) Signer {
	return func(_ context.Context, o Operation) (string, error) { return owner.SignText(o.Payload()) }
}

// Approval is the operation that puts the thing into service.
func (m Manifest) Approval() Operation {
	return Operation{m.Hash(), "approve", map[string]any{}, Span{}}
}

func (m Manifest) verifies(o Operation, signature string) bool {
	key, err := sign.ParseX(m.Owner.X)
	return err == nil && key.VerifyDetachedAs(m.Owner.KID, sign.TypJOSE, o.Payload(), signature) == nil
}

// Thing is a minted resource or device. It holds no private key, and is safe for concurrent use.
type Thing struct {
	Manifest Manifest          `json:"manifest"`
	Config   mintconfig.Config `json:"config"`
	Tests    []mintconfig.Case `json:"tests,omitempty"`

	store store
	now   func() time.Time
	zone  *time.Location // of the configuration; nil: it names none
}

// SetClock replaces the machine's clock and time zone. Call it before the thing is served.
func (t *Thing) SetClock(now func() time.Time) { t.now = now }

// New mints a thing that lives in memory until [Thing.Save].
func New(config mintconfig.Config, tests []mintconfig.Case, owner coalition.PublicKey, ownerID string) (*Thing, error) {
	if err := invalid(config.Check()); err != nil {
		return nil, err
	}
	zone, err := Zone(config)
	if err != nil {
		return nil, err
	}
	hash, err := canon.HexHash(config)
	if err != nil {
		return nil, machine.Malformed("the configuration: %s", canon.Detail(err))
	}
	manifest := Manifest{ArtifactID: ulid.Make().String(), Template: config.Template, Version: "1.0.0", ConfigHash: hash, Owner: owner.JWK(), OwnerID: ownerID}
	return &Thing{Manifest: manifest, Config: config, Tests: tests, store: new(memory), now: time.Now, zone: zone}, nil
}

func invalid(problems []mintconfig.Problem) error {
	if len(problems) == 0 {
		return nil
	}
	all := make([]error, len(problems))
	for i, p := range problems {
		all[i] = p
	}
	return machine.Refuse(machine.CodeMalformed, "correct the configuration; `deliberd help reference/mint` lists its keys", "%v", errors.Join(all...))
}

// Approve runs the attack suite and, if it passes, asks for the owner's signature and puts the thing into service.
func (t *Thing) Approve(ctx context.Context, ask Signer) (Report, error) {
	report, err := t.Attack(ctx)
	if err != nil {
		return report, err
	}
	signature, err := ask(ctx, t.Manifest.Approval())
	if err != nil {
		return report, err
	}
	if !t.Manifest.verifies(t.Manifest.Approval(), signature) {
		return report, unsigned()
	}
	return report, t.store.update(func(s *State) error { s.Approval = signature; return nil })
}

func unsigned() error {
	return machine.Refuse(CodeUnsigned, "have the owner sign this one operation, with the key that the thing was minted with", "the signature is missing, used, or not the owner's")
}

// Approved reports whether a state holds the owner's approval of this thing.
func (t *Thing) Approved(s State) bool { return t.Manifest.verifies(t.Manifest.Approval(), s.Approval) }

func (t *Thing) checkApproved(s State) error {
	if t.Approved(s) {
		return nil
	}
	return machine.Refuse(CodeNotApproved, "have its owner run: deliberd mint approve DIRECTORY", "the owner has not approved %q", t.Config.Name)
}

// State is the thing's approval, holds and latest readings.
func (t *Thing) State() (now State, err error) {
	err = t.store.update(func(s *State) error { return json.Unmarshal(canon.MustMarshal(s), &now) })
	return now, err
}

// Restore continues a thing whose state is kept elsewhere. It refuses a state without the owner's approval.
func (t *Thing) Restore(kept State) error {
	if err := t.checkApproved(kept); err != nil {
		return err
	}
	return t.store.update(func(s *State) error { *s = kept; return nil })
}
