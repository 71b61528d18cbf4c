package integration

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/api/mcp/elicit"
	"github.com/deliberd/deliberd/coalition/member"
)

// stored is all that the node keeps under a token, unsealed.
func (r *room) stored(token string) (all string) {
	r.Helper()
	who, err := r.cluster.Node(0).Tokens().Unseal(r.Context(), token)
	check(r.T, err)
	names, err := who.Names()
	check(r.T, err)
	for _, name := range names {
		data, _, err := who.Get(name)
		check(r.T, err)
		all += string(data)
	}
	return all
}

func (r *room) invitation(name string) member.Invitation {
	r.Helper()
	i, err := member.ParseInvitation(r.link(name))
	check(r.T, err)
	return i
}

func TestAHostedSeatIsSealedAndOutlivesARestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c, err := start(dir, "")
	check(t, err)
	t.Cleanup(func() { c.Close() })
	r := openAt(t, c, "ada")
	token := r.token("ada")
	before := r.connect(r.overHTTP(token), stateless, byHand).joins("ada").saysYes("accept_charter", nil)
	stored := r.stored(token)
	secrets := []string{token, stored[len(stored)-32:]} // the owner's key comes last
	for _, m := range regexp.MustCompile(`"(?:seed|token|attempt|invitation)":"([^"]+)"`).FindAllStringSubmatch(stored, -1) {
		secrets = append(secrets, m[1])
	}
	if len(secrets) != 6 {
		t.Fatalf("%d secrets", len(secrets))
	}
	check(t, c.Kill(0))
	check(t, filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		for i, secret := range secrets {
			if bytes.Contains(data, []byte(secret)) {
				t.Errorf("%s holds secret %d", path, i)
			}
		}
		return err
	}))
	check(t, c.Revive(t.Context(), 0)) // at another port
	check(t, c.WaitReady(t.Context()))

	ada := r.connect(r.overHTTP(token), stateless)
	ada.call(elicit.CodeBadState, before)
	ada.accepts()
	ada.fails("not_served", "web_search", obj{"query": "tents"}).has("search_url")
	ada.does("leave_coalition", nil)
	if left := r.stored(token); left != "" {
		t.Errorf("%d bytes are left of the seat", len(left))
	}
}

func TestALinkMakesTheNodeCallNobody(t *testing.T) {
	r := open(t, "ada")
	trap := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, req *http.Request) {
		if strings.Contains(req.URL.Path, "agent-card") || strings.Contains(req.URL.Path, "redeem") {
			t.Errorf("the node called %s", req.URL)
		}
	}))
	defer trap.Close()
	token := r.token("eve")
	eve := r.connect(r.overHTTP(token), stateless)
	for _, card := range []string{trap.URL + "/.well-known/agent-card.json", r.cluster.URLs()[0] + "/metrics"} {
		link := member.Invitation{HostCard: card, Code: strings.Repeat("A", 43), Nodes: []string{trap.URL}}
		eve.fails("bad_invitation", "join_coalition", obj{"invite": link.String()}).has("own cluster")
	}
	eve.fails("bad_invitation", "join_coalition", obj{"invite": "../../token.json"})
	if r.stored(token) != "" {
		t.Error("the attempts have left something behind")
	}
}

func TestACallerIsOneParticipantOfEachCoalition(t *testing.T) {
	r := open(t, "ada", "bob")
	ada := r.stranger()
	ada.fails("not_authorized", "join_coalition", obj{"invite": r.link("ada"), "roles": []string{"king"}}).has("seat is kept")
	ada.joins("ada").joins("ada")
	r.stranger().fails("bad_invitation", "join_coalition", obj{"invite": r.link("ada")})
	ada.fails("already_exists", "join_coalition", obj{"invite": r.link("bob")})
	ada.does("list_coalitions", nil).is("coalitions.0.participant", "ada").is("coalitions.1", "")
	delete(r.links, "bob")
	r.member("bob") // with a new invitation

	other := openAt(t, r.cluster, "adele")
	ada.does("join_coalition", obj{"invite": other.link("adele")})
	ada.does("my_view", obj{"coalition_id": other.id}).is("participant", "adele")
	ada.does("leave_coalition", obj{"coalition_id": other.id})
	ada.does("my_view", nil).is("participant", "ada")
}

func TestAShortCodeOrAKnockLeadsToASeat(t *testing.T) {
	r := open(t, "ada")
	entrance, err := r.operator.Admit(t.Context(), r.id, member.Admittance{Seats: new(3)})
	check(t, err)
	for _, a := range []*agent{r.stranger(), r.connect(r.overStdio(t.TempDir(), coalitions.Config{}, nil), older)} {
		first := a.does("join_coalition", obj{"invite": entrance.Code}).get("participant")
		a.does("join_coalition", obj{"invite": strings.ToLower(entrance.Code)}).is("participant", first)
	}
	r.redeem(obj{"code": entrance.Code}).is("participant", "guest-3")

	_, err = r.operator.Admit(t.Context(), r.id, member.Admittance{Listed: new(true)})
	check(t, err)
	knocker := r.stranger()
	knocker.fails("knock_waiting", "join_coalition", obj{"invite": r.id})
	knocker.does("list_coalitions", nil).is("coalitions", "[]")
	state, err := r.operator.Coalitions(t.Context(), r.id)
	check(t, err)
	check(t, r.operator.Respond(t.Context(), r.id, parse(t, string(state)).is("knocks.0.name", "stranger").get("knocks.0.knock"), true))
	knocker.does("join_coalition", obj{"invite": r.id}).is("participant", "guest-4")
}

func (r *room) redeem(body obj) result {
	r.Helper()
	text, _ := json.Marshal(body)
	res, err := http.Post(r.cluster.URLs()[0]+"/invitations/redeem", "application/json", bytes.NewReader(text))
	check(r.T, err)
	defer res.Body.Close()
	text, err = io.ReadAll(res.Body)
	check(r.T, err)
	return parse(r.T, string(text))
}

func TestAnInvitationWithoutACardBecomesAToken(t *testing.T) {
	r := open(t, "ada")
	body := obj{"invitation": r.invitation("ada").Code}
	token := r.redeem(body).is("coalition_id", r.id).is("participant", "ada").get("token")
	r.redeem(body).is("error.code", "bad_invitation")
	ada := r.connect(r.overHTTP(token), stateless)
	ada.does("list_coalitions", nil).is("coalitions.0.status", "not_joined")
	ada.readsNothing()
	ada.does("join_coalition", obj{"invite": r.id})
	ada.joins("ada").accepts()
	if tools, err := ada.session.ListTools(t.Context(), nil); err != nil || len(tools.Tools) != 17 {
		t.Errorf("a guest's tools: %v, %v", tools, err)
	}
	without := r.overHTTP(token)
	without.Endpoint += "?tools=acp"
	if _, err := r.connect(without, stateless).session.ReadResource(t.Context(), &sdk.ReadResourceParams{URI: "coalition://" + r.id + "/charter"}); err == nil {
		t.Error("the resources are there without the tool set")
	}

	unused := r.connect(r.overHTTP(r.redeem(obj{"invitation": r.invitation("bob").Code}).get("token")), stateless)
	unused.does("leave_coalition", nil)
	unused.does("list_coalitions", nil).is("coalitions", "[]")
}

func TestACallerHasABoundedNumberOfSeats(t *testing.T) {
	r := open(t, "ada", "bob")
	dir := t.TempDir()
	check(t, os.Mkdir(filepath.Join(dir, ".photos"), 0o700))
	for i := range 32 {
		folder := filepath.Join(dir, fmt.Sprintf("%016x", i))
		check(t, os.Mkdir(folder, 0o700))
		if i > 0 { // the first is an attempt that led nowhere
			check(t, os.WriteFile(filepath.Join(folder, "member.json"), []byte(`{"coalition_id":"0"}`), 0o600))
		}
	}
	ada := r.connect(r.overStdio(dir, coalitions.Config{}, nil), stateless).joins("ada")
	ada.fails("over_quota", "join_coalition", obj{"invite": r.link("bob")})
	ada.does("list_coalitions", nil).is("coalitions.0.status", "member").is("coalitions.31.status", "unavailable")
	check(t, os.Remove(filepath.Join(dir, ".photos"))) // it is still there
}
