package main

import (
	"encoding/binary"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/sys/input/inputtest"
	"github.com/deliberd/deliberd/machine"
)

func TestWhatIsSignedIsWhatWasMeant(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newStage(t)
	s.write("utf16.txt", string(inputtest.UTF16(binary.LittleEndian, "Pump A\r\n")))
	s.write("newline.txt", "Pump A\n")
	s.write("bom.json", "\ufeff{\"loan\": 17}\r\n")
	s.in = "from a pipe\n"
	position := "round|position|" + r1 + "|--answer|"
	for line, want := range map[string]string{
		position + "@utf16.txt":          `"answer":"Pump A"`,
		position + "@newline.txt":        `"answer":"Pump A"`,
		position + "3.10":                `"answer":"3.10"`,
		position + "1e3":                 `"answer":"1e3"`,
		position + "9007199254740993":    `"answer":"9007199254740993"`,
		position + "3.1":                 `"answer":3.1,`,
		position + "{x}":                 `"answer":"{x}"`,
		position + "B|--probability|80%": `"probability":0.8`,
		position + "B|--text|@@ada errs": `"text":"@ada errs"`,
		position + "B|--text|@-":         `"text":"from a pipe"`,
		position + "B|--evidence|Type=External, value=90%, width=0.2, samples=010, at=2026-01-15 09:00 +01": `{"confidence":0.2,"sample_size":10,"timestamp":"2026-01-15T08:00:00Z","type":"external","value":0.9}`,

		"round|open|Q|--domain|d|--window|2d":                                                  `"collect_ms":172800000`,
		"round|open|Q|--participants|mia, tom, zoe":                                            `["mia","tom","zoe"]`,
		"round|open|Q|--domain|d|--rule|SuperMajority|--on-rejected|No-Verdict":                `"on_rejected":"no_verdict","rule":"supermajority"`,
		"round|relate|" + r1 + "|" + a1 + "|Attack|" + a2:                                      `"relation":"attack"`,
		"agora|vote|ada/deploy|YES":                                                            `"choice":"yes"`,
		"agora|propose|--action|{}|--voters|ada: 3, bob|--quorum|50%":                          `"value":0.5`,
		"acp|submit|--domain|d|--quorum|010|--payload|@bom.json":                               `"payload":{"loan":17},"quorum":10`,
		"acp|submit|--domain|d|--quorum|1|--payload|{}|--expires-at|2036-01-15 09:00:00+01:00": `"2036-01-15T08:00:00`,
		"acp|respond|" + r1 + "|Endorse|--confidence|85%":                                      `0.85`,
		"agent|grant|bob|risk.*|--authority|90%|--trust|.5":                                    `0.9`,
	} {
		args := strings.Split(line, "|")
		if s.ok(args...); !strings.Contains(string(s.last.Body), want) {
			t.Errorf("%q signs %s, want %s", args, s.last.Body, want)
		}
	}
	s.ok("evidence", "search", "--since", cli.Stamp(1_800_000_000_000))
	if !strings.Contains(string(s.params), "1800000000000") {
		t.Errorf("a time as it is printed gives %s", s.params)
	}
	for line, want := range map[string]string{
		position + "B|--text|@ada is wrong":  "write @@ for a plain @",
		position + "B|--probability|80":      "write 80%",
		position + `{"n":3,}`:                "a comma before }",
		"evidence|search|--since|01/02/2026": "either order",
		"round|open|Q|--window|30":           "add a unit",
	} {
		if text := s.fails(cli.ExitUsage, "usage", strings.Split(line, "|")...); !strings.Contains(text, want) {
			t.Errorf("%s: %s", line, text)
		}
	}
	s.b.OnSubmit = func(machine.Action) (any, error) {
		return nil, machine.Refuse(deliberatic.CodeUnknownOption, "answer with one of the options", "this is none").With("options", []any{"Pump A", 5})
	}
	if text := s.fails(cli.ExitRefused, deliberatic.CodeUnknownOption, "round", "position", r1, "--answer", "B"); !strings.Contains(text, `options: "Pump A",5`) {
		t.Error(text)
	}
}
