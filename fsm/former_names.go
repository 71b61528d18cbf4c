package fsm

import "github.com/deliberd/deliberd/internal/base/ucd"

// addFormerNames lets the kinds and queries that an earlier release named
// otherwise be called by those names too: see [machine.Table.Deprecated].
func (f *FSM) addFormerNames() error {
	unused := func(name string) error {
		_, kind := f.kinds[name]
		if _, query := f.queries[name]; kind || query {
			return ucd.Errorf("two things are named %q", name)
		}
		return nil
	}
	for _, k := range f.Kinds() {
		if old := k.Deprecated; old != nil && old.Name != k.Name {
			if err := unused(old.Name); err != nil {
				return err
			}
			f.kinds[old.Name] = handler{machine: f.kinds[k.Name].machine, kind: *old, former: true}
		}
	}
	for _, q := range f.Queries() {
		if old := q.Deprecated; old != nil && old.Name != q.Name {
			if err := unused(old.Name); err != nil {
				return err
			}
			f.queries[old.Name] = question{machine: f.queries[q.Name].machine, query: *old, former: true}
		}
	}
	return nil
}
