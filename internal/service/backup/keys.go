package backup

import (
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// registryKey begins the registry's keys in a state, and principalKey those of its principals.
const registryKey, principalKey = "m" + registry.Name + "\x00", "p/"

// operatorsIn finds the operators that have not retired in the registry's part of a state.
func operatorsIn(tx machine.Tx) (map[string]roster.Keys, error) {
	found := map[string]roster.Keys{}
	return found, machine.Each(tx, principalKey, "", func(id string, _ []byte) (bool, error) {
		keys, err := registry.Roster(tx).Keys(id)
		if keys.Key != "" {
			found[id] = keys
		}
		return err == nil, err
	})
}
