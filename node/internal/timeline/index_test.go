package timeline_test

import (
	"fmt"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/activity"
)

// Each decision adds several leaves, so one can end in one block and have its summary in the next.
func TestEachDecisionAppearsOnceInALogOfSeveralBlocks(t *testing.T) {
	t.Parallel()
	m := newTeam(t)
	m.join("kim", "lee")
	const rounds = 520
	inParallel(m, 32, func(worker int) error {
		for i := worker; i < rounds; i += 32 {
			id := fmt.Sprint("round-", i)
			body := object{"id": id, "action": object{"title": id}, "voters": []string{"lee"}, "approvals": 1}
			if _, err := m.clients["kim"].Do(t.Context(), "agora.propose", body); err != nil {
				return err
			}
			if _, err := m.clients["lee"].Do(t.Context(), "agora.vote", object{"roundId": "kim/" + id, "choice": "yes"}); err != nil {
				return err
			}
			if worker == 0 { // the last block grows between reads
				if err := m.clients["lee"].Query(t.Context(), "log.activity", nil, new(activity.Page)); err != nil {
					return err
				}
			}
		}
		return nil
	})
	all, _ := m.all("lee", activity.Params{Filter: activity.Filter{Owner: "kim", Result: activity.Approved}})
	titles := map[string]bool{}
	for _, it := range all.Items {
		titles[it.Title] = true
	}
	if len(all.Items) != rounds || len(titles) != rounds || all.Items[0].Index < 2*1024 {
		t.Errorf("%d rounds give %d items with %d titles, up to leaf %d", rounds, len(all.Items), len(titles), all.Items[0].Index)
	}
}

func inParallel(m *team, workers int, work func(worker int) error) {
	done := make(chan error)
	for worker := range workers {
		go func() { done <- work(worker) }()
	}
	var failed error
	for range workers {
		if err := <-done; err != nil {
			failed = err
		}
	}
	m.must(failed)
}
