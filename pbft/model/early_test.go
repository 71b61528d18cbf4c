package model

import (
	"fmt"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/pbft"
)

// early is the protocol in which members accept a value in view 0 before it is final.
func early(views int, revoked Values) Protocol {
	p := PBFT(views)
	p.early, p.revoked = true, revoked
	return p
}

// With nothing revoked, members may even disagree about the final value.
func TestEarlyVotesKeepAgreementAndCertifyNoRevokedValue(t *testing.T) {
	for _, p := range []Protocol{early(2, 0), early(testmode.Size(2, 3), Only(B)), early(3, Both)} {
		for _, b := range seats(p.Views) {
			m, preparedB := &Model{p, []int{b}}, false
			r := m.Explore(func(s *State) string {
				h := m.Castable(s)
				preparedB = preparedB || m.Prepared(h, 0, B)
				for v := range p.Views {
					for _, x := range AllValues {
						if p.revoked.Has(x) && m.Certified(h, v, x) {
							return fmt.Sprintf("the revoked %s can be certified in view %d", x, v)
						}
					}
				}
				return m.Unsafe(s)
			}, false, nil)
			if r.Violation != "" || !preparedB {
				t.Fatalf("%+v, B prepared: %t\n%s", m, preparedB, r.Trace(m))
			}
		}
	}
}

// Whatever was signed in view 0, the honest members alone certify the final value in view 1.
func TestARevokedValueCostsOneView(t *testing.T) {
	for _, b := range []int{0, 3} {
		first, p := &Model{early(1, Only(B)), []int{b}}, early(2, Only(B))
		for _, code := range first.Explore(first.Unsafe, false, nil).States {
			s, heard := StateOf(code), &Heard{}
			for turn := range 5 * N {
				if me := turn % N; me != b {
					if actions := p.Enabled(nil, me, s[me], heard); len(actions) > 0 {
						s[me] = s[me].Do(actions[len(actions)-1]) // the view change, if there is one
					}
					heard.Add(me, s[me])
				}
			}
			if !p.Certified(heard, 1, A) {
				t.Fatalf("byzantine %d: %v ends in %v", b, StateOf(code), s)
			}
		}
	}
}

// voteEarly offers each value to a member that has restarted from a disk. It must cast
// exactly the early votes that the rules allow. Its engine then starts with the final value.
func (l *local) voteEarly(own Member, disk pbft.Restored) {
	for _, x := range AllValues {
		cfg := pbft.Config{Instance: l.w.instance, Committee: l.w.committee, Self: l.me, Expected: digest(x), Restored: disk}
		v, cast := cfg.EarlyVote()
		if want, allowed := l.p.earlyVote(l.me, own, x); cast != allowed || cast && actionOf(v) != want {
			l.fail(fmt.Errorf("with %s signed and %s offered, casts %s: %t", tell(own), x, describe(v), cast))
		} else if cast {
			l.restart(&replica{own: own.Do(want), disk: pbft.Restored{Frames: []*pbft.Frame{l.w.sign(l.me, v).Frame()}}})
		}
	}
}

func TestEngineFollowsTheSpecificationAfterAnEarlyVote(t *testing.T) {
	testmode.E2E(t)
	bound{name: "early, without commits of others", members: testmode.Size([]int{1}, []int{0, 1, 3}), hears: anyButCommits, forgetful: true, early: true}.explore(t)
	bound{name: "early, commits and few other votes", members: []int{0, 3}, hears: mostlyCommits, forgetful: true, early: true}.explore(t)
}
