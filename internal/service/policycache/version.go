package policycache

import (
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

const setEvent = "registry.domain_set"

// evidence is all that is needed to verify a version without a node. It is the content of the file.
type evidence struct {
	Genesis membership.Genesis `json:"genesis"` // of the identity's cluster
	// Earlier is the genesis of the proof, if that is from before a restore.
	Earlier *membership.Genesis `json:"earlier,omitempty"`
	Proof   *proof.Proof        `json:"proof"`
	// FirstReset is the record's latest reset when this cache was made. It needs no acceptance.
	FirstReset uint64 `json:"first_reset,omitempty"`
	// Gone is a node's word that the record has been removed. It only ever refuses calls.
	Gone bool `json:"gone,omitempty"`
}

// version is a proven version of the record.
type version struct {
	evidence
	applied machine.AppliedRule
	policy  func() (*policy.Policy, error)

	restores int    // of the cluster, before the version was set
	seq      uint64 // the entry that set it
}

// after reports whether a version was set later than another, which may be nil. A restore can
// lose versions, so that numbers repeat. What is set after it comes after all that was lost.
func (v *version) after(other *version) bool {
	return other == nil || v.restores > other.restores ||
		v.restores == other.restores && v.applied.Version > other.applied.Version
}

// verify reads the version that the evidence proves for the configured cluster and record.
func (cfg Config) verify(e evidence) (*version, error) {
	genesis := e.Genesis
	if e.Earlier != nil {
		genesis = *e.Earlier
	}
	trust, err := proof.NewTrust(genesis)
	switch {
	case err != nil:
		return nil, err
	case e.Proof == nil, e.Genesis.Validate() != nil, e.Genesis.Hash() != cfg.Cluster,
		e.Earlier != nil && !e.Genesis.Succeeds(genesis.Hash()):
		return nil, unproven("the proof is not of the cluster that the identity names")
	}
	trust.AcceptRecoveries(func(hash string) bool { return slices.Contains(cfg.Recoveries, hash) })
	checked, err := trust.Check(e.Proof)
	if err != nil {
		return nil, err
	}
	var data struct {
		Record  struct{ Policy string } // later builds may add other fields
		Version machine.AppliedRule
	}
	event := checked.Record
	if event == nil || event.Type != setEvent || event.Subject != cfg.Name.Domain || json.Unmarshal(event.Data, &data) != nil {
		return nil, unproven("the proof does not show a version of " + cfg.Name.Domain)
	}
	v := &version{evidence: e, applied: data.Version, seq: event.Seq}
	for _, r := range genesis.Restores {
		if event.Index >= r.Size {
			v.restores++
		}
	}
	v.policy = sync.OnceValues(func() (*policy.Policy, error) { return parse(data.Version, data.Record.Policy) })
	return v, nil
}

func parse(v machine.AppliedRule, text string) (*policy.Policy, error) {
	origin := fmt.Sprintf("%s%s@%d", Prefix, v.Domain, v.Version)
	if text == "" {
		return nil, machine.Refuse(CodeNoPolicy, "have its owners add one with `deliberd domain set`, or name another with --policy",
			"version %d of the record of %s has no policy", v.Version, v.Domain)
	}
	p, err := policy.ParseShared(origin, []byte(text))
	if r, ok := machine.IsRefusal(err); ok {
		return nil, machine.Refuse(r.Code,
			"have its owners correct it with `deliberd domain set`, or upgrade deliberd if the policy is newer",
			"%s: %s", origin, r.Message)
	}
	return p, err
}

func unproven(message string) error {
	return machine.Refuse(client.CodeUnproven, "ask another node, and look into this one with `deliberd status`", "%s", message)
}
