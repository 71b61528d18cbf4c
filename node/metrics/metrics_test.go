package metrics

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"gopkg.in/yaml.v3"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/raftpath"
)

// full is a node of which every series exists.
func full() *Metrics {
	m := New(func() Reading {
		return Reading{Version: "1", Raft: raftpath.Numbers{Role: raftpath.Leader, Committed: 9, Applied: 7},
			Open: map[string]int{"acp": 1}, Problems: map[string]int{"voter_down": 1}, Peers: []Peer{{ID: "x", Lag: 3}},
			Warnings: map[string]int{"disk_low": 1}, BrokenLinks: []api.Link{{A: "x", B: "y"}}, CertificateExpiry: time.Unix(1, 0)}
	})
	m.Call("acp.submit", "no_such_thing")
	return m
}

// exported are the names of all series, with their labels.
func exported(t *testing.T) map[string][]string {
	t.Helper()
	families, err := full().registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	out := map[string][]string{"up": {"job", "instance"}}
	for _, f := range families {
		labels := []string{"instance"} // Prometheus adds it
		for _, l := range f.Metric[0].Label {
			labels = append(labels, l.GetName())
		}
		out[f.GetName()] = labels
		if f.Metric[0].Histogram != nil {
			out[f.GetName()+"_bucket"] = append(labels, "le")
			out[f.GetName()+"_count"], out[f.GetName()+"_sum"] = labels, labels
		}
	}
	return out
}

func TestTheMetricsAreWellFormed(t *testing.T) {
	problems, err := testutil.GatherAndLint(full().registry)
	if err != nil || len(problems) > 0 {
		t.Errorf("%v %v", problems, err)
	}
	for _, m := range table {
		if !strings.HasPrefix(m.name, "deliberd_") || !strings.HasSuffix(m.help, ".") {
			t.Errorf("%s: %s", m.name, m.help)
		}
	}
}

var (
	metricName = regexp.MustCompile(`\b(deliberd|process|go)_[a-z_]+\b`)
	selector   = regexp.MustCompile(`([a-z_]+)\{([^}]*)\}`)
	labelName  = regexp.MustCompile(`([a-z_]+)\s*(=~|!~|!=|=)`)
	grouping   = regexp.MustCompile(`\b(?:by|on) \(([a-z_, ]*)\)`)
)

// check finds what an expression names and nobody exports.
func check(t *testing.T, where, expr string, names map[string][]string) {
	t.Helper()
	var labels []string
	for _, name := range metricName.FindAllString(expr, -1) {
		if names[name] == nil {
			t.Errorf("%s: there is no metric %s", where, name)
		}
		labels = append(labels, names[name]...)
	}
	for _, s := range selector.FindAllStringSubmatch(expr, -1) {
		for _, l := range labelName.FindAllStringSubmatch(s[2], -1) {
			if !slices.Contains(names[s[1]], l[1]) {
				t.Errorf("%s: %s has no label %s", where, s[1], l[1])
			}
		}
	}
	for _, g := range grouping.FindAllStringSubmatch(expr, -1) {
		for _, l := range strings.Split(g[1], ", ") {
			if !slices.Contains(labels, l) {
				t.Errorf("%s: nothing in it has the label %s", where, l)
			}
		}
	}
}

func read(t *testing.T, name string) []byte {
	t.Helper()
	text, err := os.ReadFile("../../docs/reference/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestTheDashboardShowsMetricsThatExist(t *testing.T) {
	var board struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	if err := json.Unmarshal(read(t, "dashboard.json"), &board); err != nil {
		t.Fatal(err)
	}
	names, n := exported(t), 0
	for _, p := range board.Panels {
		for _, target := range p.Targets {
			check(t, p.Title, target.Expr, names)
			n++
		}
	}
	if n < 20 {
		t.Errorf("the dashboard has %d expressions", n)
	}
}

func TestEachAlertJudgesMetricsThatExistAndIsExplained(t *testing.T) {
	var rules struct {
		Groups []struct {
			Rules []struct{ Alert, Expr string }
		}
	}
	if err := yaml.Unmarshal(read(t, "alerts.yml"), &rules); err != nil {
		t.Fatal(err)
	}
	text, names := string(read(t, "operations.md")), exported(t)
	known := map[string]bool{}
	for _, r := range rules.Groups[0].Rules {
		check(t, r.Alert, r.Expr, names)
		known[r.Alert] = true
		if !strings.Contains(text, "\n| `"+r.Alert+"` |") {
			t.Errorf("docs/reference/operations.md does not say what to do about %s", r.Alert)
		}
	}
	for _, m := range regexp.MustCompile("\n\\| `(Deliberd[A-Za-z]+)`").FindAllStringSubmatch(text, -1) {
		if !known[m[1]] {
			t.Errorf("docs/reference/operations.md explains %s, for which there is no rule", m[1])
		}
	}
	for _, name := range metricName.FindAllString(text, -1) {
		if names[name] == nil {
			t.Errorf("docs/reference/operations.md names %s, which does not exist", name)
		}
	}
	if len(known) < 10 {
		t.Errorf("%d alerts", len(known))
	}
}

func TestCodesThatOthersMakeUpDoNotMakeSeriesWithoutEnd(t *testing.T) {
	m := full()
	for i := range 10 * maxCodes {
		m.Call("acp.submit", fmt.Sprint("code_", i))
	}
	m.Call("acp.submit", "not a code\n")
	if n := testutil.CollectAndCount(m.refusals); n > maxCodes+1 {
		t.Errorf("%d series", n)
	}
	if other := testutil.ToFloat64(m.refusals.WithLabelValues("other")); other < 9*maxCodes {
		t.Errorf("%v refusals with other codes", other)
	}
}

func TestOutcomesTellTheNodesTroubleFromTheClients(t *testing.T) {
	for code, want := range map[string]string{"": "ok", "disk_full": "unavailable", "no_leader": "unavailable", "internal": "error", "not_authorized": "refused"} {
		if got := outcome(code); got != want {
			t.Errorf("%q is %s, want %s", code, got, want)
		}
	}
}
