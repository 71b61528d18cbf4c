package standard_test

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

func TestADoorReadsAConstitutionBeforeItIsOrdered(t *testing.T) {
	w := newWorld(t)
	for text, want := range map[string]string{
		"name: x\nversion: 1\n":        "",
		"name: x\nversion: 1\nrule: y": "line 3, column 1",
		"name: x\nversion: 0\n":        "line 2, column 10",
	} {
		err := w.admit(w.action("op", string(deliberatic.KindRatify), deliberatic.RatifyBody{Text: text}))
		if refusal, refused := machine.IsRefusal(err); refused != (want != "") || refused && !strings.Contains(refusal.Message, want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestAnEntryReadsABoundedNumberOfConstitutions(t *testing.T) {
	w := newWorld(t)
	text := "name: x\nversion: 1\n#" + strings.Repeat("x", 32<<10-30)
	var actions [][]byte
	for range 8 {
		actions = append(actions, w.action("op", string(deliberatic.KindRatify), deliberatic.RatifyBody{Text: text}))
	}
	p, codes := w.prepare(w.entry(actions...)), map[string]int{}
	err := w.store.Update(func(tx machine.Tx) error {
		out, err := w.f.Apply(tx, p)
		for _, a := range out.Answers {
			if a.Refusal != nil {
				codes[a.Refusal.Code]++
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if codes[machine.CodeBusy] != 2 || codes[deliberatic.CodeWrongVersion] != 5 {
		t.Errorf("%v", codes)
	}
}
