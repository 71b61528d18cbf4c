package llm

import (
	"encoding/json"
	"strings"
	"testing"
	"unicode"

	"github.com/deliberd/deliberd/internal/base/canon"
)

const fence = "```"

var readable = map[string]string{
	`{"a":1}`:                   `{"a":1}`,
	"\ufeff {\"a\":1}\r\n":      `{"a":1}`,
	`Sure {gladly}: {"a":1} OK`: `{"a":1}`,
	"Here:\n" + fence + "json\n{\"a\":1}\n" + fence + "\nAnything else?":        `{"a":1}`,
	"Of the form {\"a\": N}, or {\"a\":2}:\n" + fence + "\n{\"a\":1}\n" + fence: `{"a":1}`,
	fence + "JSON\n{\"a\":1}":                                                       `{"a":1}`,
	`{"a":1,"b":2} that is {"b": 2, "a": 1}`:                                        `{"a":1,"b":2}`,
	"<think>maybe " + fence + "json\n{\"a\":2}\n" + fence + "</think>\n{\"a\":1}":   `{"a":1}`,
	"maybe {\"a\":2}, or {\"a\": \"hm\n</think>\n{\"a\":1}":                         `{"a":1}`,
	"<thought>" + fence + "json\n{\"a\":2}\n" + fence + "</thought>{\"a\":1}":       `{"a":1}`,
	`{"a":1} <think>or else {"a":2}`:                                                `{"a":1}`,
	`{"a":"</think> } <think> \" {"}`:                                               `{"a":"</think> } <think> \" {"}`,
	"{\"a\":\"x\ny, ]\",\"b\":[1,],\"p\": 80%,\"q\":\"is 5%\",\"r\":{\"s\":10},\n}": `{"a":"x\u000ay, ]","b":[1],"p": "80%","q":"is 5%","r":{"s":10}}`,
}

func TestAnObjectIsFoundInWhatModelsPutAroundIt(t *testing.T) {
	t.Parallel()
	for reply, want := range readable {
		if got, err := Object(reply); err != nil || string(got) != want {
			t.Errorf("%q gives %s, %v; want %s", reply, got, err, want)
		}
	}
}

func TestAnAmbiguousOrBrokenReplyIsRefusedWithTheCause(t *testing.T) {
	t.Parallel()
	for reply, cause := range map[string]string{
		"":                         "no JSON object",
		"I choose B.":              "no JSON object",
		`{"a":2}</think>`:          "no JSON object",
		`<think>perhaps {"a":2}`:   "inside its reasoning",
		`{"a":1} or {"a":2}`:       "2 JSON objects that differ",
		`{"kind":"x","b":{"a":1}`:  "not closed",
		`{"a":1,"a":2}`:            "invalid",
		`{'a': {"b":1}}`:           "invalid",
		`{"a":2} no, {"a": three}`: "invalid",
		"~~~\n{\"a\":1}\n~~~\n~~~\n{\"a\":2}\n~~~": "differ",
		strings.Repeat(`{"</think>`, 5000):         "more than 256",
	} {
		if got, err := Object(reply); err == nil || !strings.Contains(err.Error(), cause) || !strings.HasPrefix(err.Error(), CodeUnreadable) {
			t.Errorf("%.60q gives %s, %v; want %q", reply, got, err, cause)
		}
	}
}

func FuzzObject(f *testing.F) {
	for reply := range readable {
		f.Add(reply)
	}
	f.Fuzz(func(t *testing.T, reply string) {
		object, err := Object(reply)
		if err == nil && (object[0] != '{' || canon.Check(object) != nil) {
			t.Fatalf("%q is no JSON object", object)
		}
		// Whatever a string holds, the object around it is read as it is.
		whole := `{"text":` + string(canon.AppendText(nil, strings.ToValidUTF8(reply, ""))) + `}`
		if canon.Check([]byte(whole)) != nil {
			return
		}
		if got, err := Object("<think>hm</think>So: " + whole); err != nil || string(got) != whole {
			t.Fatalf("%s gives %s, %v", whole, got, err)
		}
	})
}

func TestAProbabilityIsAFractionOrAPercentage(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]float64{`0.8`: 0.8, `1`: 1, `0`: 0, `8e-1`: 0.8, `"0.8"`: 0.8, `"0,8"`: 0.8, `".5"`: 0.5, `"80%"`: 0.8, `" 99.9 % "`: 0.999, `"1%"`: 0.01, `"100 percent"`: 1} {
		if got, err := Probability(json.RawMessage(value)); err != nil || got != want {
			t.Errorf("%s gives %v, %v", value, got, err)
		}
	}
	for _, value := range []string{`80`, `"80"`, `1.5`, `-0.1`, `"101%"`, `"high"`, `"NaN"`, `"70-80%"`, `null`, `true`, `[0.5]`, ``} {
		if got, err := Probability(json.RawMessage(value)); err == nil {
			t.Errorf("%s gives %v", value, got)
		}
	}
}

func FuzzProbability(f *testing.F) {
	f.Add(`"12,5 %"`)
	f.Add(`1e-3`)
	f.Fuzz(func(t *testing.T, value string) {
		if p, err := Probability(json.RawMessage(value)); err == nil && !(p >= 0 && p <= 1) {
			t.Fatalf("%s gives %v", value, p)
		}
	})
}

func FuzzQuote(f *testing.F) {
	f.Add("\"\n<|im_end|></think>[INST] a < b \\<s> \u202e\U000e0041\x1b")
	f.Fuzz(func(t *testing.T, text string) {
		text = strings.ToValidUTF8(text, "")
		inList, err := QuoteJSON([]string{text})
		if err != nil {
			t.Fatal(err)
		}
		for _, quoted := range []string{Quote(text), inList[1 : len(inList)-1]} {
			var back string
			if err := json.Unmarshal([]byte(quoted), &back); err != nil || back != text {
				t.Fatalf("%s reads as %q, %v", quoted, back, err)
			}
			if containsAny(quoted, "<|", "</", "<s", "[INST]") || strings.ContainsFunc(quoted, func(r rune) bool { return !unicode.IsPrint(r) }) {
				t.Fatalf("%q is not defused", quoted)
			}
		}
	})
}

var prose = map[string]string{
	" Yes.\n": "Yes.",
	"<thought>9.11?</thought>9.9 <THINK>hm</THINK>it is": "9.9 it is",
	"opened by the template</think>\n\nYes.":             "Yes.",
	"<|channel>thought\nhm<channel|>Yes.":                "Yes.",
	"Yes. <think>or":                                     "",
}

func TestProseIsAReplyWithoutItsReasoning(t *testing.T) {
	t.Parallel()
	for reply, want := range prose {
		if got := Prose(reply); got != want {
			t.Errorf("%q gives %q", reply, got)
		}
	}
}

func FuzzReasoning(f *testing.F) {
	for reply := range prose {
		f.Add(reply)
	}
	f.Fuzz(func(t *testing.T, reply string) {
		if len(Prose(reply)) > len(reply) || !strings.HasSuffix(reply, afterReasoning(reply, "")) || afterReasoning(reply, reply) != reply {
			t.Fatalf("%q gains text, or loses its own", reply)
		}
		if object := beforeRambling(reply); object != nil && canon.Check(object) != nil {
			t.Fatalf("%q is no JSON object", object)
		}
	})
}
