package fsm

import "github.com/deliberd/deliberd/machine"

// CheckRequest implements approval.RequestChecker. A reaction would not do, because its refusal leaves the action standing.
func (w world) CheckRequest(s *machine.Step, name machine.RequestName, action []byte) error {
	for at, hooks := range w.f.hooks {
		if hooks.CheckRequest != nil {
			theirs := *s
			theirs.Tx = w.f.scope(w.tx, at)
			return hooks.CheckRequest(&theirs, name, action)
		}
	}
	return machine.Refuse(machine.CodeMalformed, "leave out request", "this cluster keeps no requests")
}
