package evidence

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"reflect"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/merkle"
)

// The exports in testdata are of a cluster whose voters had changed. To record them
// anew: go test ./node/embedded -run NothingButTheGenesis -args -record
func recorded(t testing.TB, name string) []byte {
	t.Helper()
	text, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func genesis(t testing.TB) membership.Genesis {
	t.Helper()
	g, err := membership.ParseGenesis(recorded(t, "genesis.json"))
	if err != nil {
		t.Fatal(err)
	}
	return g
}

var exports = []string{"clear.json", "close.json", "ruled.json"}

func TestAnExportShowsWhoDecidedWhatAndWhoSignedIt(t *testing.T) {
	for _, name := range exports {
		r, err := Verify(recorded(t, name), genesis(t))
		if err != nil {
			t.Fatal(err)
		}
		if r.Attested.Epoch != 2 || r.Attested.Voters != 3 || len(r.Attested.Signers) != 2 || r.Leaf >= r.Size || (r.Verdict.Winner == "") != (name == "ruled.json") {
			t.Errorf("%s: %+v", name, r)
		}
		want := map[string][]Participant{
			"clear.json": {
				{Agent: "ada", Answer: json.RawMessage(`"pump A"`), Vote: Confirmed},
				{Agent: "ben", Answer: json.RawMessage(`"pump B"`), Vote: Rejected},
				{Agent: "cyd", Challenges: 1, Vote: Confirmed, Moderated: true},
				{Agent: "kim", Vote: Confirmed, Ahead: true},
			},
			"close.json": {{Agent: "ada", Answer: json.RawMessage(`"north"`)}, {Agent: "ben", Answer: json.RawMessage(`"south"`)}, {Agent: "cyd"}, {Agent: "dee"}, {Agent: "eve"}},
			"ruled.json": {{Agent: "ada", Answer: json.RawMessage(`"yes"`)}, {Agent: "ben", Vote: Rejected}, {Agent: "cyd", Vote: Rejected}},
		}[name]
		for i, p := range r.Participants {
			p.Position, p.SigmaNano = "", nil
			if !reflect.DeepEqual(p, want[i]) {
				t.Errorf("%s: %+v", name, p)
			}
		}
		if c := r.Certificate; (c != nil) != (name == "close.json") || c != nil && (c.Epoch != 2 || c.Voters != 3 || len(c.Signers) != 2) {
			t.Errorf("%s is certified by %+v", name, c)
		}
	}
}

// Bytes are flipped one by one, and the refusal says where the trouble is.
func TestEveryFlippedByteIsNamed(t *testing.T) {
	g := genesis(t)
	for _, name := range exports {
		text := recorded(t, name)
		for i := 0; i < len(text); i += testmode.Size(97, 11) {
			forged := slices.Clone(text)
			forged[i] ^= 1
			_, err := Verify(forged, g)
			var chain *merkle.Failure
			if errors.As(err, &chain) {
				continue // package merkle tests which leaf it names
			}
			r, ok := machine.IsRefusal(err)
			if !ok || r.Code != CodeWrong {
				t.Fatalf("%s, byte %d: %v", name, i, err)
			}
			if from, to := r.Data["from"].(int), r.Data["to"].(int); i < from || i >= to {
				t.Errorf("%s, byte %d: %v", name, i, err)
			}
		}
	}
}

// change applies a change to what proves an export.
func change(t *testing.T, name string, by func(*Signed)) []byte {
	t.Helper()
	f, err := read(recorded(t, name))
	if err != nil {
		t.Fatal(err)
	}
	by(f.signed)
	text, err := Join(f.chain.Encode(), f.signed)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// What is true of something else proves nothing here.
func TestPartsOfOtherExportsProveNothing(t *testing.T) {
	other, err := read(recorded(t, "close.json"))
	if err != nil {
		t.Fatal(err)
	}
	for part, by := range map[string]func(*Signed){
		"the decision":     func(s *Signed) { s.Decided = other.signed.Decided },
		"the note":         func(s *Signed) { s.Note = s.Note[:len(s.Note)-4] },
		"signed action 1":  func(s *Signed) { s.Actions[0] = other.signed.Actions[0] },
		"signed action 2":  func(s *Signed) { s.Actions = slices.Delete(s.Actions, 1, 2) },
		"signed action 12": func(s *Signed) { s.Actions = append(s.Actions, s.Actions[0]) },
		"key 1":            func(s *Signed) { s.Keys[0].X = s.Keys[1].X },
		"the freeze":       func(s *Signed) { s.Freeze = other.signed.Freeze },
		"signed action 4":  func(s *Signed) { s.Keys = s.Keys[:1] },
	} {
		_, err := Verify(change(t, "clear.json", by), genesis(t))
		if r, ok := machine.IsRefusal(err); !ok || r.Code != CodeWrong || r.Data["part"] != part {
			t.Errorf("%s: %v", part, err)
		}
	}
	law := func(text string) error {
		_, err := Verify(change(t, "ruled.json", func(s *Signed) { s.Constitution = text + s.Constitution }), genesis(t))
		return err
	}
	_, added := Verify(change(t, "clear.json", func(s *Signed) { s.Constitution = "name: x" }), genesis(t))
	_, missing := Verify(change(t, "ruled.json", func(s *Signed) { s.Constitution = "" }), genesis(t))
	for name, err := range map[string]error{"another": law("# "), "one more": added, "none": missing} {
		if r, ok := machine.IsRefusal(err); !ok || r.Code != CodeWrong || r.Data["part"] != "the constitution" {
			t.Errorf("%s constitution: %v", name, err)
		}
	}
	if err := law(""); err != nil {
		t.Error(err)
	}
	if _, err := Verify(change(t, "close.json", func(s *Signed) { s.Freeze = nil }), genesis(t)); err == nil {
		t.Error("a contested round needs no freeze")
	}
	if _, err := Verify(change(t, "close.json", func(s *Signed) { s.Links = nil }), genesis(t)); err == nil {
		t.Error("voters are believed to whom no link leads")
	}
}

func TestAChainAloneIsNotProven(t *testing.T) {
	f, err := read(recorded(t, "clear.json"))
	if err != nil {
		t.Fatal(err)
	}
	_, err = Verify(f.chain.Encode(), genesis(t))
	if r, ok := machine.IsRefusal(err); !ok || r.Code != CodeUnsigned {
		t.Error(err)
	}
	g := genesis(t)
	g.Name = "another"
	if _, err := Verify(recorded(t, "clear.json"), g); err == nil {
		t.Error("a genesis that nobody signed is believed")
	}
}

func FuzzVerify(f *testing.F) {
	g := genesis(f)
	valid := map[string]bool{}
	for _, name := range exports {
		text := recorded(f, name)
		valid[string(text)] = true
		f.Add(text)
		file, err := read(text)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(file.chain.Encode())
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		if _, err := Verify(text, g); err == nil && !valid[string(text)] {
			t.Fatalf("%s", text)
		}
	})
}

// underRules is a recorded export whose round names other rules, and has a field that they bring.
func underRules(t *testing.T, version int) []byte {
	t.Helper()
	text := recorded(t, "clear.json")
	_, rest, err := merkle.Cut(text)
	if err != nil {
		t.Fatal(err)
	}
	none := map[string]any{}
	chain, err := merkle.Build(merkle.Record{RoundMetadata: map[string]any{"rules": version, "novelty": true},
		ConstitutionalCheck: none, GradedSemantics: none, ConsensusVote: none, Verdict: none, DissentRecords: none})
	if err != nil {
		t.Fatal(err)
	}
	return append(bytes.TrimSuffix(chain.Encode(), []byte("}")), rest...)
}

func TestNewerRulesAreNamedAndExcuseNoForgery(t *testing.T) {
	withNewPart := func(text []byte) []byte { return bytes.Replace(text, []byte(member+"{"), []byte(member+`{"a":1,`), 1) }
	newer := withNewPart(underRules(t, fsm.Version+1))
	for name, text := range map[string][]byte{
		"newer rules with a new part": newer, "known rules with a new part": withNewPart(underRules(t, 3)), "newer rules": underRules(t, fsm.Version+1),
		"newer rules without signatures": slices.Concat(newer[:bytes.Index(newer, []byte(member))], []byte(member+"{}}")),
	} {
		_, err := Verify(text, genesis(t))
		if r, ok := machine.IsRefusal(err); !ok || r.Code != CodeWrong {
			t.Errorf("%s, of which the log has nothing: %v", name, err)
		}
	}
	// Only a newer cluster could put such a root into a log, so the steps around that check are tested alone.
	f, err := read(newer)
	if err != nil || f.signed.Note == "" {
		t.Fatalf("the known parts are not read: %v", err)
	}
	_, err = deliberatic.ReadChain(f.chain)
	if r, ok := machine.IsRefusal(err); !ok || r.Code != deliberatic.CodeNewerRules || r.Data["needs_version"] != uint64(fsm.Version+1) {
		t.Error(err)
	}
}
