// Package succession lets an operator's current key restore the backups that were taken under
// its earlier keys. Each key signs over to the next; the identity file keeps those records, and
// a restored genesis carries the ones that lead from a key in the backup.
package succession

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

const MaxRecords = 1000 // in an identity file, and in a genesis

// Record passes the right to restore one cluster's backups from Key to its successor: the key
// of the next record for that cluster, or else the key that holds the records.
type Record struct {
	Cluster   string `json:"cluster"`
	Key       string `json:"key"`       // x
	Signature string `json:"signature"` // detached JWS by Key, typ sign.TypSuccession
}

func (r Record) payload(operator, successor string) []byte {
	return canon.MustMarshal(map[string]string{"cluster": r.Cluster, "operator": operator, "successor": successor})
}

// History is what an operator's identity file knows of its past. It holds no secret.
type History struct {
	Clusters []string `json:"clusters,omitempty"` // that the operator has belonged to
	Records  []Record `json:"records,omitempty"`  // oldest first
	Spare    string   `json:"spare,omitempty"`    // x of the spare key that this key named last
}

// IsZero reports whether there is nothing to keep.
func (h History) IsZero() bool { return len(h.Clusters)+len(h.Records) == 0 && h.Spare == "" }

// Join returns h with more clusters.
func (h History) Join(clusters ...string) History {
	h.Clusters = slices.Compact(slices.Sorted(slices.Values(slices.Concat(h.Clusters, clusters))))
	h.Clusters = slices.DeleteFunc(h.Clusters, func(c string) bool { return c == "" })
	return h
}

// Pass returns the history of key's successor, without the oldest records beyond [MaxRecords].
// Call it only after the cluster has accepted the successor: a record cannot be withdrawn.
func (h History) Pass(operator string, key sign.Key, successor string) (next History, err error) {
	records := slices.Clone(h.Records)
	for _, cluster := range h.Clusters {
		r := Record{Cluster: cluster, Key: key.Public().X()}
		if r.Signature, err = key.Detached(sign.TypSuccession, r.payload(operator, successor)); err != nil {
			return next, err
		}
		records = append(records, r)
	}
	return History{Clusters: h.Clusters, Records: records[max(0, len(records)-MaxRecords):]}, nil
}

// Claim says in a genesis how a founder's keys have changed since the backup. With or without
// records, it revokes the founder's spare key.
type Claim struct {
	Records []Record `json:"records,omitempty"` // from a key in the backup to the founder's key
}

// Claim returns what key needs to restore a cluster's backup in which the operator has the keys
// then. It is nil if no claim is needed. It refuses with not_authorized.
func (h History) Claim(cluster, key string, then roster.Keys) (*Claim, error) {
	if key == then.Key && then.Spare != "" && h.Spare != "" && h.Spare != then.Spare {
		return &Claim{}, nil
	}
	if then.Holds(key) {
		return nil, nil
	}
	records := slices.DeleteFunc(slices.Clone(h.Records), func(r Record) bool { return r.Cluster != cluster })
	for i, r := range slices.Backward(records) {
		if then.Holds(r.Key) {
			return &Claim{Records: records[i:]}, nil
		}
	}
	return nil, unrelated(key, then)
}

// Verify checks that key may restore a cluster's backup as an operator. Every successor must be
// new to the backup, so that a key which was revoked before it gains nothing from its records.
func (c Claim) Verify(cluster, operator, key string, backup roster.Registry) error {
	then, err := backup.Keys(operator)
	if err != nil {
		return err
	}
	successor := key
	for _, r := range slices.Backward(c.Records) {
		signer, err := sign.ParseX(r.Key)
		if err != nil || r.Cluster != cluster || signer.VerifyDetached(sign.TypSuccession, r.payload(operator, successor), r.Signature) != nil {
			return unrelated(key, then)
		}
		if backup.CheckRekey(roster.Rekey{ID: operator, Key: successor}) != nil {
			return unrelated(key, then)
		}
		successor = r.Key
	}
	if !then.Holds(successor) {
		return unrelated(key, then)
	}
	return nil
}

// unrelated refuses a key that cannot restore a backup, and names those that can.
func unrelated(key string, then roster.Keys) error {
	if then.Key == "" {
		return machine.Refuse(machine.CodeNotAuthorized, "sign (--as) with the key of somebody who was an operator when it was taken, or use a later backup", "%s is not an operator in the backup", then.ID)
	}
	return machine.Refuse(machine.CodeNotAuthorized, "sign (--as) with one of those keys, or as another operator, or use a later backup",
		"in the backup %s has key %s (spare key: %s), and no record of succession leads from there to key %s", then.ID, then.Key, cmp.Or(then.Spare, "none"), key)
}
