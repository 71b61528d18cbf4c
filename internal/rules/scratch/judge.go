package scratch

import "github.com/deliberd/deliberd/machine"

// Judge tries one signer's actions of any machine, each on the present state. It returns no result and no event, so
// it shows nothing that the signer may not read. It checks no quota, and takes a live passkey's assertion as valid.
type Judge interface {
	// Try errs with the action's refusal. The effect then has only Work.
	Try(kind string, body any) (Effect, error)
}

// Effect is what an action would do.
type Effect struct {
	Changes bool // the state would differ
	Ends    bool // see [machine.Event.Ends]
	Work    int  // see [machine.Work]
}

// JudgingWorld is a [machine.World] that offers judges. Only queries make one.
type JudgingWorld interface {
	Judge(actor, kid string) (Judge, error)
	IsTrial() bool
}

// IsTrial reports whether a world is that of an action which a [Judge] tries.
func IsTrial(w machine.World) bool {
	wider, ok := w.(JudgingWorld)
	return ok && wider.IsTrial()
}

// JudgeOver makes the judge of an actor's key, or of the primary key if kid is empty.
func JudgeOver(w machine.World, actor, kid string) (Judge, error) {
	if wider, ok := w.(JudgingWorld); ok {
		return wider.Judge(actor, kid)
	}
	return nil, machine.Refuse(machine.CodeUnknownKind, "run the machine with package fsm", "this world tries no actions")
}
