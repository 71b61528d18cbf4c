package gate_test

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/internal/service/backup"
	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
)

func (c *cluster) backup(t *testing.T) []byte {
	request := must(http.NewRequestWithContext(t.Context(), http.MethodGet, c.URLs()[0]+backup.Path, nil))
	request.Header.Set("Authorization", "Bearer "+must(c.AdminToken()))
	response := must(http.DefaultClient.Do(request))
	defer response.Body.Close()
	return must(io.ReadAll(response.Body))
}

// restored starts one node from a backup. The members have accepted its genesis.
func (c *cluster) restored(t *testing.T, file []byte) *cluster {
	t.Helper()
	listen := []string{fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", freeport.Find(t))}
	cfg := node.Config{Dir: t.TempDir(), Listen: listen, HTTP: "127.0.0.1:0"}
	keys, saved := must(node.EnsureKeys(cfg.Dir, rand.Reader)), must(backup.Verify(bytes.NewReader(file)))
	g := saved.Successor()
	g.CreatedAt = time.Now().UTC().Format("2006-01-02T15:04:05.000Z")
	g.Nonce, g.Operators = membership.Nonce(fsm.Version, []byte(rand.Text())), saved.Genesis.Operators
	g.Voters = []membership.Voter{
		{Node: keys.ID(), Operator: c.Operator().ID, Addrs: listen, PBFTKey: keys.PBFT.Public().X(), AttestKey: keys.Attest},
	}
	if err := g.SignBy(c.Operator().Key()); err != nil {
		t.Fatal(err)
	}
	if err := node.Restore(cfg, g, bytes.NewReader(file)); err != nil {
		t.Fatal(err)
	}
	n := must(node.Start(t.Context(), cfg))
	t.Cleanup(func() { _ = n.Close() })
	next := &cluster{members: map[string]*client.Identity{}, urls: []string{n.URL()}}
	for name, id := range c.members {
		next.members[name] = client.IdentityOf(g.Hash(), name, id.Key())
	}
	return next
}

func TestNoApprovalRunsACallAgainAfterARestore(t *testing.T) {
	for name, tc := range map[string]struct {
		rule, approver string
		approve        func(t *testing.T, c *cluster, subject string)
	}{
		"agora": {adaDecides, "ada", func(t *testing.T, c *cluster, subject string) { c.vote(t, subject, "ada:yes") }},
		"acp": {kimDecides, "kim", func(t *testing.T, c *cluster, subject string) {
			do(t, c, "kim", acp.KindResolve, acp.ResolveBody{ProposalID: subject, Outcome: acp.Approved})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			const unused, undecided = `{"path":"/unused"}`, `{"path":"/undecided"}`
			old := newCluster(t, 1)
			before := old.gate(t, tc.rule).connect(nil)
			away := before.attempt(unused)
			away.giveUp()
			tc.approve(t, old, away.subject)
			open := before.attempt(undecided)
			file := old.backup(t)
			before.call(t.Context(), tool("write", unused)).want(t, "")
			tc.approve(t, old, open.subject)
			(<-open.ended).want(t, "")

			c := old.restored(t, file)
			after := before.beside(c, "eve", tc.rule)
			for arguments, voided := range map[string]string{unused: away.subject, undecided: open.subject} {
				calls := len(after.called())
				after.call(t.Context(), tool("write", arguments)).want(t, gate.CodeVoided, voided, "outcome is unknown")
				again := after.attempt(arguments)
				asks := c.inbox(t, tc.approver)
				warns := func(a client.Ask) bool { return a.Subject == again.subject && a.Call.Repeats == voided }
				if !slices.ContainsFunc(asks, warns) || c.asks(t, tc.approver, voided) {
					t.Errorf("the inbox has %+v", asks)
				}
				after.wantCalls(calls)
				tc.approve(t, c, again.subject)
				(<-again.ended).want(t, "")
			}
		})
	}
}
