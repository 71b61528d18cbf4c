package recovery_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/recovery"
	"github.com/deliberd/deliberd/machine"
)

func four(t testing.TB) *world { return newWorld(t, fsm.Version, "a", "b", "c", "d") }

func TestFewerReportsThanIntersectEveryQuorumAreRefused(t *testing.T) {
	t.Parallel()
	for n, needed := range map[int]int{1: 1, 2: 1, 3: 2, 4: 2, 5: 2, 6: 3, 7: 3} {
		w := newWorld(t, fsm.Version, slices.Repeat([]string{"ops"}, n)...)
		reports := w.reports([]int{0, 1, 2}[:needed]...)
		w.signed(reports)
		few := reports[1:]
		_, err := recovery.Make(slices.Concat(few, few), nil, nil) // a repeated file counts once
		if r := w.refused(recovery.CodeTooFew, err); !strings.Contains(r.Fix, "deliberd restore") {
			t.Errorf("the advice is %q", r.Fix)
		}
	}
}

func TestTheBaseIsTheHighestCertificateByGenerationThenSize(t *testing.T) {
	t.Parallel()
	w := four(t)
	opening := w.report(2, nil)
	short, middle, long := w.tick(), w.tick(), w.tick()
	reports := []*recovery.Report{w.report(0, w.certify(1, short)), w.report(1, w.certify(0, long)), opening, w.report(3, w.certify(1, middle))}
	r := w.signed(reports)
	if r.Base() != middle {
		t.Fatalf("the base is %s", r.Base())
	}
	slices.Reverse(reports)
	if !bytes.Equal(must(w.signed(reports).Action()), must(r.Action())) {
		t.Error("the order of the reports changes the action")
	}
}

func TestALaterCheckpointRaisesTheBase(t *testing.T) {
	t.Parallel()
	w := four(t)
	w.tick()
	reports, later := w.reports(0, 1), w.tick()
	if r := must(recovery.Make(reports, []string{w.checkpoint(1, later)}, nil)); r.Base() != later {
		t.Errorf("with a client's checkpoint the base is %s", r.Base())
	}
	_, err := recovery.Make(reports, []string{newWorld(t, fsm.Version, "other").checkpoint(1, later)}, nil)
	w.refused(recovery.CodeBad, err)

	reports[1].Checkpoint = w.checkpoint(1, later)
	if r := w.signed(reports); r.Base() != later {
		t.Errorf("with a survivor's checkpoint the base is %s", r.Base())
	}
	_, err = recovery.Make(reports, []string{w.checkpoint(1, attest.Head{Size: later.Size})}, nil)
	w.refused(attest.CodeContradicted, err)
	_, err = recovery.Make(append(reports, w.report(2, w.certify(1, reports[0].Certificate.Head))), nil, nil)
	w.refused(attest.CodeContradicted, err)
}

func TestReportsThatDoNotFitAreRefused(t *testing.T) {
	t.Parallel()
	w := four(t)
	c := w.certify(0, w.tick())
	for name, change := range map[string]func(*recovery.Report){
		"format":             func(r *recovery.Report) { r.V++ },
		"key swapped":        func(r *recovery.Report) { r.Closing.AttestKey = w.key("thief").Public().X() },
		"operator swapped":   func(r *recovery.Report) { r.Epoch.Voters[3].Operator = "a" },
		"no voters":          func(r *recovery.Report) { r.Epoch.Voters = []recovery.Voter{} },
		"no certificate":     func(r *recovery.Report) { r.Certificate = nil },
		"other certificate":  func(r *recovery.Report) { r.Certificate = w.certify(1, c.Head) },
		"short certificate":  func(r *recovery.Report) { r.Certificate.Votes = r.Certificate.Votes[1:] },
		"dump signatures":    func(r *recovery.Report) { r.Certificate, _ = w.sign(attest.Dump, c.View, c.Head) },
		"promise not signed": func(r *recovery.Report) { *r = *w.report(0, c, func(c *recovery.Closing) { c.Promise[0]++ }) },
		"not a voter":        func(r *recovery.Report) { r.Closing.Node = w.key("stranger").Public().PeerID() },
		"negative time":      func(r *recovery.Report) { *r = *w.report(0, c, func(c *recovery.Closing) { c.Stamp = -1 }) },
	} {
		r := must(recovery.ParseReport(w.report(0, c).Encode()))
		change(r)
		if _, err := recovery.ParseReport(r.Encode()); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
	_, err := recovery.Make(append(w.reports(0), newWorld(t, 1, "a", "b", "c", "d").reports(1)...), nil, nil)
	w.refused(recovery.CodeBad, err)
}

func TestRecordsThatDoNotProveThemselvesAreRefused(t *testing.T) {
	t.Parallel()
	w := four(t)
	earlier := w.certify(0, w.tick())
	w.tick()
	good := must(recovery.Make(w.reports(0, 1), nil, nil)).Encode()
	for name, change := range map[string]func(*recovery.Record){
		"lower base":         func(r *recovery.Record) { r.Certificate = earlier },
		"no certificate":     func(r *recovery.Record) { r.Certificate = nil },
		"forged certificate": func(r *recovery.Record) { r.Certificate.Head.Size++ },
		"one voter twice":    func(r *recovery.Record) { r.Closings[1] = r.Closings[0] },
		"one report":         func(r *recovery.Record) { r.Closings = r.Closings[1:] },
		"key swapped":        func(r *recovery.Record) { r.Closings[0].AttestKey = w.key("thief").Public().X() },
		"survivor's owner":   func(r *recovery.Record) { r.Operators = r.Operators[1:] },
		"unknown operator":   func(r *recovery.Record) { r.Operators = append(r.Operators, "z") },
		"signed twice": func(r *recovery.Record) {
			w.ok(r.Sign("a", w.key("a")))
			r.Approvals = append(r.Approvals, r.Approvals...)
		},
		"changed when signed": func(r *recovery.Record) {
			w.ok(r.Sign("a", w.key("a")))
			r.Operators = r.Operators[:3]
		},
	} {
		r := must(recovery.Parse(good))
		change(r)
		if _, err := recovery.Parse(r.Encode()); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
}

func TestARecordIsAMinorityUnlessItsOperatorsOwnAQuorum(t *testing.T) {
	t.Parallel()
	w := four(t)
	reports := w.reports(0, 1)
	if w.signed(reports, "d").Minority() || !w.signed(reports, "c", "d").Minority() {
		t.Error("three of four are a quorum, two are not")
	}
	w.refused(machine.CodeNotAuthorized, w.signed(reports, "d").Sign("d", w.key("d")))
	_, err := recovery.Make(reports, nil, []string{"nobody"})
	w.refused(recovery.CodeBad, err)
}

func TestAVoterThatASurvivorReachesIsNotForgotten(t *testing.T) {
	t.Parallel()
	w := four(t)
	reports := w.reports(0, 1)
	reports[0].Answering, reports[1].Answering = []string{w.node(1), w.node(2), "no voter"}, []string{w.node(2)}
	if got := recovery.Unreported(reports); !slices.Equal(got, []string{w.node(2)}) {
		t.Errorf("unreported: %v", got)
	}
}

func FuzzParse(f *testing.F) {
	w := four(f)
	f.Add(w.reports(0)[0].Encode())
	f.Add(w.signed(w.reports(0, 1)).Encode())
	f.Fuzz(func(t *testing.T, text []byte) {
		if r, err := recovery.ParseReport(text); err == nil {
			_, _ = recovery.Make([]*recovery.Report{r}, nil, nil)
		}
		if r, err := recovery.Parse(text); err == nil {
			if _, err := r.Action(); err != nil || len(r.Survivors())+len(r.Lost()) != len(r.Epoch.Voters) {
				t.Fatalf("an accepted record is unusable: %v", err)
			}
		}
	})
}
