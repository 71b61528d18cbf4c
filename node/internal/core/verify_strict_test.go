// Admission is stricter about signatures than apply.

package core

import (
	"errors"
	"testing"

	"github.com/deliberd/deliberd/internal/base/sign/signtest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

func TestANodeAdmitsOnlyStrictSignaturesAndAppliesThoseOfZIP215(t *testing.T) {
	s := newStaged(t)
	s.Must(s.n.store.Update(func(tx machine.Tx) error {
		own, _, err := s.n.fsm.View(tx, membership.Name)
		return errors.Join(err, own.Put([]byte("fsm_version"), []byte("2")))
	}))
	crafted := signtest.WithTorsion(t, s.registration("ada"), s.Operator.Key())
	_, u, err := WellFormed(crafted)
	s.Must(err)
	_, err = s.n.admission.checkNow(u)
	if r, _ := machine.IsRefusal(err); r == nil || r.Code != machine.CodeBadSignature {
		t.Errorf("admission: %v", err)
	}
	if answer := s.apply(crafted); answer.Refusal != nil {
		t.Errorf("apply: %v", answer.Refusal)
	}
}
