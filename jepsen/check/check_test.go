package check

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/merkle/testonly"

	"github.com/deliberd/deliberd/jepsen/history"
)

// sequence reads operations on one key, one after the other. Each is
// "METHOD ACTOR CHOICE STAMP ANSWER"; the answer is VOTES/OUTCOME, a code, or ? for none.
// The key opens with a quorum of two and lives 100 ms.
func sequence(t *testing.T, lines string) *history.History {
	t.Helper()
	h := &history.History{}
	for i, line := range strings.Split(lines, ";") {
		op := history.Op{Key: "k", ActionID: fmt.Sprint(i), Call: time.Duration(2 * i), Return: time.Duration(2*i + 1), Outcome: history.Acknowledged}
		var answer string
		if _, err := fmt.Sscan(line, &op.Method, &op.Actor, &op.Choice, &op.StampMS, &answer); err != nil {
			t.Fatal(line, err)
		}
		if op.Method == "acp.submit" || op.Method == "agora.propose" {
			op.Terms = history.Terms{Quorum: 2, LifeMS: 100}
		}
		switch votes, outcome, ok := strings.Cut(answer, "/"); {
		case ok:
			op.Standing = history.Standing{Votes: int(votes[0] - '0'), Outcome: outcome}
		case answer == "?":
			op.Outcome = history.Unknown
		default:
			op.Outcome, op.Code = history.Refused, answer
		}
		h.Ops = append(h.Ops, op)
	}
	return h
}

func failing(h *history.History) (names []string) {
	for _, v := range All(h) {
		if v.Violations > 0 {
			names = append(names, v.Checker)
		}
	}
	return names
}

const proposal, round = "acp.submit - - 1 0/;", "agora.propose - - 1 0/;"

func TestPossibleAnswersAreLinearizable(t *testing.T) {
	for _, lines := range []string{
		"acp.get a - 0 not_found;" + proposal + "acp.respond a endorse 2 1/; acp.respond a endorse 0 duplicate_response; acp.respond b endorse 3 2/approved; acp.respond c endorse 0 not_pending",
		proposal + "acp.respond a endorse 2 1/; acp.respond b challenge 3 2/escalated; acp.resolve h rejected 4 2/rejected; acp.resolve h approved 0 illegal_transition",
		proposal + "acp.get a - 0 0/expired; acp.escalate a - 0 illegal_transition",
		proposal + "acp.respond a challenge 101 1/rejected",
		"acp.submit - - 0 ?; acp.respond a challenge 101 1/rejected",
		proposal + "acp.respond a endorse 0 ?; acp.get b - 0 0/; acp.get b - 0 1/; acp.get b - 0 1/approved",
		round + "agora.vote a no 2 1/; agora.vote a yes 3 1/; agora.vote b abstain 100 2/approved",
		round + "agora.vote a no 2 1/; agora.vote b yes 3 2/rejected; agora.veto c - 0 round_already_resolved",
		round + "agora.vote a yes 100 1/",
		"acp.submit - - 0 ?; acp.respond a endorse 2 1/",
		"acp.submit - - 0 ?; acp.respond a endorse 0 ?; acp.get b - 0 1/",
		round + "agora.vote a yes 0 ?; agora.vote a no 0 ?; agora.vote b yes 5 2/approved",
		round + "agora.veto c - 2 0/vetoed; agora.vote a yes 0 round_already_resolved",
		round + "agora.vote a yes 2 1/; agora.get a - 0 1/timed-out",
	} {
		if got := failing(sequence(t, lines)); got != nil {
			t.Errorf("%s: %v", lines, got)
		}
	}
}

func TestImpossibleAnswersAreNotLinearizable(t *testing.T) {
	for what, lines := range map[string]string{
		"a lost proposal":         proposal + "acp.get a - 0 not_found",
		"a wrong refusal":         proposal + "acp.resolve h approved 0 not_found",
		"a stale read":            proposal + "acp.respond a endorse 2 1/; acp.get a - 0 0/",
		"a second response":       proposal + "acp.respond a endorse 2 1/; acp.respond a endorse 3 1/",
		"a late response":         proposal + "acp.respond a endorse 102 1/",
		"an early end":            proposal + "acp.respond a endorse 100 1/approved",
		"two resolutions":         proposal + "acp.escalate a - 2 0/escalated; acp.resolve h approved 3 0/approved; acp.resolve h rejected 4 0/rejected",
		"an expiry taken back":    proposal + "acp.get a - 0 0/expired; acp.get a - 0 0/",
		"an effect taken back":    proposal + "acp.respond a endorse 0 ?; acp.get b - 0 1/; acp.get b - 0 0/",
		"a result that expires":   round + "agora.veto c - 2 0/vetoed; agora.get a - 0 0/timed-out",
		"a late vote":             round + "agora.vote a yes 101 1/",
		"a veto after the result": round + "agora.vote a yes 2 1/; agora.vote b yes 3 2/approved; agora.veto c - 4 2/vetoed",
	} {
		if !slices.Contains(failing(sequence(t, lines)), "linearizable") {
			t.Errorf("%s passes", what)
		}
	}
}

var laterEvents = []history.Event{
	{Index: 7, Seq: 4, Type: "acp.submitted", Subject: "a", ActionID: "a"},
	{Index: 10, Seq: 6, Type: "acp.submitted", Subject: "b", ActionID: "b"},
	{Index: 11, Seq: 6, Type: "deliberatic.frozen", Subject: "round"},
	{Index: 12, Seq: 6, Type: "deliberatic.decided", Subject: "round", Outcome: "won"},
	{Index: 13, Seq: 6, Type: "deliberatic.frozen", Subject: "late"},
	{Index: 14, Seq: 6, Type: "coalition.accepted", Subject: "c", Link: history.Link{Seq: 1, Hash: "h1"}},
	{Index: 15, Seq: 6, Type: "coalition.accepted", Subject: "c", Link: history.Link{Seq: 2, Hash: "h2"}},
}

// Where the sound history has each of laterOps.
const (
	produced = 3 + iota
	producedNext
	resubmitted
	consumed
	readOpen
	readVerdict
	readAgain
	exported
	readFrozen
	readLate
	said
	readChain
	proven
	extended
)

func laterOps() []history.Op {
	won := history.Standing{Outcome: "won"}
	return []history.Op{
		{Workload: "queue", ActionID: "a", Seq: 4},
		{Workload: "queue", ActionID: "b", Seq: 6},
		{ActionID: "a", Seq: 4},
		{After: 5, Events: []history.Event{laterEvents[0], laterEvents[1], {Index: 11, Seq: 6, Type: withheld}}},
		{Method: "deliberatic.get", Key: "round"},
		{Method: "deliberatic.get", Key: "round", Standing: won},
		{Method: "deliberatic.get", Key: "round", Standing: won},
		{Method: "deliberatic.export", Key: "round"},
		{Method: "deliberatic.get", Key: "late", Final: true},
		{Method: "deliberatic.get", Key: "late", Final: true, Standing: won},
		{Method: "coalition.say", Key: "c", Receipt: history.Link{Seq: 2, EventID: "e"}},
		{Method: "coalition.log", Key: "c", Chain: []history.Link{{Seq: 1, Hash: "h1"}, {Seq: 2, EventID: "e", Prev: "h1", Hash: "h2"}}},
		{Method: "node.proof", Proof: prove("abcde", 1)},
		{Method: "node.proof", Proof: prove("abcdefg", 4)},
		{Method: "node.proof", Node: "n3", Invalid: "a faulty node may say anything"},
	}
}

// prove proves a leaf in a log that has one leaf a letter.
func prove(leaves string, index uint64) *history.Proof {
	tree := testonly.New(rfc6962.DefaultHasher)
	tree.AppendData(bytes.Split([]byte(leaves), nil)...)
	path, _ := tree.InclusionProof(index, tree.Size())
	return &history.Proof{Index: index, Leaf: tree.LeafHash(index), Path: path, Head: history.Head{Size: tree.Size(), Root: fmt.Sprintf("%x", tree.Hash())}}
}

func TestAnInclusionProofShowsTheRootOfTheLogUpToItsLeaf(t *testing.T) {
	const leaves = "abcdefghijklmnopqrstuvwxyz"
	for last := range uint64(len(leaves)) {
		for i := range last + 1 {
			if got, want := prefix(prove(leaves[:last+1], i)), prove(leaves[:i+1], 0).Head; got != want {
				t.Errorf("leaf %d of %d: %v, want %v", i, last+1, got, want)
			}
		}
	}
}

// sound is a history in which every checker has something to check and nothing to find.
func sound(t *testing.T) *history.History {
	h := sequence(t, proposal+"acp.escalate a - 0 ?; acp.resolve h approved 3 0/approved")
	h.Ops[0].Seq, h.Ops[2].Seq, h.Ops[0].Attested = 1, 3, true
	h.Demands.Limits = history.Usage{MemoryMiB: 5, DiskMiB: 5, LogLines: 5}
	h.Usage = map[string]history.Usage{"n1": h.Demands.Limits, "n3": {MemoryMiB: 6, DiskMiB: 6, LogLines: 6}}
	log := []history.Event{
		{Index: 1, Seq: 1, StampMS: 1, Type: "acp.submitted", Subject: "k", ActionID: "0"},
		{Index: 3, Seq: 2, Type: "acp.decided", Subject: "k", ActionID: "1", Outcome: "escalated"},
		{Index: 5, Seq: 3, Type: "acp.decided", Subject: "k", ActionID: "2", Outcome: "approved"},
	}
	log = append(log, laterEvents...)
	for i, op := range laterOps() {
		op.Outcome, op.Call, op.Return = history.Acknowledged, time.Duration(10+2*i), time.Duration(11+2*i)
		h.Ops = append(h.Ops, op)
	}
	h.Logs = map[string][]history.Event{"n1": log, "n2": slices.Clone(log)}
	h.IDs = map[string]string{"peer-1": "n1", "peer-2": "n2", "peer-3": "n3"}
	head := history.Head{Size: 6, Root: "aa"}
	first, second := history.Sample{Node: "n1", Role: "leader", Term: 2, Log: head}, history.Sample{Node: "n2", Role: "leader", Term: 3, Log: head, Attested: head}
	h.Samples = []history.Sample{first, first, second, second,
		{Node: "n3", Log: history.Head{Size: 6, Root: "a lie"}}, {Node: "n1", Role: "leader", Term: 3, Guilty: []string{"n3"}, Diverged: []string{"n3"}}}
	h.Faults = []history.Fault{{Nodes: []string{"n3"}, Start: 1, End: 3, Faulty: true, Fatal: true}, {Nodes: []string{"n2", "n3"}, End: 3}}
	h.Exits = []history.Exit{{At: 4, Node: "n3"}}
	h.Recovery = &history.Recovery{Healed: 3, Converged: 8, Bound: 5, Members: []string{"n1", "n2"}}
	return h
}

// attacked is a run with one write a second, and a fault from second 5 to 25 that stops them for the first six.
func attacked() *history.History {
	h := &history.History{
		Demands:  history.Demands{Progress: 10 * time.Second, Throughput: 0.5},
		Faults:   []history.Fault{{Skipped: "no target"}, {Nodes: []string{"n3"}, Start: 5 * time.Second, End: 25 * time.Second, Faulty: true}},
		Recovery: &history.Recovery{},
	}
	for i := range 30 {
		if i <= 5 || i >= 11 {
			h.Ops = append(h.Ops, history.Op{Workload: "writes", Node: "n1", Outcome: history.Acknowledged, Seq: uint64(i + 1), Return: time.Duration(i) * time.Second})
		}
	}
	return h
}

// during changes the operations that returned in some seconds.
func during(from, to time.Duration, change func(*history.Op)) func(*history.History) {
	return func(h *history.History) {
		for i, op := range h.Ops {
			if from*time.Second <= op.Return && op.Return <= to*time.Second {
				change(&h.Ops[i])
			}
		}
	}
}

func TestProgressIsMeasuredWhileTheFaultsLast(t *testing.T) {
	h := attacked()
	during(0, 4, func(op *history.Op) { op.Node = "n3" })(h) // which is correct until then
	if got, want := *Measure(h), (Progress{Outage: 6 * time.Second, Before: 1, After: 1}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestACrashBesideAnAttackExcusesOnlyItsOwnTime(t *testing.T) {
	h := attacked()
	h.Faults = append([]history.Fault{{Nodes: []string{"n1"}, Start: 6 * time.Second, End: 8 * time.Second}}, h.Faults...)
	if got := Measure(h).Outage; got != 4*time.Second {
		t.Errorf("the outage is %v", got)
	}
}

func TestALeaderMayBeStoppedIfItIsFaultyResignsOrHasCrashed(t *testing.T) {
	for _, r := range []history.Reset{{At: time.Minute, Leader: "n3"}, {At: time.Minute, Leader: "n2", Ground: "resigned"}, {At: time.Second, Leader: "n2", Ground: "silent"}} {
		h := sound(t)
		h.Demands.Progress, h.Samples[0].LastReset, h.Samples[0].CutOff = time.Hour, r, []string{"n3"}
		if v := verdictOf(h, "no-blame"); v.Violations > 0 {
			t.Errorf("%+v: %v", r, v.Examples)
		}
	}
}

func TestOnlyAResetOrAForkExcusesWhatWasOrdered(t *testing.T) {
	for name, excuse := range map[string]func(*history.History){
		"nothing":              nil,
		"reset":                func(h *history.History) { h.Samples[4].Generation = 1 },
		"fork":                 func(h *history.History) { h.Faults[0].Nemesis, h.Faults[0].Effect = "fork", "carried out" },
		"a leader that forges": func(h *history.History) { h.Faults[1].Forged = true },
	} {
		h := sound(t)
		h.Ops[2].Revocable, h.Ops[2].Seq, h.Samples[1].Log.Root = true, 4, "bb"
		h.Faults[0].Start, h.Faults[0].Forged = 0, true // by a follower, which excuses nothing
		if excuse != nil {
			excuse(h)
		}
		for _, checker := range []string{"nothing-lost", "equal-roots"} {
			if failed := slices.Contains(failing(h), checker); failed != (excuse == nil) {
				t.Errorf("with %s, %s fails: %v", name, checker, failed)
			}
			h := *h
			h.Ops, h.Samples = slices.Clone(h.Ops), slices.Clone(h.Samples)
			if h.Ops[2].Revocable, h.Samples[2].Attested.Root = false, "bb"; !slices.Contains(failing(&h), checker) {
				t.Errorf("with %s, %s excuses what was attested", name, checker)
			}
		}
	}
}

func TestTermsCountWithinAView(t *testing.T) {
	for _, later := range []history.Sample{{Generation: 1}, {Epoch: 1}, {Closing: true}} {
		h := sound(t)
		later.Node, later.Role, later.Term = "n2", "leader", 2
		if h.Samples[2], h.Samples[3] = later, later; slices.Contains(failing(h), "one-leader") {
			t.Errorf("%+v is taken for a second leader", later)
		}
	}
}

// deny takes its answer from an operation.
func deny(op *history.Op, outcome history.Outcome, code string) {
	op.Outcome, op.Code, op.Seq, op.Standing, op.Chain = outcome, code, 0, history.Standing{}, nil
}

// controls spoil the sound history, so that a checker must fail.
var controls = map[string][]func(*history.History){
	"linearizable": {func(h *history.History) { h.Ops[1].ActionID = "never ordered" }},
	"agreement-per-index": {
		func(h *history.History) { h.Logs["n2"][2].Digest = "other" },
		func(h *history.History) { h.Logs["n2"] = h.Logs["n2"][:2] },
	},
	"one-resolution": {
		func(h *history.History) { h.Logs["n2"][1].Outcome = "approved" },
		func(h *history.History) { h.Logs["n2"][2].Outcome = "escalated" },
	},
	"equal-roots": {
		func(h *history.History) { h.Samples[1].Log.Root = "bb" },
		func(h *history.History) { h.Samples[2].Attested.Root = "bb" },
		func(h *history.History) { h.Samples[0].Diverged = []string{"n2"} },
	},
	"exactly-once": {
		func(h *history.History) { h.Logs["n1"] = append(h.Logs["n1"], laterEvents[0]) },
		func(h *history.History) { h.Ops[resubmitted].Answer = "other" },
		func(h *history.History) { h.Ops[resubmitted].Seq++ },
		func(h *history.History) { h.Ops[resubmitted].Outcome = history.Refused },
		func(h *history.History) { h.Ops[producedNext].Outcome = history.Failed },
		func(h *history.History) { h.Ops[readChain].Chain[0].EventID = "e" },
	},
	"queue": {
		func(h *history.History) { h.Ops[produced].Seq = 6 },
		func(h *history.History) { h.Ops[consumed].Events[2].Index++ },
		func(h *history.History) { h.Ops[consumed].After = 3 },
		func(h *history.History) { h.Ops[consumed].After = 7 },
		func(h *history.History) { h.Ops[consumed].After = 15 },
		func(h *history.History) { slices.Reverse(h.Ops[consumed].Events) },
		func(h *history.History) { h.Ops[consumed].Events[1].Digest = "other" },
		func(h *history.History) { h.Ops[produced].Seq = 7 },
	},
	"agreement-per-round": {
		func(h *history.History) { deny(&h.Ops[readAgain], history.Refused, "not_found") },
		func(h *history.History) { h.Ops[readOpen].Standing.Outcome = "lost" },
		func(h *history.History) { h.Logs["n2"][6].Outcome = "lost" },
		func(h *history.History) { h.Ops[readAgain].Standing.Outcome = "" },
		func(h *history.History) { h.Ops[readVerdict].Key = "undecided in the log" },
	},
	"certificates": {
		func(h *history.History) { h.Ops[exported].Invalid = "too few votes" },
	},
	"coverage": {
		func(h *history.History) { h.Faults[0].Effect = "" },
		func(h *history.History) { h.Faults = append(h.Faults, history.Fault{Skipped: "no target"}) },
		func(h *history.History) { h.Ops[2].Certified = false },
		func(h *history.History) { h.Faults[1].Start = 12 },
	},
	"termination": {
		func(h *history.History) { h.Ops[readLate] = h.Ops[readFrozen] },
	},
	"gap-free": {
		func(h *history.History) { h.Logs["n2"] = []history.Event{{Index: 5, Seq: 3}, {Index: 5, Seq: 2}} },
		func(h *history.History) { h.Logs["n2"] = slices.Delete(h.Logs["n2"], 1, 2) },
		func(h *history.History) { h.Logs["n2"][9].Link.Seq++ },
		func(h *history.History) { h.Ops[readChain].Chain[1].Prev = "other" },
		func(h *history.History) { h.Ops[readChain].Chain = h.Ops[readChain].Chain[1:] },
	},
	"receipts": {
		func(h *history.History) { h.Ops[said].Receipt.EventID = "other" },
		func(h *history.History) { h.Ops[readChain].Chain = h.Ops[readChain].Chain[:1] },
		func(h *history.History) { h.Ops[readChain].Chain[1].Hash = "other" },
		func(h *history.History) { h.Ops[readChain].Invalid = "not signed" },
		func(h *history.History) { h.Ops[said].Key = "lost" },
	},
	"inclusion": {
		func(h *history.History) { h.Ops[proven].Proof = &history.Proof{} },
		func(h *history.History) { h.Ops[proven].Proof.Index++ },
		func(h *history.History) { h.Ops[proven].Invalid = "too few signers" },
	},
	"consistency": {
		func(h *history.History) { h.Ops[extended].Proof = prove("abXdefg", 4) },
		func(h *history.History) { h.Ops[extended].Proof = prove("abcdX", 0) },
	},
	"one-leader": {func(h *history.History) { h.Samples[2].Term, h.Samples[3].Term = 2, 2 }},
	"guilt":      {func(h *history.History) { h.Samples[0].Guilty = []string{"n2"} }},
	"no-crash": {
		func(h *history.History) { h.Exits[0].Node = "n2" },
		func(h *history.History) { h.Exits[0].At = 0 },
		func(h *history.History) {
			h.Faults[0].Faulty, h.Exits[0].Reason = false, "panic: runtime error: index out of range"
		},
		func(h *history.History) { h.Faults[0].Faulty, h.Exits[0].Hung = false, true },
		func(h *history.History) { h.Exits[0].At = time.Minute },
	},
	"bounded-recovery": {
		func(h *history.History) { h.Recovery.Converged++ },
		func(h *history.History) { delete(h.Logs, "n2") },
		func(h *history.History) { h.Recovery.Problems = []string{"n2 is not ready"} },
	},
	"progress": {
		during(11, 15, func(op *history.Op) { op.Outcome = history.Unknown }),
		during(11, 15, func(op *history.Op) { op.Revocable = true }),
		during(11, 15, func(op *history.Op) { op.Seq = 1 }),
		during(11, 15, func(op *history.Op) { op.Node = "n3" }),
		during(15, 25, func(op *history.Op) { op.Outcome = history.Unknown }),
	},
	"throughput": {
		during(17, 22, func(op *history.Op) { op.Outcome = history.Unknown }),
		during(0, 30, func(op *history.Op) { op.Workload = "queue" }),
	},
	"attested-stays": {
		func(h *history.History) { h.Ops[0].StampMS++ },
		func(h *history.History) { h.Ops[0].Revocable, h.Ops[0].Seq, h.Samples[4].Generation = true, 2, 1 },
	},
	"no-blame": {
		func(h *history.History) { h.Samples[0].CutOff = []string{"n2"} },
		func(h *history.History) {
			h.Demands.Progress, h.Samples[0].LastReset = time.Hour, history.Reset{At: 2 * time.Hour, Leader: "n2", Ground: "stall"}
		},
	},
	"memory":      {func(h *history.History) { h.Usage["n2"] = history.Usage{MemoryMiB: 6} }},
	"disk-growth": {func(h *history.History) { h.Usage["n2"] = history.Usage{DiskMiB: 6} }},
	"log-volume":  {func(h *history.History) { h.Usage["n2"] = history.Usage{LogLines: 6} }},
	"nothing-lost": {
		func(h *history.History) { h.Logs["n2"] = h.Logs["n2"][1:] },
		func(h *history.History) { h.Ops[2].Seq++ },
	},
}

func TestEveryCheckerPassesASoundHistoryAndFailsItsControls(t *testing.T) {
	for i, v := range All(sound(t)) {
		sound := sound
		if v.Checker == "progress" || v.Checker == "throughput" {
			sound, v = func(*testing.T) *history.History { return attacked() }, All(attacked())[i]
		}
		if v.Checker == "coverage" {
			sound, v = func(*testing.T) *history.History { return certifiedUnderAttack() }, All(certifiedUnderAttack())[i]
		}
		if v.Checked == 0 || v.Violations > 0 || len(controls[v.Checker]) == 0 {
			t.Errorf("%+v, with %d controls", v, len(controls[v.Checker]))
		}
		for i, spoil := range controls[v.Checker] {
			h := sound(t)
			if spoil(h); !slices.Contains(failing(h), v.Checker) {
				t.Errorf("%s passes its control %d", v.Checker, i)
			}
		}
	}
}

func TestOnlyWhatHasALifeExpiresAndAFailedReadSaysNothing(t *testing.T) {
	h := sequence(t, proposal+"acp.get a - 0 0/expired")
	if h.Ops[0].Terms.LifeMS = 0; !slices.Contains(failing(h), "linearizable") {
		t.Error("a proposal without a life may expire")
	}
	if h.Ops[1].Outcome = history.Failed; failing(h) != nil {
		t.Error("a failed read counts")
	}
}

// crowd opens a key, which so many clients then read at once. Afterwards one more sees so many votes.
func crowd(key string, readers, votes int) []history.Op {
	opens := history.Op{Key: key, Outcome: history.Acknowledged, Method: "acp.submit", Terms: history.Terms{Quorum: 2}}
	reads := history.Op{Key: key, Outcome: history.Acknowledged, Call: 1, Return: 1}
	last := history.Op{Key: key, Outcome: history.Acknowledged, Call: 2, Return: 2, Standing: history.Standing{Votes: votes}}
	return append(slices.Repeat([]history.Op{reads}, readers), opens, last)
}

func limitSteps(t *testing.T, steps int) {
	before := maxSteps
	t.Cleanup(func() { maxSteps = before })
	maxSteps = steps
}

func TestASearchThatRunsOutOfStepsIsNeitherOkNorAViolation(t *testing.T) {
	for _, c := range []struct {
		steps int
		ops   []history.Op
		want  string // checked, violations, undecided
	}{
		{2, crowd("a", 0, 0), "2 0 []"},
		{1, crowd("a", 0, 0), "0 0 [a]"},
		{2, crowd("a", 0, 1), "2 1 []"},
		{14, crowd("a", 3, 1), "0 0 [a]"}, // enough, if comparisons were free
		{1000, slices.Concat(crowd("a", 60, 1), crowd("b", 60, 0), crowd("c", 3, 1)), "67 1 [a]"},
	} {
		limitSteps(t, c.steps)
		var v Verdict
		if linearizable(&history.History{Ops: c.ops}, &v); fmt.Sprint(v.Checked, v.Violations, v.Undecided) != c.want {
			t.Errorf("%d steps: %+v, want %s", c.steps, v, c.want)
		}
	}
}

func TestAProposalWithoutALifeEndsByItsQuorumOnly(t *testing.T) {
	h := sequence(t, proposal+"acp.respond a endorse 2 1/approved")
	if h.Ops[0].Terms.LifeMS = 0; failing(h) == nil {
		t.Error("one response of two decides")
	}
}

func TestTheSearchTellsApartStatesThatDiffer(t *testing.T) {
	states := []register{{}, {openedBy: "acp.submit"}, {outcome: escalated}, {votes: map[string]string{"a": "yes"}}, {votes: map[string]string{"a": "no"}}}
	for i, a := range states {
		for j, b := range states {
			if a.equal(b) != (i == j) {
				t.Errorf("%+v and %+v", a, b)
			}
		}
	}
}

func TestWhatACorrectClusterMayDoFailsNoChecker(t *testing.T) {
	twice := func(s history.Sample) []history.Sample { return []history.Sample{s, s} }
	for what, change := range map[string]func(*history.History){
		"no log was read":           func(h *history.History) { h.Logs, h.Recovery = nil, nil },
		"a resubmission fails":      func(h *history.History) { deny(&h.Ops[resubmitted], history.Failed, "") },
		"a resubmission is unknown": func(h *history.History) { deny(&h.Ops[resubmitted], history.Unknown, "") },
		"an item is unknown":        func(h *history.History) { deny(&h.Ops[producedNext], history.Unknown, "") },
		"an action is no client's":  func(h *history.History) { h.Ops[producedNext].ActionID = "" },
		"a chain is not read":       func(h *history.History) { deny(&h.Ops[readChain], history.Failed, "") },
		"a verdict is not read":     func(h *history.History) { deny(&h.Ops[readAgain], history.Failed, "") },
		"a read overlaps the verdict": func(h *history.History) {
			h.Ops[readAgain].Call, h.Ops[readAgain].Standing.Outcome = h.Ops[readVerdict].Return, ""
		},
		"a read overlaps the receipt": func(h *history.History) { h.Ops[readChain].Call, h.Ops[readChain].Chain = h.Ops[said].Return, nil },
		"a message follows a receipt": func(h *history.History) { h.Ops[readChain].Method, h.Ops[readChain].Chain = "coalition.say", nil },
		"two messages are hidden":     func(h *history.History) { h.Ops[said].Receipt.Seq, h.Ops[readChain].Chain[1].EventID = 0, "" },
		"no last read is answered":    func(h *history.History) { h.Ops[readFrozen].Final = false; deny(&h.Ops[readLate], history.Failed, "") },
		"a leader stays":              func(h *history.History) { h.Samples = append(h.Samples, h.Samples[2]) },
		"a follower shares a term":    func(h *history.History) { h.Samples = append(h.Samples, twice(history.Sample{Node: "n2", Term: 2})...) },
		"a faulty node claims a term": func(h *history.History) {
			h.Samples = append(h.Samples, twice(history.Sample{Node: "n3", Term: 2, Role: "leader"})...)
		},
		"an empty log has a root":     func(h *history.History) { h.Samples[0].Log = history.Head{Root: "e3"} },
		"damaged data cause a panic":  func(h *history.History) { h.Exits[0].Reason = "runtime error" },
		"a sound node must exit":      func(h *history.History) { h.Exits[0].Node, h.Faults[1].Fatal = "n2", true },
		"an exit comes at once":       func(h *history.History) { h.Exits[0].At = h.Faults[0].Start },
		"an exit takes all its grace": func(h *history.History) { h.Exits[0].At = h.Faults[0].End + exitGrace },
	} {
		h := sound(t)
		if change(h); failing(h) != nil {
			t.Errorf("%s: %v", what, failing(h))
		}
	}
}

func verdictOf(h *history.History, checker string) Verdict {
	return All(h)[slices.IndexFunc(Checkers, func(c Checker) bool { return c.Name == checker })]
}

func TestACheckerCountsWhatItHasCompared(t *testing.T) {
	h := sound(t)
	deny(&h.Ops[exported], history.Failed, "")
	for checker, want := range map[string]int{
		"certificates": 0,
		"gap-free":     2*10 + 2, // events and links
		"exactly-once": 5 + 1,    // effects and second answers
	} {
		if v := verdictOf(h, checker); v.Checked != want {
			t.Errorf("%+v, want %d", v, want)
		}
	}
}

func TestOneBreakIsOneViolation(t *testing.T) {
	for checker, spoil := range map[string]func(*history.History){
		"agreement-per-index": func(h *history.History) { slices.Reverse(h.Logs["n2"]) },
		"gap-free":            func(h *history.History) { slices.Reverse(h.Ops[readChain].Chain) },
		"queue":               func(h *history.History) { slices.Reverse(h.Ops[consumed].Events) },
		"bounded-recovery":    func(h *history.History) { h.Logs, h.Recovery.Problems = nil, []string{"no leader"} },
	} {
		h := sound(t)
		spoil(h)
		if v := verdictOf(h, checker); v.Violations != 1 {
			t.Errorf("%+v", v)
		}
	}
}

func TestAVerdictCountsAllViolationsAndQuotesTheFirst(t *testing.T) {
	v := verdictOf(&history.History{Recovery: &history.Recovery{Problems: strings.Split("abcdefg", "")}}, "bounded-recovery")
	if v.Violations != 7 || strings.Join(v.Examples, "") != "abcde" {
		t.Errorf("%+v", v)
	}
}

func TestThePictureIsOfTheMostTellingKeyIfThatCanBeDrawn(t *testing.T) {
	limitSteps(t, 2000)
	long, wordy := crowd("long", maxDrawnOperations-1, 0), crowd("wordy", 0, 0)
	serial := sequence(t, proposal+strings.Repeat("acp.get a - 0 0/;", 3)+"acp.get a - 0 0/").Ops
	wordy[0].Node = strings.Repeat("n", maxDrawnBytes)
	for _, c := range []struct {
		ops  []history.Op
		want Visualization
	}{
		{slices.Concat(serial, crowd("b", 2, 0), crowd("c", 2, 0), long), Visualization{Key: "b", Operations: 4, Linearizable: true, Rows: 2}},
		{slices.Concat(crowd("a", 2, 0), crowd("b", 20, 1)), Visualization{Key: "b", Operations: 22, Undecided: true}},
		{slices.Concat(crowd("a", 20, 1), crowd("b", 2, 1), crowd("c", 1, 1)), Visualization{Key: "c", Operations: 3, Rows: 1}},
		{long, Visualization{Key: "long", Operations: len(long), Linearizable: true}},
		{wordy, Visualization{Key: "wordy", Operations: 2, Linearizable: true}},
	} {
		got := *Visualize(&history.History{Ops: c.ops})
		drawn := got.HTML != ""
		if got.HTML = ""; got != c.want || drawn != (c.want.Rows > 0) {
			t.Errorf("%+v, drawn: %v, want %+v", got, drawn, c.want)
		}
	}
	if v := Visualize(&history.History{Ops: []history.Op{{Outcome: history.Failed, Terms: history.Terms{Quorum: 1}}}}); v != nil {
		t.Error("a key without operations is drawn")
	}
}

func TestThePictureShowsEachAnswer(t *testing.T) {
	page := Visualize(sequence(t, proposal+"acp.resolve h approved 0 illegal_transition")).HTML
	if !strings.Contains(page, "→ 0 votes") || !strings.Contains(page, "→ refused illegal_transition") {
		t.Error("an answer is missing")
	}
}
