package door

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/events"
	"github.com/deliberd/deliberd/api/rpc"
	"github.com/deliberd/deliberd/deliberatic/pulse"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
)

// Codes of the refusals of [Listen].
const (
	CodeInsecureListen = "insecure_listen"
	CodePortInUse      = "port_in_use"
	CodeBadAddress     = "bad_address"
	CodeBadTLS         = "bad_tls"
)

// Config of a door.
type Config struct {
	Addr     string // host:port; port 0 takes a free one
	CertFile string // PEM; with KeyFile turns TLS on
	KeyFile  string
	Insecure bool // allow a non-loopback address without TLS
	// LoopbackOnly refuses any other address, with TLS too: a route authenticates nobody.
	LoopbackOnly bool
	Names        []string // host names by which clients call the door, besides those of the certificate
	// PublicURL is where a proxy serves the node. If it has a path, responses keep that prefix.
	PublicURL string
	// MemberOrigins lists the origins whose pages may call /rpc, /events, /healthz and /readyz and get the verifier (CORS); nil: none.
	MemberOrigins func() []string
	// Metrics answers GET /metrics: to anybody on a loopback address, and
	// otherwise to readers with a token, unless PublicMetrics; nil: nothing does.
	Metrics       http.Handler
	PublicMetrics bool
	// OnCall hears of each call of a method, or of "GET /events": the code of its
	// refusal, or "". The method is "" where there is none of that name.
	OnCall func(method, code string)
	Log    *slog.Logger
	Grace  time.Duration // how long running calls may finish once stopping, 5 s when 0
}

// Listener is an open port that does not answer yet.
type Listener struct {
	cfg    Config
	public httpapi.Base
	net.Listener
	twin twin
	pair atomic.Pointer[tls.Certificate] // nil without TLS
	open atomic.Pointer[handlers]        // once it answers
}

type handlers struct {
	rpc    *rpc.Handler
	events *events.Handler
	all    http.Handler
}

// ServeHTTP answers a request from inside the process as the port would, whatever
// host it names. Before [Serve] it refuses with not_ready.
func (l *Listener) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := l.open.Load()
	if h == nil {
		// Clients of JSON-RPC read the code from the data.
		l.refuse(w, machine.Refuse(api.CodeNotReady, "try again in a moment", "the node is starting").With("code", api.CodeNotReady))
		return
	}
	if l.public.Prefix != "" && strings.HasPrefix(r.URL.String(), strings.TrimSuffix(l.cfg.PublicURL, "/")+"/") { // as the proxy would
		http.StripPrefix(l.public.Prefix, h.all).ServeHTTP(w, r)
		return
	}
	h.all.ServeHTTP(w, r)
}

func (l *Listener) refuse(w http.ResponseWriter, err error) {
	httpapi.New(httpapi.Node, l.cfg.Log).Refuse(w, err)
}

// Open is how many event streams and long polls are open.
func (l *Listener) Open() (streams, polls int) {
	if h := l.open.Load(); h != nil {
		return h.events.Open(), h.rpc.Polls()
	}
	return 0, 0
}

// Check finds what makes a configuration unusable on any machine. It refuses
// with insecure_listen, bad_address or bad_tls.
func (cfg Config) Check() error {
	_, err := cfg.certificate()
	return err
}

// certificate is the TLS certificate of a configuration that is in order; nil
// without TLS.
func (cfg Config) certificate() (*tls.Certificate, error) {
	host, port, err := net.SplitHostPort(cfg.Addr)
	if err != nil {
		return nil, machine.Refuse(CodeBadAddress, "use host:port, such as 127.0.0.1:7700", "the HTTP address %q is not host:port", cfg.Addr)
	}
	if _, err := net.LookupPort("tcp", port); err != nil {
		return nil, machine.Refuse(CodeBadAddress, "use a port from 0 to 65535, such as 127.0.0.1:7700", "the HTTP address %q names no port", cfg.Addr)
	}
	if cfg.LoopbackOnly && !loopback(host) {
		return nil, machine.Refuse(CodeInsecureListen, "listen on 127.0.0.1", "the test mode asks for no token, and the HTTP address %s can be reached from other machines", cfg.Addr)
	}
	secure := cfg.CertFile != "" || cfg.KeyFile != ""
	if !secure && !cfg.Insecure && !loopback(host) {
		return nil, machine.Refuse(CodeInsecureListen, "give a TLS certificate and key, listen on 127.0.0.1, or allow it with --insecure-http",
			"the HTTP address %s can be reached from other machines and has no TLS", cfg.Addr)
	}
	if !secure {
		return nil, nil
	}
	pair, err := input.KeyPair(cfg.CertFile, cfg.KeyFile)
	if err != nil {
		return nil, machine.Refuse(CodeBadTLS, "give both a PEM certificate and its PEM key", "the TLS certificate cannot be used: %v", err)
	}
	return &pair, nil
}

// Listen checks the configuration and takes the port. It refuses with
// insecure_listen, port_in_use, bad_address or bad_tls.
func Listen(cfg Config) (*Listener, error) {
	if cfg.Grace == 0 {
		cfg.Grace = 5 * time.Second
	}
	pair, err := cfg.certificate()
	if err != nil {
		return nil, err
	}
	inner, twin, err := listenBoth(cfg, pair == nil)
	switch {
	case errors.Is(err, syscall.EADDRINUSE), errors.Is(err, wsaeAddrInUse):
		return nil, machine.Refuse(CodePortInUse, "stop the other program, or choose another address with --http", "the HTTP address %s is in use", cfg.Addr)
	case err != nil:
		return nil, machine.Refuse(CodeBadAddress, "choose an address of this machine with --http", "the HTTP address %s cannot be used: %v", cfg.Addr, err)
	}
	l := &Listener{cfg: cfg, public: httpapi.ParseBase(cfg.PublicURL), Listener: inner, twin: twin}
	if pair != nil {
		l.pair.Store(pair)
		current := func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return l.pair.Load(), nil }
		l.Listener = tls.NewListener(inner, &tls.Config{GetCertificate: current, MinVersion: tls.VersionTLS12, NextProtos: []string{"h2", "http/1.1"}})
	}
	return l, nil
}

// wsaeAddrInUse is what Windows says when a port is taken.
const wsaeAddrInUse = syscall.Errno(10048)

// URL is where clients reach the door.
func (l *Listener) URL() string {
	if l.pair.Load() != nil {
		return "https://" + l.Addr().String()
	}
	return "http://" + l.Addr().String()
}

// loopback reports whether a host can be reached from this machine only.
func loopback(host string) bool {
	if host == "localhost" {
		return true
	}
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.IsLoopback()
}

// Routes are further handlers, by ServeMux pattern.
type Routes map[string]http.Handler

// Serve answers on the listener until ctx ends, then lets running calls
// finish for the grace period and closes the port. It returns nil after an
// orderly stop.
func Serve(ctx context.Context, l *Listener, backend api.Backend, cluster string, more Routes) error {
	stop := make(chan struct{})
	mux, err := l.routes(backend, cluster, stop, more)
	if err != nil {
		_ = l.Close() // nothing was served; the error below says why
		return err
	}
	// Requests outlive ctx by the grace period: they end with base.
	base, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	// No ReadTimeout or WriteTimeout: they would end streams and long polls.
	// The doors set deadlines of their own.
	open := limitedConnections(l.cfg.Log)
	server := &http.Server{
		Handler:           httpapi.Behind(l.public, l.ownNames(mux)),
		ReadHeaderTimeout: 5 * time.Second,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    16 << 10,
		BaseContext:       func(net.Listener) context.Context { return base },
		ConnState:         open.watch,
		ConnContext:       open.context,
		ErrorLog:          slog.NewLogLogger(l.cfg.Log.Handler(), slog.LevelDebug),
	}
	var once sync.Once
	server.RegisterOnShutdown(func() { once.Do(func() { close(stop) }) })
	server.RegisterOnShutdown(open.closeUnused)
	server.Handler = l.twin.announce(server.Handler)
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(l.Listener) }()
	defer l.serveTwin(server)()
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
	}
	grace, done := context.WithTimeout(base, l.cfg.Grace)
	defer done()
	err = server.Shutdown(grace)
	if errors.Is(err, context.DeadlineExceeded) {
		cancel() // long polls end here
		err = server.Close()
	}
	<-failed
	return err
}

func (l *Listener) routes(backend api.Backend, cluster string, stop <-chan struct{}, more Routes) (http.Handler, error) {
	log, onCall := l.cfg.Log, l.cfg.OnCall
	if onCall == nil {
		onCall = func(string, string) {}
	}
	tokens := token.Verifier{Cluster: cluster, Authenticate: backend.Authenticate, Now: time.Now}
	calls, err := rpc.New(rpc.Config{Backend: backend, Tokens: tokens, Log: log, Stop: stop, OnCall: onCall})
	if err != nil {
		return nil, err
	}
	streams := events.New(events.Config{Backend: backend, Tokens: tokens, Log: log, Stop: stop, OnCall: func(code string) { onCall("GET /events", code) }})
	mux := http.NewServeMux()
	mux.Handle("/rpc", calls)
	mux.Handle("/events", streams)
	if l.cfg.Metrics != nil {
		mux.Handle("GET /metrics", l.metrics(tokens))
	}
	mux.HandleFunc("GET "+pulse.Path, manifest)
	mux.HandleFunc("GET /healthz", health(backend))
	mux.HandleFunc("GET /readyz", ready(backend))
	for pattern, handler := range more {
		mux.Handle(pattern, handler)
	}
	all := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mux.ServeHTTP(w, r.WithContext(token.ForRequest(r.Context())))
	})
	l.open.Store(&handlers{calls, streams, all})
	return all, nil
}

// manifest tells other loops of PULSE what the cluster's rounds are.
func manifest(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "max-age=300")
	_, _ = w.Write(pulse.Manifest()) // the client is gone: nobody to tell
}

// health answers 200 for as long as the process does: who restarts it for
// another status cures nothing. What keeps the node from its work is named.
func health(backend api.Backend) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		out := map[string]any{"ok": true}
		if trouble := backend.Trouble(); trouble != nil {
			out = map[string]any{"ok": false, "error": trouble}
		}
		api.WriteJSON(w, http.StatusOK, out)
	}
}

// ready answers 200 unless one of the node's problems makes it unready, and then 503 and why.
func ready(backend api.Backend) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		st, err := backend.Status(r.Context())
		code := http.StatusOK
		if err != nil || !st.Ready {
			code = http.StatusServiceUnavailable
		}
		out := map[string]any{"ready": code == http.StatusOK, "role": st.Role, "leader": st.Leader, "applied_index": st.AppliedIndex}
		if st.Unready != "" {
			out["unready"] = st.Unready
		}
		if len(st.Problems) > 0 {
			out["problems"] = st.Problems
		}
		api.WriteJSON(w, code, out)
	}
}
