package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"log"
	"os"
	"path/filepath"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// recorded is the entries of a stopped cluster, and the last head that it reported.
type recorded struct {
	entries [][]byte
	head    releases.Head
}

// makeActions records the kinds of action that the other archives lack. Each log has a
// cluster of its own, of which nothing else is kept.
func (r release) makeActions(ctx context.Context, dir string) {
	r.writeLog(ctx, dir, "decisions", (*cluster).recordDecisions)
	r.writeLog(ctx, dir, "erasure", (*cluster).recordErasure)
	r.writeLog(ctx, dir, "coalitions", (*cluster).recordCoalitions)
	r.writeLog(ctx, dir, "membership", (*cluster).recordMembership)
	r.writeLog(ctx, dir, "merit", (*cluster).recordMerit)
	r.writeLog(ctx, dir, "replacement", (*cluster).recordReplacement)
	r.writeLog(ctx, dir, "clock", (*cluster).recordClock)
}

func (r release) writeLog(ctx context.Context, dir, name string, script func(*cluster) recorded) {
	log.Printf("recording %s", name)
	c := r.newCluster(ctx, mkdir(dir+"-clusters", name))
	defer c.close()
	result := script(c)
	check(os.WriteFile(filepath.Join(dir, name+releases.LogExtension), c.recording(result.entries), 0o600))
	check(os.WriteFile(filepath.Join(dir, name+releases.HeadExtension), must(json.Marshal(result.head)), 0o600))
}

// finish stops the cluster, and adds the first node's later entries to those read before.
func (c *cluster) finish(before ...[]byte) recorded {
	head := c.agree(c.nodes...).Head
	c.stop()
	return recorded{append(before, readEntries(c.path(c.nodes[0].Data()), uint64(len(before))+1)...), head}
}

// refuse submits an action that must be refused with a code. The log keeps the refusal.
func (c *cluster) refuse(code, who, kind string, body object) {
	if _, err := c.Try(c.Ctx, who, kind, body); client.CodeOf(err) != code {
		fatalf("%s %v by %s: got %v, want the refusal %s", kind, body, who, err, code)
	}
}

// identify writes an identity file with a node's own key, and returns its name. The script
// uses it for actions that a node sends only with a language model, or in a later build.
func (c *cluster) identify(p *process) string {
	keys := must(os.ReadFile(c.path(p.Data(), "node.key.json")))
	key := must(sign.ParseKey([]byte(session.Field(keys, "identity"))))
	check(client.IdentityOf(c.Cluster, p.record.ID, key).Create(c.path("keys", p.Home+".json")))
	return p.Home
}

// publicKey returns the x of a new key whose private half is not needed.
func publicKey() string { return must(sign.NewKey(rand.Reader)).Public().JWK().X }
