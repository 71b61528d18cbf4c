package integration

import (
	"crypto/sha256"
	"encoding/base64"
	"net/url"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
)

// installOuting installs a pack, and returns a function that moves the room to a new Coalition of that pack.
func (r *room) installOuting(t *testing.T) (start func(goal string)) {
	operator, err := r.cluster.Client(r.cluster.Operator())
	check(t, err)
	_, _, err = client.Do(t.Context(), operator, host.KindInstallPack, host.InstallPack{
		Pack: []byte(`{"name": "outing", "version": "1.0.0", "roles": [{"id": "member", "may": ["charter", "decide"]}]}`),
	})
	check(t, err)
	return func(goal string) {
		made, err := r.operator.Create(t.Context(), coalition.Charter{
			Goal: goal, Pack: &coalition.Pack{Name: "outing", Version: "1.0.0"},
			Rules: []string{}, Deadline: hours(9), Deciders: []string{"ada"},
		})
		check(t, err)
		r.id, r.links = made.CoalitionID, map[string]string{}
	}
}

func TestEachKindOfAccountGetsItsLessonsInTheNextCoalition(t *testing.T) {
	r := open(t, "ada")
	start := r.installOuting(t)

	const goal = "Hold the fair"
	start(goal)
	first := r.viewer("viewer")
	agents := map[string]*agent{
		"viewer": first.mcp(),
		"token":  r.stranger(),
		"local":  r.connect(r.overStdio(t.TempDir(), coalitions.Config{}, nil), stateless),
	}
	for name, a := range agents {
		a.joins(name)
	}
	r.says(coalition.TypeDissolve, obj{"reason": "cancelled"})
	first.gets(200, "GET /v1/skills", nil).has(goal)
	for _, a := range agents {
		a.does("leave_coalition", obj{})
	}

	start("Swim")
	for name, a := range agents {
		if name != "local" { // people can share a directory, so there the name counts
			name = "another-" + name
		}
		a.does("join_coalition", obj{"invite": r.link(name)}).has(goal)
		a.reads("skills").has(goal)
	}
	first.granted().mcp().reads("skills").has("skills").lacks(goal)
	second := r.seated("browser")
	second.gets(200, "POST /v1/skills", obj{"earlier": []string{first.token}}).has(goal)
	second.gets(200, "POST /v1/skills", obj{"earlier": []string{"", "public", second.token}}).lacks(goal)
	second.gets(200, "GET /v1/skills", nil).lacks(goal)
	second.gets(422, "POST /v1/skills", obj{"earlier": make([]string, 65)})
}

func TestAPersonWhoIsNamedInTheEnvironmentGetsTheirLessonsUnderAnyName(t *testing.T) {
	t.Setenv("DELIBERD_PERSON", "kim") // so the test cannot be parallel, which open would make it
	c, err := shared()
	check(t, err)
	r := openAt(t, c, "ada")
	start := r.installOuting(t)

	const goal = "Hold the fair"
	start(goal)
	a := r.connect(r.overStdio(t.TempDir(), coalitions.Config{}, nil), stateless)
	a.joins("baker")
	r.says(coalition.TypeDissolve, obj{"reason": "cancelled"})
	a.does("leave_coalition", obj{})

	start("Swim")
	a.does("join_coalition", obj{"invite": r.link("swimmer")}).has(goal)
}

// granted is the viewer with an OAuth access token for its seat in the present Coalition.
func (v viewer) granted() viewer {
	const callback = "http://127.0.0.1/callback"
	id := v.gets(201, "POST /oauth/register", obj{"client_name": "Test", "redirect_uris": []string{callback}}).get("client_id")
	verifier := strings.Repeat("v", 43)
	sum := sha256.Sum256([]byte(verifier))
	query := url.Values{
		"response_type": {"code"}, "client_id": {id}, "redirect_uri": {callback},
		"code_challenge": {base64.RawURLEncoding.EncodeToString(sum[:])}, "code_challenge_method": {"S256"},
	}
	back, err := url.Parse(v.gets(200, "POST /oauth/seats/"+v.id+"/code?"+query.Encode(), obj{}).get("redirect"))
	check(v.T, err)
	form := url.Values{
		"grant_type": {"authorization_code"}, "code": {back.Query().Get("code")},
		"client_id": {id}, "redirect_uri": {callback}, "code_verifier": {verifier},
	}
	headers := []string{"Content-Type", "application/x-www-form-urlencoded", "Authorization", ""}
	v.token = v.gets(200, "POST /oauth/token", form.Encode(), headers...).get("access_token")
	return v
}
