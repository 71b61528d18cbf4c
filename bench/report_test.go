package bench

import (
	"encoding/json"
	"encoding/xml"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestPercentilesAreByNearestRank(t *testing.T) {
	for n, want := range map[int][2]float64{1: {1, 1}, 2: {1, 2}, 7: {4, 7}, 100: {50, 99}, 512: {256, 507}} {
		var s series
		for i := range n {
			s = append(s, time.Duration(n-i)*time.Microsecond)
		}
		if got := [2]float64{s.percentile(50), s.percentile(99)}; got != want {
			t.Errorf("of 1 to %d: %v, want %v", n, got, want)
		}
	}
}

func TestIntervalsHaveTheRanksOfTheSignTest(t *testing.T) {
	for n, want := range map[int][]float64{1: nil, 5: nil, 6: {1, 6}, 8: {1, 8}, 9: {2, 8}, 20: {6, 15}, 100: {40, 61}} {
		var e Estimate
		for i := range n {
			e.add(float64(n - i))
		}
		if e.Median != float64(n+1)/2 || !slices.Equal(e.Interval, want) {
			t.Errorf("of 1 to %d: %v in %v, want %v", n, e.Median, e.Interval, want)
		}
	}
}

// sample is a run on a machine that slows down with each restart. The other system is
// always twice as fast, and uses too little CPU time to be measured.
func sample(restarts int) *Report {
	r := newReport(Options{Restarts: restarts, Clients: 8, Delay: 2 * time.Millisecond})
	for n := range restarts {
		u := time.Duration(n+1) * time.Millisecond
		tallies := []tally{{name: subjectName, latencies: series{2 * u, 8 * u}, elapsed: 10 * u, cpu: 6 * u, allocations: 30, allocated: 5000}, {name: "A & B", latencies: series{u, 4 * u}, elapsed: 5 * u}}
		r.addWrites([][]tally{tallies, tallies}, [2]series{})
		r.addVerdicts([]delayed{{"fast", 2, series{3 * u}}})
	}
	return r
}

func wantText(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("missing:\n%s\nin:\n%s", part, text)
		}
	}
}

func TestTablesTakeRatiosWithinEachRestart(t *testing.T) {
	wantText(t, sample(7).Tables(), "Medians of 7 restarts", `
| 8 clients | p50, µs | p99, µs | writes/s | CPU/write, µs | allocations | kB allocated |
|-----------|--------:|--------:|---------:|--------------:|------------:|-------------:|
| deliberd  |    8000 |   32000 |     50.0 |         12000 |        15.0 |         2.50 |
`, "| 2.00 [2.00, 2.00] | 2.00 [2.00, 2.00] | 0.50 [0.50, 0.50] |         - |", " 12.0 | 6.00 [1.50, 10.5] |")
}

func TestTargetsCompareTheRightRowsAndLeaveOutWhatWasNotMeasured(t *testing.T) {
	t.Parallel()
	one := func(name string, ms time.Duration) tally {
		return tally{name: name, latencies: series{ms * time.Millisecond}, elapsed: ms * time.Millisecond}
	}
	under := func(ms time.Duration) []tally {
		return []tally{one(subjectName, 1), one(attestedName, 1), one(defaultName, ms), one("bare Raft", 1), one(verifiedName, 2), one("CometBFT 1", 20)}
	}
	r := newReport(Options{Restarts: 1, Clients: 8, Distance: 40 * time.Millisecond})
	r.addWrites([][]tally{under(6), under(5), under(13)}, [2]series{})
	r.Distant.add([]tally{one(defaultName, 240), one("CometBFT 1", 300)})
	for voters, cpu := range map[int]time.Duration{4: 400, 7: 7000, 31: 3875} {
		size := Size{Voters: voters}
		size.Loads[1].add([]tally{one(subjectName, 1), {name: attestedName, latencies: series{1}, cpu: cpu * time.Microsecond}})
		r.Sizes = append(r.Sizes, size)
	}
	var got []string
	for _, target := range r.targets() {
		got = append(got, fmt.Sprintf("%.3g %t", target.Measured.Median, target.Met))
	}
	if want := []string{"0.4 false", "4 true", "3 false", "0.8 false", "1.25 true"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestFewRestartsClaimNoConfidence(t *testing.T) {
	r := sample(5)
	if text := r.Tables() + string(r.svg()); strings.Contains(text, "95%") || strings.Contains(text, "] |") || strings.Contains(text, "<path") {
		t.Error(text)
	}
}

func TestBarsAreToScale(t *testing.T) {
	var picture struct {
		Rects []struct {
			Width float64 `xml:"width,attr"`
		} `xml:"rect"`
		Whiskers []struct{} `xml:"path"`
	}
	if err := xml.Unmarshal(sample(7).svg(), &picture); err != nil {
		t.Fatal(err)
	}
	// The first whisker ends at 14 ms; the medians are 8 and 4 ms.
	bars := picture.Rects[1:]
	if len(bars) != 17 || len(picture.Whiskers) != 17 || bars[0].Width != barWidth*8/14 || bars[1].Width != barWidth*4/14 {
		t.Errorf("bars %v with %d whiskers", bars, len(picture.Whiskers))
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, dir, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, name))
	must(t, err)
	return string(text)
}

func TestSavingReplacesTheResultsAndKeepsTheProse(t *testing.T) {
	dir, r := t.TempDir(), sample(7)
	must(t, os.WriteFile(filepath.Join(dir, "bench.md"), []byte(read(t, "../docs/internals", "bench.md")), 0o600))
	must(t, sample(1).save(dir))
	must(t, r.save(dir))
	page := read(t, dir, "bench.md")
	wantText(t, page, "# Benchmarks", r.Tables(), "## What the figures do not show")
	if strings.Contains(page, "Too few") {
		t.Error("the earlier results are still there")
	}
	var saved Report
	must(t, json.Unmarshal([]byte(read(t, dir, "bench.json")), &saved))
	if !reflect.DeepEqual(&saved, r) || read(t, dir, "bench.svg") != string(r.svg()) {
		t.Errorf("the JSON or the picture differs from the report: %+v", saved)
	}
}
