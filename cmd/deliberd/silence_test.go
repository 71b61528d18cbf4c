//go:build e2e

package main

import (
	"encoding/pem"
	"net"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/forwarder"
	"github.com/deliberd/deliberd/internal/testkit/harness"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// deployLab has one node, and all that [lab.execDeploy] needs.
func deployLab(t *testing.T) (*lab, *proc) {
	l := newLab(t)
	l.direct = true
	p := l.founded("node", "keys")
	l.start(p)
	l.awaitReady(p)
	l.agents("ops", p, "ada", "ci")
	l.ok(os.WriteFile(filepath.Join(l.dir, "policy.yaml"), []byte(heldByAda), 0o600))
	return l, p
}

// behind serves a node over HTTP/2 behind a forwarder. The lab's deliberd.yaml trusts the certificate.
func (l *lab) behind(f *forwarder.Forwarder, p *proc) *proc {
	front := httptest.NewUnstartedServer(httputil.NewSingleHostReverseProxy(must(url.Parse(p.URL))))
	front.EnableHTTP2 = true
	front.StartTLS()
	l.Cleanup(front.Close)
	authority := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: front.Certificate().Raw})
	l.ok(os.WriteFile(filepath.Join(l.dir, "ca.pem"), authority, 0o600))
	l.ok(os.WriteFile(filepath.Join(l.dir, "deliberd.yaml"), []byte("cacert: ca.pem"), 0o600))
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	l.ok(err)
	f.Dial = func() (net.Conn, error) { return net.Dial("tcp", front.Listener.Addr().String()) }
	go f.Serve(l.Context(), listener)
	return &proc{Node: &harness.Node{Addresses: harness.Addresses{URL: "https://" + listener.Addr().String()}}}
}

func TestCommandsOutlastSilentConnectionsAndIdleTimeouts(t *testing.T) {
	testmode.LongOnly(t)
	l, p := deployLab(t)
	var nat forwarder.Forwarder
	natted, proxied := l.behind(&nat, p), l.behind(&forwarder.Forwarder{Idle: 10 * time.Second}, p)
	var inbox sync.WaitGroup
	defer inbox.Wait()
	inbox.Go(func() {
		began := time.Now()
		_, err := l.try(l.as("ops", proxied, "agent", "inbox", "--wait", "35s", "--cacert", filepath.Join(l.dir, "ca.pem"))...)
		if err != nil || time.Since(began) < 35*time.Second {
			t.Errorf("the wait for the inbox ended after %v: %v", time.Since(began), err)
		}
	})

	ended := l.execDeploy(natted)
	round := l.askOfAda(p).Subject
	nat.Forget()
	began := time.Now()
	l.do(l.as("ada", p, "agora", "vote", round, "yes")...)
	e := <-ended
	t.Logf("exec ended %v after its connection went silent", time.Since(began))
	if e.code != 0 || time.Since(began) > 30*time.Second {
		t.Errorf("%+v", e)
	}
}

func TestExecSaysThatItsNodeIsDown(t *testing.T) {
	l, p := deployLab(t)
	p.Kill()
	if e := <-l.execDeploy(p); e.code != 125 || !strings.Contains(e.err, "cannot be reached") || !strings.Contains(e.err, "(unreachable)") {
		t.Errorf("%+v", e)
	}
}
