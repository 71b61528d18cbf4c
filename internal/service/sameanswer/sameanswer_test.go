package sameanswer

import (
	"encoding/json"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
)

func TestAPositionIsFoundOnlyInASpellingThatMeansTheSame(t *testing.T) {
	t.Parallel()
	for pair, want := range map[[2]string]bool{
		{`"Paris"`, `"paris."`}: true, {`"4."`, `4`}: true, {`"True"`, `true`}: true,
		{`"3.10"`, `3.1`}: false, {`null`, `""`}: false, {`{"a":"X"}`, `{"a":"x"}`}: false,
		{`"os.environ['HOME']"`, `"os.environ['home']"`}: false, {`"userId"`, `"userid"`}: false,
		{`"vec!"`, `"vec"`}: false, {`"'5'"`, `"5"`}: false,
	} {
		var position deliberatic.ArgumentRecord
		position.Kind, position.Answer = deliberatic.PositionKind, json.RawMessage(pair[0])
		v := deliberatic.View{Round: &deliberatic.Round{}, Arguments: []deliberatic.ArgumentRecord{position}}
		if found := Earliest(v, json.RawMessage(pair[1])) != nil; found != want {
			t.Errorf("%s finds the position %s: want %v", pair[1], pair[0], want)
		}
	}
}

func TestAnAnswerNamesAnOptionInAnyCaseUnlessItIsCode(t *testing.T) {
	t.Parallel()
	var r deliberatic.Round
	if err := json.Unmarshal([]byte(`["safe", "HOME", "home", "vec", "vec!", "env['HOME']", "C++"]`), &r.Options); err != nil {
		t.Fatal(err)
	}
	for answer, want := range map[string]string{
		`"SAFE"`: `"safe"`, `"'Safe!'"`: `"safe"`, `"Home."`: `"home"`, `"HOME."`: `"HOME"`, `"Vec!"`: `"vec!"`,
		`"**C++**."`: `"C++"`, `"env['home']"`: `"env['home']"`, `"hOME"`: `"hOME"`,
	} {
		if got := AsOption(&r, json.RawMessage(answer)); string(got) != want {
			t.Errorf("%s names %s, want %s", answer, got, want)
		}
	}
}
