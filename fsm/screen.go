package fsm

import (
	"cmp"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// screen holds the checks that come before an action is charged. Apply and [FSM.Admit] share
// them, so that no node waits for an action that a leader may drop.
type screen struct {
	world
	head    Head
	version uint64
	// early is the time that judges what comes too early, and late what comes too late. In apply
	// both are the entry's.
	early, late machine.Stamp
	buffer      []byte // may be used for keys
}

// check finds an action's handler. If settled, the action does not reach it and gets the answer: a
// refusal, or its first answer again. verify checks the signature under it.key.
func (s *screen) check(it *prepared, verify func()) (h handler, answer Answer, settled bool, err error) {
	a := it.action()
	refusal, err := s.authenticate(it, verify)
	if refusal == nil && err == nil {
		h, refusal, err = s.permit(a)
	}
	if refusal != nil || err != nil {
		return h, Answer{Refusal: refusal}, true, err
	}
	if answer, seen, err := earlier(s.tx, s.buffer, it.verified); seen || err != nil {
		return h, answer, true, err
	}
	if refusal = cmp.Or(s.f.inWindow(a.ID, s.head, s.early, s.late), approval.CheckDowngrade(s.version, a.ID)); refusal == nil {
		refusal, err = s.reservedForAnother(a)
	}
	return h, Answer{Refusal: refusal}, refusal != nil || err != nil, err
}

// authenticate refuses an action unless a key that may sign it now has done so, for this cluster.
func (s *screen) authenticate(it *prepared, verify func()) (*machine.Refusal, error) {
	a := it.action()
	if a.Cluster != s.head.Genesis {
		return machine.Refuse(machine.CodeWrongCluster, "name this cluster's genesis hash",
			"the action is for cluster %.12s…", a.Cluster), nil
	}
	key, standing, err := s.keyFor(a.Actor, a.KID, a.Kind, s.late)
	if err != nil {
		return nil, err
	}
	if !key.IsZero() {
		it.key = key
		verify()
	}
	if key.IsZero() || it.sigErr != nil {
		return notSigned(a.Actor), nil
	}
	return standing, nil
}

// permit checks that the action's kind exists, and that its sender and key may send it.
func (s *screen) permit(a sign.Action) (handler, *machine.Refusal, error) {
	h, ok := s.f.kinds[a.Kind]
	if !ok || !exists(h.kind, s.version) {
		return handler{}, unknownKind(a.Kind), nil
	}
	refusal, err := s.maySend(a.Actor, h.kind)
	signed := a.KID != "" // [FSM.Check] also takes an action that is not
	if refusal == nil && err == nil && signed && s.version >= feature.Revocation {
		refusal, err = s.needPrimary(a.Actor, a.KID, h.kind)
	}
	if refusal != nil && err == nil && signed {
		if operator, err := roster.Deputy(s.world, a.KID, h.kind.Name); operator != "" || err != nil {
			return h, nil, err
		}
	}
	return h, refusal, err
}

// recoverKind is membership's action that continues after the loss of a quorum. It applies
// under every version, because such a cluster cannot upgrade first. No node orders it.
const recoverKind = "membership.recover"

// switchKind is membership's action that takes a cluster to [feature.OldestServed]. It exists only below that
// version, where nodes serve no client, so [FSM.Kinds] does not list it.
const switchKind = "membership.switch"

// exists reports whether a version has a kind of action.
func exists(kind machine.Kind, version uint64) bool {
	switch kind.Name {
	case recoverKind:
		return true
	case switchKind:
		return version < feature.OldestServed
	}
	return kind.Since <= version
}

func unknownKind(kind string) *machine.Refusal {
	return machine.Refuse(machine.CodeUnknownKind, "rpc.discover lists the kinds", "no machine takes %.64q", kind)
}

// maySend checks the sender's standing against the kind's senders.
func (w world) maySend(actor string, kind machine.Kind) (*machine.Refusal, error) {
	p, known, err := w.Principal(actor)
	if err != nil {
		return nil, err
	}
	if !known {
		if kind.Strangers {
			return nil, nil
		}
		return machine.Refuse(machine.CodeUnknownActor, "join the cluster first", "%s is not a member", actor), nil
	}
	if !p.Active {
		return goneForEver(actor), nil
	}
	for _, k := range kind.By {
		if k == p.Kind {
			return nil, nil
		}
	}
	return machine.Refuse(machine.CodeNotAuthorized, "act as one of them (deliberd: --as); registry.list shows who is", "%s is for %s only, and %s is %s", kind.Name, plural(kind.By), actor, one(p.Kind)), nil
}

func one(kind machine.PrincipalKind) string {
	if kind == machine.Agent || kind == machine.Operator {
		return "an " + string(kind)
	}
	return "a " + string(kind)
}

// plural lists kinds of principals: "agents and humans".
func plural(kinds []machine.PrincipalKind) string {
	names := make([]string, len(kinds))
	for i, k := range kinds {
		names[i] = string(k) + "s"
	}
	if n := len(names); n > 1 {
		return strings.Join(names[:n-1], ", ") + " and " + names[n-1]
	}
	return strings.Join(names, "")
}
