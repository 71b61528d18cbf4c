package attest_test

import (
	"bytes"
	"encoding/base64"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// attestedNote is the note of an attested log, its voters and a note's keys.
func attestedNote(t testing.TB, n int) (*net, string) {
	w := newNet(t, n)
	w.deliver()
	w.applyAll("an entry")
	w.run(5)
	if w.nodes[0].attested == nil {
		t.Fatal("nothing is attested")
	}
	return w, w.voters.Note(w.nodes[0].attested)
}

func code(err error) string {
	if r, ok := machine.IsRefusal(err); ok {
		return r.Code
	}
	return ""
}

func TestANoteIsATransparencyLogCheckpoint(t *testing.T) {
	w, text := attestedNote(t, 4)
	lines := strings.Split(text, "\n")
	if lines[0] != "deliberd/"+genesis || lines[1] != "2" || lines[3] != "" || len(lines) != 8 || !strings.HasPrefix(lines[4], "— 12D3KooW") {
		t.Fatalf("note:\n%s", text)
	}
	c, err := w.voters.Open(text)
	if err != nil {
		t.Fatal(err)
	}
	if c.Head != w.nodes[0].attested.Head || c.View != w.view || len(c.Votes) != 3 {
		t.Errorf("opened: %+v", c)
	}
}

func TestAnyFlippedBitOfANoteIsRefused(t *testing.T) {
	w, text := attestedNote(t, 4)
	for i := range text {
		for bit := range 8 {
			flipped := []byte(text)
			flipped[i] ^= 1 << bit
			if _, err := w.voters.Open(string(flipped)); code(err) == "" {
				t.Fatalf("byte %d, bit %d: %v\n%s", i, bit, err, flipped)
			}
		}
	}
}

func TestNotesOfOthersAreRefusedWithTheReason(t *testing.T) {
	w, text := attestedNote(t, 4)
	lines := strings.SplitAfter(text, "\n")
	signatures := lines[4:7]
	replace := func(from int, with ...string) string {
		return strings.Join(lines[:from], "") + strings.Join(with, "")
	}
	_, next := keys(t, 4, 4)
	for _, c := range []struct {
		name   string
		voters *attest.Voters
		text   string
		want   string
	}{
		{"another cluster", w.voters, strings.Replace(text, genesis, strings.Repeat("0", 64), 1), attest.CodeWrongCluster},
		{"voters of another epoch", next, text, pbft.CodeBadCertificate},
		{"one signature too few", w.voters, replace(4, signatures[:2]...), pbft.CodeBadCertificate},
		{"one signature twice", w.voters, replace(4, signatures[0], signatures[1], signatures[1]), pbft.CodeBadCertificate},
		{"in another order", w.voters, replace(4, signatures[1], signatures[0], signatures[2]), pbft.CodeBadCertificate},
		{"no signature", w.voters, replace(4), pbft.CodeMalformed},
		{"nothing", w.voters, "", pbft.CodeMalformed},
	} {
		t.Run(c.name, func(t *testing.T) {
			if _, err := c.voters.Open(c.text); code(err) != c.want {
				t.Errorf("%v, want %s", err, c.want)
			}
		})
	}
}

func TestAWitnessSignatureIsIgnoredAndCountsForNothing(t *testing.T) {
	t.Parallel()
	w, text := attestedNote(t, 4)
	lines := strings.SplitAfter(text, "\n")
	view, _ := attest.ReadView(text)
	for name, size := range map[string]int{"witness.example/w1": 76, "zeugin.größe.example": 68} {
		witness := "— " + name + " " + base64.StdEncoding.EncodeToString(bytes.Repeat([]byte{7}, size)) + "\n"
		for at := 4; at <= 7; at++ {
			cosigned := strings.Join(slices.Insert(slices.Clone(lines), at, witness), "")
			c, err := w.voters.Open(cosigned)
			if got, _ := attest.ReadView(cosigned); err != nil || got != view || w.voters.Note(c) != text || attest.WithoutCosignatures(cosigned) != text {
				t.Errorf("%v, %v\n%s", got, err, cosigned)
			}
		}
		if _, err := w.voters.Open(strings.Join(lines[:6], "") + witness); code(err) != pbft.CodeBadCertificate {
			t.Errorf("a witness in place of a voter: %v", err)
		}
	}
	if _, err := w.voters.Open(text + "— witness !!\n"); code(err) != pbft.CodeMalformed {
		t.Errorf("a line that is no signature: %v", err)
	}
}

// Whoever prints a note has perhaps checked no signature.
func TestANoteCommandsNoTerminal(t *testing.T) {
	_, text := attestedNote(t, 4)
	for _, foreign := range []string{"\x1b[2J", "\r", "\u009b2J", "\u202e", "\xff"} {
		if _, _, err := attest.ReadHead(text + "— x " + foreign + "\n"); code(err) != pbft.CodeMalformed {
			t.Errorf("%q: %v", foreign, err)
		}
	}
}

func FuzzNote(f *testing.F) {
	w, text := attestedNote(f, 4)
	f.Add(text)
	f.Add(strings.Replace(text, "\n2\n", "\n3\n", 1))
	f.Fuzz(func(t *testing.T, text string) {
		c, err := w.voters.Open(text)
		if err != nil {
			if code(err) == "" {
				t.Errorf("no refusal: %v", err)
			}
			return
		}
		for line := range strings.Lines(w.voters.Note(c)) {
			if !strings.Contains(text, line) {
				t.Errorf("%q is taken and written otherwise", text)
			}
		}
	})
}
