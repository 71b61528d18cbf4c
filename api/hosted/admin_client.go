package hosted

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/machine"
)

// Admin calls [AdminPath] at one node. Its methods refuse as the store's do, and with
// unauthenticated, unreachable, bad_answer or bad_endpoint.
type Admin struct {
	Node  string       // base URL
	Token string       // the node's admin token
	HTTP  *http.Client // nil: the default
}

// Issue is [Store.Issue] from afar. It sends a private key over TLS or loopback only.
// An operator's key is refused with not_authorized.
func (a Admin) Issue(ctx context.Context, name string, me *client.Identity, life time.Duration) (issued Issued, err error) {
	return a.issue(ctx, IssueRequest{Name: name}, me, life)
}

// IssueAsking is [Admin.Issue] for a human's token that asks before it signs.
func (a Admin) IssueAsking(ctx context.Context, name string, me *client.Identity, life time.Duration) (Issued, error) {
	return a.issue(ctx, IssueRequest{Name: name, Asks: true}, me, life)
}

func (a Admin) issue(ctx context.Context, ask IssueRequest, me *client.Identity, life time.Duration) (issued Issued, err error) {
	ask.LifeMS = life.Milliseconds()
	if life > 0 {
		ask.LifeMS = max(ask.LifeMS, 1) // 0 would be for ever
	}
	if me != nil {
		if u, err := url.Parse(a.Node); err != nil || u.Scheme != "https" && u.Hostname() != "localhost" && !net.ParseIP(u.Hostname()).IsLoopback() {
			return issued, machine.Refuse(client.CodeBadEndpoint, "use https, or run this on the node's machine with --node http://127.0.0.1:PORT", "a private key is not sent to %s without TLS", a.Node)
		}
		if ask.Identity, err = me.Encode(); err != nil {
			return issued, err
		}
	}
	body, err := json.Marshal(ask)
	if err == nil {
		err = a.call(ctx, http.MethodPost, "", body, &issued)
	}
	return issued, err
}

// List is [Store.List] from afar.
func (a Admin) List(ctx context.Context) (all []Info, err error) {
	err = a.call(ctx, http.MethodGet, "", nil, &all)
	return all, err
}

// Revoke is [Store.Revoke] from afar. It also takes the token itself, and sends only its id.
func (a Admin) Revoke(ctx context.Context, id string) (info Info, err error) {
	if strings.HasPrefix(id, tokenPrefix) {
		id = idOf(id)
	}
	err = a.call(ctx, http.MethodDelete, "/"+url.PathEscape(id), nil, &info)
	return info, err
}

func (a Admin) call(ctx context.Context, method, path string, body []byte, out any) error {
	req, err := http.NewRequestWithContext(ctx, method, strings.TrimSuffix(a.Node, "/")+AdminPath+path, bytes.NewReader(body))
	if err != nil {
		return machine.Refuse(client.CodeBadEndpoint, "use a URL such as http://127.0.0.1:7700", "%v", err)
	}
	req.Header = http.Header{"Authorization": {"Bearer " + a.Token}, "Content-Type": {"application/json"}}
	h := *cmp.Or(a.HTTP, http.DefaultClient)
	h.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse } // a redirect would take the key along
	res, err := h.Do(req)
	if err != nil {
		what, fix := httpout.Unreached(err, "start the node")
		return machine.Refuse(client.CodeUnreachable, fix, "the node %s", what)
	}
	defer res.Body.Close()
	answer := json.NewDecoder(io.LimitReader(res.Body, canon.MaxBytes))
	var failure struct{ Error *machine.Refusal }
	switch ok := res.StatusCode == http.StatusOK; {
	case ok && answer.Decode(out) == nil:
		return nil
	case !ok && answer.Decode(&failure) == nil && failure.Error != nil:
		return failure.Error
	}
	return machine.Refuse(client.CodeBadAnswer, "check the node's address", "%s answers with HTTP %d, and not as a deliberd node does", a.Node, res.StatusCode)
}
