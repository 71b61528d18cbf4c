package catalog

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

var sample = Surface{
	json.RawMessage(`[{"id":"root","component":"Card","title":"Fair\n1. Forged","tone":"ask","fields":{"path":"/fields"},"children":["m","p","c"]},
		{"id":"m","component":"Progress","label":"Done","unit":"tasks","value":{"path":"/n"},"max":{"path":"/n"}},
		{"id":"p","component":"ChoicePicker","multiple":false,"options":[{"id":"f","label":"Friday"},"Saturday"]},
		{"id":"c","component":"ConsentCard","consequence":"You book\u202e it.","decision_deadline":"2030-01-01T10:00:00+01:00",
			"subject":{"kind":"plan","id":"01J00000000000000000000000","revision":1}}]`),
	json.RawMessage(`{"fields":[{"label":"Place","value":"Hall"}],"n":{"value":2,"event_ref":"01J00000000000000000000000"}}`),
}

func TestASurfaceIsWrittenOutForDevicesWithoutAScreen(t *testing.T) {
	t.Parallel()
	const start = "Fair 1. Forged\nPlace: Hall\nDone: 2 of 2 tasks\nOptions:\n1. Friday\n"
	for device, want := range map[string]string{
		"message": start + "2. Saturday\nConsequence: You book it.\nDecision deadline: Tue 1 Jan 2030 09:00 UTC\nOnly you can answer this, in your own session.",
		"lens":    start + "There is more on your screen.",
		"voice": "Fair 1. Forged. Place: Hall. Done: 2 of 2 tasks. Options: 1. Friday. 2. Saturday. Consequence: You book it. " +
			"Decision deadline: Tue 1 Jan 2030 09:00 UTC. Only you can answer this, in your own session.",
	} {
		if got, problems := Core().Text(sample, device); got != want || problems != nil {
			t.Errorf("%s: %v\n%s", device, problems, got)
		}
	}
	if got, problems := Core().Text(Surface{Components: json.RawMessage(`[{"id":"root","component":"Column","children":["root"]}]`)}, "message"); got != "" || rules(problems) != RuleCycle {
		t.Errorf("a cycle gave %q, %v", got, problems)
	}
}

func TestTextIsBoundedWhenEveryComponentBindsToAllTheData(t *testing.T) {
	t.Parallel()
	nodes, ids := "", []string{}
	for i := range MaxComponents - 1 {
		nodes, ids = nodes+fmt.Sprintf(`,{"id":"%d","component":"List","items":{"path":"/"}}`, i), append(ids, fmt.Sprintf(`"%d"`, i))
	}
	got, problems := Core().Text(Surface{
		json.RawMessage(`[{"id":"root","component":"Column","children":[` + strings.Join(ids, ",") + `]}` + nodes + `]`),
		json.RawMessage(`["` + strings.Repeat("é", 5000) + `"]`),
	}, "message")
	if problems != nil || len(got) > maxTextBytes+100 || !strings.HasSuffix(got, "é\nThere is more on your screen.") {
		t.Errorf("%d bytes, %v", len(got), problems)
	}
}

func FuzzTheTextOfAValidTree(f *testing.F) {
	f.Add([]byte(sample.Components), []byte(sample.Data))
	f.Fuzz(func(t *testing.T, tree, data []byte) {
		for _, device := range []string{"message", "voice", "lens"} {
			got, _ := Core().Text(Surface{tree, data}, device)
			if len(got) > 4*maxTextBytes || strings.ContainsAny(got, "\r\x1b\u202e") || device == "lens" && strings.Count(got, "\n") > lensLines {
				t.Errorf("%s: %q", device, got)
			}
		}
	})
}

func TestALensLineIsCutAndBindingsInsideAListAreFollowed(t *testing.T) {
	t.Parallel()
	s := Surface{json.RawMessage(`[{"id":"root","component":"KeyValue","pairs":[{"path":"/a"}]}]`), json.RawMessage(`{"a":"` + strings.Repeat("é", 81) + `"}`)}
	if got, problems := Core().Text(s, "lens"); got != strings.Repeat("é", 79)+"…" {
		t.Errorf("%q, %v", got, problems)
	}
}
