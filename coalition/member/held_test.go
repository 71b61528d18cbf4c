package member

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
)

func TestADeciderIsShownTheTimeBehindAResourcesOffer(t *testing.T) {
	said := coalition.Observe{Source: "device", Content: `{"need_id":"n","text":"held for one hour"}`}
	held := Event{From: "rig", Type: coalition.TypeObserve, Body: said, Payload: canon.MustMarshal(said)}
	offer := Event{From: "rig", Body: coalition.Offer{Target: coalition.Target{ID: "n"}}}
	for name, events := range map[string][]Event{
		"offered": {offer, held}, "not offered": {held}, "replaced": {offer, held, offer},
	} {
		m, v := new(Member), View{costs: map[string]coalition.Cost{}}
		v.add(m, Event{Body: coalition.Need{NeedID: "n"}})
		for _, e := range events {
			v.add(m, e)
		}
		v.add(m, Event{Body: coalition.Propose{Plans: []coalition.Plan{{PlanID: "p"}}}})
		got := strings.Join(v.Questions[0].Lines(), "; ")
		if strings.Contains(got, "one hour") != (name == "offered") {
			t.Errorf("%s: %s", name, got)
		}
	}
}
