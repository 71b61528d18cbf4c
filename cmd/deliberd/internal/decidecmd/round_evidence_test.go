package decidecmd

import (
	"strings"
	"testing"
)

func TestEvidenceFlagsSayWhatTheyWant(t *testing.T) {
	for text, want := range map[string]string{
		"type=performance,value=0.9,width=0.2":                                                         "",
		"type=latency,value=1,width=0,samples=12,at=2026-01-15T00:00:00Z,source=https://x.test/?a=1,2": "",
		"type=resource,tokens=1200,latency_ms=340":                                                     "",
		"type=schema,output=Result":                                                                    "",
		"type=resource,tokens=few":                                                                     "tokens of evidence is \"few\"; give a number from 0",
		"type=resource,tokens=1,width=0":                                                               "the value of evidence is \"\"",
		"type=performance,value=0.9,confidence=0.2":                                                    "use width for what the protocol calls confidence: it is the width of the confidence interval",
		"type=performance,value=0.9":                                                                   "the width of evidence is \"\"; give the width of the confidence interval, 0 (certain) to 1 (unknown): larger means weaker",
		"type=performance,value=0.9,width=1.1":                                                         "larger means weaker",
		"type=performance,value=0.9,width=NaN":                                                         "larger means weaker",
		"type=performance,width=0.2":                                                                   "the value of evidence",
		"type=performance,value=-0.1,width=0.2":                                                        "normalize it",
		"type=hearsay,value=0.9,width=0.2":                                                             "performance, resource, schema, latency, historical, external",
		"type=performance,value=0.9,width=0.2,width=0.3":                                               "given twice",
		"type=performance,value=0.9,width=0.2,colour=red":                                              "none of type, value, width, samples, source, at",
		"type=performance,value=0.9,width=0.2,samples=0":                                               "whole number from 1",
		"type=performance,value=0.9,width=0.2,at=yesterday":                                            "not a date or time",
		"performance": "is not name=value",
	} {
		e := evidenceFlags{whole: []string{text}}
		items, err := e.items(true)
		switch {
		case want == "" && (err != nil || len(items) != 1 || items[0].Timestamp == ""):
			t.Errorf("%s: %+v %v", text, items, err)
		case want != "" && (err == nil || !strings.Contains(err.Error(), want)):
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
	e := evidenceFlags{}
	if _, err := e.items(true); err == nil {
		t.Error("no evidence passed for some")
	}
	e = evidenceFlags{typ: "performance", value: "0.9", width: "0.2", whole: []string{"type=latency,value=1,width=0"}}
	if items, err := e.items(false); err != nil || len(items) != 2 {
		t.Errorf("%+v %v", items, err)
	}
}
