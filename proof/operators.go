package proof

import (
	"encoding/json"
	"slices"

	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/registry"
)

// operators are the operators and their keys at one position of the log.
type operators struct {
	keys []membership.OperatorKeys
	at   uint64 // index of the leaf that lists them; 0: the genesis does
}

// Operators lists the operators and their keys as of the latest change of the voters that this
// verifier has followed. Before state-machine version 2 they are those of the genesis.
func (t *Trust) Operators() []membership.OperatorKeys { return slices.Clone(t.operators.keys) }

// ownersOf lists the operators that own these voters of an epoch, ascending.
func (t *Trust) ownersOf(epoch uint64, nodes []string) (out []string) {
	for _, v := range t.owners[epoch] {
		if slices.Contains(nodes, v.Node) {
			out = append(out, v.Operator)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// unverified lists the signers of a recovery whose keys the log does not show to be theirs.
// given are the leaves that gave them keys after the latest list, under the certified head.
func (t *Trust) unverified(signers []membership.RecoverySigner, given []KeyLeaf, certified attest.Head) (out []string, err error) {
	holders := map[string]string{} // by kid
	for _, k := range given {
		l := Leaf{Text: k.Text, Hash: pbft.Digest(rfc6962.DefaultHasher.HashLeaf(k.Text)), Index: k.Index, Path: k.Path}
		rec, err := l.under(t.ClusterAt(l.Index), certified)
		if err != nil {
			return nil, err
		}
		if operator, kid, ok := keyGiven(rec); ok && l.Index > t.operators.at {
			holders[kid] = operator
		}
	}
	for _, s := range signers {
		listed := slices.ContainsFunc(t.operators.keys, func(k membership.OperatorKeys) bool { return k.ID == s.Operator && k.Holds(s.Key) })
		if !listed && holders[sign.Thumbprint(s.Key)] != s.Operator {
			out = append(out, s.Operator)
		}
	}
	return out, nil
}

// keyGiven reads a leaf that gives a principal a primary key or a spare one.
func keyGiven(rec *fsm.Record) (principal, kid string, ok bool) {
	var key struct{ Role registry.KeyStatus }
	if rec == nil || json.Unmarshal(rec.Data, &key) != nil || key.Role != "" && key.Role != registry.KeySpare {
		return "", "", false
	}
	return registry.Taken(rec.Type, rec.Data)
}
