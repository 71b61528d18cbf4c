package standard_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

func (w *world) quota(id string, q machine.Quota) {
	w.Helper()
	w.mustApply(w.entry(w.action("op", "registry.quota", registry.SetQuota{Principal: id, Quota: &q})))
}

// at applies actions so much later than now, whatever they are answered.
func (w *world) at(later time.Duration, actions ...[]byte) []fsm.Answer {
	w.Helper()
	e, err := fsm.DecodeEntry(w.entry(actions...))
	if err != nil {
		w.Fatal(err)
	}
	e.Stamp += machine.Stamp(later.Milliseconds())
	var out fsm.Outcome
	err = w.store.Update(func(tx machine.Tx) (err error) { out, err = w.f.Apply(tx, fsm.Decode(e.Encode())); return err })
	if err != nil {
		w.Fatal(err)
	}
	return out.Answers
}

func over(a fsm.Answer) (wait int64) {
	if a.Refusal == nil || a.Refusal.Code != machine.CodeOverQuota {
		return 0
	}
	return a.Refusal.Data["wait_ms"].(int64)
}

func observation() map[string]any {
	return map[string]any{"type": "observation", "domain": "ops", "payload": map[string]any{}}
}

func TestWhoSendsTooMuchWaitsAndSendsTheSameAgain(t *testing.T) {
	w := newWorld(t)
	w.register("rogue", "honest")
	w.quota("rogue", machine.Quota{Actions: 60, Bytes: 4 << 20, Open: 10})
	var flood [][]byte
	for range 100 {
		flood = append(flood, w.action("rogue", "acp.submit", observation()))
	}
	answers := w.at(0, append(flood, w.action("honest", "acp.submit", observation()))...)
	for i, a := range answers {
		if late := i >= 60 && i < 100; late != (over(a) > 0) || late && over(a) > 60_000 {
			t.Fatalf("answer %d: %v", i, a.Refusal)
		}
	}
	if a := w.at(59*time.Second, flood[99])[0]; over(a) == 0 || over(a) > 2000 {
		t.Errorf("a moment too early: %v", a.Refusal)
	}
	if a := w.at(61*time.Second, flood[99])[0]; a.Refusal != nil || a.Repeated {
		t.Errorf("after the wait the same action gets %v", a.Refusal)
	}
	if a := w.at(62*time.Second, flood[99], flood[0]); !a[0].Repeated || !a[1].Repeated {
		t.Errorf("asking for an answer again costs something: %v, %v", a[0].Refusal, a[1].Refusal)
	}
}

func TestBytesCountAsActionsDo(t *testing.T) {
	w := newWorld(t)
	w.quota("author", machine.Quota{Actions: 1000, Bytes: 4 << 20, Open: 1000})
	large, taken := observation(), 0
	large["payload"] = map[string]any{"x": string(make([]byte, 100_000))} // six bytes each as JSON
	for over(w.at(0, w.action("author", "acp.submit", large))[0]) == 0 {
		taken++
	}
	if taken != 6 {
		t.Errorf("%d actions of 600 kB fit into 4 MiB", taken)
	}
}

func TestAnOperatorsPrincipalsShareItsQuota(t *testing.T) {
	w := newWorld(t)
	var names []string
	for i := range 8 {
		names = append(names, fmt.Sprint("sybil-", i))
	}
	w.register(names...)
	w.quota("op", machine.Quota{Actions: 60, Bytes: 4 << 20, Open: 1000})
	taken := 0
	for i := range 100 {
		a := w.at(0, w.action(names[i%8], "acp.submit", observation()))[0]
		if a.Refusal == nil {
			taken++
		} else if over(a) == 0 || a.Refusal.Data["account"] != "op" {
			t.Fatal(a.Refusal)
		}
	}
	if taken < 30 || taken > 60 {
		t.Errorf("%d actions were taken", taken)
	}
}

func TestAnOperatorPaysOnceForEachActionOfAnEntry(t *testing.T) {
	w := newWorld(t)
	w.register("first", "last")
	w.quota("op", machine.Quota{Actions: 60, Bytes: 4 << 20, Open: 1000})
	var actions [][]byte
	for _, who := range []string{"first", "op", "last"} {
		for range 25 {
			actions = append(actions, w.action(who, "acp.submit", observation()))
		}
	}
	for i, a := range w.at(2*time.Minute, actions...) {
		if (over(a) > 0) != (i >= 60) {
			t.Fatalf("answer %d: %v", i, a.Refusal)
		}
	}
}

func TestANodeIsNotHeldBackByItsOperatorsQuota(t *testing.T) {
	w, node := newWorld(t), newGenesis(t).Voters[0].Node
	var accounts []fsm.Account
	err := w.store.View(func(tx machine.Tx) (err error) { accounts, err = w.f.Accounts(tx, node); return err })
	if err != nil || len(accounts) != 1 || accounts[0].ID != node {
		t.Errorf("%+v pay for it: %v", accounts, err)
	}
}

// What every protocol begins, it must end in the books too, or honest agents
// run out of room.
func TestWhatIsOpenCountsUntilItEnds(t *testing.T) {
	w := newWorld(t)
	voters := []string{"v1", "v2", "v3"}
	w.register(voters...)
	w.quota("author", machine.Quota{Actions: 1000, Bytes: 4 << 20, Open: 3})
	begin := func() [][]byte {
		return [][]byte{
			w.action("author", "agora.propose", object{"action": object{}, "voters": voters, "quorum": object{"type": "count", "value": 1}, "timeoutMs": 60_000}),
			w.action("author", "acp.submit", object{"type": "proposal", "domain": "ops", "quorum": 2, "payload": object{}, "expires_in_ms": 60_000}),
			w.action("author", "deliberatic.open", object{"title": "?", "participants": voters, "windows": object{"collect_ms": 60_000}}),
		}
	}
	for hour := range 3 {
		for i, a := range w.at(time.Duration(hour)*10*time.Minute, begin()...) {
			if a.Refusal != nil {
				t.Fatalf("round %d, action %d: %v", hour, i, a.Refusal)
			}
		}
		for i, a := range w.at(time.Duration(hour)*10*time.Minute, append(begin(), w.action("author", "acp.submit", observation()))...) {
			if (over(a) > 0) != (i < 3) {
				t.Errorf("beyond the quota, action %d gets %v", i, a.Refusal)
			}
		}
	}
}

// What the state keeps of a flood is what the quota allows, and no trace of each refusal.
func TestAFloodBeyondTheQuotaLeavesNoTraceInTheState(t *testing.T) {
	w := newWorld(t)
	w.quota("author", machine.Quota{Actions: 60, Bytes: 4 << 20, Open: 10})
	size := func() (n int) {
		err := w.store.View(func(tx machine.Tx) error {
			return tx.Range(nil, nil, func(_, _ []byte) (bool, error) { n++; return true, nil })
		})
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	for range 60 {
		w.at(0, w.action("author", "acp.submit", observation()))
	}
	w.at(0)
	before := size()
	w.at(0)
	entry := size() - before
	var flood [][]byte
	for range 300 {
		flood = append(flood, w.action("author", "acp.submit", observation()))
	}
	before = size()
	w.at(0, flood...)
	if grown := size() - before; grown > entry+2 {
		t.Errorf("300 refusals left %d keys, an empty entry leaves %d", grown, entry)
	}
}
