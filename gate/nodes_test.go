package gate_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/gate/transport"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// tamper sees each of the gate's requests to a node, and returns how to change the answer, or nil.
type tamper func(req *http.Request, body string) func(answer string) string

func (f tamper) option() client.Option { return client.WithHTTP(&http.Client{Transport: f}) }

func (f tamper) RoundTrip(req *http.Request) (*http.Response, error) {
	var body []byte
	if req.GetBody != nil {
		body = must(io.ReadAll(must(req.GetBody())))
	}
	change := f(req, string(body))
	res, err := http.DefaultTransport.RoundTrip(req)
	if err != nil || change == nil {
		return res, err
	}
	defer res.Body.Close()
	var answer bytes.Buffer
	if req.Method == http.MethodPost { // a stream has no end
		answer.ReadFrom(res.Body)
	}
	res.Body = io.NopCloser(strings.NewReader(change(answer.String())))
	return res, nil
}

func TestANodeThatOnlyClaimsARecoveryEndsNoWait(t *testing.T) {
	c := newCluster(t, 1)
	var lied atomic.Bool
	once := tamper(func(_ *http.Request, body string) func(string) string {
		if !strings.Contains(body, `"node.proof"`) || !strings.Contains(body, `"leaf"`) || lied.Swap(true) {
			return nil
		}
		return func(string) string {
			return `{"jsonrpc":"2.0","id":1,"error":{"code":-32000,"message":"so it says","data":{"code":"recovery_not_accepted"}}}`
		}
	})
	round, ended := c.gate(t, twoOfThree, once.option()).connect(nil).propose(t.Context(), tool("write", `{}`))
	c.vote(t, round, "ada:yes ben:yes")
	if (<-ended).want(t, ""); !lied.Load() {
		t.Error("the gate has asked for no proof")
	}
}

func TestALyingNodeGetsNoRejectedCallMade(t *testing.T) {
	c := newCluster(t, 1)
	l := c.gate(t, twoOfThree).connect(nil)
	round, ended := l.propose(t.Context(), tool("write", `{}`))
	c.vote(t, round, "ada:yes ben:yes")
	earlier := (<-ended).want(t, "").decision.Proof
	earlierProof := func(string) string { return `{"result":` + string(earlier.Encode()) + `}` }

	for name, lie := range map[string]struct {
		at     string
		change func(string) string
	}{
		"a doctored proof":     {`{"leaf"`, strings.NewReplacer(`"rejected"`, `"approved"`, `"yesWeight":0`, `"yesWeight":3`).Replace},
		"another proof":        {`{"leaf"`, earlierProof},
		"another round's leaf": {"since_ms", earlierProof},
		"another round's approval": {"subject=", func(string) string {
			return fmt.Sprintf("data: %s\n\n", earlier.Leaf.Text)
		}},
		"an unproven proposal": {"agora.propose", strings.NewReplacer(`"proof"`, `"none"`).Replace},
	} {
		var asked atomic.Int64
		l := c.gate(t, twoOfThree, tamper(func(req *http.Request, body string) func(string) string {
			if strings.Contains(req.URL.RawQuery+body, lie.at) && asked.Add(1) == 1 {
				return lie.change
			}
			if lie.at == "subject=" && strings.Contains(body, "since_ms") { // as a node that cannot search
				return func(string) string { return `{"error":{"code":-32602,"message":"no","data":{"code":"malformed"}}}` }
			}
			return nil
		}).option()).connect(nil)
		round, ended := l.propose(t.Context(), tool("write", `{}`))
		c.vote(t, round, "ada:no ben:no")
		if o := <-ended; o.code != gate.CodeNotApproved || asked.Load() < 2 {
			t.Errorf("%s, asked for %d times: %s", name, asked.Load(), o.text)
		}
		l.wantCalls(0)
	}
}

// killer stops the node that the gate asks for a decision's proof, once: between the
// decision and the call.
func killer(c *cluster) (client.Option, *atomic.Int64) {
	urls, killed, once := c.URLs(), new(atomic.Int64), new(sync.Once)
	return tamper(func(req *http.Request, body string) func(string) string {
		for i, url := range urls {
			if url == "http://"+req.URL.Host && strings.Contains(body, "node.proof") {
				once.Do(func() { c.Kill(i); killed.Add(1) })
			}
		}
		return nil
	}).option(), killed
}

// eachDecision runs a test for an approval and for a rejection, each with a node that dies.
func eachDecision(t *testing.T, start func(*testing.T, *client.Client) (l *lab, name, arguments string, made func() int)) {
	t.Parallel()
	for calls, votes := range []string{"ben:no cyd:no", "ben:no cyd:yes"} {
		t.Run(votes, func(t *testing.T) {
			c := newCluster(t, 4)
			option, killed := killer(c)
			l, name, arguments, made := start(t, c.as("eve", option, client.Proven()))
			round, ended := l.connect(nil).propose(t.Context(), tool(name, arguments))
			if c.vote(t, round, "ada:yes"); made() != 0 {
				t.Fatal("the call has not waited")
			}
			c.vote(t, round, votes)
			(<-ended).want(t, []string{gate.CodeNotApproved, ""}[calls])
			if err := l.stop(); err != nil || made() != calls || killed.Load() != 1 {
				t.Errorf("%d calls, %d nodes killed: %v", made(), killed.Load(), err)
			}
		})
	}
}

func TestANodeThatDiesBetweenDecisionAndCallChangesNothing(t *testing.T) {
	eachDecision(t, func(t *testing.T, c *client.Client) (*lab, string, string, func() int) {
		l := newLab(t, gate.Config{Policy: guarding(twoOfThree), Client: c})
		return l, "write", `{}`, func() int { return len(l.called()) }
	})
}

// .ci/extended installs the server and sets NPM_PREFIX.
func TestTheGateGuardsTheJavaScriptFilesystemServer(t *testing.T) {
	testmode.E2E(t)
	prefix := os.Getenv("NPM_PREFIX")
	if prefix == "" {
		t.Skip("NPM_PREFIX names no folder with @modelcontextprotocol/server-filesystem in it")
	}
	eachDecision(t, func(t *testing.T, c *client.Client) (*lab, string, string, func() int) {
		dir := t.TempDir()
		file := filepath.Join(dir, "count")
		os.WriteFile(file, []byte("count:"), 0o600)
		p := must(policy.Parse(fmt.Appendf(nil, `{server: files, otherwise: deny, rules: [{tools: [write_file, edit_file], when: 'args.path.within(%q)', %s}]}`, dir, twoOfThree)))
		server := must(transport.Command(exec.Command(filepath.Join(prefix, "node_modules/.bin/mcp-server-filesystem"), dir)))
		edit := fmt.Sprintf(`{"path":%q,"edits":[{"oldText":"count:","newText":"count:+"}]}`, file) // each call leaves a mark
		return serve(t, gate.Config{Policy: p, Client: c}, server), "edit_file", edit, func() int { return bytes.Count(must(os.ReadFile(file)), []byte("+")) }
	})
}
