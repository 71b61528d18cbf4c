package check

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
)

// An edit changes a history. Its times are whole seconds.
type edit = func(*history.History)

func seconds(n int) time.Duration { return time.Duration(n) * time.Second }

// blamed is a run of voters that attest a leaf each second, and stop their leader n1 in second 30.
func blamed(voters int, edits ...edit) *history.History {
	h := &history.History{Demands: history.Demands{Progress: seconds(10)}, IDs: map[string]string{}}
	for at := range 40 {
		for i := range voters {
			s := history.Sample{At: seconds(at), Node: fmt.Sprint("n", i+1), Role: "follower"}
			s.Attested.Size = uint64(at)
			if at >= 30 {
				s.LastReset = history.Reset{At: seconds(30) + time.Duration(i), Leader: "n1", Ground: "stall"}
			}
			h.IDs[s.Node] = s.Node
			h.Samples = append(h.Samples, s)
		}
	}
	for _, change := range edits {
		change(h)
	}
	return h
}

func eachSample(node string, from, to int, change func(*history.Sample)) edit {
	return func(h *history.History) {
		for i, s := range h.Samples {
			if s.Node == node && seconds(from) <= s.At && s.At < seconds(to) {
				change(&h.Samples[i])
			}
		}
	}
}

func attacking(from int, nodes ...string) edit {
	return func(h *history.History) {
		h.Faults = append(h.Faults, history.Fault{Nodes: nodes, Start: seconds(from), End: seconds(40), Faulty: true})
	}
}

func suffering(nemesis, node string, from, to int) edit {
	return func(h *history.History) {
		f := history.Fault{Nemesis: nemesis, Nodes: []string{node}, Start: seconds(from), End: seconds(to)}
		h.Faults = append(h.Faults, f)
	}
}

func killed(node string, from, to int) edit { return suffering("kill", node, from, to) }

func unresponsive(node string, from, to int) edit {
	return func(h *history.History) {
		h.Samples = slices.DeleteFunc(h.Samples, func(s history.Sample) bool {
			return s.Node == node && seconds(from) <= s.At && s.At < seconds(to)
		})
	}
}

func behind(node string, from, to int) edit {
	return eachSample(node, from, to, func(s *history.Sample) { s.Attested.Size = uint64(from) })
}

func starving(node string, percent time.Duration) edit {
	return eachSample(node, 0, 40, func(s *history.Sample) { s.Starved = s.At * percent / 100 })
}

func onGround(ground string) edit {
	return func(h *history.History) {
		for i := range h.Samples {
			h.Samples[i].LastReset.Ground = ground
		}
	}
}

// inGeneration puts all nodes in a generation from a second on.
func inGeneration(generation uint64, from int) edit {
	return func(h *history.History) {
		for i, s := range h.Samples {
			if s.At >= seconds(from) {
				h.Samples[i].Generation = generation
			}
		}
	}
}

func promising(node string, at int, epoch, generation uint64) edit {
	return func(h *history.History) {
		h.Promises = append(h.Promises, history.Promise{At: seconds(at), Node: node, Epoch: epoch, Generation: generation})
	}
}

func TestBlamingACorrectLeaderInATimelyPeriodFails(t *testing.T) {
	attack := attacking(2, "n4")
	observer := eachSample("n5", 0, 40, func(s *history.Sample) { s.Role = "observer" })
	removed := func(h *history.History) {
		for i, s := range h.Samples {
			if s.Node != "n5" && s.At > seconds(2) {
				h.Samples[i].Epoch++
			}
		}
	}
	twin := func(h *history.History) { delete(h.IDs, "n5") }
	for name, h := range map[string]*history.History{
		"no fault":                          blamed(4),
		"only an attacker":                  blamed(4, attack),
		"only a restart":                    blamed(4, killed("n2", 26, 29)),
		"only a starved follower":           blamed(4, behind("n2", 26, 30), starving("n2", 70)),
		"two faults among seven":            blamed(7, attack, killed("n2", 26, 29)),
		"twins are one voter":               blamed(5, twin, attacking(2, "n4", "n5")),
		"the attacker is an observer":       blamed(5, observer, attacking(2, "n5"), killed("n2", 26, 29)),
		"the attacker was removed":          blamed(5, removed, attacking(2, "n5"), killed("n2", 26, 29)),
		"the attacker restarts":             blamed(4, attack, killed("n4", 26, 29)),
		"the attack comes later":            blamed(4, attacking(31, "n4"), killed("n2", 26, 29)),
		"the restart comes later":           blamed(4, attack, killed("n2", 31, 34)),
		"the voter was back in time":        blamed(4, attack, killed("n2", 17, 20), behind("n2", 17, 23)),
		"the voter never catches up":        blamed(4, attack, killed("n2", 5, 8), behind("n2", 5, 40)),
		"a voter lags without a cause":      blamed(4, attack, behind("n2", 26, 30), starving("n2", 40)),
		"a busy machine keeps up":           blamed(4, attack, starving("n1", 70), starving("n2", 70)),
		"a starved voter pauses only for R": blamed(4, attack, behind("n2", 28, 30), starving("n2", 70)),
		"no outage explains flooding":       blamed(4, attack, killed("n2", 26, 29), onGround("flooding")),
		"no generation is skipped":          blamed(4, attack, killed("n1", 20, 23), inGeneration(1, 9), inGeneration(2, 30)),
		"an earlier reset skipped one":      blamed(4, attack, killed("n1", 20, 23), inGeneration(2, 9), inGeneration(3, 31)),
		"more than f are skipped":           blamed(4, attack, killed("n1", 18, 21), inGeneration(3, 30)),
		"the attacker claims a longer log": blamed(4, attack, killed("n2", 17, 20),
			eachSample("n4", 0, 40, func(s *history.Sample) { s.Attested.Size = 1000 })),
	} {
		if v := verdictOf(h, "no-blame"); v.Violations != 1 || len(v.Excused) > 0 {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

func TestAResetOutsideATimelyPeriodIsExcusedWithItsCause(t *testing.T) {
	attack, restart := attacking(2, "n4"), killed("n2", 17, 20)
	patient := func(h *history.History) { h.Demands.Turn = spreadTime + seconds(10) }
	for cause, h := range map[string]*history.History{
		"n1 was down or catching up":             blamed(4, killed("n1", 26, 29)),
		"n1 was down or catching up from 20.0s":  blamed(4, attack, killed("n1", 20, 23), inGeneration(2, 30)),
		"n1 was down or catching up from 19.0s":  blamed(4, attack, killed("n1", 19, 23), inGeneration(2, 31)),
		"17.0s to 25.0s, and n4 was Byzantine":   blamed(4, attack, restart, unresponsive("n2", 17, 25)),
		"17.0s to 29.0s, and n4 was Byzantine":   blamed(4, attack, restart, behind("n2", 17, 29)),
		"17.0s to 20.0s, and n4 was Byzantine":   blamed(4, attack, restart, patient),
		"censorship: n2 was down":                blamed(4, attack, killed("n2", 26, 29), onGround("censorship")),
		"n3 was Byzantine, and n4 was Byzantine": blamed(7, attack, attacking(2, "n3"), killed("n2", 26, 29)),
		"n1 was without a processor for 2.8s":    blamed(4, behind("n1", 26, 30), starving("n1", 70)),
		"n2 was without a processor for 2.8s":    blamed(4, attack, behind("n2", 26, 30), starving("n2", 70)),
		"halves lasted from 26.0s to 29.0s":      blamed(4, suffering("halves", "n2", 26, 29)),
	} {
		v := verdictOf(h, "no-blame")
		if v.Violations > 0 || len(v.Excused) != 1 || !strings.Contains(v.Excused[0], cause) {
			t.Errorf("%s: %+v", cause, v)
		}
	}
}

// A voter that has reported alone during an outage signs nothing afterwards, so one more fault stalls the view.
func TestAPromiseFromAnOutageCountsAsAFaultUntilItsGenerationStarts(t *testing.T) {
	attack, outage, promise := attacking(2, "n4"), killed("n1", 10, 13), promising("n2", 12, 0, 1)
	stillClosing := eachSample("n1", 0, 2, func(s *history.Sample) { s.Generation, s.Closing = 2, true })
	inNext := func(node string, from, to int) edit {
		return eachSample(node, from, to, func(s *history.Sample) { s.Generation = 1 })
	}
	const alone = "n2 signed nothing after its promise at 12.0s (n1 was down or catching up from 10.0s to 13.0s)"
	for cause, h := range map[string]*history.History{
		alone + ", and n4 was Byzantine": blamed(4, attack, outage, promise, inGeneration(1, 30)),
		alone + ", and n3 was down":      blamed(4, outage, promise, killed("n3", 26, 29)),
		alone: blamed(4, attack, outage, promising("n2", 12, 0, 2), promising("n2", 13, 0, 3),
			inGeneration(1, 14)),
		"stall: " + alone:       blamed(4, attack, outage, promise, stillClosing),
		"n2 signed nothing":     blamed(4, attack, outage, promise, inNext("n3", 29, 40)),
		"at 19.0s (n1 was down": blamed(4, attack, outage, promising("n2", 19, 0, 1)),
		"(n3 was down or catching up from 10.0s to 13.0s, and n4 was Byzantine)": blamed(4, attack,
			killed("n3", 10, 13), promise),
	} {
		v := verdictOf(h, "no-blame")
		if v.Violations > 0 || len(v.Excused) != 1 || !strings.Contains(v.Excused[0], cause) {
			t.Errorf("%s: %+v", cause, v)
		}
	}
	for name, h := range map[string]*history.History{
		"there is no other fault":      blamed(4, outage, promise),
		"the leader alone has one":     blamed(4, outage, promising("n1", 14, 0, 1)),
		"two faults among seven":       blamed(7, attack, outage, promise),
		"it had no cause":              blamed(4, attack, promise),
		"it came long after the cause": blamed(4, attack, outage, promising("n2", 20, 0, 1)),
		"it is part of the reset":      blamed(4, attack, outage, promising("n2", 29, 0, 1), promising("n3", 29, 0, 1)),
		"it came after the reset":      blamed(4, attack, killed("n1", 32, 35), promising("n2", 34, 0, 2)),
		"its generation has started":   blamed(4, attack, outage, promise, inGeneration(1, 14)),
		"it has started elsewhere":     blamed(4, attack, outage, promise, inNext("n3", 14, 40)),
		"it has just started here":     blamed(4, attack, outage, promise, inNext("n1", 29, 40)),
		"it is of another epoch":       blamed(4, attack, outage, promising("n2", 12, 1, 1)),
		"a later attacker claims one":  blamed(4, attacking(31, "n4"), outage, promising("n4", 12, 0, 1), killed("n3", 26, 29)),
	} {
		if v := verdictOf(h, "no-blame"); v.Violations != 1 || len(v.Excused) > 0 {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

func TestAGenerationOfAnEarlierEpochDoesNotEndAPromise(t *testing.T) {
	h := blamed(4, attacking(2, "n4"), killed("n1", 10, 13), promising("n2", 12, 1, 1), inGeneration(1, 0), inGeneration(0, 9))
	for i, s := range h.Samples {
		if s.At >= seconds(9) {
			h.Samples[i].Epoch++
		}
	}
	if v := verdictOf(h, "no-blame"); v.Violations > 0 || len(v.Excused) != 1 {
		t.Errorf("%+v", v)
	}
}

func TestAnExcuseNamesPromisesOnlyIfItNeedsThem(t *testing.T) {
	v := verdictOf(blamed(4, attacking(2, "n4"), killed("n2", 26, 29), promising("n3", 29, 0, 1)), "no-blame")
	if len(v.Excused) != 1 || strings.Contains(v.Excused[0], "promise") {
		t.Errorf("%+v", v)
	}
}

func TestAnExcusedResetDoesNotHideALaterOne(t *testing.T) {
	earlier := eachSample("n2", 7, 30, func(s *history.Sample) {
		s.LastReset = history.Reset{At: seconds(7), Leader: "n1", Ground: "stall"}
	})
	if v := verdictOf(blamed(4, killed("n1", 5, 8), earlier), "no-blame"); v.Violations != 1 || len(v.Excused) != 1 {
		t.Errorf("%+v", v)
	}
}

func TestAGenerationOfAnEarlierEpochDoesNotHideASkippedOne(t *testing.T) {
	h := blamed(4, killed("n1", 20, 23), inGeneration(1, 0), inGeneration(0, 9), inGeneration(2, 30))
	for i, s := range h.Samples {
		if s.At >= seconds(9) {
			h.Samples[i].Epoch++
		}
	}
	if v := verdictOf(h, "no-blame"); v.Violations > 0 || len(v.Excused) != 1 {
		t.Errorf("%+v", v)
	}
}

func TestALaterResetDoesNotHideASkippedGeneration(t *testing.T) {
	h := blamed(4, killed("n1", 20, 23), inGeneration(2, 30), inGeneration(3, 35))
	for i, s := range h.Samples {
		if s.At >= seconds(35) {
			h.Samples[i].LastReset = history.Reset{At: seconds(35), Leader: "n3", Ground: "resigned"}
		}
	}
	if v := verdictOf(h, "no-blame"); v.Violations > 0 || len(v.Excused) != 1 {
		t.Errorf("%+v", v)
	}
}
