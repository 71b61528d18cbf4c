package membership

import (
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
)

// spareMark precedes a spare key in a nonce. The key stands there for the same reason as the
// version does: released verifiers refuse a genesis with an unknown field.
const spareMark = "_spare-"

// SpareNonce is [Nonce] for a genesis whose only operator has a spare key. x is the public
// half of a new key, so it is as unique as random bytes.
func SpareNonce(version uint64, x string) string {
	return versionedNonce + strconv.FormatUint(version, 10) + spareMark + x
}

// OperatorKeys lists the founding operators' keys, with the spare key of [SpareNonce].
func (g Genesis) OperatorKeys() []OperatorKeys {
	out := make([]OperatorKeys, len(g.Operators))
	for i, o := range g.Operators {
		out[i] = OperatorKeys{ID: o.ID, Key: o.JWK.X}
	}
	x, marked := strings.CutPrefix(g.Nonce, SpareNonce(g.FSMVersion(), ""))
	if !marked || g.FSMVersion() < feature.OperatorChanges || len(out) != 1 || len(g.Restores) > 0 {
		return out
	}
	if key, err := sign.ParseX(x); err == nil && key.X() != out[0].Key {
		out[0].Spare = x
	}
	return out
}

// rekeyFounders makes a spare key or a successor that signed a restore's genesis its operator's primary key.
func (s *step) rekeyFounders(g Genesis) error {
	for _, o := range g.Operators {
		spare, err := s.isSpare(o.ID, o.JWK.X)
		if err != nil {
			return err
		}
		if _, changed := g.Succession[o.ID]; spare || changed {
			s.Emit(rekeyedEvent, o.ID, RekeyOperator{ID: o.ID, Key: o.JWK.X})
		}
	}
	return nil
}
