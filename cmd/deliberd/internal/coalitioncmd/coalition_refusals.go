package coalitioncmd

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/gardener"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine"
)

// noPlan is the data of a refusal with [host.CodeNoPlan].
type noPlan struct {
	Tasks  map[string]string                   `json:"left_out"`
	Offers []struct{ Task, By, Reason string } `json:"offers"` // since state-machine version 2
}

func noPlanOf(err error) (r *machine.Refusal, why noPlan) {
	r, ok := machine.IsRefusal(err)
	if !ok || r.Code != host.CodeNoPlan {
		return nil, why
	}
	data, _ := json.Marshal(r.Data) // it was read from JSON
	_ = json.Unmarshal(data, &why)  // without reasons, the refusal speaks for itself
	return r, why
}

// offersExpire reports whether a shorter time to decide could give a plan.
func offersExpire(err error) bool {
	_, why := noPlanOf(err)
	return slices.Contains(slices.Collect(maps.Values(why.Tasks)), string(gardener.Expired))
}

var unplanned = map[string]string{
	string(gardener.NoOffer): "no offer that counts and that every decider may see",
	string(gardener.Expired): "not valid until the deciders' time ends; give a shorter --decide-in, or ask for a new offer",
	string(gardener.OverCap): "one member would hold more than 60% of the plan; get more offers, or plan one --task",
	"not_visible":            "some decider may not see it; ask for one without --only",
	"not_counted":            "its author has left, or has not accepted the current charter",
}

// explainNoPlan adds why each offer, and each task without one, was left out.
func explainNoPlan(err error, names taskNames) error {
	r, why := noPlanOf(err)
	if r == nil || len(why.Tasks) == 0 {
		return err
	}
	words := func(reason string) string { return cmp.Or(unplanned[reason], strings.ReplaceAll(reason, "_", " ")) }
	var lines []string
	for _, o := range why.Offers {
		delete(why.Tasks, o.Task)
		lines = append(lines, fmt.Sprintf("the offer of %s for %s: %s%s", cli.Line(o.By, 128), o.Task, words(o.Reason), names.note(o.Task)))
	}
	for _, task := range slices.Sorted(maps.Keys(why.Tasks)) {
		lines = append(lines, fmt.Sprintf("task %s: %s%s", task, words(why.Tasks[task]), names.note(task)))
	}
	return cli.Advise(err, "remove one of these causes, and plan again:\n  %s", strings.Join(lines, "\n  "))
}

// HostPayloads are examples of what an operator sends. They have all the required
// fields that the host does not fill in, and no others.
var HostPayloads = map[string]string{
	"charter":  `{"goal":"cook together","roles":[{"id":"member"}],"rules":[],"deadline":"2027-01-08T17:00:00Z","deciders":["p1"]}`,
	"need":     `{"description":"cook for five","requirements":[],"window":{"start":"2027-01-08T17:00:00Z","end":"2027-01-08T20:00:00Z"}}`,
	"query":    `{"kind":"feasible","subject":"cook"}`,
	"propose":  `{"plans":[{"assignments":[{"task_id":"01JD0000000000000000000000","assignee":"p1"}]}],"decision_deadline":"2027-01-08T17:00:00Z"}`,
	"tension":  `{"task_ids":["01JD0000000000000000000000"],"options":[{"option_id":"a","summary":"Friday"},{"option_id":"b","summary":"Monday"}],"tradeoffs":[],"deciders":["p1"],"decision_deadline":"2027-01-08T17:00:00Z"}`,
	"dissolve": `{"reason":"completed"}`,
}

// explainPayload adds all missing fields and an example to the refusal of a payload's form.
func explainPayload(err error, typ string, payload json.RawMessage) error {
	var no *coalition.Refusal
	example := HostPayloads[typ]
	if example == "" || !(errors.As(err, &no) && no.Code == coalition.SchemaInvalid) {
		return err
	}
	if missing := missingFields("", json.RawMessage(example), payload); len(missing) > 0 {
		return cli.Advise(err, "add %s; for example: '%s'", strings.Join(missing, ", "), example)
	}
	return cli.Advise(err, "correct the payload; for example: '%s'", example)
}

// missingFields are the fields of an example that an object lacks, at any depth.
func missingFields(prefix string, example, object json.RawMessage) (missing []string) {
	var want, got map[string]json.RawMessage
	if json.Unmarshal(example, &want) != nil || json.Unmarshal(object, &got) != nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(want)) {
		if got[name] == nil {
			missing = append(missing, prefix+name)
		}
		missing = append(missing, missingFields(prefix+name+".", want[name], got[name])...)
	}
	return missing
}
