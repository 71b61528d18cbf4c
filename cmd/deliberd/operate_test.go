package main

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

func TestSecretsAreWrittenForTheirOwnerOnly(t *testing.T) {
	s := newStage(t)
	s.b.Nodes = []api.Peer{{NodeID: n1, Addresses: []string{"/ip4/192.0.2.1/tcp/7701"}}}
	s.answers["membership.invite"] = membership.InvitationView{State: membership.Open, ExpiresMS: machine.Stamp(time.Now().Add(time.Hour).UnixMilli())}
	for name, command := range map[string][]string{"invitation.txt": {"invite"}, "token.txt": {"agent", "token"}} {
		out := s.ok(append(command, "--out", name)...)
		info, err := os.Stat(name)
		if err != nil || info.Mode().Perm() != 0o600 {
			t.Fatalf("%v, %v", info, err)
		}
		text, err := os.ReadFile(name)
		if err != nil || len(text) < 100 || strings.Contains(out, strings.TrimSpace(string(text))) {
			t.Errorf("%s holds %q; printed was %s", name, text, out)
		}
		s.fails(cli.ExitUsage, "usage", append(command, "--out", name)...)
	}
	if _, err := membership.ParseInvitation(string(must(os.ReadFile("invitation.txt")))); err != nil {
		t.Error(err)
	}
}

func must[T any](value T, _ error) T { return value }

func TestACertificateOfOnesOwnIsTrusted(t *testing.T) {
	s := newShell(t)
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write([]byte(`{"jsonrpc":"2.0","id":1,"result":{"role":"observer"}}`))
	}))
	defer server.Close()
	s.fails(cli.ExitRefused, "unreachable", "status", "--node", server.URL, "--timeout", "2s")
	s.write("ca.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	if out := s.ok("status", "--node", server.URL, "--cacert", "ca.pem"); !strings.Contains(out, "observer") {
		t.Errorf("%s", out)
	}
	s.write("none.pem", "nothing")
	s.fails(cli.ExitUsage, "usage", "status", "--node", server.URL, "--cacert", "none.pem")

	other := slices.Clone(server.Certificate().Raw)
	other[bytes.Index(other, server.Certificate().RawSubjectPublicKeyInfo)+100]++ // a byte of its key
	s.write("other.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: other})))
	text := s.fails(cli.ExitRefused, "unreachable", "status", "--node", server.URL, "--cacert", "other.pem")
	if !strings.Contains(text, "not trusted") {
		t.Error(text)
	}
	s.ok("status", "--node", server.URL, "--cacert", "ca.pem", "--cacert", "other.pem")
	s.ok("status", "--node", server.URL, "--cacert", "other.pem", "--cacert", "ca.pem")
	config := filepath.Join(s.dir, s.write("both.yaml", "cacert: other.pem"+string(filepath.ListSeparator)+"ca.pem"))
	t.Chdir(t.TempDir())
	s.ok("status", "--node", server.URL, "--config", config)
}

func TestPathsOfANewNodeAreSeenFromItsConfiguration(t *testing.T) {
	s := newShell(t)
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	pair := server.TLS.Certificates[0]
	key, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	if err != nil || os.Mkdir("lab", 0o700) != nil {
		t.Fatal(err)
	}
	s.write("cert.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pair.Certificate[0]})))
	s.write("lab/key.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	s.fails(cli.ExitRefused, "bad_tls", "init", "lab", "--tls-cert", "cert.pem", "--tls-key", "cert.pem", "--http", "127.0.0.1:0") // as run would
	s.ok("init", "lab", "--tls-cert", "cert.pem", "--tls-key", "lab/key.pem", "--http", "127.0.0.1:0")
	config := string(must(os.ReadFile("lab/deliberd.yaml")))
	if !strings.Contains(config, `tls_cert: "`+s.dir+`/cert.pem"`) || !strings.Contains(config, `tls_key: "key.pem"`) {
		t.Errorf("%s", config)
	}
}

func TestASecondNodeOnAMachineGetsPortsOfItsOwn(t *testing.T) {
	s := newShell(t)
	taken, err := net.Listen("tcp", "127.0.0.1:7701") // by this test or by a node
	if err == nil {
		defer taken.Close()
	}
	s.ok("init", "two")
	config := string(must(os.ReadFile("two/deliberd.yaml")))
	if strings.Contains(config, ":7700\"") || strings.Contains(config, "tcp/7701") && !strings.Contains(config, `# listen`) {
		t.Errorf("%s", config)
	}
	own := fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", freeport.Find(t))
	door, err := net.Listen("tcp", "127.0.0.1:7700") // by this test or by a node
	if err == nil {
		defer door.Close()
	}
	s.ok("init", "three", "--listen", own)
	if config := string(must(os.ReadFile("three/deliberd.yaml"))); strings.Contains(config, `:7700"`) || !strings.Contains(config, own) {
		t.Errorf("%s", config)
	}
}

func TestATakenPortIsRefusedBeforeAnythingIsWrittenOrSpent(t *testing.T) {
	s := newShell(t)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	taken, listen := l.Addr().String(), fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", l.Addr().(*net.TCPAddr).Port)
	invitation := membership.Invitation{Genesis: strings.Repeat("a", 64), Seed: strings.Repeat("A", 43), Role: membership.RoleVoter, ExpiresMS: 1, Addrs: []string{"/ip4/127.0.0.1/tcp/1"}}.Encode()
	for _, args := range [][]string{
		{"init", "new", "--http", taken},
		{"init", "new", "--listen", listen},
		{"join", invitation, "new", "--http", taken},
		{"join", invitation, "new", "--listen", listen},
		{"run", "--join", invitation, "--data", "new", "--http", taken},
		{"dev", "--exit", "--nodes", "1", "--dir", "new", "--http", taken},
	} {
		text := s.fails(cli.ExitRefused, "port_in_use", args...)
		if _, err := os.Stat("new"); !os.IsNotExist(err) || !strings.Contains(text, "--") {
			t.Errorf("%s: %v\n%s", args[0], err, text)
		}
	}
	free := fmt.Sprintf("127.0.0.1:%d", freeport.Find(t))
	s.fails(cli.ExitRefused, "port_in_use", "init", "new", "--http", free, "--listen", "/ip4/127.0.0.1/tcp/"+strings.TrimPrefix(free, "127.0.0.1:"))
}
