package history

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

func logged(second int, key, step string, view int, peer string) string {
	return fmt.Sprintf(`{"time":"1970-01-01T00:00:%02dZ","msg":"pbft","key":%q,"instance":%[2]q,"step":%q,"view":%d,"peer":%q}`+"\n", second, key, step, view, peer)
}

func instancesIn(t *testing.T, logs ...string) []Instance {
	r, files := NewRecorder(), fstest.MapFS{}
	r.began, r.h.IDs["never-started"] = time.Unix(0, 0), "n9"
	for i, log := range logs {
		r.h.IDs[fmt.Sprint("id", i+1)] = fmt.Sprint("n", i+1)
		files[fmt.Sprintf("n%d.log", i+1)] = &fstest.MapFile{Data: []byte(log)}
	}
	if err := r.ReadTraces(files); err != nil {
		t.Fatal(err)
	}
	return r.h.Instances
}

func TestTheDecidedInstanceWithAViewChangeKeepsItsSteps(t *testing.T) {
	plain := logged(1, "plain", Start, 0, "") + logged(1, "plain", Send, 1, "") + logged(1, "plain", Decide, 0, "")
	stuck := logged(2, "stuck", Start, 0, "") + logged(2, "stuck", Send, 2, "") + logged(2, "stuck", Receive, 9, "id1")
	resent := logged(6, "changed", Send, 1, "")
	got := instancesIn(t,
		plain+stuck+logged(5, "changed", Start, 0, "")+resent+"panic: at the end\n"+resent,
		plain+stuck+logged(59, "changed", Start, 0, "")+logged(0, "changed", Receive, 1, "id1")+logged(0, "changed", Decide, 1, ""),
		plain+stuck+logged(0, "changed", Start, 0, "")+logged(7, "changed", Send, 2, "")+logged(7, "forged", Receive, 1, "id1")+resent[:60])
	want := []Instance{
		{Round: "plain", At: time.Second, Decided: true},
		{Round: "stuck", At: 2 * time.Second, View: 2},
		{Round: "changed", At: 5 * time.Second, Decided: true, View: 1, Steps: map[string][]Step{
			"n1": {{Kind: Start}, {Kind: Send, View: 1}},
			"n2": {{Kind: Start}, {Kind: Receive, View: 1, Peer: "n1"}, {Kind: Decide, View: 1}},
			"n3": {{Kind: Start}, {Kind: Send, View: 2}},
		}},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

func FuzzOneInstanceOfAnyLogsKeepsItsSteps(f *testing.F) {
	f.Add(logged(1, "a", Start, 0, "")+logged(1, "a", Send, 1, ""), logged(2, "b", Start, 0, "")+logged(2, "a", Decide, 1, "id1"))
	f.Fuzz(func(t *testing.T, n1, n2 string) {
		instances, kept := instancesIn(t, n1, n2), 0
		for _, in := range instances {
			kept += min(len(in.Steps), 1)
		}
		if kept != min(len(instances), 1) {
			t.Errorf("%d of %d", kept, len(instances))
		}
	})
}

func TestAnInstanceHasTheLowestViewInWhichANodeDecided(t *testing.T) {
	decided := func(view int) string { return logged(1, "a", Start, 0, "") + logged(1, "a", Decide, view, "") }
	malformed := strings.ReplaceAll(decided(0), `"view":0`, `"view":"x"`)
	if got := instancesIn(t, malformed, decided(2), decided(1), decided(3), strings.ReplaceAll(decided(0), "pbft", "no trace")); len(got) != 1 || got[0].View != 1 {
		t.Errorf("%+v", got)
	}
}

func TestALogThatCannotBeReadIsAnError(t *testing.T) {
	r := NewRecorder()
	if r.h.IDs["id1"] = "n1"; r.ReadTraces(fstest.MapFS{"n1.log/in-a-folder": {}}) == nil {
		t.Error("it is taken for empty")
	}
}

func TestOfEquallyGoodInstancesTheFirstKeepsItsSteps(t *testing.T) {
	if got := instancesIn(t, logged(1, "a", Start, 0, "")+logged(2, "b", Start, 0, "")); got[0].Steps == nil {
		t.Errorf("%+v", got)
	}
}

func TestAnInstanceUnderAttackIsTheBetterExample(t *testing.T) {
	r := NewRecorder()
	r.began, r.h.IDs["id1"] = time.Unix(0, 0), "n1"
	r.h.Faults = []Fault{{End: time.Second}, {Start: 2 * time.Second, End: 4 * time.Second, Faulty: true}}
	log := logged(1, "crash", Start, 0, "") + logged(3, "attack", Start, 0, "")
	if err := r.ReadTraces(fstest.MapFS{"n1.log": {Data: []byte(log)}}); err != nil || r.h.Instances[1].Steps == nil {
		t.Errorf("%v: %+v", err, r.h.Instances)
	}
}
