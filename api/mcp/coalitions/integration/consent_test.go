package integration

import (
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/api/mcp/elicit"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func TestNothingButThePersonsAnswerIsSigned(t *testing.T) {
	for _, version := range []string{stateless, older} {
		t.Run(version, func(t *testing.T) {
			r := open(t, "ada")
			token := r.token("ada")
			ada := r.connect(r.overHTTP(token), version).joins("ada")
			own := with(about("charter", r.id, 1), "consent", true)

			r.connect(r.overHTTP(token), version, withoutPerson).fails(elicit.CodeUnsupported, "decide", own)
			ada.fails("schema_invalid", "accept_charter", obj{"confirmed": true})
			ada.next(func() *sdk.ElicitResult { return &sdk.ElicitResult{Action: "decline"} })
			ada.fails(elicit.CodeUndecided, "decide", own)
			ada.next(func() *sdk.ElicitResult {
				ada.does("my_view", nil) // other calls go on meanwhile
				r.revise(strings.Repeat("Be kind. ", 100) + "Ada pays\nThis is nothing")
				return answer("yes")
			})
			ada.fails("stale_subject", "accept_charter", nil)
			ada.asked().has("revision 1", "No glass")
			ada.fails("stale_subject", "decide", own)
			ada.fails("stale_subject", "decide", about("charter", r.id, 3))
			ada.fails("not_a_decider", "approve_commitment", obj{"commitment_id": r.id})
			ada.asked().lacks("consent")
			result{t: t, text: r.stored(token)}.lacks("consent_sig") // not even signed and refused

			ada.willRefuse()
			ada.does("decide", with(about("charter", r.id, 2), "consent", true)).is("consent", "false")
			ada.asked().has("revision 2", "Ada pays This is nothing")
			ada.fails("not_authorized", "accept_charter", nil).has("said no")
			ada.reads("log").has(`"consent":false`).counts("consent_sig", 1)
			ada.does("my_view", nil).is("charter_accepted", "false")
		})
	}
}

func withoutPerson(o *sdk.ClientOptions) { o.ElicitationHandler = nil }
func byHand(o *sdk.ClientOptions)        { o.MultiRoundTrip = &sdk.MultiRoundTripOptions{Disabled: true} }

// saysYes makes the first round of a call, and returns the second.
func (a *agent) saysYes(tool string, arguments obj) *sdk.CallToolParams {
	a.Helper()
	res, err := a.session.CallTool(a.Context(), a.params(tool, arguments))
	check(a.T, err)
	second := a.params(tool, arguments)
	second.RequestState, second.InputResponses = res.RequestState, sdk.InputResponseMap{elicit.Field: answer("yes")}
	return second
}

func TestAnAnswerServesNoOtherTokenAndNoLaterRevision(t *testing.T) {
	r := open(t, "ada", "bob")
	ada := r.connect(r.overHTTP(r.token("twin")), stateless, byHand).joins("ada")
	bob := r.connect(r.overHTTP(r.token("twin")), stateless, byHand).joins("bob")
	yes, spare := ada.saysYes("accept_charter", nil), ada.saysYes("accept_charter", nil)
	bob.call(elicit.CodeBadState, yes)
	ada.call("", yes)
	r.revise("No glass")
	ada.call(elicit.CodeBadState, yes)
	ada.call(elicit.CodeStale, spare)
	ada.reads("log").counts("consent_sig", 1)
}

func TestARevisionAtTheLastMomentIsNotSignedOver(t *testing.T) {
	r := open(t, "ada")
	var answered atomic.Bool
	client := &http.Client{Transport: roundTrip(func(req *http.Request) (*http.Response, error) {
		res, err := http.DefaultTransport.RoundTrip(req)
		if req.URL.Path == "/v1/log" && answered.Swap(false) { // the log against which the answer is checked is on its way
			r.revise("Ada pays")
		}
		return res, err
	})}
	ada := r.connect(r.overStdio(t.TempDir(), coalitions.Config{}, client), stateless).joins("ada")
	ada.next(func() *sdk.ElicitResult { answered.Store(true); return answer("yes") })
	ada.fails("stale_subject", "accept_charter", nil).has("is at revision 2, not 1") // the host words it otherwise
}

func TestWhoDoesNotDecideIsNotAsked(t *testing.T) {
	r := open(t, "ada")
	r.member("ada")
	bob := r.member("bob")
	bob.fails("not_a_decider", "decide", about("plan", r.propose(r.need("Tents"), "bob")[0], 1))
	bob.does("pending_questions", nil).is("decisions", "[]")
	bob.asked().lacks("consent")
}

func TestALocalSeatWithoutElicitationIsSentToTheTerminal(t *testing.T) {
	r := open(t, "ada")
	ada := r.connect(r.overStdio(t.TempDir(), coalitions.Config{}, nil), older, withoutPerson).joins("ada")
	ada.fails(elicit.CodeUnsupported, "accept_charter", nil).has("deliberd coalition accept", "--in")
}

func TestJavaScriptClientsAskTheirPerson(t *testing.T) {
	testmode.E2E(t)
	prefix := os.Getenv("NPM_PREFIX")
	if prefix == "" {
		t.Skip("NPM_PREFIX names no folder with @modelcontextprotocol/client and /sdk in it")
	}
	script, err := os.ReadFile("../testdata/consent.mjs")
	check(t, err)
	for library, version := range map[string]string{"client": stateless, "sdk": older} {
		t.Run(library, func(t *testing.T) {
			r := open(t, "ada")
			token := r.token("ada")
			node := exec.CommandContext(t.Context(), "node", "--input-type=module", "-e", string(script), library, r.cluster.URLs()[0]+mcp.Path, token, r.link("ada"))
			node.Dir = prefix // where node looks for packages
			out, err := node.CombinedOutput()
			if err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
			result{t: t, text: string(out)}.has("spoke " + version)
			r.connect(r.overHTTP(token), stateless).reads("log").has(`"consent":true`).counts("consent_sig", 1)
		})
	}
}
