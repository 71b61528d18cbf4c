package node

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/service/backup"
	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/nodetest"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/proof/evidence"
	"github.com/deliberd/deliberd/webhook"
)

func (s *solo) requestBackup(token string) (int, []byte) {
	s.Helper()
	req, err := http.NewRequestWithContext(s.Ctx, http.MethodGet, s.Node.URL()+backup.Path, nil)
	s.Must(err)
	req.Header.Set("Authorization", "Bearer "+token)
	res, err := http.DefaultClient.Do(req)
	s.Must(err)
	defer res.Body.Close()
	file, err := io.ReadAll(res.Body)
	s.Must(err)
	return res.StatusCode, file
}

func (s *solo) backup() ([]byte, *backup.Verified) {
	s.Helper()
	token, err := EnsureAdminToken(s.cfg.Dir, "")
	s.Must(err)
	status, file := s.requestBackup(token)
	if status != http.StatusOK {
		s.Fatalf("GET %s: %d %s", backup.Path, status, file)
	}
	v, err := backup.Verify(bytes.NewReader(file))
	s.Must(err)
	return file, v
}

// beside is a data directory with new keys and the settings of s.
func (s *solo) beside() (*solo, membership.Voter) {
	next := &solo{Solo: nodetest.Solo[*Node]{TB: s.TB, Ctx: s.Ctx}, cfg: s.cfg}
	next.cfg.Dir, next.cfg.Listen = s.TempDir(), []string{fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", freeport.Find(s))}
	s.Cleanup(next.stop)
	keys := s.must2(EnsureKeys(next.cfg.Dir, rand.Reader))
	return next, membership.Voter{Node: keys.ID(), Operator: "op", Addrs: next.cfg.Listen, PBFTKey: keys.PBFT.Public().X(), AttestKey: keys.Attest}
}

// successor is the signed genesis in which some voters continue a backup. change may be nil.
func (s *solo) successor(v *backup.Verified, change func(*membership.Genesis), voters ...membership.Voter) membership.Genesis {
	g := v.Successor()
	g.CreatedAt, g.Nonce = time.Now().UTC().Format("2006-01-02T15:04:05.000Z"), membership.Nonce(fsm.Version, []byte(rand.Text()))
	g.Operators, g.Voters = s.Genesis.Operators, voters
	if change != nil {
		change(&g)
	}
	s.Must(g.SignBy(s.Operator.Key()))
	return g
}

// restored starts a cluster of one voter from a backup, with the same principals.
func (y *fixture) restored(file []byte, v *backup.Verified) *fixture {
	y.Helper()
	next, voter := y.beside()
	next.Genesis = y.successor(v, nil, voter)
	y.Must(Restore(next.cfg, next.Genesis, bytes.NewReader(file)))
	next.start()
	next.Operator = client.IdentityOf(next.Genesis.Hash(), "op", y.Operator.Key())
	z := *y
	z.solo, next.Agents = next, map[string]*client.Identity{}
	for name, id := range y.Agents {
		z.Agents[name] = client.IdentityOf(next.Genesis.Hash(), name, id.Key())
	}
	return &z
}

func (s *solo) rootAt(size uint64) (root string) {
	s.Must(s.Node.parts.Store.View(func(tx machine.Tx) error {
		raw, err := fsm.RootAt(tx, size)
		root = fmt.Sprintf("%x", raw)
		return err
	}))
	return root
}

func (s *solo) checkLeaf(index uint64, g membership.Genesis) (*proof.Proof, *proof.Checked, error) {
	s.Helper()
	p, err := s.As(s.Operator).Prove(s.Ctx, api.Wanted{Leaf: &index})
	s.Must(err)
	p, err = proof.Parse(p.Encode())
	s.Must(err)
	trust, err := proof.NewTrust(g)
	s.Must(err)
	checked, err := trust.Check(p)
	return p, checked, err
}

func wantCode(t testing.TB, what string, err error, code string) {
	t.Helper()
	if r, ok := machine.IsRefusal(err); (!ok || r.Code != code) && client.CodeOf(err) != code {
		t.Errorf("%s: got %v, want %s", what, err, code)
	}
}

func TestABackupTakenUnderLoadRestoresElsewhereToTheSameRoot(t *testing.T) {
	t.Parallel()
	y := &fixture{solo: founded(t)}
	y.start()
	load, stop := context.WithCancel(y.Ctx)
	defer stop()
	var writers sync.WaitGroup
	var acknowledged atomic.Uint64
	for range 4 {
		c := y.As(y.Operator)
		writers.Go(func() {
			for load.Err() == nil {
				if a, err := c.Do(load, "agora.propose", object{"action": object{"n": 1}, "voters": []string{"op"}, "quorum": object{"type": "fraction", "value": "1/2"}}); err == nil {
					acknowledged.Store(a.Seq)
				}
			}
		})
	}
	y.Await(func() bool { return acknowledged.Load() > 10 })
	before := acknowledged.Load()
	file, v := y.backup()
	y.Await(func() bool { return acknowledged.Load() > v.Head.Seq })
	stop()
	writers.Wait()
	if v.Head.Seq < before && !v.Stale {
		t.Errorf("the backup ends at entry %d, but %d was acknowledged before it began", v.Head.Seq, before)
	}

	z := y.restored(file, v)
	if old, now := y.rootAt(v.Head.Size), z.rootAt(v.Head.Size); old != v.Head.Root || now != old {
		t.Errorf("roots at size %d: original %s, backup %s, restored %s", v.Head.Size, old, v.Head.Root, now)
	}
	_, err := z.As(y.Operator).Do(y.Ctx, "agora.propose", object{})
	wantCode(t, "an action for the old cluster", err, machine.CodeWrongCluster)

	p, checked, err := z.checkLeaf(v.Head.Size-1, z.Genesis)
	if err != nil || checked.Record.Genesis != y.Genesis.Hash() || !slices.Equal(checked.Restores, z.Genesis.Restores) {
		t.Errorf("the last leaf of the backup: %+v, %v", checked, err)
	}
	if checked, err := proof.CheckUnder(p.Leaf.Note, p); err != nil || len(checked.Restores) != 1 {
		t.Errorf("that leaf under a trusted checkpoint: %+v, %v", checked, err)
	}
	p.Genesis.Restores[0].Size++
	_, err = proof.CheckUnder(p.Leaf.Note, p)
	wantCode(t, "a proof with a changed genesis", err, "wrong_proof")
	if _, checked, err = z.checkLeaf(v.Head.Size, z.Genesis); err != nil || checked.Record.Genesis != z.Genesis.Hash() {
		t.Errorf("the first leaf after the backup: %+v, %v", checked, err)
	}
	_, _, err = z.checkLeaf(0, y.Genesis)
	wantCode(t, "a new proof against the old genesis", err, "wrong_cluster")
}

// certify waits until a frozen round has ended.
func (y *fixture) certify(round string) {
	y.Await(func() bool {
		var view deliberatic.View
		y.Must(y.As(y.Who("ada")).Query(y.Ctx, "deliberatic.get", object{"round": round}, &view))
		return view.Verdict != nil
	})
}

// contest runs a round on the conflict path to its end.
func (y *fixture) contest() string {
	rounds := *y
	rounds.setRounds()
	y.certify(rounds.stuck)
	return rounds.stuck
}

func (y *fixture) checkExport(round string) *evidence.Report {
	y.Helper()
	var text json.RawMessage
	y.Must(y.As(y.Who("ada")).Query(y.Ctx, "deliberatic.export", object{"round": round}, &text))
	report, err := evidence.Verify(text, y.Genesis)
	y.Must(err)
	if !slices.Equal(report.Restores, y.Genesis.Restores) {
		y.Errorf("the report shows restores %v, want %v", report.Restores, y.Genesis.Restores)
	}
	start := bytes.Index(text, []byte(`,"restored":`))
	_, other := nodetest.NewGenesis(y, y.Node.parts.Keys, y.cfg.Listen[0])
	for name, end := range map[string]string{"no origin": "", "another origin": `,"restored":{"origin":` + string(other.Encode()) + "}"} {
		_, err := evidence.Verify([]byte(string(text[:start])+end+"}}"), y.Genesis)
		if r, ok := machine.IsRefusal(err); !ok || r.Data["part"] != "what precedes the restore" {
			y.Errorf("an export with %s: got %v", name, err)
		}
	}
	return report
}

func TestOpenRoundsEndAndOldOnesAreProvenAfterTwoRestores(t *testing.T) {
	t.Parallel()
	y := newFixture(t)
	once := y.restored(y.backup())
	y.stop()
	once.certify(y.stuck)
	twice := once.restored(once.backup())
	once.stop()
	twice.Do("ben", "acp.respond", object{"proposal_id": y.pending, "response_type": "endorse", "confidence": 0.9})
	twice.checkExport(y.ended)
	if got := twice.checkExport(y.stuck).Certificate.Epoch; got != 2 {
		t.Errorf("the round that was frozen in the first backup was certified in epoch %d, want 2", got)
	}
	if got := twice.checkExport(twice.contest()).Certificate.Epoch; got != 3 {
		t.Errorf("a new round was certified in epoch %d, want 3", got)
	}
}

func TestARestoredClusterDropsOldNodesAndGrowsByInvitation(t *testing.T) {
	t.Parallel()
	y := &fixture{solo: founded(t)}
	y.start()
	for _, name := range []string{"ada", "ben", "cyd"} {
		y.Register(name)
		y.Do("op", "registry.grant", object{"principal": name, "pattern": "ops.*", "authority": 0.8, "trust": 0.9})
	}
	contested := y.contest()
	y.Invite(membership.RoleVoter, time.Hour)
	z := y.restored(y.backup())
	y.stop()
	if peers := z.Node.core.Members(); len(peers.Members) != 1 || len(peers.Removed) != 1 || len(peers.Invited) != 0 {
		t.Errorf("after the restore: members %v, removed %v, invited %v", peers.Members, peers.Removed, peers.Invited)
	}
	if got := z.checkExport(contested).Certificate.Epoch; got != 1 {
		t.Errorf("the old round was certified in epoch %d, want 1", got)
	}

	joiner, _ := z.beside()
	y.Must(Join(y.Ctx, joiner.cfg, z.Invite(membership.RoleVoter, time.Hour)))
	joiner.start()
	joiner.Operator = z.Operator
	joiner.Await(func() bool { a := joiner.Node.parts.Finality.Attested(); return a != nil && a.View.Epoch == 3 })
	if p, _, err := joiner.checkLeaf(1, z.Genesis); err != nil || len(p.Links) != 1 {
		t.Errorf("an old leaf from the joined node: %d links, %v", len(p.Links), err)
	}
	if _, v := joiner.backup(); v.Epoch != 3 || v.Signers != 2 {
		t.Errorf("the joined node's backup is of epoch %d with %d signers, want 3 and 2", v.Epoch, v.Signers)
	}
}

func TestARestoredClusterDoesNotRepeatRecordedWebhookDeliveries(t *testing.T) {
	t.Parallel()
	h := &heard{told: map[string]string{}}
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	y := &fixture{solo: founded(t)}
	y.cfg.WebhookNetworks = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	y.start()
	y.Do("op", string(webhook.KindAdd), webhook.Add{URL: server.URL + "/op", Types: []string{"agora.proposed", machine.RestoredEvent}})
	y.Do("op", "agora.propose", object{"action": object{}, "voters": []string{"op"}, "quorum": object{"type": "fraction", "value": "1/2"}})
	y.Await(func() (recorded bool) {
		y.Must(y.Node.webhooks.eachWebhook(func(w webhook.Webhook) error {
			recorded = strings.Contains(h.by("op"), fmt.Sprintf(`"index":%d`, w.Last))
			return nil
		}))
		return recorded
	})
	file, v := y.backup()
	y.stop()
	before := h.by("op")
	z := y.restored(file, v)
	z.Await(func() bool { return strings.Contains(h.by("op"), machine.RestoredEvent) })
	if after := strings.TrimPrefix(h.by("op"), before); strings.Contains(after, "agora.proposed") {
		t.Errorf("the restored cluster delivered an event again: %s", after)
	}
}

func TestTwoFoundersRestoreOneStateAndASurvivorServesAStaleBackup(t *testing.T) {
	t.Parallel()
	s := founded(t)
	s.start()
	file, v := s.backup()
	a, first := s.beside()
	b, second := s.beside()
	g := s.successor(v, nil, first, second)
	for _, founder := range []*solo{a, b} {
		var err error
		s.Must(Restore(founder.cfg, g, bytes.NewReader(file)))
		founder.Node, err = Start(s.Ctx, founder.cfg)
		s.Must(err)
	}
	s.Await(func() bool {
		return a.Node.parts.Finality.Size() > v.Head.Size && b.Node.parts.Finality.Size() > v.Head.Size
	})
	s.Await(func() bool { // both have named their next keys, so nothing more is ordered
		members := a.Node.core.Members().Members
		size := a.head().Size
		return members[0].Speaks > 0 && members[1].Speaks > 0 && a.Node.parts.Finality.Size() == size
	})
	attested := a.Node.parts.Finality.Size()
	b.stop()
	if _, last := a.backup(); !last.Stale || last.Head.Size < attested || v.Stale {
		t.Errorf("stale: %v with a quorum, %v without; size %d, want at least %d", v.Stale, last.Stale, last.Head.Size, attested)
	}
}

func TestRestoreRefusesAGenesisThatDoesNotFitAndLeavesNoState(t *testing.T) {
	t.Parallel()
	s := founded(t)
	s.start()
	y := &fixture{solo: s}
	y.Register("ada")
	if status, _ := s.requestBackup("guess"); status != http.StatusUnauthorized {
		t.Errorf("a backup without the admin token: HTTP %d, want 401", status)
	}
	file, v := s.backup()
	next, voter := s.beside()
	_, second := s.beside()
	other := fmt.Sprintf("%064d", 7)
	for name, c := range map[string]struct {
		change func(*membership.Genesis)
		code   string
	}{
		"another state":    {func(g *membership.Genesis) { g.Restores[0].State = other }, membership.CodeWrongGenesis},
		"another root":     {func(g *membership.Genesis) { g.Restores[0].Root = other }, membership.CodeWrongGenesis},
		"another cluster":  {func(g *membership.Genesis) { g.Restores[0].Cluster = other }, membership.CodeWrongGenesis},
		"another epoch":    {func(g *membership.Genesis) { g.Restores[0].Epoch++ }, membership.CodeWrongGenesis},
		"other parameters": {func(g *membership.Genesis) { g.Params.DumpEvery++ }, membership.CodeWrongGenesis},
		"no restore":       {func(g *membership.Genesis) { g.Restores = nil }, membership.CodeWrongGenesis},
		"epoch zero":       {func(g *membership.Genesis) { g.Restores[0].Epoch = 0 }, membership.CodeBadGenesis},
		"not its own key":  {func(g *membership.Genesis) { g.Voters[0].PBFTKey = second.PBFTKey }, membership.CodeWrongGenesis},
		"an old node key": {func(g *membership.Genesis) {
			g.Voters = append(g.Voters, second)
			g.Voters[1].PBFTKey = s.Genesis.Voters[0].PBFTKey
		}, membership.CodeKeyInUse},
		"a stranger": {func(g *membership.Genesis) {
			g.Operators, g.Voters[0].Operator = []membership.Operator{{ID: "mallory", JWK: s.Operator.PublicJWK()}}, "mallory"
		}, machine.CodeNotAuthorized},
	} {
		wantCode(t, name, Restore(next.cfg, s.successor(v, c.change, voter), bytes.NewReader(file)), c.code)
		if left, _ := os.ReadDir(next.cfg.Dir); len(left) != 2 {
			t.Errorf("%s: the directory holds %v, want only the keys", name, left)
		}
	}
	forger := *s
	forger.Operator, forger.Genesis.Operators = y.Who("ada"), []membership.Operator{{ID: "ada", JWK: y.Who("ada").PublicJWK()}}
	byAgent := forger.successor(v, func(g *membership.Genesis) { g.Voters[0].Operator = "ada" }, voter)
	wantCode(t, "an agent", Restore(next.cfg, byAgent, bytes.NewReader(file)), machine.CodeNotAuthorized)
	forger.Operator, forger.Genesis = nodetest.NewGenesis(t, s.Node.parts.Keys, s.cfg.Listen[0])
	wantCode(t, "an operator's name with another key", Restore(next.cfg, forger.successor(v, nil, voter), bytes.NewReader(file)), machine.CodeNotAuthorized)

	g := s.successor(v, nil, voter)
	wantCode(t, "Found", Found(next.cfg.Dir, g), membership.CodeWrongGenesis)
	s.Must(Restore(next.cfg, g, bytes.NewReader(file)))
	wantCode(t, "a second restore", Restore(next.cfg, g, bytes.NewReader(file)), CodeFounded)
}
