package main

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/decidecmd"
	"github.com/deliberd/deliberd/deliberatic"
)

// meritShell is one node with the participants ada, ben and cyd, the evaluator ci, and kim, who opens and checks.
type meritShell struct{ *shell }

func (s meritShell) as(who, line string, more ...string) string {
	s.t.Helper()
	return s.ok(append(strings.Fields(line+" --as "+who), more...)...)
}

func (s meritShell) refused(code, line string) {
	s.t.Helper()
	s.fails(cli.ExitRefused, code, strings.Fields(line)...)
}

func (s meritShell) id(who, line string, more ...string) string {
	s.t.Helper()
	return strings.TrimSpace(s.as(who, line+" --field action_id", more...))
}

func (s meritShell) open(flags string) string {
	return s.id("kim", "round open Safe? --participants ada,ben,cyd "+flags)
}

// end has the winner confirmed, and exports the round.
func (s meritShell) end(round string) {
	for _, who := range []string{"ada", "ben", "cyd"} {
		switch strings.TrimSpace(s.as(who, "round show "+round+" --field state.phase")) {
		case "fast", "prepare":
			s.as(who, "round confirm "+round)
		}
	}
	s.as("kim", "round watch "+round)
	s.as("kim", "evidence export "+round+" --out round.json")
}

const verifyMerit = "evidence verify round.json --trust trusted.json"

func TestMeritRoundsOnTheCommandLine(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := meritShell{newShell(t)}
	operatorsNode(t, s.shell)
	s.write("trusted.json", s.ok("call", "membership.genesis", "--field", "genesis"))
	for id, kind := range map[string]string{"kim": "human", "ada": "agent", "ben": "agent", "cyd": "agent", "ci": "agent"} {
		s.ok("agent", "new", id)
		s.ok("agent", "register", id, "--kind", kind)
	}
	s.write("a.diff", "@@ -1 +1 @@\r\n+ div(a,\r\n  0)\r\n")
	s.write("b.txt", "notes")
	s.falseQuotations()
	s.wrongFinding()
	s.credit()

	round := s.open("--method specification")
	position := s.id("ada", "round position "+round+" --answer no --evidence type=performance,value=0.9,width=0.2")
	wantWords(t, s.as("ada", "round evidence "+round+" "+position+" --type performance --value 0.92 --width 0.2"), "has lowered")
	s.fails(cli.ExitUsage, "usage", strings.Fields("round open x --participants ada,ben,cyd --document b.txt --as ada")...)
}

func (s meritShell) falseQuotations() {
	round := s.open("--method merit --document a.diff --evaluators ci")
	s.as("ada", "round position "+round+" --answer no --final --evidence type=external,source=https://x.test",
		"--quote", "@@ + div(a, 0)")
	wantWords(s.t, s.as("kim", "inbox --show"), "deliberd round check "+round, "a.diff", "div(a, 0)")
	wantWords(s.t, s.as("ci", "inbox --show"), "deliberd round measure "+round)
	s.refused(decidecmd.CodeNotYesOrNo, "approve "+round+" --yes --as kim")
	s.refused("unknown_document", "round check "+round+" a.diff b.txt --as kim")
	s.refused("not_authorized", "round check "+round+" a.diff --as ada")

	screen, exit := &terminal{T: s.t}, make(chan int, 1)
	go func() {
		exit <- run(s.t.Context(), strings.Fields("round check "+round+" a.diff --watch --as kim"), strings.NewReader(""), screen, screen)
	}()
	screen.until("ada: ", "")
	yes := s.id("ben", "round position "+round+" --answer yes --quote invented --final")
	s.as("cyd", "round support "+round+" "+yes+" --quote =invented --final")
	screen.until("cyd: ", "")
	s.as("ci", "round measure "+round+" no --text fails")
	s.end(round)
	if code := <-exit; code != cli.ExitDone {
		s.t.Errorf("the checker exits with %d:\n%s", code, &screen.screen)
	}
	for _, line := range []string{"round show " + round, "round explain " + round, verifyMerit} {
		out := s.as("kim", line)
		wantWords(s.t, strings.Join(strings.Fields(out), " "), "ada quotation checked kim", "ben quotation false kim",
			"ada claim unchecked", `ci supports "no"`, "ben, cyd, for false quotations")
	}
	wantWords(s.t, s.as("kim", verifyMerit), "3 not repeated")
	wantWords(s.t, s.as("kim", verifyMerit+" --document a.diff"), "3 repeated")
	s.refused("unknown_document", verifyMerit+" --document b.txt")
	s.reports("quotation, false (signed by kim)", "excluded", "ci supports")
}

func (s meritShell) reports(words ...string) {
	const report = "evidence report round.json --trust trusted.json --out "
	s.as("kim", report+"report.pdf")
	for _, name := range []string{"report.csv", "report.otel"} {
		s.as("kim", report+name)
		text, _ := os.ReadFile(name)
		wantWords(s.t, string(text), words...)
	}
}

func (s meritShell) wrongFinding() {
	round := s.open("--method merit --document a.diff --document b.txt")
	s.as("ada", "round position "+round+" --answer no --quote invented --document b.txt --final")
	wantWords(s.t, s.as("kim", "round check "+round+" a.diff"), "0 findings", "1 quotation")
	var v deliberatic.View
	s.json(&v, "round", "show", round, "--as", "kim")
	lie := v.Round.Quotations(&v.Arguments[0].Argument)[0].Finding(true)
	body, _ := json.Marshal(deliberatic.CheckBody{Round: round, Findings: []deliberatic.Finding{lie}})
	s.as("kim", "call deliberatic.check", string(body))
	s.as("ben", "round done "+round)
	s.as("cyd", "round done "+round)
	s.end(round)
	s.refused(decidecmd.CodeWrongFinding, verifyMerit+" --document b.txt")
}

func (s meritShell) credit() {
	const spent, lacking = "overrules it on credit", "lacks the credit"
	for _, want := range []string{spent, spent, spent, lacking} {
		round := s.open("--method merit --evaluators ci")
		s.as("ada", "round position "+round+" --answer no --final")
		s.as("cyd", "round support "+round+" --final", s.id("ben", "round position "+round+" --answer yes --final"))
		s.as("ci", "round measure "+round+" no")
		wantWords(s.t, s.as("kim", "round explain "+round), want)
		s.end(round)
		wantWords(s.t, s.as("kim", verifyMerit), want)
		s.reports(want)
		if want == spent {
			wantWords(s.t, s.ok("inbox", "--show"), "deliberd round outcome "+round)
			s.refused(decidecmd.CodeNotYesOrNo, "approve "+round+" --yes")
		}
	}
}
