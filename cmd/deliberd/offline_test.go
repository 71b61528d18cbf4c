package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/otlp"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/merkle"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/proof/evidence"
	"github.com/deliberd/deliberd/proof/report"
)

func TestAgentNewMakesAKeyThatOnlyItsOwnerReads(t *testing.T) {
	s := newShell(t)
	golden(t, "agent_new", s.ok("agent", "new", "ada"))
	me, err := client.ReadIdentity("keys/ada.json")
	if err != nil || me.ID != "ada" || me.Cluster != "" {
		t.Fatalf("%+v %v", me, err)
	}
	if info, err := os.Stat("keys/ada.json"); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("%v %v", info.Mode(), err)
	}
	s.fails(cli.ExitRefused, "already_exists", "agent", "new", "bob", "--out", "keys/ada.json")
	var made clustercmd.MadeKey
	s.json(&made, "agent", "new", "team/ada:1", "--cluster", strings.Repeat("a", 64))
	if made.File != filepath.Join("keys", "team_ada_1.json") || made.ID != "team/ada:1" {
		t.Errorf("%+v", made)
	}
	if text, err := os.ReadFile(made.File); err != nil || !strings.Contains(string(text), made.JWK.X) {
		t.Errorf("%s %v", text, err)
	}
	if out := s.ok("agent", "new", "bob", "--out", "secure/bob.json", "--json"); strings.Contains(out, `"d"`) {
		t.Errorf("the secret is printed: %s", out)
	}
	s.fails(cli.ExitUsage, "usage", "agent", "new", "bob", "--cluster", "abc")
}

func TestATokenNeedsNoNodeOnceTheClusterIsKnown(t *testing.T) {
	s := newShell(t)
	s.ok("agent", "new", "ada", "--cluster", strings.Repeat("a", 64))
	if out := s.ok("agent", "token", "--as", "ada", "--node", "http://127.0.0.1:1"); strings.Count(out, ".") != 2 {
		t.Errorf("%s", out)
	}
	s.fails(cli.ExitRefused, "token_life_too_long", "agent", "token", "--as", "ada", "--for", "2h")
	s.ok("agent", "new", "bob")
	s.fails(cli.ExitRefused, "unreachable", "agent", "token", "--as", "bob", "--node", "http://127.0.0.1:1")
}

// founders makes the files of n operators with a node each.
func founders(s *shell, n int) []string {
	var files []string
	for i := range n {
		op := fmt.Sprintf("ops-%c", 'a'+i)
		s.ok("agent", "new", op)
		out := s.ok("genesis", "founder", "--as", op, "--data", op, "--announce", fmt.Sprintf("/ip4/192.0.2.%d/tcp/7701", i+1))
		files = append(files, s.write(op+".json", out))
	}
	return files
}

func TestSeveralOperatorsFoundACluster(t *testing.T) {
	s := newShell(t)
	files := founders(s, 4)
	if a, b := s.ok("genesis", "founder", "--as", "ops-a", "--data", "ops-a"), s.ok("genesis", "founder", "--as", "ops-a", "--data", "ops-a"); a != b {
		t.Error("asked again, a founder has other keys")
	}
	golden(t, "genesis_founder", s.ok("genesis", "founder", "--as", "ops-a", "--data", "ops-a"))
	golden(t, "genesis_new", s.ok(append([]string{"genesis", "new", "--name", "Four labs"}, files...)...))
	incomplete(s, "genesis_unsigned", "genesis.json", []string{}, []string{"ops-a", "ops-b", "ops-c", "ops-d"})
	s.fails(cli.ExitRefused, "genesis_unsigned", "init", "one", "--genesis", "genesis.json", "--data", "ops-a")
	for _, op := range []string{"ops-a", "ops-b", "ops-c", "ops-d"} {
		s.ok("genesis", "sign", "genesis.json", "--as", op)
	}
	golden(t, "genesis_check", s.ok("genesis", "check", "genesis.json"))
	var view clustercmd.GenesisView
	if s.json(&view, "genesis", "check", "genesis.json"); len(view.Voters) != 4 || view.ByzantineTolerance != 1 || len(view.Unsigned) != 0 {
		t.Errorf("%+v", view)
	}
	var out clustercmd.Founded
	if s.json(&out, "init", "one", "--genesis", "genesis.json", "--data", "ops-a", "--listen", "/ip4/127.0.0.1/tcp/0"); out.ClusterID != view.ClusterID {
		t.Errorf("%+v", out)
	}
	var again clustercmd.Founded
	if s.json(&again, "init", "one", "--genesis", "genesis.json", "--data", "ops-a"); again.ClusterID != out.ClusterID || again.NodeID != out.NodeID || !again.Unchanged {
		t.Errorf("%+v, then %+v", out, again)
	}
	s.ok("init", "--genesis", "genesis.json", "--data", "ops-a")
	if me, err := client.ReadIdentity("keys/ops-a.json"); err != nil || me.Cluster != view.ClusterID {
		t.Errorf("the founder's identity does not know its cluster: %v", err)
	}
	if text, err := os.ReadFile("deliberd.yaml"); err != nil || !strings.Contains(string(text), "\nas: \"ops-a\"\n") {
		t.Errorf("%s, %v", text, err)
	}
	s.fails(cli.ExitRefused, "already_exists", append([]string{"genesis", "new", "--name", "x"}, files...)...)
}

func TestAGenesisThatIsNoneIsRefused(t *testing.T) {
	s := newShell(t)
	files := founders(s, 1)
	s.ok("genesis", "new", "--name", "x", files[0])
	s.ok("agent", "new", "stranger")
	s.fails(cli.ExitRefused, "not_authorized", "genesis", "sign", "genesis.json", "--as", "stranger")
	s.fails(cli.ExitRefused, "bad_genesis", "genesis", "new", "--name", "x", "--out", "g2.json", files[0], files[0])
	s.fails(cli.ExitRefused, "bad_genesis", "genesis", "new", "--name", "x", "--out", "g2.json", s.write("junk.json", "{}x"))
	s.fails(cli.ExitRefused, "bad_genesis", "genesis", "check", s.write("junk.json", `{"v":1}`))
	if text := s.fails(cli.ExitUsage, "usage", "genesis", "new", "--out", "g2.json", files[0]); !strings.Contains(text, "--name") {
		t.Error(text)
	}

	s.ok("genesis", "sign", "genesis.json", "--as", "ops-a")
	text, err := os.ReadFile("genesis.json")
	if err != nil {
		t.Fatal(err)
	}
	incomplete(s, "bad_signature", s.write("forged.json", strings.Replace(string(text), `"name":"x"`, `"name":"y"`, 1)), []string{}, []string{"ops-a"})
}

func TestInitFoundsAClusterOfOneAndKeepsWhatIsThere(t *testing.T) {
	s := newShell(t)
	golden(t, "init", s.ok("init", "lab", "--operator", "ops", "--http", "127.0.0.1:7790"))
	golden(t, "init_yaml", string(readFile(t, "lab/deliberd.yaml")))
	me, err := client.ReadIdentity("lab/keys/ops.json")
	if err != nil || len(me.Cluster) != 64 {
		t.Errorf("%+v %v", me, err)
	}
	if _, err := membership.ParseGenesis(readFile(t, "lab/data/genesis.json")); err != nil {
		t.Error(err)
	}
	if token, err := os.Stat("lab/data/" + node.AdminTokenFile); err != nil || token.Mode().Perm() != 0o600 {
		t.Errorf("%v, %v", token, err)
	}
	s.fails(cli.ExitRefused, "already_founded", "init", "lab", "--operator", "other")
	var got shown
	if s.json(&got, "config", "check", "lab/deliberd.yaml"); got["as"].Value != "ops" || got["http"].Value != "127.0.0.1:7790" || mustJSON(t, got["node"].Value) != `["http://127.0.0.1:7790"]` {
		t.Errorf("%+v", got)
	}
}

func TestALoopbackAddressIsWarnedOf(t *testing.T) {
	s := newShell(t)
	for i, c := range []struct {
		args []string
		warn bool
	}{
		{nil, true},
		{[]string{"--listen", "/ip4/127.0.0.1/tcp/7701,/ip6/::1/tcp/7701"}, true},
		{[]string{"--listen", "/dns4/localhost/tcp/7701"}, true},
		{[]string{"--announce", "/ip4/192.0.2.1/tcp/7701"}, false},
		{[]string{"--listen", "/ip4/127.0.0.1/tcp/7701,/ip4/192.0.2.1/tcp/7701"}, false},
		{[]string{"--listen", "/ip4/0.0.0.0/tcp/7701"}, false},
	} {
		code, _, errs := s.run(append([]string{"init", fmt.Sprint("lab", i)}, c.args...)...)
		if code != cli.ExitDone || strings.HasPrefix(errs, "warning: other machines cannot reach this node") != c.warn {
			t.Errorf("%v: exit %d, %q", c.args, code, errs)
		}
	}
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestRunNeedsAFoundedFolder(t *testing.T) {
	s := newShell(t)
	s.fails(cli.ExitRefused, "not_founded", "run")
	s.fails(cli.ExitRefused, "bad_invitation", "join", "nonsense")
	s.fails(cli.ExitRefused, "bad_invitation", "run", "--join", "nonsense", "--http", "127.0.0.1:0")
	s.in = "nonsense\n"
	s.fails(cli.ExitRefused, "bad_invitation", "join", "-")
	s.fails(cli.ExitUsage, "usage", "join", "@missing.txt")
	s.ok("init", "lab")
	s.fails(cli.ExitRefused, "insecure_listen", "run", "--config", "lab/deliberd.yaml", "--http", "0.0.0.0:0")
}

func TestSemanticsExplainsAGraphOffline(t *testing.T) {
	s := newShell(t)
	graph := s.write("graph.json", `{
  "arguments": [
    {"id": "pump-a", "author": "ada", "evidence": [{"value": 0.9, "width": 0.2}], "rho": 1.2},
    {"id": "pump-b", "author": "bob", "weight": 0.72},
    {"id": "leak", "author": "bob", "weight": 0.5},
    {"id": "repair", "weight": 0.9}
  ],
  "attacks": [{"from": "leak", "to": "pump-a"}, {"from": "repair", "to": "leak"}],
  "supports": [{"from": "repair", "to": "pump-b"}],
  "positions": ["pump-a", "pump-b"],
  "tau": 0.15
}`)
	golden(t, "semantics", s.ok("semantics", graph))
	golden(t, "semantics_json", s.ok("semantics", graph, "--json"))
	s.in = `{"arguments":[{"id":"a","weight":1},{"id":"b","weight":1},{"id":"c","weight":1}],
		"attacks":[{"from":"a","to":"b"},{"from":"b","to":"a"},{"from":"a","to":"c"},{"from":"c","to":"a"},{"from":"b","to":"c"},{"from":"c","to":"b"}],
		"positions":["a","b","c"]}`
	golden(t, "semantics_cycle", s.ok("semantics", "-"))
	s.in = `{"arguments":[]}`
	golden(t, "semantics_empty", s.ok("semantics", "-"))
}

func TestAGraphThatIsNoneIsRefused(t *testing.T) {
	s := newShell(t)
	for text, code := range map[string]string{
		`{`: "malformed", `[]`: "malformed", `{"argument":[]}`: "malformed", `{"arguments":[],"arguments":[]}`: "malformed",
		`{"arguments":[{"id":""}]}`:                                       "malformed",
		`{"arguments":[{"id":"a","weight":1,"evidence":[]}]}`:             "malformed",
		`{"arguments":[{"id":"a","weight":1.1}]}`:                         "out_of_range",
		`{"arguments":[{"id":"a","rho":3}]}`:                              "out_of_range",
		`{"arguments":[{"id":"a"},{"id":"a"}]}`:                           "duplicate_argument",
		`{"arguments":[{"id":"a"}],"attacks":[{"from":"a","to":"a"}]}`:    "self_attack",
		`{"arguments":[{"id":"a"}],"supports":[{"from":"a","to":"b"}]}`:   "missing_argument",
		`{"arguments":[{"id":"a"}],"positions":["b"]}`:                    "missing_argument",
		`{"arguments":[{"id":"a"}],"tau":-1}`:                             "out_of_range",
		`{"arguments":[{"id":"a"}],"method":"guess"}`:                     "out_of_range",
		`{"arguments":[{"id":"a","evidence":[{"value":0.5,"width":2}]}]}`: "out_of_range",
		`{"round":1}`: "malformed",
	} {
		s.in = text
		s.fails(cli.ExitRefused, code, "semantics", "-")
	}
}

// chain is a small evidence chain and its root.
func chain(t *testing.T) ([]byte, string) {
	t.Helper()
	c, err := merkle.Build(merkle.Record{
		RoundMetadata:       map[string]string{"title": "Which pump?"},
		Positions:           []any{map[string]string{"id": "a", "answer": "pump A"}, map[string]string{"id": "b", "answer": "pump B"}},
		ConstitutionalCheck: map[string]any{}, GradedSemantics: map[string]any{}, ConsensusVote: map[string]any{"phases": []any{}}, Verdict: map[string]string{"winner": "a"}, DissentRecords: []string{},
	})
	if err != nil {
		t.Fatal(err)
	}
	return c.Encode(), c.Root().String()
}

func TestEvidenceIsVerifiedOffline(t *testing.T) {
	s := newShell(t)
	text, root := chain(t)
	file := s.write("chain.json", string(text))
	golden(t, "evidence_proven", s.ok("evidence", "verify", file, "--root", root))
	golden(t, "evidence_unproven", s.ok("evidence", "verify", file))
	var r merkle.Report
	if s.json(&r, "evidence", "verify", file, "--root", root); !r.Proven || r.Root.String() != root {
		t.Errorf("%+v", r)
	}
	s.in = string(text)
	s.ok("evidence", "verify", "-", "--root", root)
	s.fails(cli.ExitRefused, merkle.CodeRoot, "evidence", "verify", file, "--root", strings.Repeat("0", 64))
	for _, bad := range []string{"", "abc", root + "0"} {
		s.fails(cli.ExitUsage, "usage", "evidence", "verify", file, "--root", bad)
	}
	s.fails(cli.ExitRefused, merkle.CodeNotCanonical, "evidence", "verify", s.write("more.json", string(text)+"{}"))
	golden(t, "evidence_forged", s.fails(cli.ExitRefused, merkle.CodeLeafHash, "evidence", "verify", s.write("forged.json", strings.Replace(string(text), "pump B", "pump C", 1))))
}

// The exports are those that package evidence is tested with.
func TestARoundIsCheckedWithNothingButTheGenesis(t *testing.T) {
	s := newShell(t)
	recorded := filepath.Join(home, "..", "..", "proof", "evidence", "testdata")
	genesis := filepath.Join(recorded, "genesis.json")
	for _, name := range []string{"clear", "close", "ruled"} {
		file := filepath.Join(recorded, name+".json")
		golden(t, "evidence_"+name, s.ok("evidence", "verify", file, "--trust", genesis))
		var r evidence.Report
		if s.json(&r, "evidence", "verify", file, "--trust", genesis); (r.Verdict.Status == deliberatic.PhaseVerdict) != (name != "ruled") || len(r.Attested.Signers) != 2 {
			t.Errorf("%+v", r)
		}
	}
	clear := filepath.Join(recorded, "clear.json")
	golden(t, "evidence_unchecked", s.ok("evidence", "verify", clear))
	s.fails(cli.ExitUsage, "usage", "evidence", "verify", clear, "--trust", genesis, "--root", strings.Repeat("0", 64))
	forged := s.write("forged.json", strings.Replace(string(readFile(t, clear)), `"winner":"`, `"winner":"X`, 1))
	s.fails(cli.ExitRefused, merkle.CodeLeafHash, "evidence", "verify", forged, "--trust", genesis)
	text, _ := chain(t)
	s.fails(cli.ExitRefused, evidence.CodeUnsigned, "evidence", "verify", s.write("chain.json", string(text)), "--trust", genesis)
}

func TestAVerifiedRoundIsReportedOffline(t *testing.T) {
	s := newShell(t)
	recorded := filepath.Join(home, "..", "..", "proof", "evidence", "testdata")
	file, genesis := filepath.Join(recorded, "ruled.json"), filepath.Join(recorded, "genesis.json")
	for name, begins := range map[string]string{"r.pdf": "%PDF-", "r.csv": "\ufeffround,", "r.otel": `{"resourceSpans":`} {
		s.ok("evidence", "report", file, "--trust", genesis, "--out", name)
		text := string(readFile(t, name))
		if again := s.ok("evidence", "report", file, "--trust", genesis, "--format", strings.TrimPrefix(name, "r.")); !strings.HasPrefix(text, begins) || again != text {
			t.Errorf("%s: %.40q", name, text)
		}
	}
	forged := s.write("forged.json", strings.Replace(string(readFile(t, file)), "rule: token_budget <= ", "rule: token_budget >= ", 1))
	s.fails(cli.ExitRefused, evidence.CodeWrong, "evidence", "report", forged, "--trust", genesis, "--format", "pdf")
	s.fails(cli.ExitRefused, report.CodeBadFont, "evidence", "report", file, "--trust", genesis, "--format", "pdf", "--font", genesis)
	for _, wrong := range [][]string{{"--format", "pdf"}, {"--trust", genesis}, {"--trust", genesis, "--format", "doc"}, {"--trust", genesis, "--out", "x"},
		{"--trust", genesis, "--otlp", "localhost:4318"}, {"--trust", genesis, "--otlp", "http://x.test", "--format", "pdf"}, {"--trust", genesis, "--otlp", "http://x.test", "--out", "x.otel"}} {
		s.fails(cli.ExitUsage, "usage", append([]string{"evidence", "report", file}, wrong...)...)
	}
}

func TestATraceIsSentToACollector(t *testing.T) {
	s := newShell(t)
	recorded := filepath.Join(home, "..", "..", "proof", "evidence", "testdata")
	answer, status := "{}", http.StatusOK
	var got, path string
	collector := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		got, path = string(body), r.Header.Get("Content-Type")+" "+r.URL.Path
		w.WriteHeader(status)
		_, _ = io.WriteString(w, answer)
	}))
	defer collector.Close()
	send := []string{"evidence", "report", filepath.Join(recorded, "ruled.json"), "--trust", filepath.Join(recorded, "genesis.json"), "--otlp"}
	for _, at := range []string{"", "/", "/v1/traces"} {
		if s.ok(append(send, collector.URL+at)...); path != "application/json /v1/traces" || !strings.Contains(got, `"traceId":"4bf92f3577b34da6a3ce929d0e0e4736"`) {
			t.Errorf("%s: %s", path, got)
		}
	}
	s.ok(append(send, collector.URL+"/otel")...)
	if path != "application/json /otel/v1/traces" {
		t.Error(path)
	}
	if out := s.ok(append(send, strings.Replace(collector.URL, "://", "://ada:hunter2@", 1))...); strings.Contains(out, "hunter2") {
		t.Error(out)
	}
	answer = `{"partialSuccess":{"rejectedSpans":"2","errorMessage":"too old"}}`
	s.fails(cli.ExitRefused, otlp.CodeRefused, append(send, collector.URL)...)
	answer, status = "no", http.StatusBadRequest
	s.fails(cli.ExitRefused, otlp.CodeRefused, append(send, collector.URL)...)
}

func TestAFlippedByteAnywhereInAChainIsFound(t *testing.T) {
	s := newShell(t)
	text, root := chain(t)
	for i := 0; i < len(text); i += testmode.Size(13, 1) {
		forged := append([]byte(nil), text...)
		forged[i] ^= 1
		s.write("forged.json", string(forged))
		if code, out, _ := s.run("evidence", "verify", "forged.json", "--root", root); code == cli.ExitDone {
			t.Fatalf("byte %d: %s", i, out)
		}
	}
}
