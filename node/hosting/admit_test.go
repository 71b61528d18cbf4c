package hosting

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// street is a Coalition at a cluster of four nodes, where strangers come by.
type street struct {
	*lab
	id       string
	operator *member.Operator
	ordered  []string // kinds
}

func newStreet(t *testing.T) *street {
	t.Helper()
	s := &street{lab: newLab(t, 4, nil)}
	var err error
	if s.operator, err = member.NewOperator([]string{s.nodes[0].url}, adminToken, nil); err != nil {
		t.Fatal(err)
	}
	made, err := s.operator.Create(t.Context(), coalition.Charter{Goal: "Hold the fair", Roles: []coalition.CharterRole{{ID: "member"}}, Rules: []string{}, Deadline: "2030-01-01T00:00:00Z", Deciders: []string{"p1"}})
	if err != nil {
		t.Fatal(err)
	}
	s.id = made.CoalitionID
	s.changed = func(kind string) { s.ordered = append(s.ordered, kind) }
	return s
}

// person is somebody who knows one node of the host.
func (s *street) person(node int) member.Config {
	s.t.Helper()
	dir := s.t.TempDir()
	key, err := member.OwnerKey(dir + "/owner.json")
	if err != nil {
		s.t.Fatal(err)
	}
	return member.Config{Dir: dir + "/seat", Owner: member.NewOwner(key, nil), Nodes: []string{s.nodes[node].url}}
}

// joins lets somebody in by a link, who then checks the whole log.
func (s *street) joins(cfg member.Config, link string) string {
	s.t.Helper()
	m, err := member.Join(s.t.Context(), cfg, link, "member")
	if err != nil {
		s.t.Fatal(err)
	}
	defer m.Close()
	if _, err := m.View(s.t.Context()); err != nil || m.Coalition() != s.id {
		s.t.Errorf("%s: %v", m.Coalition(), err)
	}
	return m.Participant()
}

func (s *street) refused(cfg member.Config, link string) {
	s.t.Helper()
	_, err := member.Join(s.t.Context(), cfg, link, "member")
	r, ok := machine.IsRefusal(err)
	if !ok || r.Code != host.CodeBadInvitation || strings.Contains(r.Error(), "guest") || strings.Contains(r.Error(), s.id) {
		s.t.Errorf("%v", err)
	}
}

func (s *street) dissolve() {
	s.t.Helper()
	if _, err := s.operator.Originate(s.t.Context(), s.id, coalition.TypeDissolve, json.RawMessage(`{"reason":"cancelled","skills_written":[]}`), &coalition.Scope{Audience: coalition.Everybody}); err != nil {
		s.t.Fatal(err)
	}
}

// post sends a stranger's request to a node.
func (s *street) post(node int, key, path string, body any) (int, string) {
	s.t.Helper()
	text, err := json.Marshal(body)
	if err != nil {
		s.t.Fatal(err)
	}
	r, err := http.NewRequest(http.MethodPost, s.nodes[node].url+path, bytes.NewReader(text))
	if err != nil {
		s.t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Idempotency-Key", key)
	res, err := http.DefaultClient.Do(r)
	if err != nil {
		s.t.Fatal(err)
	}
	defer res.Body.Close()
	answer, err := io.ReadAll(res.Body)
	if err != nil {
		s.t.Fatal(err)
	}
	return res.StatusCode, string(answer)
}

func byCode(node *labNode, code string) string {
	return member.Invitation{HostCard: node.url + "/.well-known/agent-card.json", Code: code, Short: true}.String()
}

func TestAShortCodeLetsPeopleInAtEveryNode(t *testing.T) {
	s := newStreet(t)
	way, err := s.operator.Admit(t.Context(), s.id, member.Admittance{Seats: new(3)})
	if err != nil || len(way.Code) != 9 {
		t.Fatal(way, err)
	}
	came := []string{s.joins(s.person(1), way.Link)}
	for _, n := range []int{2, 3} { // the code alone, as it was heard
		came = append(came, s.joins(s.person(n), byCode(s.nodes[n], strings.ToLower(strings.ReplaceAll(way.Code, "-", " ")))))
	}
	if !slices.Equal(came, []string{"guest-1", "guest-2", "guest-3"}) {
		t.Error(came)
	}
	s.ordered = nil
	s.refused(s.person(1), way.Link) // no seat is left
	next, err := s.operator.Admit(t.Context(), s.id, member.Admittance{Seats: new(3)})
	if err != nil {
		t.Fatal(err)
	}
	s.refused(s.person(1), way.Link) // another code took its place
	s.joins(s.person(1), next.Link)
	if _, err := s.operator.Admit(t.Context(), s.id, member.Admittance{Seats: new(0)}); err != nil {
		t.Fatal(err)
	}
	s.refused(s.person(2), next.Link) // the opener has stopped it
	if next, err = s.operator.Admit(t.Context(), s.id, member.Admittance{Seats: new(3)}); err != nil {
		t.Fatal(err)
	}
	s.dissolve()
	s.refused(s.person(3), next.Link)
	if n := len(slices.DeleteFunc(s.ordered, func(kind string) bool { return kind != string(host.KindRedeem) })); n != 1 {
		t.Errorf("%d redemptions were ordered, not the one that admitted somebody", n)
	}
}

func TestNoCodeLooksLikeAFlag(t *testing.T) {
	for range 1000 {
		if code := secret(); code[0] == '-' {
			t.Fatal(code)
		}
	}
}

func TestAKnockOutlivesTheNodeThatTookIt(t *testing.T) {
	s := newStreet(t)
	eve := s.person(1)
	if _, err := member.Knock(t.Context(), eve, s.id, "Eve"); err == nil {
		t.Error("a knock on a Coalition that nobody has listed")
	}
	if _, err := s.operator.Admit(t.Context(), s.id, member.Admittance{Listed: new(true)}); err != nil {
		t.Fatal(err)
	}
	all, err := member.List(t.Context(), s.person(2), "")
	if err != nil || len(all.Coalitions) != 1 || all.Coalitions[0] != (member.Listing{CoalitionID: s.id, Goal: "Hold the fair"}) {
		t.Fatalf("%+v, %v", all, err)
	}
	answer := func(want string) member.Answer {
		t.Helper()
		a, err := member.Knock(t.Context(), eve, s.id, "Eve")
		if err != nil || a.Answer != want {
			t.Fatalf("%+v, %v; want %s", a, err, want)
		}
		return a
	}
	answer("waiting")
	eve.Nodes = []string{s.nodes[2].url} // the first is lost
	answer("waiting")
	knocks := s.knocks()
	if len(knocks) != 1 || knocks[0].Name != "Eve" {
		t.Fatalf("%+v", knocks)
	}
	for _, secret := range []string{knocks[0].Knock, secret()} { // the opener's knowledge, and a guess
		if _, text := s.post(3, "", "/coalitions/"+s.id+"/knocks/answer", map[string]string{"secret": secret}); text != `{"answer":"no"}`+"\n" {
			t.Errorf("a stranger hears %s", text)
		}
	}
	if err := s.operator.Respond(t.Context(), s.id, knocks[0].Knock, true); err != nil {
		t.Fatal(err)
	}
	link := answer("yes").Link
	if again := answer("yes"); again.Link != link {
		t.Error("a yes hands out two invitations")
	}
	if who := s.joins(eve, link); who != "guest-1" {
		t.Error(who)
	}
	s.refused(s.person(3), link)
	answer("no") // it was good for one seat

	answer("waiting")
	if err := s.operator.Respond(t.Context(), s.id, s.knocks()[0].Knock, false); err != nil {
		t.Fatal(err)
	}
	answer("no")
	answer("waiting")
	s.dissolve()
	answer("no")
	if all, err := member.List(t.Context(), s.person(2), ""); err != nil || len(all.Coalitions) != 0 {
		t.Errorf("%+v, %v", all, err)
	}
}

func (s *street) knocks() []host.ShownKnock {
	s.t.Helper()
	text, err := s.operator.Coalitions(s.t.Context(), s.id)
	var shown host.Shown
	if err != nil || json.Unmarshal(text, &shown) != nil {
		s.t.Fatalf("%s %v", text, err)
	}
	return shown.Knocks
}

func TestALostAdmissionIsRepeatedToItsAgentOnly(t *testing.T) {
	s := newStreet(t)
	made, err := s.nodes[0].Invite(t.Context(), s.id, []string{"p7"})
	if err != nil {
		t.Fatal(err)
	}
	mine, hers := secret(), secret()
	for _, invitation := range []string{made.Invitations[0].Invitation, ""} {
		r := a2a.Redemption{Invitation: invitation, CardURL: "https://p7.example/card.json", Card: s.agentCard("p7")}
		if invitation == "" {
			way, err := s.operator.Admit(t.Context(), s.id, member.Admittance{Seats: new(2)})
			if err != nil {
				t.Fatal(err)
			}
			r.Code = way.Code
		}
		status, first := s.post(0, mine, "/invitations/redeem", r)
		if status != http.StatusOK {
			t.Fatalf("%d %s", status, first)
		}
		s.ordered = nil
		for n := range s.nodes {
			if status, again := s.post(n, mine, "/invitations/redeem", r); status != http.StatusOK || again != first {
				t.Errorf("node %d: %d %s, first %s", n, status, again, first)
			}
		}
		if len(s.ordered) != 0 {
			t.Errorf("a repeated answer was ordered: %v", s.ordered)
		}
		if _, err := s.operator.Admit(t.Context(), s.id, member.Admittance{Seats: new(0)}); err != nil {
			t.Fatal(err)
		}
		stolen := r
		stolen.Card = s.agentCard("eve")
		for name, try := range map[string]struct {
			key string
			r   a2a.Redemption
		}{"another key": {hers, r}, "no key": {"", r}, "another card": {mine, stolen}} {
			if status, text := s.post(1, try.key, "/invitations/redeem", try.r); status != http.StatusBadRequest || !strings.Contains(text, host.CodeBadInvitation) {
				t.Errorf("%s: %d %s", name, status, text)
			}
		}
	}
}

// lossy loses the first answer to a redemption.
type lossy struct{ lost bool }

func (l *lossy) RoundTrip(r *http.Request) (*http.Response, error) {
	res, err := http.DefaultTransport.RoundTrip(r)
	if err != nil || l.lost || r.URL.Path != "/invitations/redeem" {
		return res, err
	}
	l.lost = true
	return nil, errors.Join(errors.New("the connection broke"), res.Body.Close())
}

func TestAMemberRedeemsAgainWhenTheAnswerIsLost(t *testing.T) {
	s := newStreet(t)
	made, err := s.operator.Invite(t.Context(), s.id, "p7")
	if err != nil {
		t.Fatal(err)
	}
	cfg, broken := s.person(2), &lossy{}
	cfg.HTTP = &http.Client{Transport: broken}
	if who := s.joins(cfg, made.Invitations[0].Link); who != "p7" || !broken.lost {
		t.Error(who)
	}
}

func (s *street) agentCard(name string) json.RawMessage {
	s.t.Helper()
	key := s.bench.Key(name)
	speaks, err := coalition.NewKey(key.Seed(), key.KID())
	if err != nil {
		s.t.Fatal(err)
	}
	text, err := card.ForHost("https://"+name+".example/a2a", "1.0.0", speaks)
	if err != nil {
		s.t.Fatal(err)
	}
	return text
}

func TestGuessesAndFloodsCostTheClusterNothing(t *testing.T) {
	s := newStreet(t)
	if _, err := s.operator.Admit(t.Context(), s.id, member.Admittance{Seats: new(1), Listed: new(true)}); err != nil {
		t.Fatal(err)
	}
	s.ordered = nil
	card := s.agentCard("eve")
	for _, part := range []a2a.Redemption{{Code: "K7QM-2XW"}, {Invitation: secret()[:42]}} {
		part.CardURL, part.Card = "https://eve.example/card.json", card
		if status, text := s.post(1, "", "/invitations/redeem", part); status != http.StatusBadRequest || !strings.Contains(text, "only a part of one") {
			t.Errorf("%d %s", status, text)
		}
	}
	guess := a2a.Redemption{Code: "0000-0000", CardURL: "https://eve.example/card.json", Card: card}
	if status, text := s.post(1, "", "/invitations/redeem", guess); status != http.StatusBadRequest || !strings.Contains(text, host.CodeBadInvitation) {
		t.Errorf("%d %s", status, text)
	}
	none := "/coalitions/01ARZ3NDEKTSV4RRFFQ69G5FAV/knocks"
	if status, text := s.post(1, "", none, a2a.Knock{Key: s.bench.Key("eve").Public().X(), Name: "Eve"}); status != http.StatusNotFound {
		t.Errorf("%d %s", status, text)
	}
	if len(s.ordered) != 0 {
		t.Errorf("ordered: %v", s.ordered)
	}
	limited := 0
	for n := range 40 {
		knock := a2a.Knock{Key: s.bench.Key(string(rune('a' + n))).Public().X(), Name: "Eve"}
		switch status, text := s.post(1, "", "/coalitions/"+s.id+"/knocks", knock); {
		case status == http.StatusTooManyRequests && strings.Contains(text, `"wait_ms"`):
			limited++
		case status != http.StatusOK:
			t.Fatalf("%d %s", status, text)
		}
	}
	if n := len(s.knocks()); n == 0 || n >= host.MaxKnocks || n+limited != 40 {
		t.Errorf("one address fills %d places of %d; %d knocks were refused", n, host.MaxKnocks, limited)
	}
}

// FuzzWhatStrangersSend holds that no request of a stranger is too much for a node.
func FuzzWhatStrangersSend(f *testing.F) {
	l := newLab(f, 1, nil)
	node := l.nodes[0]
	made, err := node.Create(f.Context(), json.RawMessage(room))
	if err != nil {
		f.Fatal(err)
	}
	way, err := node.Admit(f.Context(), made.CoalitionID, a2a.Admittance{Seats: new(1000), Listed: new(true)})
	if err != nil {
		f.Fatal(err)
	}
	mux := http.NewServeMux()
	for pattern, handler := range a2a.New(a2a.Config{Host: node.Service, Log: slog.New(slog.DiscardHandler)}).Routes() {
		mux.Handle(pattern, handler)
	}
	speaks, err := coalition.NewKey(l.bench.Key("eve").Seed(), "agent")
	if err != nil {
		f.Fatal(err)
	}
	agent, err := card.ForHost("https://eve.example/a2a", "1.0.0", speaks)
	if err != nil {
		f.Fatal(err)
	}
	paths := []string{"/invitations/redeem", "/coalitions/" + made.CoalitionID + "/knocks", "/coalitions/" + made.CoalitionID + "/knocks/answer", "/coalitions/a%2Fb/knocks"}
	f.Add(0, "", canon.MustMarshal(a2a.Redemption{Code: way.Code, CardURL: "https://eve.example/card.json", Card: agent}))
	f.Add(0, strings.Repeat("k", 32), canon.MustMarshal(a2a.Redemption{Invitation: made.Invitations[0].Invitation, CardURL: "x", Card: agent}))
	f.Add(1, "", canon.MustMarshal(a2a.Knock{Key: l.bench.Key("eve").Public().X(), Name: "Eve"}))
	f.Add(1, "", []byte(`{"key":"","name":"\u0000"}`))
	f.Add(2, "", []byte(`{"secret":"`+secret()+`"}`))
	f.Add(3, "", []byte(`{"key":null}`))
	calls := uint32(0)
	f.Fuzz(func(t *testing.T, path int, key string, body []byte) {
		r := httptest.NewRequest(http.MethodPost, paths[uint(path)%uint(len(paths))], bytes.NewReader(body))
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Idempotency-Key", key)
		calls++
		l.bench.T = t
		r.RemoteAddr = netip.AddrPortFrom(netip.AddrFrom4([4]byte{byte(calls >> 24), byte(calls >> 16), byte(calls >> 8), byte(calls)}), 1).String()
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, r)
		if w.Code >= 500 && w.Code != http.StatusServiceUnavailable || !json.Valid(w.Body.Bytes()) {
			t.Errorf("%d %s", w.Code, w.Body)
		}
	})
}
