package handover

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const (
	first  = `{"new":"2","old":"1","ref":"a"}`
	second = `{"new":"4","old":"3","ref":"b"}`
	plain  = `{"repository":"shop","server":"git","updates":[` + first + `,` + second + `]}`
	call   = `{"arguments":{"change":{"pushes":[` + plain + `]}},"id":"1","server":"s","tool":"shell","type":"tool_call"}`
)

func TestAPushHasOneHashInEveryForm(t *testing.T) {
	want := Of([]byte(plain)).Targets
	for _, action := range []string{call, strings.Replace(plain, first+","+second, second+","+first, 1)} {
		if got := Of([]byte(action)).Targets; len(got) != 1 || !slices.Equal(got, want) {
			t.Errorf("%s has %v, want %v", action, got, want)
		}
	}
}

func TestOnlyWhatIsShownAsAPushIsOne(t *testing.T) {
	for old, other := range map[string]string{
		`"shell"`: `"search"`, `"change"`: `"Change"`, `"pushes"`: `"Pushes"`, `"ref"`: `"REF"`, `"server":"git",`: "",
	} {
		if got := Of([]byte(strings.Replace(call, old, other, 1))).Targets; got != nil {
			t.Errorf("with %s for %s: %v", other, old, got)
		}
	}
}

func TestALargePushHasATargetAndABoundedListOfUpdates(t *testing.T) {
	updates := make([]string, 2*maxUpdates)
	for i := range updates {
		updates[i] = fmt.Sprintf(`{"new":"b","old":"a","ref":"v%d"}`, i)
	}
	h := Of([]byte(`{"repository":"shop","updates":[` + strings.Join(updates, ",") + `]}`))
	if len(h.Targets) != 1 || len(h.Updates) != maxUpdates {
		t.Errorf("%d targets and %d updates", len(h.Targets), len(h.Updates))
	}
}

func FuzzTargets(f *testing.F) {
	f.Add([]byte(plain))
	f.Add([]byte(call))
	f.Fuzz(func(t *testing.T, action []byte) {
		if got := Of(action).Targets; len(got) > maxTargets {
			t.Errorf("%d targets", len(got))
		}
	})
}
