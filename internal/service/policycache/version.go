package policycache

import (
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

const (
	setEvent   = "registry.domain_set"
	resetEvent = "registry.domain_reset"
)

// evidence is all that is needed to verify a version without a node. It is the content of the file.
type evidence struct {
	Genesis membership.Genesis `json:"genesis"` // of the identity's cluster
	// Earlier is the genesis of the proof, if that is from before a restore.
	Earlier *membership.Genesis `json:"earlier,omitempty"`
	Proof   *proof.Proof        `json:"proof"`
	// FirstReset is a reset that release 0.5.0 accepted when it made this cache. A new cache accepts none.
	FirstReset uint64 `json:"first_reset,omitempty"`
}

// version is a proven version of the record, or its removal by a reset.
type version struct {
	evidence
	removed bool
	applied machine.AppliedRule
	policy  func() (*policy.Policy, error)

	trust    *proof.Trust // that has verified it
	restores int          // of the cluster, before the version was set
	size     uint64       // of the log that the proof's voters have signed
	lineage  lineage      // of those voters; empty for a proof from before a restore
}

// after reports whether a version comes later in the log than another. A restore can lose
// versions. What is set after it comes after all that was lost.
func (v *version) after(other *version) bool {
	return v.restores > other.restores || v.restores == other.restores && v.Proof.Leaf.Index > other.Proof.Leaf.Index
}

// same reports whether two proofs show one event.
func (v *version) same(other *version) bool { return v.Proof.Leaf.Hash == other.Proof.Leaf.Hash }

// replaces reports whether a version takes the place of the known one, which may be nil. Later
// voters alone are no reason, because a node can prove any old version under their signatures.
func (v *version) replaces(known *version) bool {
	switch {
	case known == nil:
		return true
	case !v.lineage.continues(known.lineage):
		return false
	case v.after(known):
		return true
	case known.Earlier != nil:
		return v.Earlier == nil && v.same(known)
	}
	// Later voters confirm the known event, or show that their log does not have it.
	index := known.Proof.Leaf.Index
	return len(v.lineage) > len(known.lineage) && (v.Proof.Leaf.Index == index || v.size <= index)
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
	v := &version{evidence: e, trust: trust}
	checked, err := v.check(trust)
	if err != nil {
		return nil, err
	}
	var data struct {
		Record  struct{ Policy string } // later builds may add other fields
		Version machine.AppliedRule
	}
	event := checked.Record
	v.removed = event != nil && event.Type == resetEvent && authority.Encloses(event.Subject, cfg.Name.Domain)
	set := event != nil && event.Type == setEvent && event.Subject == cfg.Name.Domain && json.Unmarshal(event.Data, &data) == nil
	if !set && !v.removed {
		return nil, unproven("the proof does not show a version of " + cfg.Name.Domain)
	}
	v.applied, v.size = data.Version, checked.Head.Size
	if e.Earlier != nil {
		v.lineage = nil
	}
	for _, r := range genesis.Restores {
		if event.Index >= r.Size {
			v.restores++
		}
	}
	v.policy = sync.OnceValues(func() (*policy.Policy, error) { return parse(data.Version, data.Record.Policy) })
	return v, nil
}

// check verifies the version's proof, finds its lineage, and drops the parts that prove nothing.
func (v *version) check(trust *proof.Trust) (*proof.Checked, error) {
	needed := &proof.Proof{V: proof.Version, Cluster: v.Proof.Cluster, Links: []proof.Leaf{}, Leaf: v.Proof.Leaf}
	needed.Leaf.Keys = nil
	view, err := attest.ReadView(needed.Leaf.Note)
	if err != nil {
		return nil, err
	}
	for _, link := range v.Proof.Links {
		before := trust.Epoch()
		if before >= view.Epoch {
			break
		}
		if err := trust.Follow([]proof.Leaf{link}); err != nil {
			return nil, err
		}
		if trust.Epoch() == before {
			continue
		}
		name := link.Hash.String()
		if recoveries := trust.Recoveries(); link.Note == "" {
			name = recoveries[len(recoveries)-1].Hash // nobody signs the hash of its leaf
		} else {
			link.Keys = nil
		}
		needed.Links, v.lineage = append(needed.Links, link), append(v.lineage, name)
	}
	v.Proof = needed
	return trust.Check(needed)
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
