package authority

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/passkey"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/internal/rules/scratch"
	"github.com/deliberd/deliberd/machine"
)

// CodeLateKey refuses an answer whose key came to its principal after the decision opened, where that matters.
const CodeLateKey = "late_key"

// PasskeyWork is the cost of reading one member's passkeys, in microseconds.
const PasskeyWork = 40

// Passkey is a live passkey, with the entry that added it.
type Passkey struct {
	machine.Passkey
	Seq uint64 `json:"seq"`
}

// Passkeys is a world, or the registry behind one, that knows passkeys.
type Passkeys interface {
	// Passkeys lists the live passkeys of a principal.
	Passkeys(id string) ([]Passkey, error)
}

// PasskeysOf lists the live passkeys of a principal.
func PasskeysOf(w machine.World, id string) ([]Passkey, error) {
	if known, ok := w.(Passkeys); ok {
		return known.Passkeys(id)
	}
	if known, ok := roster.RegistryOf(w).(Passkeys); ok {
		return known.Passkeys(id)
	}
	return nil, nil
}

// LivePasskey is nil unless the principal has the passkey kid, which may be empty.
func LivePasskey(w machine.World, id, kid string) (*Passkey, error) {
	if kid == "" {
		return nil, nil
	}
	all, err := PasskeysOf(w, id)
	if i := slices.IndexFunc(all, func(p Passkey) bool { return p.KID == kid }); i >= 0 {
		return &all[i], err
	}
	return nil, err
}

// hasPasskey reports whether a member has the pinned passkey or, without a pin, any.
func hasPasskey(w machine.World, id, pin string) (bool, error) {
	all, err := PasskeysOf(w, id)
	return slices.ContainsFunc(all, func(p Passkey) bool { return pin == "" || p.KID == pin }), err
}

// Asserted checks the assertion in the current action, and returns the kid of the actor's passkey
// that made it. Without an assertion the kid is empty.
func Asserted(s *machine.Step, assertion *machine.Assertion) (kid string, _ error) {
	if assertion == nil {
		return "", nil
	}
	p, err := LivePasskey(s.World, s.Actor, assertion.KID)
	if err != nil {
		return "", err
	}
	if p == nil {
		return "", machine.Refuse(passkey.CodeBad, "use one that `deliberd agent show "+s.Actor+"` lists",
			"%s has no passkey %s, or it has been revoked", s.Actor, assertion.KID)
	}
	if scratch.IsTrial(s.World) { // a query asks whether this passkey would count
		return p.KID, nil
	}
	return p.KID, VerifyAssertion(s, p.Passkey, *assertion)
}

// VerifyAssertion refuses an assertion that the passkey has not made for the current action.
func VerifyAssertion(s *machine.Step, p machine.Passkey, assertion machine.Assertion) error {
	if err := s.Work.Busy(); err != nil {
		return err
	}
	s.Work.Spend(passkey.Work(p.JWK) + len(s.Signed)/20)
	action, err := sign.Decode(s.Signed)
	if err == nil {
		err = passkey.VerifyAt(s.Version, p, action, assertion)
	}
	if err != nil {
		return machine.Refuse(passkey.CodeBad, "try again in the console, at the address where the passkey was added",
			"the passkey's assertion is refused: %v", err)
	}
	return nil
}

// CheckPasskey refuses a member's answer under a rule that asks for passkeys, unless it has the pinned
// passkey or, without a pin, one from before the entry opened. kid is the result of [Asserted].
func CheckPasskey(w machine.World, opened uint64, member, pin, kid string) error {
	p, err := LivePasskey(w, member, kid)
	switch {
	case err != nil:
		return err
	case p == nil:
		return machine.Refuse(passkey.CodeRequired,
			"answer in the console, which `deliberd console` opens; a terminal or an MCP client cannot use a passkey",
			"the rule asks for a passkey of %s", member)
	case pin != "" && pin != kid:
		return machine.Refuse(CodeWrongKey, "use the pinned passkey; if it is lost, have the rule changed to pin another",
			"the rule has pinned the passkey %s for %s, and this is another", pin, member).With("pin", pin)
	case p.Seq >= opened:
		return machine.Refuse(CodeLateKey, "use an older passkey, or have the request made again",
			"this passkey of %s was added after the decision opened", member)
	}
	return nil
}
