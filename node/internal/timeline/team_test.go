package timeline_test

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/registry"
)

type object = map[string]any

// team is a node with the operator "op", and the clients of its principals by name.
type team struct {
	testing.TB
	cluster *embedded.Cluster
	dir     string
	clients map[string]*client.Client
}

func newTeam(t testing.TB) *team {
	dir := t.TempDir()
	c := testcluster.Start(t, embedded.Config{Dir: dir})
	m := &team{TB: t, cluster: c, dir: dir, clients: map[string]*client.Client{}}
	m.connect("op", c.Operator())
	return m
}

func (m *team) must(err error) {
	m.Helper()
	if err != nil {
		m.Fatal(err)
	}
}

func (m *team) connect(name string, me *client.Identity) {
	c, err := m.cluster.Client(me)
	m.must(err)
	m.clients[name] = c
}

func (m *team) newKey() sign.Key {
	key, err := sign.NewKey(rand.Reader)
	m.must(err)
	return key
}

func (m *team) do(who, kind string, body any) client.Answer {
	m.Helper()
	answer, err := m.clients[who].Do(m.Context(), kind, body)
	m.must(err)
	return answer
}

func (m *team) register(id string, kind machine.PrincipalKind, owner string) {
	op, key := m.cluster.Operator(), m.newKey()
	body, err := registry.NewRegister(op.Cluster, op.ID, id, kind, "", key)
	m.must(err)
	body.Owner = owner
	m.do("op", "registry.register", body)
	m.connect(id, client.IdentityOf(op.Cluster, id, key))
}

// join registers people, each with the agent NAME-laptop.
func (m *team) join(people ...string) {
	for _, person := range people {
		m.register(person, machine.Human, "")
		m.register(person+"-laptop", machine.Agent, person)
	}
}

// device enrols a browser of a person, and names its client.
func (m *team) device(name, person string, lead bool) {
	cluster := m.cluster.Operator().Cluster
	held := func(key sign.Key) registry.HeldKey {
		h, err := registry.NewHeldKey(cluster, person, key)
		m.must(err)
		return h
	}
	link, key := m.newKey(), m.newKey()
	m.do("op", "registry.invite", registry.Invite{ID: person, HeldKey: held(link), LifeMS: 600_000, People: lead})
	m.connect(name, client.IdentityOf(cluster, person, link))
	m.do(name, "registry.enrol", registry.Enrol{HeldKey: held(key), Name: name})
	m.connect(name, client.IdentityOf(cluster, person, key))
}

func row(program, project, result string) activity.Row {
	return activity.Row{
		TimeMS: time.Now().UnixMilli(), Call: ulid.Make().String(), Run: "run-" + project, Project: project,
		Agent: "claude-code", Server: "coding-agents", Tool: "shell", Program: program, Rule: "commands", Result: result,
	}
}

// laptop sends the batches of one audit file.
type laptop struct {
	client *client.Client
	next   activity.Batch
}

func (m *team) laptop(agent string) *laptop {
	policy := activity.Policy{Domain: "team.agents", Version: 2, SHA256: strings.Repeat("a", 64)}
	return &laptop{m.clients[agent], activity.Batch{Source: ulid.Make().String(), First: 1, Policy: policy}}
}

func (l *laptop) send(t testing.TB, rows ...activity.Row) error {
	l.next.Rows = rows
	receipt, _, err := client.Do(t.Context(), l.client, activity.KindLog, l.next)
	if err == nil {
		l.next.First, l.next.Previous = receipt.Next, receipt.Previous
	}
	return err
}

func (m *team) page(who string, p activity.Params) activity.Page {
	m.Helper()
	page, err := client.Query(m.Context(), m.clients[who], activity.QueryActivity, p)
	m.must(err)
	return page
}

// all follows the cursors to the end, and counts the pages.
func (m *team) all(who string, p activity.Params) (all activity.Page, pages int) {
	m.Helper()
	for more := true; more; pages++ {
		page := m.page(who, p)
		all.Items, all.Proofs = append(all.Items, page.Items...), append(all.Proofs, page.Proofs...)
		p.Cursor, more = page.Next, page.Next != ""
	}
	return all, pages
}

// want compares the items, newest first, as "KIND ACTOR RESULT BY: TITLE".
func (m *team) want(who string, f activity.Filter, want ...string) {
	m.Helper()
	var got []string
	all, _ := m.all(who, activity.Params{Filter: f})
	for _, it := range all.Items {
		got = append(got, fmt.Sprintf("%s %s %s %v: %s", it.Kind, it.Actor, it.Result, it.By, it.Title))
	}
	if got, want := strings.Join(got, "\n"), strings.Join(want, "\n"); got != want {
		m.Errorf("with %+v, %s reads\n%s\nwant\n%s", f, who, got, want)
	}
}

// proven verifies the proofs from the genesis, and lists the items of their events.
func (m *team) proven(proofs []activity.Proven) (items []activity.Item) {
	m.Helper()
	text, err := os.ReadFile(filepath.Join(m.dir, "node1", "genesis.json"))
	m.must(err)
	var genesis membership.Genesis
	m.must(json.Unmarshal(text, &genesis))
	trust, err := proof.NewTrust(genesis)
	m.must(err)
	for _, one := range proofs {
		p, err := proof.Parse(one.Proof)
		m.must(err)
		_, err = trust.Check(p)
		m.must(err)
		var e activity.Event
		m.must(json.Unmarshal(p.Leaf.Text, &e))
		items = append(items, activity.Items(e)...)
	}
	return items
}
