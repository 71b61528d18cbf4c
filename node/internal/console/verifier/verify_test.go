package main

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
)

func fixture(t testing.TB, name string) string {
	text, err := os.ReadFile("../../../../proof/evidence/testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func ask(t testing.TB, genesis, file string) (res response) {
	text, _ := json.Marshal(request{Genesis: genesis, File: &file})
	if err := json.Unmarshal(handle(text), &res); err != nil {
		t.Fatal(err)
	}
	return res
}

func TestAnExportIsAcceptedOnlyUnchanged(t *testing.T) {
	t.Parallel()
	genesis, export := fixture(t, "genesis.json"), fixture(t, "close.json")
	if res := ask(t, genesis, export+"\n"); res.Error != nil || res.Round.Certificate == nil || len(res.Round.Arguments) == 0 {
		t.Errorf("%+v", res)
	}
	for name, res := range map[string]response{
		"changed":    ask(t, genesis, strings.Replace(export, "verdict", "verdikt", 1)),
		"empty":      ask(t, genesis, ""),
		"no proof":   ask(t, genesis, `{"leaf":1}`),
		"no genesis": ask(t, "{}", export),
	} {
		if res.Error == nil || res.Error.Code == "" || res.Round != nil || res.Cluster != "" {
			t.Errorf("%s: %+v", name, res)
		}
	}
}

func FuzzAFileIsEitherProvenOrRefused(f *testing.F) {
	genesis := fixture(f, "genesis.json")
	f.Add(fixture(f, "clear.json"))
	f.Add(`{"v":1,"cluster":"","links":[],"leaf":{}}`)
	f.Fuzz(func(t *testing.T, file string) {
		if res := ask(t, genesis, file); (res.Error == nil) == (res.Leaf == nil && res.Round == nil) {
			t.Errorf("%+v", res)
		}
	})
}
