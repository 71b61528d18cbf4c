package bounce_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/internal/base/feature"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // seeds rapid
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

const (
	clause         = "Pay in 30 days.\n"
	disputedClause = clause + "[CONTESTED] Too late. Use 14 days instead.\n"
	decidedClause  = "Pay in 21 days.\n\n## ADJUDICATION REPORT\n- [CONTESTED] term -> CHOSE: 21 days | WHY: halfway\n"
)

// benchRun is a run that sam has started between ada and ben.
type benchRun struct {
	*machinetest.Bench
	id string
}

func startOnBench(t testing.TB, change func(*bounce.StartBody)) benchRun {
	return startAt(t, feature.Latest, change)
}

// startAt starts a run under a version of the state machine.
func startAt(t testing.TB, version uint64, change func(*bounce.StartBody)) benchRun {
	b := machinetest.New(t, bounce.New())
	b.Version = version
	b.Add(machine.Agent, "sam", "ada", "ben", "eve")
	return benchRun{Bench: b}.another(change)
}

func (b benchRun) another(change func(*bounce.StartBody)) benchRun {
	body := bounce.StartBody{Document: clause, Agents: []string{"ada", "ben"}, Passes: 2, TurnMS: 100}
	if change != nil {
		change(&body)
	}
	var status bounce.Status
	json.Unmarshal(b.Must("sam", bounce.KindStart, body), &status)
	return benchRun{b.Bench, status.Run}
}

func queryBench[P, R any](b benchRun, who string, query machine.QueryOf[P, R], params P) (r R) {
	b.T.Helper()
	if err := b.Query(query, who, params, &r); err != nil {
		b.T.Fatal(err)
	}
	return r
}

func (b benchRun) view() bounce.View {
	return queryBench(b, "sam", bounce.QueryGet, bounce.GetParams{Run: b.id})
}

func (b benchRun) entry(call int) bounce.Entry {
	return queryBench(b, "ben", bounce.QueryEntry, bounce.EntryParams{Run: b.id, Call: call})
}

func (b benchRun) answer(output string) bounce.PassBody {
	return bounce.PassBody{Run: b.id, Previous: b.view().Previous, Output: output}
}

func (b benchRun) asked() (who []string) {
	for _, id := range []string{"sam", "ada", "ben"} {
		asks, _ := b.Machine.Asks(b.Tx, b.Ctx(), id)
		who = append(who, slices.Repeat([]string{id}, len(asks))...)
	}
	return who
}

func refusedWith(err error, code string) bool {
	r, ok := machine.IsRefusal(err)
	return ok && r.Code == code
}

func TestTheMachineAndItsReplayAgreeWithALocalRun(t *testing.T) {
	bench := startOnBench(t, nil)
	rapid.Check(t, func(rt *rapid.T) {
		clear(bench.Tx)
		c := bounce.Config{Passes: rapid.IntRange(1, 3).Draw(rt, "passes"), Retries: rapid.IntRange(0, 1).Draw(rt, "retries"), Agents: []string{"ada", "ben"},
			Task: "a contract", Markers: bounce.Markers{"[LEGAL]"}, Lenses: []bounce.Lens{{Name: "security"}}}
		b := bench.another(func(s *bounce.StartBody) {
			s.Passes, s.Retries, s.Task, s.Markers, s.Lenses = c.Passes, &c.Retries, c.Task, c.Markers, c.Lenses
		})
		local, _ := bounce.Start(c, clause)
		replay, _ := bounce.NewReplay(b.entry(0).Action)
		for turn, ok := local.Turn(); ok; turn, ok = local.Turn() {
			if v := b.view(); v.Prompt != local.Prompt() || !slices.Equal(b.asked(), []string{turn.Agent}) {
				rt.Fatalf("%+v, asking %v, want %+v", v, b.asked(), turn)
			}
			body := b.answer(rapid.SampledFrom([]string{disputedClause, disputedClause, "", decidedClause, "crash", "\x00"}).Draw(rt, "output"))
			var want bounce.Result
			if body.Output == "crash" {
				body.Output, body.Failure = "", "crash"
				want, _ = local.Fail("crash")
			} else {
				want, _ = local.Submit(body.Output)
			}
			b.Must(turn.Agent, bounce.KindPass, body)
			e := b.entry(turn.Call)
			if signed, got, err := replay.Pass(e.Action); err != nil || signed != body || !reflect.DeepEqual(got, want) || !slices.Equal(e.Result.Violations, want.Violations) {
				rt.Fatalf("%v: %+v and %+v, want %+v", err, got, e.Result, want)
			}
		}
		end := b.Events[len(b.Events)-1]
		if err := replay.End(end.Data.(bounce.Status)); err != nil || end.Ends != "sam" || b.view().Document != local.Final() || b.asked() != nil {
			rt.Fatalf("%v: %+v", err, end)
		}
	})
}

func TestOnlyTheAgentWhoseTurnItIsAnswersAndOnlyOnce(t *testing.T) {
	b := startOnBench(t, nil)
	empty := b.answer("")
	b.Refused(bounce.CodeNotYourTurn, "ben", bounce.KindPass, empty)
	b.Refused(bounce.CodeNotYourTurn, "sam", bounce.KindPass, empty)
	b.Refused(machine.CodeNotAuthorized, "eve", bounce.KindAbort, bounce.AbortBody{Run: b.id, Reason: "spite"})
	b.Must("ada", bounce.KindPass, empty)
	b.Refused(bounce.CodeStaleTurn, "ada", bounce.KindPass, empty)
	b.Must("ada", bounce.KindPass, b.answer(disputedClause))
	b.Must("ben", bounce.KindPass, b.answer(disputedClause))
	b.Must("ada", bounce.KindAbort, bounce.AbortBody{Run: b.id, Reason: "no deal"})
	b.Refused(bounce.CodeRunFinished, "ben", bounce.KindPass, b.answer(clause))
	b.Advance(1000)
	v := b.view()
	got := fmt.Sprint(v.Authors, v.Reason)
	for _, e := range b.Events {
		got += ", " + e.Begins + strings.TrimPrefix(e.Type, "bounce") + "." + e.Ends
	}
	if got != "[ada]ended by ada: no deal, sam.started., .rejected., .accepted., .rejected., .ended.sam" {
		t.Error(got)
	}
	if err := b.Query(bounce.QueryEntry, "eve", bounce.EntryParams{Run: b.id, Call: 4}, new(any)); !refusedWith(err, machine.CodeNotFound) {
		t.Error(err)
	}
}

func TestAFinalPassIsRetriedOnceByDefaultAndAuthorsAreListedOnce(t *testing.T) {
	b := startOnBench(t, func(s *bounce.StartBody) { s.Passes = 3 })
	for _, who := range []string{"ada", "ben", "ada", "ada"} {
		b.Must(who, bounce.KindPass, b.answer(disputedClause))
	}
	b.Must("ben", bounce.KindPass, b.answer(decidedClause))
	if b.entry(5).Result.Report != nil {
		t.Error("the report is stored twice")
	}
	if v := b.view(); v.Outcome != bounce.Adjudicated || fmt.Sprint(v.Authors) != "[ada ben]" {
		t.Errorf("%+v", v)
	}
}

func TestAViewPointsAtTheNextChangeOrAtTheEnd(t *testing.T) {
	b := startOnBench(t, nil)
	for seq := range uint64(20) {
		b.World.Checkpoints[seq] = machine.Checkpoint{Size: 10*seq + 1}
	}
	b.Seq = 5
	if v := b.view(); v.EventsAfter != 10*b.Ctx().Seq || v.Document != "" {
		t.Errorf("%+v", v)
	}
	b.Must("ada", bounce.KindPass, b.answer(clause))
	b.Seq = 15
	if v := b.view(); v.EventsAfter != 50 {
		t.Errorf("%+v", v)
	}
}

func TestAnUnknownRunIsRefusedAndADamagedOneIsAnError(t *testing.T) {
	b, unknown := startOnBench(t, nil), strings.Repeat("0", 26)
	b.Refused(machine.CodeNotFound, "sam", bounce.KindAbort, bounce.AbortBody{Run: unknown, Reason: "x"})
	if may, err := b.Machine.MayRead(b.Tx, b.Ctx(), "sam", unknown); may || err != nil {
		t.Error(may, err)
	}
	delete(b.Tx, "r/"+b.id)
	if err := b.Query(bounce.QueryGet, "sam", bounce.GetParams{Run: b.id}, new(any)); !strings.Contains(fmt.Sprint(err), "corrupt") {
		t.Error(err)
	}
}

func TestADocumentIsStoredOnceBesidesItsAction(t *testing.T) {
	copies := 0
	for _, value := range startOnBench(t, nil).Tx {
		copies += bytes.Count(value, []byte("Pay in 30"))
	}
	if copies != 2 {
		t.Errorf("%d copies", copies)
	}
}

func TestRunsAreListedInPages(t *testing.T) {
	b := startOnBench(t, nil).another(nil)
	first := queryBench(b, "ada", bounce.QueryList, bounce.ListParams{Limit: 1})
	rest := queryBench(b, "ada", bounce.QueryList, bounce.ListParams{After: first.Next})
	if len(rest.Runs) != 1 || rest.Runs[0].Run == first.Runs[0].Run {
		t.Errorf("%+v, then %+v", first, rest)
	}
}

func TestASilentAgentEndsTheRunAndEarlierPassesAreKept(t *testing.T) {
	b := startOnBench(t, nil)
	b.Advance(99)
	b.Must("ada", bounce.KindPass, b.answer(disputedClause))
	if b.Advance(99); b.view().Outcome != "" {
		t.Fatal("the second turn did not get its own time")
	}
	b.Advance(1)
	if v := b.view(); v.Outcome != bounce.Aborted || v.Reason != "ben did not answer pass 2 in time" || v.Document != disputedClause || b.asked() != nil {
		t.Errorf("%+v", v)
	}
}

func TestALateAnswerIsRefusedWhileOtherDeadlinesAreWorkedOff(t *testing.T) {
	b := startOnBench(t, nil)
	b.Advance(1)
	b = b.another(nil)
	b.Share, b.Sound, b.Now = 1, true, b.Now+100
	_, err := b.Do("ada", bounce.KindPass, b.answer(clause))
	if open, _ := bounce.CountPending(b.Tx, 9); !refusedWith(err, bounce.CodeRunFinished) || open != 1 {
		t.Errorf("%v, %d open", err, open)
	}
}

func TestLongAnswersUseUpTheWorkOfAnEntry(t *testing.T) {
	b := startOnBench(t, nil)
	b.Sound, b.Work = true, machine.NewWork(10_000)
	b.Must("ada", bounce.KindPass, b.answer(strings.Repeat("<", 300<<10)+disputedClause))
	b.Refused(machine.CodeBusy, "ben", bounce.KindPass, b.answer(clause))
	b.Refused(bounce.CodeDocumentTooLarge, "ben", bounce.KindPass, b.answer(strings.Repeat("\x01", 60<<10)))
}

func TestAPrivateRunIsReadByItsPartiesOnly(t *testing.T) {
	for _, private := range []bool{false, true} {
		b := startOnBench(t, func(s *bounce.StartBody) { s.Private = private })
		b.Must("ada", bounce.KindPass, b.answer(clause))
		for who, party := range map[string]bool{"sam": true, "ada": true, "ben": true, "eve": false} {
			hidden := private && !party
			get := b.Query(bounce.QueryGet, who, bounce.GetParams{Run: b.id}, new(any))
			entry := b.Query(bounce.QueryEntry, who, bounce.EntryParams{Run: b.id}, new(any))
			events, _ := b.Machine.MayRead(b.Tx, b.Ctx(), who, b.id)
			listed := len(queryBench(b, who, bounce.QueryList, bounce.ListParams{}).Runs) == 1
			if refusedWith(get, machine.CodeNotFound) != hidden || refusedWith(entry, machine.CodeNotFound) != hidden || events == hidden || listed != party {
				t.Errorf("private %t, %s: %v, %v, events %t, listed %t", private, who, get, entry, events, listed)
			}
		}
		if slices.ContainsFunc(b.Events, func(e machine.Event) bool { return e.Restricted != private || fmt.Sprint(e.To) != "[ada ben sam]" }) {
			t.Errorf("private %t: %+v", private, b.Events)
		}
	}
}

func TestAStartInAClusterIsRefused(t *testing.T) {
	b := startOnBench(t, nil)
	b.Add(machine.Node, "node")
	b.World.Principals["eve"] = machine.Principal{Kind: machine.Agent}
	for _, c := range [][3]string{
		{bounce.CodeEmptyDocument, " \n", "ben"}, {bounce.CodeNotText, "a\x00", "ben"}, {bounce.CodeDocumentTooLarge, strings.Repeat("a", 256<<10), "ben"},
		{bounce.CodeInvalidAgents, clause, "nobody"}, {bounce.CodeInvalidAgents, clause, "node"}, {bounce.CodeInvalidAgents, clause, "eve"},
	} {
		b.Refused(c[0], "sam", bounce.KindStart, bounce.StartBody{Document: c[1], Agents: []string{"ada", c[2]}, Passes: 2})
	}
	b.ID = b.id
	b.Refused(machine.CodeAlreadyExists, "ada", bounce.KindStart, bounce.StartBody{Document: clause, Agents: []string{"ada", "ben"}, Passes: 2})
}

// endedHistory is the actions of a run that has converged, and its end.
func endedHistory(t testing.TB) (actions [][]byte, end bounce.Status) {
	b := startOnBench(t, nil)
	b.Must("ada", bounce.KindPass, b.answer(disputedClause))
	b.Must("ben", bounce.KindPass, b.answer(clause))
	return [][]byte{b.entry(0).Action, b.entry(1).Action, b.entry(2).Action}, b.view().Status
}

func replayAll(actions [][]byte, end bounce.Status) error {
	r, err := bounce.NewReplay(actions[0])
	for _, action := range actions[1:] {
		if err == nil {
			_, _, err = r.Pass(action)
		}
	}
	if err != nil {
		return err
	}
	return r.End(end)
}

func TestAReplayNoticesAnyChangedActionOrEnd(t *testing.T) {
	actions, end := endedHistory(t)
	otherOutcome, otherDocument := end, end
	otherOutcome.Outcome, otherDocument.DocumentSHA256 = bounce.Aborted, end.Previous
	errs := []error{replayAll(actions, otherOutcome), replayAll(actions, otherDocument)}
	errs = append(errs, replayAll(append(actions, actions[2]), end))
	for _, edit := range [][2]string{{"bounce.start", "bounce.abort"}, {`"actor":"sam"`, `"actor":7`}, {`"passes":2`, `"passes":0`}} {
		_, err := bounce.NewReplay(bytes.Replace(actions[0], []byte(edit[0]), []byte(edit[1]), 1))
		errs = append(errs, err)
	}
	for i := range actions {
		changed := slices.Clone(actions)
		changed[i] = bytes.Replace(actions[i], []byte(`"id":"0`), []byte(`"id":"1`), 1)
		errs = append(errs, replayAll(changed, end), replayAll(slices.Delete(changed, i, i+1), end))
	}
	for i, err := range errs {
		if !refusedWith(err, bounce.CodeWrongHistory) {
			t.Errorf("change %d: %v", i, err)
		}
	}
}

func TestAReplayRefusesAnAnswerOfTheWrongAgentAtOnce(t *testing.T) {
	actions, _ := endedHistory(t)
	r, _ := bounce.NewReplay(actions[0])
	if _, _, err := r.Pass(bytes.Replace(actions[1], []byte(`"actor":"ada"`), []byte(`"actor":"ben"`), 1)); !refusedWith(err, bounce.CodeWrongHistory) {
		t.Error(err)
	}
}

func FuzzReplay(f *testing.F) {
	actions, end := endedHistory(f)
	f.Add(actions[0], actions[1])
	f.Fuzz(func(t *testing.T, start, pass []byte) {
		if err := replayAll([][]byte{start, pass}, end); !refusedWith(err, bounce.CodeWrongHistory) {
			t.Fatalf("two actions in place of three: %v", err)
		}
	})
}

const (
	sampleRun   = `{"run":"01JD0000000000000000000000"`
	samplePass  = sampleRun + `,"previous":"` + machinetest.Genesis + `"`
	sampleStart = `{"document":"a","agents":["a","b"]`
)

func TestBodiesAndParametersAreWhatTheirSchemasSay(t *testing.T) {
	machinetest.Bodies(t, bounce.New(), map[string]machinetest.Texts{
		"bounce.start": {{sampleStart + `,"passes":32,"retries":5}`}, {sampleStart + `}`, sampleStart + `,"passes":33}`, sampleStart + `,"passes":1,"turn_ms":0}`}},
		"bounce.pass":  {{samplePass + `,"output":""}`, samplePass + `,"failure":"x"}`}, {sampleRun + `}`, samplePass + `,"output":"x","failure":"x"}`}},
		"bounce.abort": {{sampleRun + `,"reason":"x"}`}, {sampleRun + `}`}},
		"bounce.get":   {{sampleRun + `}`}, {`{"run":"x"}`}},
		"bounce.moves": {{`{"subject":"a"}`}, {`{}`, `{"subject":"a","kid":"b"}`}},
		"bounce.entry": {{sampleRun + `,"call":0}`}, {sampleRun + `,"call":-1}`}},
		"bounce.list":  {{`{}`}, {`{"limit":101}`}},
	})
}

func FuzzBodies(f *testing.F) {
	f.Add(sampleStart + `,"passes":2,"lenses":[{"name":"security"}],"markers":["[LEGAL]"]}`)
	f.Add(samplePass + `,"output":"x"}`)
	machinetest.FuzzBodies(f, bounce.New())
}
