package standard_test

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/base/sign/signtest"
	"github.com/deliberd/deliberd/machine"
)

func TestASignatureIsJudgedByTheRuleOfTheVersionHoweverItWasPrepared(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	var actions [][]byte
	for range 8 {
		actions = append(actions, w.action("author", "acp.submit", observation()))
	}
	const crafted, forged, unreadable, stranger = 1, 3, 4, 6
	actions[crafted] = signtest.WithTorsion(t, actions[crafted], w.keys["author"])
	actions[forged] = bytes.Replace(actions[forged], []byte(`"acp.submit"`), []byte(`"acp.submiT"`), 1)
	actions[unreadable] = []byte("{}")
	w.keys["nobody"] = key("nobody")
	actions[stranger] = w.action("nobody", "acp.submit", observation())
	batches := 0
	ways := map[string]func(*fsm.Prepared){
		"not at all": func(*fsm.Prepared) {},
		"singly": func(p *fsm.Prepared) {
			for i := range p.Len() {
				w.f.Verify(p, i)
			}
		},
		"in a batch": func(p *fsm.Prepared) {
			w.f.VerifyRange(p, 1, p.Len(), func(c []sign.Claim) { batches++; sign.VerifyClaims(c, sign.PublicKey.Expand) })
		},
	}
	undo := errors.New("undo")
	for _, versions := range [][2]uint64{{1, 1}, {1, fsm.Version}, {fsm.Version, 1}, {fsm.Version, fsm.Version}} {
		want := make([]string, len(actions))
		want[forged], want[unreadable], want[stranger] = machine.CodeBadSignature, machine.CodeMalformed, machine.CodeBadSignature
		if versions[1] == 1 {
			want[crafted] = machine.CodeBadSignature
		}
		for name, verify := range ways {
			w.setVersion(versions[0])
			p := fsm.Decode(w.entry(actions...))
			if err := w.store.View(func(tx machine.Tx) error { return w.f.FindKeys(tx, p) }); err != nil {
				t.Fatal(err)
			}
			verify(p)
			w.setVersion(versions[1])
			var got []string
			err := w.store.Update(func(tx machine.Tx) error {
				out, err := w.f.Apply(tx, p)
				for _, a := range out.Answers {
					if got = append(got, ""); a.Refusal != nil {
						got[len(got)-1] = a.Refusal.Code
					}
				}
				return errors.Join(err, undo)
			})
			if !slices.Equal(got, want) {
				t.Errorf("prepared %s under version %d, applied under %d: %q, want %q (%v)", name, versions[0], versions[1], got, want, err)
			}
		}
	}
	if batches != 2 {
		t.Errorf("%d batches were verified, and two entries were prepared under the newest version", batches)
	}
}
