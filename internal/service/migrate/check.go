package migrate

import (
	"encoding/hex"
	"fmt"

	"github.com/transparency-dev/merkle/compact"
	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// readings are the queries that must succeed for every record of a kind. Exporting a
// round also checks its evidence against the root in its verdict.
var readings = []struct{ machine, prefix, query, param string }{
	{deliberatic.Name, "d", string(deliberatic.QueryGet), "round"},
	{deliberatic.Name, "v", string(deliberatic.QueryExport), "round"},
	{acpMachine, "p/", string(acp.QueryGet), "proposal_id"},
	{agoraMachine, "p/", string(agora.QueryGet), "roundId"},
}

// check reads the converted state with the current state machine.
func (m *migration) check(state machine.Tx) error {
	m.begin("check the result")
	scanned := counting{state, m}
	if err := checkLog(scanned); err != nil {
		return err
	}
	f, err := standard.New(nil, nil, 0)
	if err != nil {
		return err
	}
	for _, r := range readings {
		err := each(scopeOf(scanned, r.machine), r.prefix, func(id string, _ []byte) error {
			if _, err := f.Query(state, r.query, m.Genesis.Operators[0].ID, canon.MustMarshal(map[string]string{r.param: id})); err != nil {
				return fmt.Errorf("%s of %s: %w", r.query, id, err)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return each(scopeOf(scanned, registry.Name), "p/", func(id string, _ []byte) error {
		if _, err := f.Asks(state, id); err != nil {
			return fmt.Errorf("the inbox of %s: %w", id, err)
		}
		return nil
	})
}

// checkLog hashes every leaf of the decision log again and compares the root with the head.
func checkLog(state machine.Tx) error {
	head, err := fsm.ReadHead(state)
	if err != nil {
		return err
	}
	tree := (&compact.RangeFactory{Hash: rfc6962.DefaultHasher.HashChildren}).NewEmptyRange(0)
	if err := each(state, "e", func(_ string, leaf []byte) error { return tree.Append(rfc6962.DefaultHasher.HashLeaf(leaf), nil) }); err != nil {
		return err
	}
	root, err := tree.GetRootHash(nil)
	if err == nil && hex.EncodeToString(root) != head.Root {
		err = fmt.Errorf("the decision log hashes to %x, but its head says %s", root, head.Root)
	}
	return err
}
