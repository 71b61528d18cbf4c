package member

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/internal/sys/redial"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
)

// Codes of this package's refusals, which are [machine.Refusal]s. What a host
// refuses is a [coalition.Refusal].
const (
	CodeBadInvitation   = "bad_invitation"
	CodeUnreachable     = "unreachable"
	CodeUnauthenticated = "unauthenticated" // the host does not know the token any more
	CodeNotServed       = "not_served"      // the host does not offer this
)

// anotherNode is the advice where a node does not answer as it should.
const anotherNode = "try again, or at another node of the host's cluster"

const (
	patience   = time.Minute      // for one message, where the caller's context has no earlier end
	perAttempt = 10 * time.Second // before the next node is tried
	maxAnswer  = 4 * canon.MaxBytes
)

// door speaks HTTP with the nodes of one host, and keeps to the one that answers.
type door struct {
	http     *http.Client
	watchdog redial.Watchdog
	nodes    []*url.URL // that of the host's card first
	at       atomic.Uint32
	token    string
}

func newDoor(hostCard string, more []string, client *http.Client) (*door, error) {
	d := &door{http: &http.Client{}}
	if client != nil {
		*d.http = *client
	}
	// A redirect could carry envelopes and the token to somebody else.
	d.http.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	for i, text := range append([]string{hostCard}, more...) {
		if i == 0 && text == "" && len(more) > 0 {
			continue // only nodes are known
		}
		u, err := url.Parse(text)
		if err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" {
			return nil, machine.Refuse(machine.CodeMalformed, "write it like https://node.example:7700", "the address of a node is no http or https URL")
		}
		if node := rootOf(u, i == 0); !slices.ContainsFunc(d.nodes, func(have *url.URL) bool { return *have == *node }) {
			d.nodes = append(d.nodes, node)
		}
	}
	return d, nil
}

// rootOf is the root of the node that a URL names, with the path prefix of a proxy. A card that
// is not at its well-known path tells of no prefix.
func rootOf(u *url.URL, isCard bool) *url.URL {
	prefix, _, wellKnown := strings.Cut(u.Path, "/.well-known/")
	if !wellKnown && (isCard || strings.HasSuffix(prefix, ".json")) {
		prefix = ""
	}
	return &url.URL{Scheme: u.Scheme, Host: u.Host, Path: strings.TrimSuffix(prefix, "/")}
}

// on is, at another node, a URL of the first one.
func (d *door) on(node, u *url.URL) *url.URL {
	at := *u
	if at.Scheme, at.Host = node.Scheme, node.Host; node.Path != d.nodes[0].Path {
		at.Path, at.RawPath = node.Path+strings.TrimPrefix(u.Path, d.nodes[0].Path), ""
	}
	return &at
}

// passing is an error after which another node, or another attempt, may do better.
type passing struct{ error }

func (p passing) Unwrap() error { return p.error }

// unsent is a passing error of a request that reached nobody.
type unsent struct{ error }

func (u unsent) Unwrap() error { return u.error }

// untrusted is the error of a node whose certificate was refused. Waiting does not help.
type untrusted struct{ error }

func (u untrusted) Unwrap() error { return u.error }

// try calls f for one node after the other until one answers for good. Between
// rounds it waits longer and longer, never as long as others do.
func (d *door) try(ctx context.Context, f func(ctx context.Context, node *url.URL) error) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	refused := 0 // certificates in a row
	for n := 1; ; n++ {
		at := d.at.Load()
		attempt, done := context.WithTimeout(ctx, perAttempt)
		err := f(attempt, d.nodes[int(at)%len(d.nodes)])
		done()
		var again passing
		if !errors.As(err, &again) {
			return err
		}
		d.at.CompareAndSwap(at, at+1)
		if bad := (*Breach)(nil); errors.As(err, &bad) && n >= 2*len(d.nodes) {
			return bad // it is the host, not a node
		}
		if refused++; !errors.As(err, &untrusted{}) {
			refused = 0
		} else if refused >= 2*len(d.nodes) {
			return again.error
		}
		wait := time.Duration(0)
		if round := n / len(d.nodes); n%len(d.nodes) == 0 {
			wait = 50*time.Millisecond + rand.N(min(100*time.Millisecond<<min(round, 10), 5*time.Second))
		}
		if sleep.For(ctx, wait) != nil {
			return again.error
		}
	}
}

// request sends one request to a node. Other answers than 200 are errors.
func (d *door) request(ctx context.Context, method string, to *url.URL, body []byte, headers ...string) (*http.Response, error) {
	r, err := http.NewRequestWithContext(ctx, method, to.String(), bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	if body != nil {
		r.Header.Set("Content-Type", "application/json")
	}
	if d.token != "" {
		r.Header.Set("Authorization", "Bearer "+d.token)
	}
	for i := 0; i+1 < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	res, err := d.watchdog.Do(d.http, r)
	if err != nil {
		what, fix := httpout.Unreached(err, anotherNode)
		why := machine.Refuse(CodeUnreachable, fix, "%s %s", to.Host, Printable(what, 300))
		if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
			return nil, passing{unsent{untrusted{why}}}
		}
		if op := (*net.OpError)(nil); errors.As(err, &op) && op.Op == "dial" {
			return nil, passing{unsent{why}}
		}
		return nil, passing{why}
	}
	if res.StatusCode == http.StatusOK {
		return res, nil
	}
	defer res.Body.Close()
	return nil, refusedCall(res, to.Host)
}

// refusedCall reads why a node did not serve a call.
func refusedCall(res *http.Response, host string) error {
	text, _ := io.ReadAll(io.LimitReader(res.Body, 64<<10)) // whatever came
	var said struct {
		Error struct {
			Code, Message, Fix string
			Data               struct {
				Wait    int64 `json:"wait_ms"`
				LeftOut any   `json:"left_out"` // why there is no plan
				Offers  any   `json:"offers"`
			}
		}
	}
	_ = json.Unmarshal(text, &said) // another host may say nothing that we know
	e := said.Error
	why := machine.Refuse(Printable(e.Code, 64), Printable(e.Fix, 300), "%s", Printable(e.Message, 300))
	if e.Data.Wait > 0 {
		why = why.With("wait_ms", e.Data.Wait)
	}
	if e.Data.LeftOut != nil {
		why = why.With("left_out", e.Data.LeftOut).With("offers", e.Data.Offers)
	}
	if e.Code == "" {
		why = machine.Refuse(CodeNotServed, "check the address", "%s answers with status %d", host, res.StatusCode)
		if res.StatusCode >= 500 && res.StatusCode != http.StatusNotImplemented {
			why.Code, why.Fix = CodeUnreachable, anotherNode
		}
	}
	switch {
	case res.StatusCode == http.StatusUnauthorized:
		return machine.Refuse(CodeUnauthenticated, "ask the opener for a new invitation", "the host does not know this member's token any more")
	case res.StatusCode == http.StatusTooManyRequests, res.StatusCode >= 500 && res.StatusCode != http.StatusNotImplemented:
		return passing{why}
	}
	return why
}

// call sends a request and reads the whole answer.
func (d *door) call(ctx context.Context, method string, to *url.URL, body []byte, headers ...string) ([]byte, error) {
	res, err := d.request(ctx, method, to, body, headers...)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	text, err := io.ReadAll(io.LimitReader(res.Body, maxAnswer+1))
	if err != nil {
		return nil, passing{machine.Refuse(CodeUnreachable, anotherNode, "%s broke off", to.Host)}
	}
	if len(text) > maxAnswer {
		return nil, passing{&Breach{Reason: BadAnswer, Detail: "the answer is too long"}}
	}
	return text, nil
}

// codeNotReady is the code of a node that cannot do something, while others can.
// It has done nothing.
const codeNotReady = "not_ready"

// once posts what must not be done twice: it is sent again only where it has
// reached nobody, or a node that could not help.
func (d *door) once(ctx context.Context, body, out any, path ...string) error {
	text, err := canon.Marshal(body)
	if err != nil {
		return err
	}
	tries := 0
	return d.try(ctx, func(ctx context.Context, node *url.URL) error {
		answer, err := d.call(ctx, http.MethodPost, node.JoinPath(path...), text)
		tries++
		if again := (passing{}); errors.As(err, &again) && !errors.As(err, &unsent{}) {
			r, ok := machine.IsRefusal(err)
			if ok && r.Code == codeNotReady && tries < len(d.nodes) {
				return err
			}
			if ok && r.Code == CodeUnreachable {
				r.Fix = "look whether it was done before you do it again: the connection broke after it was sent"
			}
			return again.error
		}
		if err != nil {
			return err
		}
		return readBody(answer, out)
	})
}

// post posts what may be done twice, with further headers.
func (d *door) post(ctx context.Context, body, out any, headers []string, path ...string) error {
	text, err := canon.Marshal(body)
	if err != nil {
		return err
	}
	return d.try(ctx, func(ctx context.Context, node *url.URL) error {
		answer, err := d.call(ctx, http.MethodPost, node.JoinPath(path...), text, headers...)
		if err != nil {
			return err
		}
		return readBody(answer, out)
	})
}

func readBody(answer []byte, out any) error {
	if json.Unmarshal(answer, out) != nil {
		return &Breach{Reason: BadAnswer, Detail: "the answer is not of the form that the protocol asks for"}
	}
	return nil
}

// answer is what a host says to an envelope: the parts of its finished task.
type answer struct {
	rejected bool
	parts    []coalition.Message
}

// exchange sends an envelope over A2A. endpoint is where the first node takes it.
func (d *door) exchange(ctx context.Context, endpoint *url.URL, m coalition.Message) (answer, error) {
	body := slices.Concat([]byte(`{"jsonrpc":"2.0","id":1,"method":"SendMessage","params":{"message":{"messageId":"`), []byte(ulid.Make().String()),
		[]byte(`","role":"ROLE_USER","contextId":"`), []byte(m.CoalitionID), []byte(`","extensions":["`+card.Extension+`"],"parts":[{"data":`), m.Text(),
		[]byte(`,"mediaType":"`+card.MediaType+`"}]}}}`))
	text, err := d.call(ctx, http.MethodPost, endpoint, body, "A2A-Version", "1.0", "A2A-Extensions", card.Extension)
	if err != nil {
		return answer{}, err
	}
	return readAnswer(text)
}

// readAnswer reads the task that answers a message. JSON-RPC errors of the server
// say that the envelope was not judged.
func readAnswer(text []byte) (answer, error) {
	var res struct {
		Error *struct {
			Code    int    `json:"code"`
			Message string `json:"message"`
		} `json:"error"`
		Result struct {
			Task struct {
				Status struct {
					State   string `json:"state"`
					Message struct {
						Parts []struct {
							Data json.RawMessage `json:"data"`
						} `json:"parts"`
					} `json:"message"`
				} `json:"status"`
			} `json:"task"`
		} `json:"result"`
	}
	if err := json.Unmarshal(text, &res); err != nil {
		return answer{}, passing{&Breach{Reason: BadAnswer, Detail: "the answer is no A2A task"}}
	}
	if e := res.Error; e != nil {
		err := machine.Refuse(CodeNotServed, "look at the host's log", "the host did not take the message: %s", Printable(e.Message, 300))
		if e.Code == -32603 || e.Code == -32000 {
			err.Code, err.Fix = CodeUnreachable, anotherNode
			return answer{}, passing{err}
		}
		return answer{}, err
	}
	status := res.Result.Task.Status
	a := answer{rejected: status.State == "TASK_STATE_REJECTED"}
	if !a.rejected && status.State != "TASK_STATE_COMPLETED" {
		return a, passing{&Breach{Reason: BadAnswer, Detail: "the task is neither completed nor rejected"}}
	}
	for _, p := range status.Message.Parts {
		m, err := coalition.Read(p.Data)
		if err != nil {
			return a, passing{&Breach{Reason: BadAnswer, Detail: "the answer holds something that is no envelope"}}
		}
		a.parts = append(a.parts, m)
	}
	return a, nil
}

// Printable is a text of somebody else's cut to n characters on one line, without
// what could steer a terminal.
func Printable(text string, n int) string {
	text = strings.Join(strings.FieldsFunc(text, func(r rune) bool {
		return r < ' ' || r >= 0x7f && r < 0xa0 || r >= 0x2028 && r <= 0x202e || r >= 0x2066 && r <= 0x2069
	}), " ")
	if r := []rune(text); len(r) > n {
		return string(r[:n-1]) + "…"
	}
	return text
}
