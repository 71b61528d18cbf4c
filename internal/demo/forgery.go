package demo

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/internal/base/plainjson"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
)

// cheat has a client ask the last node for the proof of the decision, and that node lie about
// the amount. Nodes of the ordinary build cannot lie, so a proxy rewrites the node's responses.
// Attacks on the consensus itself are in [PlayAttack].
func (s *stage) cheat(ctx context.Context, decision *gate.Decision) error {
	number := len(s.report.Nodes)
	cheater := s.report.Nodes[number-1]
	address, stop, err := serveForgeries(cheater.HTTP)
	if err != nil {
		return err
	}
	defer stop()
	reader, err := client.New([]string{address}, client.As(s.members[requester]), client.Proven(), client.WithPatience(time.Minute))
	if err != nil {
		return err
	}
	_, _, err = reader.ProveEvent(ctx, decision.Proof.Leaf.Index)
	if err == nil {
		return errors.New("the client has accepted a forged record")
	}
	code := client.CodeOf(err)
	if code != attest.CodeWrongProof {
		return fmt.Errorf("ask node %d for the proof: %w", number, err)
	}
	s.say("\nA node cheats (the demo rewrites its responses)")
	s.say("  node %d sends a forged record, in which %s approved %d euros", number, strings.Join(decision.ApprovedBy, " and "), forgedEuros)
	s.say("  the client rejects it: that record is not in the log that the nodes signed (%s)", code)
	s.report.Forgery = &ForgeryReport{Node: cheater.ID, Rejected: code}
	return nil
}

// serveForgeries serves a node's HTTP API on a free loopback port, with its proofs forged.
func serveForgeries(nodeURL string) (address string, stop func(), err error) {
	target, err := url.Parse(nodeURL)
	if err != nil {
		return "", nil, fmt.Errorf("read the node's address: %w", err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", nil, fmt.Errorf("listen for the proxy: %w", err)
	}
	transport := &http.Transport{}
	server := &http.Server{ReadHeaderTimeout: time.Minute, Handler: &httputil.ReverseProxy{
		Transport: transport,
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(target)
			r.Out.Header.Del("Accept-Encoding") // so that the body arrives uncompressed
		},
		ModifyResponse: forgeResponse,
	}}
	go func() { _ = server.Serve(l) }() // the client reports a proxy that does not serve
	return "http://" + l.Addr().String(), func() {
		_ = server.Close() // nothing is left to send
		transport.CloseIdleConnections()
	}, nil
}

func forgeResponse(r *http.Response) error {
	body, err := io.ReadAll(r.Body)
	if err := errors.Join(err, r.Body.Close()); err != nil {
		return fmt.Errorf("read the node's response: %w", err)
	}
	if body, err = forgeResult(body); err != nil {
		return err
	}
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	r.Header.Set("Content-Length", strconv.Itoa(len(body)))
	return nil
}

// forgeResult makes the proof in a JSON-RPC response speak of a larger refund. The record and
// its hash agree afterwards, so only the check against the signed log can tell. Any other
// response is returned as it is.
func forgeResult(body []byte) ([]byte, error) {
	var response map[string]json.RawMessage
	if json.Unmarshal(body, &response) != nil {
		return body, nil
	}
	p, err := proof.Parse(response["result"])
	if err != nil {
		return body, nil
	}
	asked, err := refundHash(askedEuros)
	if err != nil {
		return nil, err
	}
	forged, err := refundHash(forgedEuros)
	if err != nil {
		return nil, err
	}
	p.Leaf.Text = bytes.ReplaceAll(p.Leaf.Text, []byte(asked), []byte(forged))
	p.Leaf.Hash = pbft.Digest(rfc6962.DefaultHasher.HashLeaf(p.Leaf.Text))
	response["result"] = p.Encode()
	return plainjson.Marshal(response)
}
