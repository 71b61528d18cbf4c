package main

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/node/embedded"
)

const (
	falseRefusal = `{"error":{"message":"refused","data":{"code":"forbidden"}}}`
	falseSuccess = `{"result":{"seq":99,"stamp_ms":1,"finality":"attested","result":{}}}`
)

// lyingProxy returns the URL of a proxy that replaces the responses to some methods. It passes
// those requests on to the node only with forward.
func lyingProxy(t *testing.T, node string, forward bool, lies map[string]string) string {
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body := sure(io.ReadAll(r.Body))
		var call struct{ Method string }
		if err := json.Unmarshal(body, &call); err != nil {
			t.Error(err)
		}
		response, lying := lies[call.Method]
		if forward || !lying {
			request := sure(http.NewRequest(r.Method, node+r.URL.RequestURI(), bytes.NewReader(body)))
			request.Header.Set("Content-Type", "application/json")
			request.Header.Set("Authorization", r.Header.Get("Authorization"))
			res := sure(http.DefaultClient.Do(request))
			defer res.Body.Close()
			if truth := sure(io.ReadAll(res.Body)); !lying {
				response = string(truth)
			}
		}
		_, _ = io.WriteString(w, response) // the command reports a failure
	}))
	t.Cleanup(proxy.Close)
	return proxy.URL
}

// operatorOf starts a cluster, and returns a shell that acts as its operator and the nodes' URLs.
func operatorOf(t *testing.T, nodes int) (*shell, []string) {
	s := newShell(t)
	cluster := sure(embedded.Start(t.Context(), embedded.Config{Nodes: nodes, Dir: t.TempDir(), HTTP: "127.0.0.1:0"}))
	t.Cleanup(func() { _ = cluster.Close() }) // its data is discarded
	if err := cluster.WaitReady(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Setenv("DELIBERD_KEYS", cluster.KeysDir())
	t.Setenv("DELIBERD_AS", cluster.Operator().ID)
	t.Setenv("DELIBERD_NODE", cluster.URLs()[0])
	s.ok("agent", "new", "ada")
	s.ok("agent", "register", "ada")
	t.Setenv("DELIBERD_AS", "ada")
	return s, cluster.URLs()
}

func TestCommandsVerifyWhatANodeSaysOfAWrite(t *testing.T) {
	s, urls := operatorOf(t, 4)
	propose := func(id string, nodes ...string) []string {
		return []string{"agora", "propose", "--id", id, "--action", "{}", "--voters", "ada", "--quorum", "1", "--node", strings.Join(nodes, ",")}
	}
	expect := func(exit int, says string, args []string) string {
		t.Helper()
		code, _, errs := s.run(args...)
		if code != exit || !strings.Contains(errs, says) || says == "" && errs != "" {
			t.Fatalf("%v: exit %d, want %d with %q: %s", args, code, exit, says, errs)
		}
		return errs
	}
	refuses := lyingProxy(t, urls[0], true, map[string]string{"agora.propose": falseRefusal})
	hides := lyingProxy(t, urls[0], true, map[string]string{"agora.propose": falseRefusal, "node.proof": falseRefusal})
	drops := lyingProxy(t, urls[0], false, map[string]string{"agora.propose": falseSuccess})
	evades := lyingProxy(t, urls[0], false, map[string]string{"agora.propose": falseSuccess, "node.proof": falseRefusal})

	for id, nodes := range map[string][]string{"honest": urls, "refuses": {refuses}, "hides": {hides, urls[1]}, "drops": {drops, urls[1]}, "evades": {evades, urls[1]}} {
		expect(cli.ExitDone, "", propose(id, nodes...))
		s.ok("agora", "get", "ada/"+id)
	}
	expect(cli.ExitRefused, "(unproven)", propose("dropped", drops))
	expect(cli.ExitDone, "could not be verified", propose("evaded", evades))

	errs := expect(cli.ExitRefused, "(forbidden)", propose("hidden", hides))
	command := regexp.MustCompile("`deliberd (proof get \\w+)`").FindStringSubmatch(errs)
	if command == nil {
		t.Fatalf("no command settles the outcome: %s", errs)
	}
	s.ok(strings.Fields(command[1])...)
	for _, needed := range []string{"if the action is in the log", "when ada runs it", "`deliberd proof verify`", "runs later"} {
		if !strings.Contains(errs, needed) {
			t.Errorf("the advice lacks %q: %s", needed, errs)
		}
	}

	if errs := expect(cli.ExitRefused, "error: ", propose("honest", urls...)); strings.Contains(errs, "proof get") {
		t.Errorf("a proven refusal is in doubt: %s", errs)
	}
	s.ok("agent", "rotate", "ada", "--node", strings.Join(urls, ","))
}

func TestARefusalByTheOnlyVoterIsFinal(t *testing.T) {
	s, _ := operatorOf(t, 1)
	for _, args := range [][]string{{"call", "agora.vote", `{"typo":1}`}, {"agora", "vote", "ada/typo", "yes"}} {
		if code, _, errs := s.run(args...); code != cli.ExitRefused || strings.Contains(errs, "new action") {
			t.Errorf("%v: exit %d: %s", args, code, errs)
		}
	}
}
