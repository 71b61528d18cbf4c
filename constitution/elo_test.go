package constitution

import (
	"testing"

	"github.com/deliberd/deliberd/machine"
)

func TestTheEloRuleIsRead(t *testing.T) {
	for line, changes := range map[string]int{"elo: literal": 1, "elo: zero-sum": 0} {
		if got := Diff(parse(t, bare), parse(t, bare+line)); len(got) != changes {
			t.Errorf("%s changes %v", line, got)
		}
		if _, err := ParseAt(3, []byte(bare+line)); err == nil {
			t.Errorf("version 3 accepts %s", line)
		}
	}
	for _, bad := range []string{"elo:", "elo: 32", "elo: [literal]"} {
		_, err := Parse([]byte(bare + bad))
		if r, ok := machine.IsRefusal(err); !ok || r.Fix == "" || r.Data["line"] != 3 {
			t.Errorf("%s: %v", bad, err)
		}
	}
}
