package integration

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/backup"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/node/embedded"
)

// viewer calls one node with a token.
type viewer struct {
	*room
	url, token string
}

// viewer redeems an invitation without a card.
func (r *room) viewer(name string) viewer {
	r.Helper()
	return viewer{r, r.cluster.URLs()[0], r.redeem(obj{"invitation": r.invitation(name).Code}).is("participant", name).get("token")}
}

func (v viewer) at(url string) viewer { v.url = url; return v }

func (v viewer) mcp() *agent {
	over := v.overHTTP(v.token)
	over.Endpoint = v.url + "/mcp"
	return v.connect(over, stateless)
}

// request repeats a call while the cluster is without a leader.
func (v viewer) request(method, path, body string, headers ...string) *http.Response {
	v.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		req, err := http.NewRequestWithContext(v.Context(), method, v.url+path, strings.NewReader(body))
		check(v.T, err)
		headers = append([]string{"Authorization", "Bearer " + v.token, "Content-Type", "application/json"}, headers...)
		for i := 0; i < len(headers); i += 2 {
			req.Header.Set(headers[i], headers[i+1])
		}
		res, err := http.DefaultClient.Do(req)
		check(v.T, err)
		if res.StatusCode != http.StatusServiceUnavailable || time.Now().After(deadline) {
			return res
		}
		res.Body.Close()
	}
}

// gets expects a status. A body that is no string is sent as JSON.
func (v viewer) gets(status int, route string, body any, headers ...string) result {
	v.Helper()
	text, ok := body.(string)
	if !ok && body != nil {
		raw, _ := json.Marshal(body)
		text = string(raw)
	}
	method, path, _ := strings.Cut(route, " ")
	res := v.request(method, path, text, headers...)
	defer res.Body.Close()
	answer, err := io.ReadAll(res.Body)
	check(v.T, err)
	if res.StatusCode != status {
		v.Fatalf("%s %.200s: status %d, want %d: %s", route, text, res.StatusCode, status, answer)
	}
	return parse(v.T, string(answer))
}

const (
	postOffer  = "POST /v1/agent/offer"
	postAnswer = "POST /v1/agent/answers"
	postVault  = "POST /v1/agent/vault"
	getVault   = "GET /v1/agent/vault"
)

func (v viewer) snapshot() result {
	v.Helper()
	res := v.request("GET", "/v1/feed", "")
	defer res.Body.Close()
	lines := bufio.NewScanner(res.Body)
	for lines.Buffer(nil, 1<<20); lines.Scan(); {
		if text, ok := strings.CutPrefix(lines.Text(), "data: "); ok && strings.Contains(text, "STATE_SNAPSHOT") {
			return parse(v.T, text)
		}
	}
	v.Fatalf("the feed has status %d and no snapshot", res.StatusCode)
	return result{}
}

func consent(kind, id string, revision int, who string) obj {
	return obj{"interrupt_id": fmt.Sprintf("%s:%s:%d:%s", kind, id, revision, who), "consent": true}
}

// seated has joined and accepted the charter.
func (r *room) seated(name string) viewer {
	r.Helper()
	v := r.viewer(name)
	v.mcp().does("join_coalition", obj{"invite": r.id})
	v.gets(200, postAnswer, consent("charter", r.id, 1, name)).is("status", "accepted")
	return v
}

func awaitKeys(t *testing.T, dir string, want int) []string {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		files, _ := filepath.Glob(filepath.Join(dir, "*", "seat-keys", "*[^w]")) // not one that is being written
		if len(files) == want {
			return files
		}
		if time.Now().After(deadline) {
			t.Fatalf("the nodes have the seat keys %v, want %d", files, want)
		}
	}
}

func TestAJourneyFinishesWithoutTheNodeThatAdmittedItsMembers(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c := testcluster.Start(t, embedded.Config{Nodes: 4, Dir: dir})
	r, urls := openAt(t, c, "ada", "bob"), c.URLs()
	ada, bob := r.seated("ada"), r.viewer("bob")
	const canary = "C-7Q2X-only-in-the-vault"
	ada.gets(200, postVault, obj{"values": obj{"canary": canary}})
	keyFiles := awaitKeys(t, dir, 4) // one key, at each node
	check(t, c.Kill(0))

	ada, bob = ada.at(urls[1]), bob.at(urls[2])
	for _, url := range urls[1:] {
		ada.at(url).gets(200, getVault, nil).is("keys", "[canary]")
	}
	var writers sync.WaitGroup
	for i, url := range urls[1:] {
		writers.Go(func() {
			ada.at(url).request("POST", "/v1/agent/vault", fmt.Sprintf(`{"values":{"k%d":1}}`, i)).Body.Close()
		})
	}
	writers.Wait()
	ada.gets(200, getVault, nil).is("keys", "[canary k0 k1 k2]")
	ada.mcp().joins("ada") // again
	bob.mcp().joins("bob").accepts()
	task := r.need("Tents")
	ada.gets(200, postOffer, obj{"need_id": task})
	plan := r.propose(task, "ada")[0]
	ada.at(urls[2]).follows("/v1/agent").until("plan:" + plan + ":1:ada")
	ada.at(urls[3]).gets(200, postAnswer, consent("plan", plan, 1, "ada"))
	bob.mcp().does("decide", about("plan", plan, 1))
	commitment := ada.at(urls[2]).mcp().does("commit", obj{"task_id": task, "status": "pending"}).get("commitment_id")
	ada.gets(200, postAnswer, consent("commitment", commitment, 1, "ada"))
	ada.at(urls[3]).mcp().does("report_done", obj{"task_id": task})
	bob.snapshot().has("coalition.done", `"vault":"hosted"`).lacks(canary)

	key, err := os.ReadFile(keyFiles[0])
	check(t, err)
	secrets := [][]byte{key, []byte(base64.StdEncoding.EncodeToString(key)), []byte(canary), []byte(ada.token)}
	admin, err := c.AdminToken()
	check(t, err)
	res := viewer{r, urls[1], admin}.request("GET", backup.Path, "")
	copied, err := io.ReadAll(res.Body)
	if res.Body.Close(); err != nil || !bytes.Contains(copied, []byte("secrets/"+r.id)) {
		t.Errorf("the backup has %d bytes and no seat: %v", len(copied), err)
	}
	holdsNone(t, "the backup", copied, secrets)

	r.says(coalition.TypeDissolve, obj{"reason": "completed"})
	awaitKeys(t, dir, 1) // the absent node's
	ada.gets(200, getVault, nil).is("keys", "[]")
	ada.gets(409, postVault, obj{"values": obj{"late": 1}}).is("error", "stage_mismatch")
	ada.gets(409, postOffer, obj{"need_id": task}).is("error", "stage_mismatch")
	bob.snapshot().has("coalition.dissolve")
	ended := bob.mcp()
	ended.does("my_view", nil).is("ended", "completed")
	ended.does("leave_coalition", nil)
	ended.does("list_coalitions", nil).is("coalitions", "[]")
	check(t, c.Revive(t.Context(), 0))
	awaitKeys(t, dir, 0)

	check(t, c.Close())
	check(t, filepath.WalkDir(filepath.Dir(filepath.Dir(keyFiles[0])), func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || d.Name() == "reserve" {
			return err
		}
		data, err := os.ReadFile(path)
		holdsNone(t, path, data, secrets)
		return err
	}))
}

func holdsNone(t *testing.T, where string, data []byte, secrets [][]byte) {
	t.Helper()
	for i, secret := range secrets {
		if bytes.Contains(data, secret) {
			t.Errorf("%s holds secret %d", where, i)
		}
	}
}

func TestAnOfferByHTTPTakesItsDefaultsFromTheNeed(t *testing.T) {
	r := open(t, "ada")
	ada := r.seated("ada")
	need := r.says(coalition.TypeNeed, needOf("Tents"))
	task, until := need.get("need_id"), hours(5)
	for _, c := range []struct {
		body obj
		want string
	}{
		{obj{}, `"capacity":1,"cost":{"effort":"low","minutes":0,"money":0},"offer_id":"%s","target":{"id":"` + task + `","kind":"need"},"valid_until":"` + need.get("window.end")},
		{obj{"cost": obj{"minutes": 30}, "window": obj{"start": hours(1), "end": until}}, `"minutes":30,"money":0},"offer_id":"%s","target":{"id":"` + task + `","kind":"need"},"valid_until":"` + until},
	} {
		sent := ada.gets(200, postOffer, with(c.body, "need_id", task))
		ada.snapshot().has(fmt.Sprintf(c.want, sent.get("offer_id")), `"seq":`+sent.get("seq")+`,"type":"coalition.offer"`)
	}
	ada.gets(409, postOffer, obj{"need_id": r.id}).is("error", "not_authorized")
	for _, bad := range []any{"{", obj{}, obj{"need_id": task, "participant": "bob"}, obj{"need_id": task, "cost": obj{"minutes": -1}}, obj{"need_id": task, "ext": obj{"a": 1}}} {
		ada.gets(422, postOffer, bad).is("error", "schema_invalid")
	}
	ada.gets(415, postOffer, "{}", "Content-Type", "text/plain")
	ada.gets(403, postOffer, obj{"need_id": task}, "Origin", "https://elsewhere.example")
}

func TestAnAnswerByHTTPIsSignedOnlyForAnOpenRequestOfTheViewer(t *testing.T) {
	r := open(t, "ada")
	ada := r.seated("ada")
	r.revise("No dogs")
	task := r.need("Tents")
	tension := r.says(coalition.TypeTension, obj{"task_ids": []string{task}, "options": []obj{{"option_id": "a", "summary": "North"}, {"option_id": "b", "summary": "South"}},
		"tradeoffs": []string{}, "deciders": []string{"ada"}, "decision_deadline": hours(1)}).get("tension_id")
	for _, c := range []struct {
		status int
		code   string
		body   obj
	}{
		{403, "not_your_request", consent("charter", r.id, 2, "bob")},
		{404, "unknown_request", consent("plan", task, 1, "ada")},
		{404, "unknown_request", consent("charter", r.id, 0, "ada")},
		{409, "stale_subject", consent("charter", r.id, 1, "ada")},
		{422, "bad_choice", with(consent("charter", r.id, 2, "ada"), "choice", "a")},
		{422, "schema_invalid", obj{"interrupt_id": "charter:" + r.id + ":2:ada"}},
		{422, "choice_required", consent("tension_option", tension, 1, "ada")},
		{422, "bad_choice", with(consent("tension_option", tension, 1, "ada"), "choice", "c")},
		{200, "", with(consent("tension_option", tension, 1, "ada"), "choice", "b")},
		{409, "not_open", with(consent("tension_option", tension, 1, "ada"), "choice", "a")},
	} {
		ada.gets(c.status, postAnswer, c.body).is("error", c.code)
	}
	sig := ada.gets(200, postAnswer, with(consent("charter", r.id, 2, "ada"), "consent", false)).get("consent_sig")
	ada.snapshot().has(`"consent":false,"consent_sig":"`+sig+`"`).counts(`"coalition.decide"`, 3)
}

func TestAVaultMergesValuesAndGivesNoneAway(t *testing.T) {
	r := open(t, "ada", "bob")
	bob := r.seated("bob")
	bob.gets(200, postVault, obj{"values": obj{"pet": "axolotl"}})
	local := viewer{r, bob.url, r.token("ada")} // a seat that stays on this node
	local.mcp().joins("ada")
	for _, v := range []viewer{local, r.seated("cyd")} {
		v.gets(200, getVault, nil).is("keys", "[]")
		v.gets(200, postVault, obj{"values": obj{"free": []obj{{"day": "Shrove Tuesday"}}, "gone": 1, "public:city": "Ghent"}})
		v.gets(200, postVault, obj{"values": obj{"gone": nil, "age": 41}}).is("keys", "[age free public:city]").lacks("Shrove", "41")
		for _, bad := range []string{`{"values":{"a":"Shrove"},"participant":"bob"}`, `{"values":["Shrove"]}`, `{"values":{"":1}}`, `{"values":{"a":1,"a":2}}`, `{}`, `Shrove`} {
			v.gets(422, postVault, bad).lacks("Shrove")
		}
		v.gets(422, getVault+"?participant=bob", nil)
		v.gets(413, postVault, obj{"values": obj{"big": strings.Repeat("x", 32<<10)}})
		v.gets(200, postVault, obj{"values": obj{"big": strings.Repeat("x", 31<<10)}})
		v.gets(200, getVault, nil).is("keys", "[age big free public:city]")
		searcher := v.mcp()
		searcher.fails("steward_blocked", "web_search", obj{"query": "tents on shrove tuesday"})
		searcher.fails("steward_blocked", "web_search", obj{"query": "food for an axolotl"})
		searcher.does("web_search", obj{"query": "tents in Ghent"})
		v.snapshot().lacks("Shrove", "axolotl")
	}
	bob.gets(200, getVault, nil).is("keys", "[pet]")
	r.says(coalition.TypeDissolve, obj{"reason": "cancelled"})
	local.gets(200, getVault, nil).is("keys", "[]")
	if strings.Contains(r.stored(local.token), "Shrove") {
		t.Error("the vault has outlived the Coalition")
	}
}

func TestARefusedTokenIsToldWhy(t *testing.T) {
	r := open(t, "ada")
	cfg := member.Config{Dir: t.TempDir()}
	m, err := member.Redeem(t.Context(), cfg, r.link("ada"))
	check(t, err)
	check(t, m.Close())
	token, err := member.TokenOf(cfg)
	check(t, err)
	own := viewer{r, r.cluster.URLs()[0], token}
	own.gets(409, postOffer, obj{"need_id": r.id}).is("error", "own_agent").has("your agent sends offers")
	own.gets(409, getVault, nil)
	own.gets(403, "POST /mcp", obj{}).is("error.code", "own_agent").has("/a2a")
	for _, unknown := range []string{"", strings.Repeat("A", 43), "dlb_v" + strings.Repeat("0", 63)} {
		for _, route := range []string{postVault, "POST /mcp", "GET /v1/feed"} {
			viewer{r, own.url, unknown}.gets(401, route, obj{})
		}
	}
	account := viewer{r, own.url, r.token("bob")}
	account.gets(401, "GET /v1/feed", nil).has("holds no seat")
	account.mcp().joins("bob")
	account.snapshot().is("snapshot.coalition_id", r.id)
	account.mcp().does("join_coalition", obj{"invite": openAt(t, r.cluster, "bo").link("bo")})
	account.gets(401, "GET /v1/feed", nil).has("2 Coalitions")
}

func TestAViewerTokenTakesFurtherSeatsAndCanBeRedeemedAgain(t *testing.T) {
	r := open(t, "ada", "bob")
	body, key := obj{"invitation": r.invitation("ada").Code}, []string{"Idempotency-Key", strings.Repeat("k", 32)}
	ada := viewer{room: r, url: r.cluster.URLs()[0]}
	ada.token = ada.gets(200, "POST /invitations/redeem", body, key...).get("token")
	ada.gets(200, "POST /invitations/redeem", body, key...).is("token", ada.token)
	ada.gets(400, "POST /invitations/redeem", body, key[0], strings.Repeat("x", 32)).is("error.code", "bad_invitation")

	tools := ada.mcp().joins("ada")
	tools.fails("already_exists", "join_coalition", obj{"invite": r.link("bob")})
	r.viewer("bob") // the invitation was not used up
	other := openAt(t, r.cluster, "tom")
	_, err := r.operator.Admit(t.Context(), other.id, member.Admittance{Listed: new(true)})
	check(t, err)
	tools.fails("knock_waiting", "join_coalition", obj{"invite": other.id})
	state, err := r.operator.Coalitions(t.Context(), other.id)
	check(t, err)
	check(t, r.operator.Respond(t.Context(), other.id, parse(t, string(state)).get("knocks.0.knock"), true))
	tools.does("join_coalition", obj{"invite": other.id}).is("participant", "guest-1")
	ada.snapshot().is("snapshot.coalition_id", r.id)
	tools.does("leave_coalition", nil)
	ada.snapshot().is("snapshot.coalition_id", other.id)
}

// A node may still store such a token from state-machine version 1.
func TestAGuestsTokenOfOneNodeServesTheSeatThatItWasIssuedFor(t *testing.T) {
	r := open(t, "ada")
	issued, err := r.cluster.Node(0).Tokens().Issue(t.Context(), "guest/"+r.id, nil, 0)
	check(t, err)
	ada := viewer{r, r.cluster.URLs()[0], issued.Token}
	tools := ada.mcp()
	tools.does("join_coalition", obj{"invite": r.link("ada")})
	tools.does("join_coalition", obj{"invite": openAt(t, r.cluster, "adele").link("adele")})
	ada.snapshot().is("snapshot.coalition_id", r.id).has(`"vault":"local"`)
	ada.gets(200, postAnswer, consent("charter", r.id, 1, "ada"))
}
