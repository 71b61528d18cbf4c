package fsm

import "github.com/deliberd/deliberd/internal/base/ucd"

// addFormerNames lets the kinds that an earlier release named otherwise be applied
// under those names too: see [machine.Table.Former].
func (f *FSM) addFormerNames() error {
	for _, k := range f.Kinds() {
		old := k.Former
		if old == nil || old.Name == k.Name {
			continue
		}
		_, isKind := f.kinds[old.Name]
		if _, isQuery := f.queries[old.Name]; isKind || isQuery {
			return ucd.Errorf("two things are named %q", old.Name)
		}
		f.kinds[old.Name] = handler{machine: f.kinds[k.Name].machine, kind: *old, former: true}
	}
	return nil
}
