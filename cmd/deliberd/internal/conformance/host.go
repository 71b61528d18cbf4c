package conformance

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

const (
	maxBody     = 1 << 20
	maxRecorded = 64 << 20 // of all calls together
)

// memberPaths are all that a target can reach of the node.
var memberPaths = []string{"/.well-known/agent-card.json", "/.well-known/agent.json", "/invitations/redeem", "/a2a", "/v1/feed", "/v1/log"}

// Host is the host that targets join. Several runs may use it at once.
type Host struct {
	dir      string
	public   string // URL of the proxy
	cluster  *embedded.Cluster
	client   *http.Client
	operator *member.Operator
	proxy    *httputil.ReverseProxy
	server   *http.Server

	mu    sync.Mutex
	calls []call
	bytes int
}

// call is one HTTP request to the host.
type call struct {
	path, token string
	head        []byte // the request line and the headers
	body        []byte
	response    []byte // of a POST
}

// StartHost listens at an address, such as 127.0.0.1:0, which is also the one in its invitations.
func StartHost(ctx context.Context, address string) (_ *Host, err error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, machine.Refuse("bad_address", "name a free address of this machine, such as 127.0.0.1:7790", "the test host cannot listen: %v", err)
	}
	h := &Host{public: "http://" + listener.Addr().String(), client: &http.Client{Transport: &http.Transport{}}}
	defer func() {
		if err != nil {
			err = errors.Join(err, listener.Close(), h.Close())
		}
	}()
	if listener.Addr().(*net.TCPAddr).IP.IsUnspecified() {
		return nil, machine.Refuse("bad_address", "name the address at which the target reaches this machine", "an invitation cannot name the address %s", address)
	}
	if h.dir, err = os.MkdirTemp("", "deliberd-conformance-"); err != nil {
		return nil, err
	}
	h.cluster, err = embedded.Start(ctx, embedded.Config{Nodes: 1, Dir: h.dir, HTTP: "127.0.0.1:0", Logger: slog.New(slog.DiscardHandler),
		Tune: func(_ int, c *node.Config) { c.PublicURL = h.public }})
	if err != nil {
		return nil, err
	}
	token, err := h.cluster.AdminToken()
	if err != nil {
		return nil, err
	}
	if h.operator, err = member.NewOperator(h.cluster.URLs(), token, h.client); err != nil {
		return nil, err
	}
	to, err := url.Parse(h.cluster.URLs()[0])
	if err != nil {
		return nil, err
	}
	quiet := log.New(io.Discard, "", 0)
	h.proxy = &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(to); r.Out.Header.Del("Accept-Encoding") }, Transport: h.client.Transport, FlushInterval: -1, ErrorLog: quiet}
	h.server = &http.Server{Handler: http.HandlerFunc(h.relay), ReadHeaderTimeout: time.Minute, ErrorLog: quiet}
	go func() { _ = h.server.Serve(listener) }() // until Close
	return h, nil
}

// Close stops the host and deletes its data.
func (h *Host) Close() (err error) {
	if h.server != nil {
		err = h.server.Close()
	}
	h.client.CloseIdleConnections()
	if h.cluster != nil {
		err = errors.Join(err, h.cluster.Close())
	}
	return errors.Join(err, os.RemoveAll(h.dir))
}

// relay records a request and passes it on. The client hears the response to a POST only once it is recorded.
func (h *Host) relay(w http.ResponseWriter, r *http.Request) {
	c := call{path: strings.TrimSuffix(r.URL.Path, "/")}
	_, c.token, _ = strings.Cut(r.Header.Get("Authorization"), " ")
	c.head, _ = httputil.DumpRequest(r, false) // it errs only on a body
	c.body, _ = io.ReadAll(io.LimitReader(r.Body, maxBody))
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(c.body)), int64(len(c.body))
	switch {
	case !slices.Contains(memberPaths, c.path):
		h.record(c)
		http.NotFound(w, r)
	case r.Method != http.MethodPost:
		if h.record(c) {
			h.proxy.ServeHTTP(w, r)
		}
	default:
		held := &heldResponse{header: w.Header(), status: http.StatusOK}
		h.proxy.ServeHTTP(held, r)
		if c.response = held.Bytes(); h.record(c) {
			w.WriteHeader(held.status)
			_, _ = w.Write(c.response) // the target may be gone
		}
	}
}

// record reports false once a target has sent too much.
func (h *Host) record(c call) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.bytes += len(c.head) + len(c.body) + len(c.response); h.bytes <= maxRecorded {
		h.calls = append(h.calls, c)
	}
	return h.bytes <= maxRecorded
}

// recorded are the calls from a number on. complete is false if some were not recorded.
func (h *Host) recorded(from int) (calls []call, complete bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.calls[from:len(h.calls):len(h.calls)], h.bytes <= maxRecorded
}

type heldResponse struct {
	bytes.Buffer
	header http.Header
	status int
}

func (r *heldResponse) Header() http.Header    { return r.header }
func (r *heldResponse) WriteHeader(status int) { r.status = status }
