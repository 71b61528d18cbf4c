package migrate

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// converter converts one machine's keys.
type converter struct {
	oldName, name string
	convert       func(from, to machine.Tx) error
}

var converters = []converter{
	{oldMembership, membership.Name, convertMembership},
	{registry.Name, registry.Name, convertRegistry},
	{acpMachine, acpMachine, convertACP},
	{agoraMachine, agoraMachine, convertAgora},
	{deliberatic.Name, deliberatic.Name, convertDeliberatic},
}

// convert fills an empty state from one of format 1. The result depends on nothing else.
func (m *migration) convert(old, state machine.Tx) (err error) {
	old = counting{old, m}
	m.begin("copy the decision log")
	if err := copyLog(old, state); err != nil {
		return err
	}
	for _, c := range converters {
		m.begin("convert " + c.name)
		if err := c.convert(scopeOf(old, c.oldName), scopeOf(state, c.name)); err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
	}
	m.begin("rebuild histories and indexes")
	if err := rebuild(old, state); err != nil {
		return err
	}
	members := scopeOf(state, membership.Name)
	if m.own.First, err = firstVoters(members, m.members); err != nil {
		return err
	}
	m.begin("hash the state")
	if m.own.State, err = hashState(counting{state, m}); err != nil {
		return err
	}
	// This key is due at once: the first entry after the migration logs the hash.
	return members.Put(fmt.Appendf(nil, "x/%020d/m/%s", 0, m.own.State), []byte{})
}

// copyLog copies what belongs to no machine: the decision log, the kept answers and the positions.
func copyLog(old, state machine.Tx) error {
	return each(old, "", func(key string, v []byte) error {
		if key[0] == 'm' {
			if !slices.ContainsFunc(converters, func(c converter) bool { return bytes.HasPrefix([]byte(key), scopeOf(nil, c.oldName).key(nil)) }) {
				return fmt.Errorf("the key %.60q belongs to no machine of format 1", key)
			}
			return nil
		}
		if key == "h" { // the head had a version field
			head, err := fsm.ReadHead(old)
			if err != nil {
				return err
			}
			v = canon.MustMarshal(head)
		}
		return state.Put([]byte(key), v)
	})
}

// convertMembership raises the version: no build that lacks version 2 can read the result.
func convertMembership(from, to machine.Tx) error {
	if err := copyAll(from, to, ""); err != nil {
		return err
	}
	return to.Put([]byte("fsm_version"), []byte("2"))
}

// convertRegistry adds the number of operators, on which their majorities depend.
func convertRegistry(from, to machine.Tx) error {
	if err := copyAll(from, to, ""); err != nil {
		return err
	}
	operators := 0
	err := machine.EachRecord(from, "p/", "", func(_ string, p *struct{ Kind machine.PrincipalKind }) (bool, error) {
		if p.Kind == machine.Operator {
			operators++
		}
		return true, nil
	})
	if err != nil {
		return err
	}
	return to.Put([]byte("operators"), []byte(strconv.Itoa(operators)))
}

// fields is a stored JSON object whose other fields are kept as they are.
type fields map[string]json.RawMessage

// convertACP moves a proposal's policy and threshold into quorum_policy.
func convertACP(from, to machine.Tx) error {
	if err := copyAll(from, to, ""); err != nil {
		return err
	}
	return machine.EachRecord(from, "p/", "", func(id string, record *fields) (_ bool, err error) {
		p := *record
		if p["policy"] == nil {
			return true, nil
		}
		policy := fields{"type": p["policy"]}
		if p["threshold"] != nil {
			policy["threshold"] = p["threshold"]
		}
		delete(p, "policy")
		delete(p, "threshold")
		if p["quorum_policy"], err = json.Marshal(policy); err != nil {
			return false, err
		}
		return true, machine.Save(to, "p/"+id, p)
	})
}

// hashState is the SHA-256 of all keys and values, each with its length.
func hashState(state machine.Tx) (string, error) {
	h := sha256.New()
	err := state.Range(nil, nil, func(k, v []byte) (bool, error) {
		for _, part := range [][]byte{k, v} {
			h.Write(binary.AppendUvarint(nil, uint64(len(part))))
			h.Write(part)
		}
		return true, nil
	})
	return hex.EncodeToString(h.Sum(nil)), err
}
