package constitution

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/deliberd/deliberd/machine"
)

const bare = "name: x\nversion: 1\n"

func TestTheQuorumBlockIsRead(t *testing.T) {
	for file, want := range map[string]Quorum{
		example(t, "quorum.yaml"):  {3, "majority", 30_000, 150_000_000, "ops.*"},
		bare + "quorum: {}":        {3, "majority", 30_000, 150_000_000, ""},
		bare + "electorate: '*'\n": {3, "majority", 30_000, 150_000_000, "*"},
		bare + "electorate: ops\nquorum: {minimum: 5, fast_path: supermajority, timeout: 2d, escalation_threshold: 0}": {5, "supermajority", 172_800_000, 0, "ops"},
	} {
		if got := parse(t, file).Quorum; got == nil || *got != want {
			t.Errorf("%s\ngives %+v", file, got)
		}
		if _, err := ParseAt(3, []byte(file)); err == nil {
			t.Errorf("version 3 accepts %s", file)
		}
		if len(Diff(parse(t, bare), parse(t, file))) == 0 {
			t.Errorf("no difference is shown for %s", file)
		}
	}
	for _, bad := range []string{
		"quorum: 3", "quorum:", "quorum: {minimum: 0}", "quorum: {minimum: 257}", "quorum: {minimum: 2.5}", "quorum: {minimum: [3]}",
		"quorum: {fast_path: all}", "quorum: {conflict_path: majority}", "quorum: {timeout: 30}", "quorum: {timeout: 0s}",
		"quorum: {timeout: 31d}", "quorum: {escalation_threshold: -1}", "quorum: {escalation_threshold: .nan}", "quorum: {tau: 1}",
		"electorate: ''", "electorate: ops.*.x", "electorate: [ops]",
	} {
		_, err := Parse([]byte(bare + bad))
		if r, ok := machine.IsRefusal(err); !ok || r.Fix == "" || r.Data["line"] != 3 {
			t.Errorf("%s: %v", bad, err)
		}
	}
}

func TestABoundaryThatReliesOnQuorumNeedsOne(t *testing.T) {
	for _, c := range []struct{ rule, ofTwo, ofThree string }{
		{"quorum >= supermajority", "no_quorum", "conflict_path, supermajority"},
		{"quorum != majority", "no_quorum", "conflict_path, supermajority"},
		{"quorum >= majority", "no_quorum", "majority"},
		{"quorum == majority && consensus_path == conflict", "no_quorum", "conflict_path, majority"},
		{"quorum >= supermajority || human_review", "human_review", "conflict_path, supermajority"},
		{"pii_access == false || quorum >= supermajority", "nothing", "nothing"},
		{"pii_access && quorum >= majority", "broken", "broken"},
		{"human_impact || quorum >= supermajority", "facts", "facts"},
	} {
		law := parse(t, fmt.Sprintf("%shard_boundaries: [{id: a, rule: %q}]", bare, c.rule))
		for participants, want := range map[int]string{2: c.ofTwo, 3: c.ofThree} {
			r, err := law.Check(Subject{Position: json.RawMessage(`{"pii_access":false}`), Participants: participants})
			if err != nil {
				t.Fatal(err)
			}
			got := r.Needs.String()
			if len(r.Violations) > 0 {
				got = string(r.Violations[0].Reason)
			} else if (got == "nothing") != (len(r.Needs.Rules) == 0) {
				t.Errorf("%s needs %s by the rules %v", c.rule, got, r.Needs.Rules)
			}
			if got != want {
				t.Errorf("%s, with %d participants: %s, want %s", c.rule, participants, got, want)
			}
		}
	}
}
