package timeline_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/machine"
)

const (
	developers = 10
	week       = 7 * 24 * time.Hour
	weekCalls  = 10_000
	maxRatio   = 1.5
)

// history is a team that has made 10,000 calls a week up to end, in batches of a size. The oldest
// call is the only one that has failed.
func history(b *testing.B, calls, batch int, end time.Time) *team {
	m := newTeam(b)
	for i := range developers {
		m.join(fmt.Sprint("dev", i))
	}
	m.device("lead", "dev0", true)
	inParallel(m, developers, func(worker int) error {
		l := m.laptop(fmt.Sprintf("dev%d-laptop", worker))
		var rows []activity.Row
		for i := worker; i < calls; i += developers {
			r := row("git status, npm test", fmt.Sprint("project", i/50%7), []string{"allowed", "allowed", "deferred", "denied"}[i/10%4])
			r.TimeMS, r.Run = end.Add(-week/weekCalls*time.Duration(calls-i)).UnixMilli(), fmt.Sprint("run", worker, "-", i/2000)
			if i == 0 {
				r.Result = "failed"
			}
			if rows = append(rows, r); len(rows) == batch || i+developers >= calls {
				if err := l.send(b, rows...); err != nil {
					return err
				}
				rows = nil
			}
		}
		return nil
	})
	return m
}

// BenchmarkFirstPage compares a lead's first page over 100,000 calls with that over 10,000, by HTTP. It fails
// beyond a ratio of 1.5. Run it with -benchtime 1x.
func BenchmarkFirstPage(b *testing.B) {
	for _, batch := range []int{3, activity.MaxRows} {
		b.Run(fmt.Sprint("rows=", batch), func(b *testing.B) {
			end := time.Now().Add(-time.Minute)
			small, large := history(b, weekCalls, batch, end), history(b, 10*weekCalls, batch, end)
			rare := activity.Params{Filter: activity.Filter{Result: "failed"}}
			began := time.Now()
			large.page("lead", activity.Params{})
			cold := time.Since(began)
			_, pages := large.all("lead", rare)
			b.Logf("without an index: the first page in %v, the oldest call in %d pages and %v", cold, pages, time.Since(began))
			small.all("lead", rare)

			lastWeek := activity.Filter{SinceMS: machine.Stamp(end.Add(-week).UnixMilli()), UntilMS: machine.Stamp(end.UnixMilli())}
			b.ReportMetric(worstRatio(b, small, large, []activity.Filter{
				{}, {Owner: "dev3"}, {Project: "project2"}, {Result: "denied"}, {Run: "run3-0"}, lastWeek, rare.Filter,
			}), "worst-ratio")
			measureExport(b, large, lastWeek)
		})
	}
}

// worstRatio compares the medians of requests that alternate between the teams.
func worstRatio(b *testing.B, small, large *team, filters []activity.Filter) (worst float64) {
	const requests = 101
	var report []byte
	for _, f := range filters {
		var times [2][]time.Duration
		for i := range 2 * requests {
			began := time.Now()
			page := []*team{small, large}[i%2].page("lead", activity.Params{Filter: f})
			if times[i%2] = append(times[i%2], time.Since(began)); len(page.Items) < 100 && page.Next != "" || len(page.Items) == 0 {
				b.Fatalf("the first page of %+v is cut short", f)
			}
		}
		few, many := slices.Sorted(slices.Values(times[0]))[requests/2], slices.Sorted(slices.Values(times[1]))[requests/2]
		name, _ := json.Marshal(f)
		report = fmt.Appendf(report, "\n%s: %v and %v, ratio %.2f", name, few, many, float64(many)/float64(few))
		worst = max(worst, float64(many)/float64(few))
	}
	if b.Log(string(report)); worst > maxRatio {
		b.Errorf("the worst ratio is %.2f", worst)
	}
	return worst
}

func measureExport(b *testing.B, m *team, f activity.Filter) {
	began, limit := time.Now(), 1000
	all, _ := m.all("lead", activity.Params{Filter: f, Limit: &limit, Proofs: true})
	b.ReportMetric(time.Since(began).Seconds(), "export-s")
	text, err := json.Marshal(all)
	if m.must(err); len(all.Items) != weekCalls {
		b.Errorf("the week has %d items", len(all.Items))
	}
	b.ReportMetric(float64(len(text))/1e6, "export-MB")
}
