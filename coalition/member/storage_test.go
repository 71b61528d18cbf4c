package member

import (
	"strings"
	"testing"
)

func TestAStoredJournalKeepsTheJoinAndWhatIsUnanswered(t *testing.T) {
	sent := func(id string) string { return `{"sent":{"event_id":"` + id + `"}}` + "\n" }
	accepted := func(id string) string { return sent(id) + `{"for":"` + id + `","receipt":{}}` + "\n" }
	refused := sent("wrong role") + `{"for":"wrong role","refused":"not_authorized"}` + "\n"
	recent := sent(strings.Repeat("x", recentBytes))
	got := string(compact([]byte(refused + accepted("join") + sent("lost") + accepted("offer") + recent)))
	if got != accepted("join")+sent("lost")+recent {
		t.Errorf("%.300s", got)
	}
}
