package model

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// The instances that every run of the tests searches. Each model explains its bounds.
var (
	forks      = search{model: "cluster", bounds: "voters=4 heads=5 generations=2 epochs=1"}
	resets     = search{model: "cluster", bounds: "voters=4 heads=3 generations=3 epochs=1"}
	epochs     = search{model: "cluster", bounds: "voters=4 heads=4 generations=2 epochs=2 closer=1"}
	replaced   = search{model: "cluster", bounds: "voters=4 heads=5 generations=1 epochs=2 closer=1 replaces=1"}
	reads      = search{model: "cluster", bounds: "voters=4 heads=3 generations=2 epochs=1 runs=1"}
	lastReads  = search{model: "cluster", bounds: "voters=4 heads=3 generations=2 epochs=1 runs=1 closer=1"}
	reruns     = search{model: "cluster", bounds: "voters=4 heads=3 generations=1 epochs=1 runs=2"}
	disk       = search{model: "disk", bounds: "heads=4 generations=2"}
	actions    = search{model: "deadline", bounds: "voters=4 timestamps=0"}
	timestamps = search{model: "deadline", bounds: "voters=4 timestamps=1"}
	oldKeys    = search{model: "epochs"}

	forksOfFive   = search{model: "cluster", bounds: "voters=5 heads=3 generations=2 epochs=1"}
	rerunsOfFive  = search{model: "cluster", bounds: "voters=5 heads=3 generations=1 epochs=1 runs=2"}
	actionsOfFive = search{model: "deadline", bounds: "voters=5 timestamps=0"}
	crashOfFive   = search{model: "deadline", bounds: "voters=5 timestamps=0 crashes=1"}
)

func exhaust(t *testing.T, s search) {
	t.Helper()
	r := s.must(t)
	if r.found != "" {
		t.Fatalf("%s is violated; to see how, follow docs/internals/model.md:\n%s", r.found, r.output)
	}
	t.Logf("%d states in %v of CPU time", r.states, r.cpu.Round(100*time.Millisecond))
}

func TestThePropertiesHoldInEveryState(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	needSpin(t)
	for _, s := range []search{
		forks, resets, epochs, replaced, reads, lastReads, reruns, disk, actions, timestamps, oldKeys,
		forksOfFive, rerunsOfFive, actionsOfFive, crashOfFive,
	} {
		t.Run(s.model+" "+s.bounds, func(t *testing.T) {
			t.Parallel()
			exhaust(t, s)
		})
	}
}

func TestThePropertiesHoldInLargeInstances(t *testing.T) {
	testmode.LongOnly(t)
	needSpin(t)
	for _, s := range []search{
		{model: "cluster", bounds: "voters=4 heads=4 generations=3 epochs=1"},
		{model: "cluster", bounds: "voters=4 heads=3 generations=4 epochs=1"},
		{model: "cluster", bounds: "voters=4 heads=6 generations=2 epochs=2 closer=1"},
		{model: "cluster", bounds: "voters=4 heads=4 generations=2 epochs=2 closer=1 replaces=1"},
		{model: "cluster", bounds: "voters=4 heads=3 generations=3 epochs=1 runs=1"},
		{model: "cluster", bounds: "voters=4 heads=4 generations=2 epochs=1 runs=1 closer=3"},
		{model: "cluster", bounds: "voters=5 heads=5 generations=2 epochs=1"},
		{model: "cluster", bounds: "voters=5 heads=3 generations=3 epochs=1"},
		{model: "cluster", bounds: "voters=5 heads=4 generations=2 epochs=2 closer=1"},
		{model: "cluster", bounds: "voters=5 heads=3 generations=2 epochs=1 runs=1 closer=1"},
		{model: "deadline", bounds: "voters=5 timestamps=1"},
	} {
		s.large = true
		t.Run(s.model+" "+s.bounds, func(t *testing.T) { exhaust(t, s) })
	}
}

// smallest is part of forks. A mutant can have many more states than the model.
var smallest = search{model: "cluster", bounds: "voters=4 heads=3 generations=2 epochs=1"}

// mutants break one rule each, in an instance where that violates a property.
var mutants = []struct {
	name     string
	in       search
	violates string
}{
	{"QUORUM_IS_F_PLUS_1", smallest, "AGREEMENT"},
	{"SIGNS_TWO_LOGS", smallest, "AGREEMENT"},
	{"SIGNS_TWO_LOGS", forksOfFive, "AGREEMENT"},
	{"SEEN_NOT_JOURNALED", smallest, "BASES_EXTEND_ATTESTED"},
	{"SENT_BEFORE_SYNC", smallest, "BASES_EXTEND_ATTESTED"},
	{"ATTESTED_BY_SEEN", smallest, "AGREEMENT"},
	{"BASE_NOT_SIGNED_FIRST", smallest, "AGREEMENT"},
	{"FINAL_NOT_JOURNALED", smallest, "BASES_EXTEND_ATTESTED"},
	{"REPORT_NOT_JOURNALED", smallest, "BASES_EXTEND_ATTESTED"},
	{"SIGNS_AFTER_REPORT", smallest, "BASES_EXTEND_ATTESTED"},
	{"REPORTS_TOO_LOW", smallest, "BASES_EXTEND_ATTESTED"},
	{"START_FROM_F_PLUS_1", smallest, "BASES_EXTEND_ATTESTED"},
	{"START_BELOW_A_REPORT", smallest, "BASES_EXTEND_ATTESTED"},
	{"BASE_WITHOUT_CERTIFICATE", smallest, "BASES_EXTEND_ATTESTED"},
	{"RANKS_BY_SIZE", resets, "BASES_EXTEND_ATTESTED"},
	{"EPOCH_BY_CERTIFICATE", epochs, "BASES_EXTEND_ATTESTED"},
	{"OLD_VOTER_STILL_COUNTS", replaced, "AGREEMENT"},
	{"NEW_VOTER_COUNTS_EARLY", replaced, "AGREEMENT"},
	{"SIGNS_PAST_CLOSING", epochs, "BASES_EXTEND_ATTESTED"},

	{"START_NOT_JOURNALED", reads, "FRESH_READS"},
	{"ADOPTS_OLDER_START", search{model: "cluster", bounds: "voters=4 heads=2 generations=3 epochs=1 runs=1"}, "FRESH_READS"},
	{"TOO_FEW_ANSWERS", reruns, "FRESH_READS"},
	{"TOO_FEW_ANSWERS", rerunsOfFive, "FRESH_READS"},
	{"ANSWERS_TOO_LOW", reruns, "FRESH_READS"},
	{"READ_IGNORES_BASE", reads, "FRESH_READS"},
	{"ANSWERS_AFTER_CLOSING", lastReads, "FRESH_READS"},
	{"ANSWERS_WHEN_BEHIND", lastReads, "FRESH_READS"},
	{"QUESTION_REPEATS", reruns, "FRESH_READS"},

	{"APPLIES_BEFORE_SYNC", disk, "DISK_HOLDS_SIGNED"},
	{"OVERWRITES_APPLIED", disk, "DISK_HOLDS_SIGNED"},
	{"RESTART_WITHOUT_REPLAY", disk, "DISK_HOLDS_SIGNED"},
	{"CUTS_ABOVE_STORE", disk, "DISK_HOLDS_SIGNED"},
	{"OFFER_CHECKED_BEFORE_WAIT", disk, "DISK_HOLDS_SIGNED"},
	{"OFFER_WITHOUT_FLUSH", disk, "DISK_HOLDS_SIGNED"},
	{"REVOKED_NOT_KEPT", disk, "DISK_HOLDS_SIGNED"},
	{"BASE_NOT_KEPT", disk, "DISK_HOLDS_SIGNED"},
	{"DROPS_ALL_TAILS", disk, "DISK_HOLDS_SIGNED"},

	{"ACTION_NOT_SHARED", actions, "ACTION_WITHIN_BOUND"},
	{"PROGRESS_RESTARTS_TIMER", actions, "ACTION_WITHIN_BOUND"},
	{"WAITS_FOR_ANY_START", actions, "ACTION_WITHIN_BOUND"},
	{"START_NOT_PASSED_ON", actions, "ACTION_WITHIN_BOUND"},
	{"AGE_FROM_ARRIVAL", actions, "HONEST_LEADER_STAYS"},
	{"F_PROMISES_SUFFICE", actions, "HONEST_LEADER_STAYS"},
	{"COUNTS_MISSES_NOT_LEADERS", actions, "DEADLINE_STAYS"},
	{"SIGNS_OLD_TIMESTAMPS", timestamps, "TIMESTAMP_WITHIN_BOUND"},
	{"NO_DEMAND", timestamps, "TIMESTAMP_WITHIN_BOUND"},

	{"START_TIMED_BY_STOPS", crashOfFive, "ACTION_WITHIN_BOUND"},
	{"START_TIMED_BY_STOPS", actions, "HONEST_LEADER_STAYS"},
	{"LATER_PROMISES_NOT_TIMED", actionsOfFive, "ACTION_WITHIN_BOUND"},
	{"JOINS_F_STOPS", actionsOfFive, "HONEST_LEADER_STAYS"},
	{"SKIPS_HEARD_COORDINATOR", actionsOfFive, "HONEST_LEADER_STAYS"},

	{"ANY_KNOWN_EPOCH_COUNTS", oldKeys, "ENDED_EPOCH_FORGES_NOTHING"},
	{"OWN_LOG_ENDS_NO_EPOCH", oldKeys, "ENDED_EPOCH_FORGES_NOTHING"},
	{"SIGNATURES_END_NO_EPOCH", oldKeys, "ENDED_EPOCH_FORGES_NOTHING"},
	{"SNAPSHOT_CLOSES", oldKeys, "ENDED_EPOCH_FORGES_NOTHING"},
	{"PEERS_LINKS_STAY", oldKeys, "LEVEL_NODE_IS_SAFE"},
	{"END_NOT_CHECKED", oldKeys, "NOTHING_BEYOND_CLOSING"},
	{"LINK_ENDS_AN_EPOCH", oldKeys, "TRUE_PROOFS_COUNT"},
	{"CLOSING_IS_REFUSED", oldKeys, "TRUE_PROOFS_COUNT"},
}

func TestEachMutantViolatesItsProperty(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	needSpin(t)
	for _, m := range mutants {
		t.Run(m.name, func(t *testing.T) {
			s := m.in
			s.mutant, s.target = m.name, m.violates
			r := s.must(t)
			if r.found != m.violates {
				t.Errorf("the search has found %q, want %s", r.found, m.violates)
			}
			t.Logf("%d states in %v", r.states, r.cpu)
		})
	}
}

// goals show that the instances reach the states that the properties are about.
var goals = map[string]search{
	"ATTESTS_AFTER_RESET":        forks,
	"REVOKES_A_CERTIFIED_HEAD":   forksOfFive,
	"TWO_STARTS":                 forks,
	"ATTESTS_IN_LAST_GENERATION": resets,
	"ATTESTS_IN_SECOND_EPOCH":    epochs,
	"RESETS_IN_SECOND_EPOCH":     epochs,
	"NEW_VOTER_ATTESTS":          replaced,
	"READS_AFTER_RESET":          reads,
	"READS_IN_SECOND_RUN":        reruns,

	"OFFER_EMPTIES_LOG":  disk,
	"OWED_ONLY_IN_TAILS": disk,
	"TAILS_ARE_DROPPED":  disk,

	"ATTESTED_AFTER_BYZANTINE_LEADER": actions,
	"NEAR_THE_BOUND":                  actions,
	"LATE_VOTER_SIGNS":                timestamps,
	"DEMAND_IS_RENEWED":               timestamps,
	"PROMISES_ALONE":                  actionsOfFive,
	"SKIPPED_GENERATION_STARTS":       actionsOfFive,

	"REACHES_LAST_EPOCH_BY_SNAPSHOT": oldKeys,

	// These are attacks that the rules allow. docs/internals/model.md describes them.
	"LAGGING_NODE_IS_DECEIVED": oldKeys,
}

func TestEachGoalIsReached(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	needSpin(t)
	for goal, s := range goals {
		t.Run(goal, func(t *testing.T) {
			s.target = goal
			r := s.must(t)
			if r.found != goal {
				t.Errorf("the search has found %q", r.found)
			}
			t.Logf("%d states in %v", r.states, r.cpu)
		})
	}
}

func TestEveryMutantAndGoalOfTheModelsIsTried(t *testing.T) {
	t.Parallel()
	tried := map[string][]string{}
	for _, m := range mutants {
		tried["Mutants"], tried["Properties"] = append(tried["Mutants"], m.name), append(tried["Properties"], m.violates)
	}
	for goal := range goals {
		tried["Goals"] = append(tried["Goals"], goal)
	}
	tried["Properties"] = append(tried["Properties"], "FOLLOWS_THE_RULES") // by the forged traces
	byNumber := map[int]string{}
	for text, n := range names() {
		if !slices.Contains(tried[n.list], text) {
			t.Errorf("no test tries %s, one of the %s", text, strings.ToLower(n.list))
		}
		if other, taken := byNumber[n.number]; taken {
			t.Errorf("%s and %s have the same number", text, other)
		}
		byNumber[n.number] = text
	}
	for list, texts := range tried {
		for _, text := range texts {
			if names()[text].list != list {
				t.Errorf("no model has %s among its %s", text, strings.ToLower(list))
			}
		}
	}
}
