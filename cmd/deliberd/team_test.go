//go:build e2e

package main

import (
	"encoding/json"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/invitation"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/registry"
)

// office is the desk of the operator of a cluster that has no team yet.
type office struct {
	*hooked
	cluster *embedded.Cluster
}

func newOffice(t *testing.T) office {
	d := newDesk(t)
	c := testcluster.Start(t, embedded.Config{Dir: d.dir})
	config := "node: [" + c.URLs()[0] + "]\nkeys: keys\nas: operator\n"
	if err := os.WriteFile(filepath.Join(d.dir, "deliberd.yaml"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	return office{&hooked{desk: d, project: d.dir}, c}
}

func (o office) invite(words ...string) (made clustercmd.InvitedMember) {
	o.Helper()
	out := o.do(append([]string{"agent", "invite", "--json"}, words...)...)
	if err := json.Unmarshal([]byte(out), &made); err != nil {
		o.Fatal(out)
	}
	return made
}

// laptop is another account, which has nothing.
func (o office) laptop() *hooked {
	d := *o.desk
	d.dir = o.TempDir()
	o.Cleanup(func() { d.try("gate", "stop") })
	return &hooked{desk: &d, project: o.TempDir()}
}

// hire has a person join on a new laptop, and sign in.
func (o office) hire(words ...string) (*hooked, tab) {
	o.Helper()
	h := o.laptop()
	h.install("claude-code", "--join", o.invite(words...).Invitation)
	return h, signIn(o.T, h.setup.Console.URL)
}

func (h *hooked) prints(want string, args ...string) {
	h.Helper()
	if out := h.do(args...); !strings.Contains(out, want) {
		h.Errorf("%q does not print %q:\n%s", args, want, out)
	}
}

// allow approves the next round of the inbox, and allows calls like it.
func (b tab) allow() {
	b.Helper()
	var asks []client.Ask
	waitUntil(b.T, b.Me().ID+" is asked", func() bool {
		asks, _, _ = b.Inbox(b.Context(), time.Second, "")
		return len(asks) > 0
	})
	agent, _, _ := strings.Cut(asks[0].Subject, "/")
	named := takeover.StandingBody{Gate: agent, Subject: asks[0].Subject}
	offer := must(client.Query(b.Context(), b.Client, takeover.QueryStanding, takeover.StandingParams{Gate: agent, Subject: named.Subject}))
	b.send("gate.allow", takeover.AllowBody{StandingBody: named, Scopes: offer.Standing[0].Scopes, ForMS: 3_600_000})
	b.approve()
}

// changePolicy does what the console's Rules page does.
func (b tab) changePolicy(comment string) {
	b.Helper()
	v := must(client.Query(b.Context(), b.Client, registry.QueryDomain, registry.DomainParams{Domain: "team.agents"}))
	next := *v.Record
	next.Policy += "# " + comment + "\n"
	body := must(registry.NewSetDomain(next, v.Version.Version, v.Record, v.Owners))
	if result, _, err := client.Do(b.Context(), b.Client, registry.KindSetDomain, body); err != nil || !result.Done {
		b.Fatalf("the change is %+v: %v", result, err)
	}
}

func TestATeamWorksFromItsFirstInvitationToADeparture(t *testing.T) {
	o := newOffice(t)
	o.fails("no_team", "agent", "invite", "lee")
	o.fails("--yes", "agent", "invite", "kim", "--lead")
	o.do("domain", "claim", "team.*", "--yes") // as after a run that has failed half way
	kims, kim := o.hire("kim", "--lead", "--yes", "--name", "Kim Lo")
	kims.blocked(<-kims.hook(kims.bash("git push")), "have a colleague invited")
	if made := o.invite("kim", "--lead", "--yes"); made.Invitation != "" || len(made.Pinned) != 3 {
		t.Fatalf("the second run has made %+v", made)
	}
	kim.changePolicy("ours")

	o.fails("kim (Kim Lo) has been registered", "agent", "invite", "kim")
	o.fails("already_exists", "agent", "invite", "kim", "--yes", "--name", "Kim Ko")
	o.fails("not an agent of lee", "agent", "invite", "lee", "--laptop", "kim-laptop")
	o.fails("already_exists", "agent", "invite", "operator")
	lees, lee := o.hire("lee")
	lees.prints("domain:team.agents@3", "hook", "check")

	lees.passes(lees.start(exec.Command(lees.bin, "exec", "--", "echo", "ran")), "ran", lee)
	lees.prints("defer", "hook", "check", "--hold", "risky", "shell", "git stash push")

	lees.prints("like", "hook", "check", "shell", "npm publish")
	released := must(filepath.Abs("internal/toolcmd/testdata/0.5.0/hook_policy_team.yaml"))
	if out := lees.do("hook", "check", "--policy", released, "shell", "git push"); strings.Contains(out, "like") {
		t.Errorf("the rule of team.push permits no standing approval:\n%s", out)
	}

	push := lees.hook(lees.bash("git push"))
	kim.approve()
	publish := func() <-chan ending { return lees.hook(lees.bash("npm publish")) }
	pushed, first := <-push, publish()
	lee.allow()
	for _, e := range []ending{pushed, <-first, <-publish()} {
		if e.code != 0 {
			t.Fatalf("an approved call ends with %+v", e)
		}
	}
	lees.prints("npm publish", "standing", "list")
	o.prints("npm publish", "standing", "list")

	o.prints("shell on coding-agents", "agent", "revoke", "lee", "--dry-run")
	o.prints("revoked standing approval", "agent", "revoke", "lee", "--reason", "has left")
	lees.blocked(<-publish(), "this machine has been removed from the team")
	lees.fails("removed from the team", "hook", "status")
	o.prints("no standing approval", "standing", "list")
	o.fails("revoked", "agent", "invite", "lee")

	o.do("agent", "revoke", "kim", "--reason", "has left")
	_, ada := o.hire("ada", "--lead")
	o.invite("ada", "--lead", "--yes")
	ada.changePolicy("mine")
}

func TestAnInvitationEndsEarlierOnesAndAsksBeforeItMovesALaptop(t *testing.T) {
	o := newOffice(t)
	h, kim := o.hire("kim", "--lead", "--yes")
	o.invite("lee")
	byLead := must(invitation.NewLink(t.Context(), kim.Client, registry.Invite{ID: "lee", LifeMS: 600_000}))
	own := must(invitation.NewLink(t.Context(), kim.Client, registry.Invite{ID: "kim", LifeMS: 600_000}))
	lees, kims := o.invite("lee").Invitation, o.invite("kim", "--yes").Invitation
	if links := o.do("console", "devices", "--person", "lee", "--json"); strings.Contains(links, byLead.Key.KID()) {
		t.Errorf("the lead's link outlasts the operator's:\n%s", links)
	}
	o.prints(own.Key.KID(), "console", "devices", "--person", "kim", "--json")

	policy, nodes := must(invitation.Parse(kims)), must(invitation.Parse(kims))
	policy.Policy, nodes.Nodes = "other.agents", append(nodes.Nodes, o.cluster.URLs()[0]+"/")
	for _, text := range []string{lees, policy.String(), nodes.String()} {
		h.fails("has joined as kim-laptop with the policy domain:team.agents", "hook", "install", "claude-code", "--join", text)
	}
	h.install("claude-code", "--join", kims)
	if h.install("claude-code", "--join", lees, "--replace-team"); h.setup.Console.Principal != "lee" {
		t.Errorf("the laptop has %+v", h.setup)
	}
}

func TestAnInvitationWorksOnceAndSaysWhatHasBecomeOfIt(t *testing.T) {
	testmode.LongOnly(t)
	o := newOffice(t)
	replaced := o.invite("kim", "--lead", "--yes").Invitation
	expired := o.invite("lee", "--for", "1s").Invitation
	valid := o.invite("kim")
	h, join := o.laptop(), []string{"hook", "install", "claude-code", "--join"}
	h.install("claude-code", "--hold", "risky")
	h.install("gemini")
	local := h.setup.Policy

	changed := must(invitation.Parse(valid.Invitation))
	changed.Agent = "AAAAAAAA" + changed.Agent[8:]
	elsewhere := must(invitation.Parse(valid.Invitation))
	elsewhere.Nodes = []string{"http://" + h.address}
	for text, want := range map[string]string{
		replaced: "replaced or withdrawn", valid.Invitation[:200]: "cut off",
		changed.String(): "does not know this invitation", elsewhere.String(): "wrong_cluster",
	} {
		h.fails(want, append(join, text)...)
	}
	waitUntil(t, "the invitation expires", func() bool {
		return !strings.Contains(o.do("console", "devices", "--person", "lee-laptop"), "invitation")
	})
	h.fails("has expired", append(join, expired)...)
	h.prints(local, "hook", "check")

	h.install("claude-code", "--join", valid.Command)
	link := h.setup.Console.URL
	if notes := strings.Join(h.setup.Notes, "\n"); !strings.Contains(notes, "gemini still uses "+local) {
		t.Errorf("the notes are %q", notes)
	}
	if h.install("claude-code", "--join", valid.Invitation); h.setup.Console.URL != link || h.setup.Settings.Written {
		t.Errorf("the second run gives %+v", h.setup)
	}
	if h.install("gemini"); h.setup.Policy != "domain:team.agents@1" || len(must(os.ReadFile(local))) == 0 {
		t.Errorf("the further agent has %+v", h.setup)
	}
	h.fails("has joined a team", "hook", "install", "gemini", "--reset")
	o.laptop().fails("has been used", append(join, valid.Invitation)...)

	device := strings.TrimSpace(o.do("console", "devices", "--person", "kim-laptop", "--field", "keys.0.kid"))
	o.do("console", "revoke", "--person", "kim-laptop", "--", device)
	h.install("claude-code", "--join", o.invite("kim").Invitation)
	h.do("standing", "list")
}

func TestJoiningTakesAPrivateAuthorityAndSurvivesALostResponse(t *testing.T) {
	testmode.LongOnly(t)
	o := newOffice(t)
	behind := must(url.Parse(o.cluster.URLs()[0]))
	enrolled := func() bool {
		c := must(o.cluster.Client(o.cluster.Operator()))
		v, _ := client.Query(t.Context(), c, registry.QueryGet, registry.GetParams{ID: "kim-laptop"})
		return len(v.Origins) > 0
	}
	var mended atomic.Bool
	proxy := httptest.NewTLSServer(&httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(behind) },
		ModifyResponse: func(*http.Response) error {
			if !mended.Load() && enrolled() {
				return http.ErrAbortHandler
			}
			return nil
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadRequest) },
	})
	defer proxy.Close()
	h, authority := o.laptop(), filepath.Join(t.TempDir(), "ca.pem")
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: proxy.Certificate().Raw})
	if err := os.WriteFile(authority, certificate, 0o600); err != nil {
		t.Fatal(err)
	}
	text := o.invite("kim", "--lead", "--yes", "--url", proxy.URL).Invitation

	h.fails("--cacert", "hook", "install", "claude-code", "--join", text)
	h.fails("run the same command again", "hook", "install", "claude-code", "--join", text, "--cacert", authority, "--timeout", "5s")
	mended.Store(true)
	h.install("claude-code", "--join", text, "--cacert", authority)
	if err := os.Remove(authority); err != nil {
		t.Fatal(err)
	}
	h.do("standing", "list")
	if out := o.do("console", "devices", "--person", "kim-laptop"); strings.Count(out, "device") != 1 {
		t.Errorf("want one device:\n%s", out)
	}
}
