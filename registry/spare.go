package registry

import (
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// KeySpare is the role of an operator's spare key, which signs only the rotation of its primary key.
const KeySpare KeyStatus = "spare"

// KindSpare names an operator's spare key. [NewHeldKey] makes its body.
var KindSpare = machine.DeclareAction(table, "spare", operators, "Name a spare key that can replace your key if it is lost; an earlier one is revoked.",
	(*step).spare, machine.Binding, machine.Since(feature.OperatorChanges))

func isSpare(k SecondaryKey) bool { return k.Role == KeySpare }

func (s *step) spare(b HeldKey) (SecondaryKey, error) {
	if err := s.revokeSecondary(s.Actor, isSpare); err != nil {
		return SecondaryKey{}, err
	}
	return s.issue(s.Actor, b, SecondaryKey{Role: KeySpare, Issuer: s.KID})
}

// InitSpare gives a founding operator the spare key that the genesis names. Call it after [Init].
func InitSpare(tx machine.Tx, operator, x string) error {
	key, err := sign.ParseX(x)
	if err != nil {
		return err
	}
	s := &step{state: state{tx}, Step: &machine.Step{Tx: tx}}
	_, err = s.addSecondary(&principalRecord{ID: operator}, key, SecondaryKey{Role: KeySpare})
	return err
}
