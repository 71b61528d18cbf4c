package report

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"go.opentelemetry.io/collector/pdata/ptrace"
)

func TestTheTableHasARowForEachThing(t *testing.T) {
	for name, want := range map[string]string{
		"clear": "round position position challenge reference vote vote vote vote dissent verdict",
		"close": "round position position dissent verdict",
		"ruled": "round position rejected vote vote verdict",
	} {
		text, err := CSV(verified(t, name))
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.HasPrefix(text, []byte("\ufeffround,row,id,time,")) || bytes.Count(text, []byte("\n")) != bytes.Count(text, []byte("\r\n")) {
			t.Errorf("%s: %.60q", name, text)
		}
		rows, err := csv.NewReader(bytes.NewReader(text[3:])).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		var kinds []string
		for _, row := range rows[1:] {
			kinds = append(kinds, row[1])
		}
		if got := strings.Join(kinds, " "); got != want {
			t.Errorf("%s: %s", name, got)
		}
		if row := rows[3]; name == "clear" && strings.Join(row[4:], "|") != "ben|||pump B||0.285000000|1.000000000||-0.095000000" {
			t.Errorf("%q", row)
		}
		if row := rows[3]; name == "ruled" && (row[6] != "budget" || !strings.Contains(row[8], "token_budget = 5000")) {
			t.Errorf("%q", row)
		}
	}
}

func TestNoCellIsAFormula(t *testing.T) {
	r := large(t, 2, false)
	r.Round.Title = "@SUM(A1)"
	r.Account.Arguments[0].Answer = json.RawMessage(`"=HYPERLINK(\"http://evil.test\")"`)
	r.Account.Arguments[0].Text = "+1"
	r.Account.Arguments[1].Answer = json.RawMessage(`-1`)
	r.Account.Arguments[1].Text = "\t=1"
	text, err := CSV(r)
	if err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(bytes.NewReader(text[3:])).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	guarded := 0
	for _, row := range rows {
		for _, cell := range row[:len(row)-4] {
			if strings.ContainsAny(cell[:min(1, len(cell))], "=+-@\t\r") {
				t.Errorf("%q", cell)
			}
			if strings.HasPrefix(cell, "'") {
				guarded++
			}
		}
	}
	if got, want := guard("x;=A;\"@B\r\n-C\x1b\u202e"), "x;'=A;'\"@B\n'-C"+`\u001b\u202e`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if guarded != 5 || guard("＝1") != "'＝1" || guard("a=1") != "a=1" {
		t.Errorf("%d cells are guarded\n%s", guarded, text)
	}
}

func TestATraceHasASpanForEachPhaseAndAnEventForEachAction(t *testing.T) {
	for name, want := range map[string]string{
		"clear": "deliberatic.round | deliberatic.collecting position position challenge relate evidence resolve | deliberatic.fast confirm confirm confirm confirm",
		"close": "deliberatic.round | deliberatic.collecting position position | deliberatic.prepare | deliberatic.frozen",
		"ruled": "deliberatic.round | deliberatic.collecting position_rejected position | deliberatic.fast confirm confirm",
	} {
		r := verified(t, name)
		text, err := Trace(r)
		if err != nil {
			t.Fatal(err)
		}
		again, _ := Trace(r)
		all, err := (&ptrace.JSONUnmarshaler{}).UnmarshalTraces(text)
		if err != nil || !bytes.Equal(text, again) {
			t.Fatal(err)
		}
		if official, err := (&ptrace.JSONMarshaler{}).MarshalTraces(all); !bytes.Equal(text, official) {
			t.Errorf("%s: the trace is\n%s\nbut the collector encodes it as\n%s (%v)", name, text, official, err)
		}
		spans := all.ResourceSpans().At(0).ScopeSpans().At(0).Spans()
		root := spans.At(0)
		trace, parent := "4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7"
		if name != "ruled" {
			trace, parent = root.TraceID().String(), ""
		}
		if root.TraceID().String() != trace || root.ParentSpanID().String() != parent || root.TraceID().IsEmpty() {
			t.Errorf("%s: trace %s, parent %s", name, root.TraceID(), root.ParentSpanID())
		}
		var got []string
		for i, s := range spans.All() {
			line := []string{s.Name()}
			for _, e := range s.Events().All() {
				line = append(line, strings.TrimPrefix(e.Name(), "deliberatic."))
				if e.Timestamp() < s.StartTimestamp() || e.Timestamp() > s.EndTimestamp() {
					t.Errorf("%s: %s is not within %s", name, e.Name(), s.Name())
				}
			}
			got = append(got, strings.Join(line, " "))
			if s.TraceID() != root.TraceID() || i > 0 && s.ParentSpanID() != root.SpanID() || s.StartTimestamp() < root.StartTimestamp() || s.EndTimestamp() > root.EndTimestamp() {
				t.Errorf("%s: %s is not part of the round", name, s.Name())
			}
		}
		if strings.Join(got, " | ") != want {
			t.Errorf("%s:\n%s", name, strings.Join(got, " | "))
		}
	}
}

func TestNumbersAreRoundedAsPeopleDo(t *testing.T) {
	var got []string
	for _, n := range []int64{0, 1, 499_999, 500_000, -500_000, -499_999, 999_999_999, -2_750_000_000} {
		got = append(got, decimal(n, 3))
	}
	if !slices.Equal(got, []string{"0.000", "0.000", "0.000", "0.001", "-0.001", "0.000", "1.000", "-2.750"}) || decimal(-1, 9) != "-0.000000001" {
		t.Error(got)
	}
}
