package metrics

import (
	"net/http"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// Metrics collects one node's numbers. Its methods are safe for concurrent use.
type Metrics struct {
	registry     *prometheus.Registry
	read         func() Reading
	descs        []*prometheus.Desc // by line of the table
	transactions prometheus.Histogram
	commits      prometheus.Histogram
	requests     *prometheus.CounterVec
	refusals     *prometheus.CounterVec
	errors       prometheus.Counter // exists from the start: increase() misses the first value of a series

	mu    sync.Mutex
	codes map[string]bool // that have a series
}

// New makes the metrics of a node. read is called for every scrape and must
// not wait for anything.
func New(read func() Reading) *Metrics {
	m := &Metrics{
		registry: prometheus.NewRegistry(), read: read, codes: map[string]bool{},
		transactions: histogram("deliberd_apply_duration_seconds", "How long transactions took that apply committed entries to the state, the disk's part included."),
		commits:      histogram("deliberd_commit_duration_seconds", "How long actions took at this node's HTTP API from being sent off until they were committed and applied here."),
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "deliberd_http_requests_total",
			Help: "Requests at the HTTP API by method and outcome: ok, refused, unavailable (try again), error (the node's own trouble)."}, []string{"method", "outcome"}),
		refusals: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "deliberd_refusals_total",
			Help: "Requests that the HTTP API refused, by the code that the client was given."}, []string{"code"}),
		errors: prometheus.NewCounter(prometheus.CounterOpts{Name: "deliberd_http_errors_total", Help: "Requests to the HTTP API that failed with an internal error."}),
	}
	for _, line := range table {
		var labels []string
		if line.label != "" {
			labels = []string{line.label}
		}
		m.descs = append(m.descs, prometheus.NewDesc(line.name, line.help, labels, nil))
	}
	m.registry.MustRegister(m, m.transactions, m.commits, m.requests, m.refusals, m.errors,
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

// Describe implements prometheus.Collector.
func (m *Metrics) Describe(out chan<- *prometheus.Desc) {
	for _, d := range m.descs {
		out <- d
	}
}

// Collect implements prometheus.Collector.
func (m *Metrics) Collect(out chan<- prometheus.Metric) {
	r := m.read()
	for i, line := range table {
		line.read(&r, func(value float64, label ...string) {
			out <- prometheus.MustNewConstMetric(m.descs[i], line.kind, value, label...)
		})
	}
}

// Handler answers scrapes, two at a time.
func (m *Metrics) Handler() http.Handler {
	return promhttp.HandlerFor(m.registry, promhttp.HandlerOpts{MaxRequestsInFlight: 2})
}

// Transaction counts a transaction that applied entries.
func (m *Metrics) Transaction(took time.Duration) { m.transactions.Observe(took.Seconds()) }

// Committed counts an action that was ordered for a client.
func (m *Metrics) Committed(took time.Duration) { m.commits.Observe(took.Seconds()) }

// Call counts a request at the door: method is "" for one that there is not,
// code "" for one that was carried out.
func (m *Metrics) Call(method, code string) {
	if method == "" {
		method = "none"
	}
	m.requests.WithLabelValues(method, outcome(code)).Inc()
	if code == api.CodeInternal {
		m.errors.Inc()
	}
	if code != "" {
		m.refusals.WithLabelValues(m.codeLabel(code)).Inc()
	}
}

func outcome(code string) string {
	switch {
	case code == "":
		return "ok"
	case code == api.CodeInternal:
		return "error"
	case api.Unavailable(code):
		return "unavailable"
	}
	return "refused"
}

// maxCodes bounds the series of refusals. Codes are constants of the program,
// about two hundred; those that another node sends are whatever it likes.
const maxCodes = 256

var codeForm = lazyregexp.New(`^[a-z][a-z0-9_]{0,47}$`)

func (m *Metrics) codeLabel(code string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.codes[code] {
		if len(m.codes) >= maxCodes || !codeForm.MatchString(code) {
			return "other"
		}
		m.codes[code] = true
	}
	return code
}
