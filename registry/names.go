package registry

import (
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// Ids go to whoever asks first, and are never freed, so that an id in a proof or a rule never comes
// to mean somebody else. From feature.ScopedIDs, everybody also has ids that nobody else can take:
// OPERATOR::NAME is for that operator's principals, and ::NAME for the operators that a quorum adds.
const scopeMark = "::"

// checkUnreserved refuses to register an id that is kept for another operator or for a quorum, or
// that a pending change would give to an operator.
func (s *step) checkUnreserved(operator, id string) error {
	if at := strings.LastIndex(id, scopeMark); at >= 0 && s.Version >= feature.ScopedIDs {
		if id[:at] == operator {
			return nil // not even a pending change reserves it
		}
		if err := s.checkScope(operator, id, id[:at]); err != nil {
			return err
		}
	}
	w, ok := s.World.(roster.World)
	if !ok || s.Version < feature.OperatorChanges {
		return nil
	}
	reserved, err := w.Reserved(id)
	if reserved && err == nil {
		err = machine.Refuse(machine.CodeAlreadyExists, "choose another id, such as "+operator+scopeMark+id+"; membership.changes shows the change",
			"a pending change would add an operator with the id %s", id)
	}
	return err
}

// checkScope refuses an id whose scope, which is not the registering operator's, is somebody's.
func (s *step) checkScope(operator, id, scope string) error {
	fix := "choose another id, such as " + operator + id[len(scope):]
	if strings.HasPrefix(id, scopeMark) {
		return machine.Refuse(machine.CodeNotAuthorized, fix, "ids that begin with %s are kept for operators", scopeMark)
	}
	p, err := s.principal(scope)
	if err == nil && p != nil && p.Kind == machine.Operator {
		err = machine.Refuse(machine.CodeNotAuthorized, fix, "only the operator %s can register %s", scope, id)
	}
	return err
}
