package standard_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/clock"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
)

// running is a state two hours after its founding.
func running(t *testing.T) *ageing {
	a := newAgeing(t)
	a.wait(2 * time.Hour)
	return a
}

func (a *ageing) head() fsm.Head {
	head, err := fsm.ReadHead(a.tx)
	a.must(err)
	return head
}

// step moves the voter's clock, and applies one entry.
func (a *ageing) step(d time.Duration) {
	a.now += machine.Stamp(d.Milliseconds())
	a.apply()
}

// correct sets the voter's clock back and has it report that. It returns whether cluster time followed.
func (a *ageing) correct(by time.Duration) bool {
	a.Helper()
	right := a.now - machine.Stamp(by.Milliseconds())
	report := a.sign("node", "clock.report", clock.Report{Cluster: a.head().Stamp, Clock: right})
	a.now = right
	if r := a.apply(report).Answers[0].Refusal; r != nil {
		a.Fatal(r)
	}
	if next, ok, err := a.f.Next(a.tx); err != nil || !ok || next > a.head().Stamp {
		a.Fatalf("the agreement asks for no entry: %d, %v", next, err)
	}
	a.step(time.Millisecond)
	return a.head().Stamp == a.now
}

func vote(id string, timeout time.Duration) object {
	return object{"id": id, "action": object{}, "voters": []string{"ada"}, "quorum": object{"type": "count", "value": 1}, "timeoutMs": timeout.Milliseconds()}
}

func (a *ageing) timedOut(id string) bool {
	text, err := a.f.Query(a.tx, "agora.get", "ada", fmt.Appendf(nil, `{"roundId":"ada/%s"}`, id))
	a.must(err)
	return strings.Contains(string(text), "timed-out")
}

func TestTimeGoesBackOnlyByAgreementAndNoActionRunsTwice(t *testing.T) {
	for _, ahead := range []time.Duration{10 * time.Minute, 8 * time.Hour, 365 * day} {
		t.Run(ahead.String(), func(t *testing.T) {
			a := running(t)
			before, late := a.sign("ada", "agora.propose", vote("before", 5*time.Minute)), a.sign("ada", "agora.propose", vote("late", day))
			a.apply(before)
			a.step(ahead)
			refusedAsOld := a.apply(late).Answers[0].Refusal != nil
			meanwhile := a.sign("ada", "acp.submit", object{"type": "observation", "domain": "ops", "payload": object{}})
			a.apply(meanwhile)
			a.step(3 * time.Hour)
			high := a.now
			if a.step(-ahead); a.head().Stamp != high {
				t.Fatal("a leader alone has set the time back")
			}
			if a.now = high; !a.correct(ahead) {
				t.Fatal("time has not gone back")
			}
			if !a.timedOut("before") {
				t.Error("a round that had timed out is open again")
			}
			a.do("ada", "agora.propose", vote("after", time.Second))
			if a.wait(time.Second); !a.timedOut("after") {
				t.Error("a new deadline has not fired")
			}
			for _, d := range []time.Duration{0, ahead - 3*time.Hour} {
				a.step(d)
				if got := a.apply(before, meanwhile, late).Answers; !got[0].Repeated || !got[1].Repeated || got[2].Repeated == refusedAsOld || (got[2].Refusal != nil) != refusedAsOld {
					t.Errorf("%v later: %+v", d, got)
				}
			}
			a.checkLog()
		})
	}
}

func TestAnActionThatWasRefusedAsTooOldStaysSoAfterTimeWentBack(t *testing.T) {
	a := running(t)
	action := a.sign("ada", "agora.propose", vote("once", day))
	a.step(8*time.Hour + time.Second)
	for range 2 {
		if r := a.apply(action).Answers[0].Refusal; r == nil || r.Code != machine.CodeIDTooOld {
			t.Fatalf("got %v", r)
		}
		a.correct(8 * time.Hour)
	}
}

func TestTimeDoesNotGoBackToAnIDWhoseResponseIsForgotten(t *testing.T) {
	a := running(t)
	a.step(8 * time.Hour)
	action := a.sign("ada", "agora.propose", vote("once", day))
	first := a.apply(action).Answers[0]
	age := func(entries uint64) { // as if so many entries had followed
		for key, text := range a.tx {
			var k fsm.Kept
			if key[0] == 'i' && json.Unmarshal(text, &k) == nil {
				k.Seq = 0
				a.tx[key], _ = json.Marshal(k)
			}
		}
		head := a.head()
		head.Seq = entries
		a.tx["h"], _ = json.Marshal(head)
	}
	age(19_998)
	if a.step(2 * time.Hour); a.head().Forgotten >= first.Stamp {
		t.Fatal("a response of the last 20,000 entries is forgotten")
	}
	if a.step(0); a.head().Forgotten != first.Stamp {
		t.Fatalf("forgotten up to %d, want %d", a.head().Forgotten, first.Stamp)
	}
	if a.correct(2*time.Hour + time.Millisecond) {
		t.Error("time went back to the forgotten id")
	}
	if next, _, _ := a.f.Next(a.tx); next <= a.head().Stamp {
		t.Error("the unusable agreement stays due")
	}
	if a.now = a.head().Stamp; !a.correct(90 * time.Minute) {
		t.Error("time does not go back to after it")
	}
	if r := a.apply(action).Answers[0].Refusal; r == nil || r.Code != machine.CodeIDTooOld {
		t.Errorf("the forgotten action: %v", r)
	}
	head := a.head()
	head.Outdated = 0 // so that only the forgotten id's own time refuses it
	a.tx["h"], _ = json.Marshal(head)
	if r := a.apply(action).Answers[0].Refusal; r == nil || r.Code != machine.CodeIDTooOld {
		t.Errorf("the last forgotten action: %v", r)
	}
}

func TestTimeDoesNotGoBackToBeforeWhatEarlierVersionsForgot(t *testing.T) {
	a := newAgeingAt(t, 2)
	a.step(8 * time.Hour)
	a.refused(machine.CodeUnknownKind, "node", "clock.report", clock.Report{Cluster: a.now, Clock: 1})
	a.setVersion(fsm.Version)
	if a.correct(8*time.Hour - time.Minute) {
		t.Error("time went back")
	}
}

func TestTimeGoesBackOnlyAfterAllThatIsDueHasExpired(t *testing.T) {
	testmode.E2E(t)
	a := running(t)
	var proposals [][]byte
	for i := range 900 {
		proposals = append(proposals, a.sign("ada", "agora.propose", vote(fmt.Sprint(i+1000), time.Hour)))
	}
	a.apply(proposals...)
	a.now += machine.Stamp((8 * time.Hour).Milliseconds())
	high := a.now
	a.apply(a.sign("node", "clock.report", clock.Report{Cluster: high, Clock: high - 27_000_000}))
	if a.timedOut("1899") {
		t.Fatal("one entry has ended all rounds")
	}
	if a.step(-27_000 * time.Second); a.head().Stamp != high {
		t.Fatal("time went back before the rounds had ended")
	}
	a.now = high
	if a.wait(0); !a.correct(27_000*time.Second) || !a.timedOut("1899") {
		t.Error("time has not gone back afterwards")
	}
}

func TestQuotasKeepTheirRoomWhenTimeGoesBack(t *testing.T) {
	a := running(t)
	a.step(59 * time.Minute)
	a.do("op", "registry.quota", object{"principal": "ada", "quota": object{"actions_per_hour": 60, "bytes_per_hour": 1 << 30, "open": 100}})
	for i := range 50 {
		a.do("ada", "agora.propose", vote(fmt.Sprint(i), day))
	}
	a.correct(59 * time.Minute)
	for i := range 10 {
		a.do("ada", "agora.propose", vote(fmt.Sprint(50+i), day))
	}
	a.refused(machine.CodeOverQuota, "ada", "agora.propose", vote("more", day))
}

func TestArchivingAndErasureGoOnAfterTimeWentBack(t *testing.T) {
	a := running(t)
	a.do("op", "membership.retain", archive.Policy{AfterMS: day.Milliseconds()})
	a.step(365 * day)
	ahead := a.decide("ahead")
	a.do("op", "membership.erase", ahead[0].Subject)
	a.correct(365*day - time.Minute)
	if a.wait(time.Minute); len(a.holding(ahead[0].mark)) > 0 {
		t.Error("the erasure waits for the old time")
	}
	if a.wait(12 * time.Hour); a.status().Decisions != 0 {
		t.Error("decisions are archived before their age")
	}
	after := a.decide("after")
	a.wait(2 * day)
	a.wantAll(archive.CodeArchived, a.read(a.tx, append(ahead[1:], after...)...))
}

func TestALeaderCannotStopASetBackShortAndASecondOneFollowsTheFirst(t *testing.T) {
	a := running(t)
	a.step(8 * time.Hour)
	high := a.now
	agreed := high - machine.Stamp((6 * time.Hour).Milliseconds())
	a.do("node", "clock.report", clock.Report{Cluster: high, Clock: agreed})
	if a.step(-time.Millisecond); a.head().Stamp != agreed+5000 {
		t.Fatalf("time is %d ms after the agreed one", a.head().Stamp-agreed)
	}
	if a.now = a.head().Stamp; !a.correct(2 * time.Hour) {
		t.Fatal("time has not gone back again")
	}
	a.do("ada", "agora.propose", vote("after", day))
}

func TestAClockThatWasBrieflyBehindAgesNoDecision(t *testing.T) {
	a := running(t)
	a.wait(90 * day)
	a.do("op", "membership.retain", archive.Policy{AfterMS: (30 * day).Milliseconds()})
	a.decide("today")
	if !a.correct(60 * day) {
		t.Fatal("time has not gone back")
	}
	a.step(60*day + time.Minute)
	if a.wait(day); a.status().Decisions != 0 {
		t.Error("today's decisions are archived")
	}
}
