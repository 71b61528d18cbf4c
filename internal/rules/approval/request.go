package approval

import "github.com/deliberd/deliberd/machine"

// RequestChecker is a [machine.World] that keeps a record of each request that a program has named.
type RequestChecker interface {
	// CheckRequest refuses unless the actor may propose this action, given as canonical JSON, under that name.
	CheckRequest(s *machine.Step, name machine.RequestName, action []byte) error
}

// CheckRequest is [RequestChecker.CheckRequest] for a proposal whose name may be nil.
func CheckRequest(s *machine.Step, name *machine.RequestName, action []byte) error {
	if name == nil {
		return nil
	}
	world, able := s.World.(RequestChecker)
	if !able {
		return machine.Refuse(machine.CodeMalformed, "leave out request", "this state machine keeps no requests")
	}
	return world.CheckRequest(s, *name, action)
}
