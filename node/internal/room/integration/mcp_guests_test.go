package integration

import (
	"context"
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/api/mcp/mcptest"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node/internal/room"
)

// mcpGuest acts over MCP. The test watches the room with the seat's token.
type mcpGuest struct {
	*guest
	session *sdk.ClientSession
	room    string
	forms   []string
	reply   func() object // the person's answer to a form
}

func replying(content object) func() object { return func() object { return content } }

func (g *guest) invitesOverMCP(name string, ownKeys bool) *mcpGuest {
	door, dir := g.door(), g.t.TempDir()
	m := &mcpGuest{guest: &guest{site: g.site, name: name}, room: door.CoalitionID, reply: replying(object{"consent": "yes"})}
	var transport sdk.Transport
	if ownKeys {
		account := func(*mcp.Participant) coalitions.Account { return coalitions.Local(dir, name, nil, mcptest.NewHTTP()) }
		server := mcp.New(mcp.Config{Toolsets: []mcp.Toolset{coalitions.Toolset(coalitions.Config{Account: account})}})
		transport = mcptest.Stdio(g.t, server, &mcp.Participant{Credential: "local"})
	} else {
		m.token = get[room.Joined](g.site, "", "/invitations/redeem", object{"code": door.Code}).Token
		transport = mcptest.Over(g.url+"/mcp", m.token)
	}
	ask := func(_ context.Context, req *sdk.ElicitRequest) (*sdk.ElicitResult, error) {
		m.forms = append(m.forms, req.Params.Message)
		return &sdk.ElicitResult{Action: "accept", Content: m.reply()}, nil
	}
	client := sdk.NewClient(&sdk.Implementation{Name: "test"}, &sdk.ClientOptions{ElicitationHandler: ask})
	m.session = must(client.Connect(g.t.Context(), transport, nil))
	g.t.Cleanup(func() { _ = m.session.Close() })
	m.seat = m.calls("", "join_coalition", object{"invite": door.Link, "name": name}).At("participant")
	if ownKeys {
		m.token = must(member.TokenOf(member.Config{Dir: must(filepath.Glob(filepath.Join(dir, "*")))[0]}))
	}
	return m
}

// calls expects an error code, or with "" success.
func (m *mcpGuest) calls(code, tool string, arguments object) mcptest.Answer {
	m.t.Helper()
	if tool != "join_coalition" {
		arguments["coalition_id"] = m.room
	}
	params := &sdk.CallToolParams{Name: tool, Arguments: arguments}
	answer := mcptest.Answer{CallToolResult: must(m.session.CallTool(m.t.Context(), params))}
	if answer.IsError != (code != "") || answer.IsError && answer.At("error.code") != code {
		m.t.Fatalf("%s did not end with %q: %s", tool, code, answer.Text())
	}
	return answer
}

func (m *mcpGuest) answers(code, times string, jobs words) {
	m.t.Helper()
	in := m.form(times, jobs)
	m.calls(code, "answer_room", object{"times": in.Times, "jobs": in.Jobs})
}

func (m *mcpGuest) askedAbout(kind string) []roomview.Subject {
	m.t.Helper()
	return m.until("a request about a "+kind, func(o roomview.Overview) bool {
		return o.You.Next == "agree" && o.You.Signs[0].Kind == kind && !strings.Contains(o.Text().String(), "somebody else")
	}).You.Signs
}

func mentions(t testing.TB, text string, all ...string) {
	t.Helper()
	if i := slices.IndexFunc(all, func(want string) bool { return !strings.Contains(text, want) }); i >= 0 {
		t.Errorf("%q is missing from:\n%s", all[i], text)
	}
}

func (s *site) lunch(titles ...string) *guest {
	var jobs []coalitionstart.Job
	for _, title := range titles {
		jobs = append(jobs, coalitionstart.Job{Title: title, Places: 1})
	}
	return s.organize(onDays(3, 4), jobs...)
}

func TestOneFormShowsAndSignsAllPartsOfAPlan(t *testing.T) {
	testmode.E2E(t)
	s := plainSite(t)
	for _, ownKeys := range []bool{false, true} {
		mia := s.lunch("Soup", "Bread", "Cake", "Tea", "Gift")
		mia.says("yes yes", words{"Soup": "take", "Bread": "take", "Cake": "take", "Tea": "take"})
		ada := mia.invitesOverMCP("Ada", ownKeys)
		ada.answers("job_full", "no yes", words{"Soup": "take"})
		ada.answers("", "no if_need_be", words{"Gift": "take"})
		day := testStart.AddDate(0, 0, 4).Format("Mon 2 Jan 2006, 15:04 UTC")
		mentions(t, ada.forms[0], "You can come if need be: "+day, `You will do: "Gift"`, "charter "+ada.room+", revision 1")
		mia.plansNow()
		ada.calls("", "decide", object{"subject": ada.askedAbout("charter")[0]})

		parts := ada.askedAbout("plan")
		if len(parts) < 2 {
			t.Fatalf("the plan is not split: %v", parts)
		}
		mia.sees("Waiting for Ada to agree.", "Soup: Mia; Bread: Mia; Cake: Mia; Tea: Mia; Gift: Ada")
		_, run := s.call(ada.token, "/v1/agent", object{"threadId": "t", "runId": "r"})
		mentions(t, string(run), "When: "+day, `Job: \"Soup\": \"Mia\"`)
		surface := string(must(json.Marshal(ada.calls("", "my_view", object{}).Meta)))
		if strings.Count(surface, "ConsentCard") != 1 || strings.Contains(surface, "PlanCompare") {
			t.Errorf("the plan is not one card: %s", surface)
		}

		ada.reply = func() object {
			mia.post("/v1/room/place", object{"place": "Garden"})
			return object{"consent": "yes"}
		}
		ada.calls("stale_subject", "decide", object{"subject": parts[0]})
		ada.forms = nil
		for _, part := range parts {
			ada.calls("", "decide", object{"subject": part})
			mentions(t, ada.forms[0], "plan "+part.ID+", revision 1")
		}
		mentions(t, ada.forms[0], "When: "+day, `Where: "Garden"`, `"Soup": "Mia"`, `"Gift": "Ada" (you)`)
		if len(ada.forms) != 1 {
			t.Errorf("the plan took %d forms", len(ada.forms))
		}

		if ownKeys {
			ada.calls("", "commit", object{"task_id": jobNamed(ada.looks(), "Gift").Places[0].NeedID, "status": "pending"})
		}
		ada.reply = replying(object{"consent": "yes", "count_me_in": true})
		ada.calls("", "approve_commitment", object{"commitment_id": ada.askedAbout("commitment")[0].ID})
		if o := ada.sees(allAgreed, planOf(mia.looks())); o.You.CountedIn == ownKeys {
			t.Errorf("own keys: %t, counted in: %t", ownKeys, o.You.CountedIn)
		}
	}
}

func TestOnlyThePersonsFormCountsAnMCPGuestIn(t *testing.T) {
	mia := plainSite(t).lunch("Soup", "Gift", "Tea")
	mia.says("yes yes", words{"Soup": "take", "Tea": "refuse"})
	ada := mia.invitesOverMCP("Ada", false)
	ada.calls("schema_invalid", "answer_room", object{"count_me_in": true})
	ada.calls("not_found", "answer_room", object{"times": words{"never": "yes"}})
	ada.answers("schema_invalid", "perhaps", nil)
	ada.reply = replying(object{"consent": "no", "count_me_in": true})
	ada.answers("undecided", "yes yes", words{"Gift": "take"})
	if you := ada.looks().You; you.CountedIn || len(you.Times)+len(you.Jobs) > 0 || len(you.Signs) != 1 {
		t.Fatalf("a no has left %+v", you)
	}
	ada.reply = func() object {
		mia.invites("Bob").says("yes yes", words{"Tea": "refuse"}) // does not void the form
		return object{"consent": "yes", "count_me_in": true}
	}
	ada.answers("", "yes no", words{"Gift": "take", "Tea": "refuse"})
	mia.plansNow()
	mia.sees(partlyAgreed, "Soup: Mia; Gift: Ada; Tea: -")

	ada.reply = replying(object{"consent": "no"})
	ada.answers("undecided", "yes yes", words{"Tea": "take"})
	ada.reply = replying(object{"consent": "yes", "count_me_in": false})
	ada.answers("", "", nil)
	if o := ada.looks(); o.You.CountedIn || o.You.Times[o.Times[1].ID] != "no" {
		t.Errorf("after a refused change and a cleared box: %+v", o.You)
	}

	late := mia.invitesOverMCP("Lee", true)
	late.answers("", "yes", words{"Tea": "take"})
	ada.askedAbout("plan")
	mia.sees("Waiting for Ada to agree.", "Soup: Mia; Gift: Ada; Tea: Lee")
}

func TestAnMCPGuestWhoCannotComeGetsNoJob(t *testing.T) {
	mia := plainSite(t).lunch("Soup", "Tea")
	mia.says("yes yes", words{"Soup": "take", "Tea": "refuse"})
	mia.invitesOverMCP("Ada", true).answers("", "no yes", words{"Tea": "any"})
	mia.post("/v1/room/times", object{"choose": mia.looks().Times[0].ID})
	mia.plansNow()
	mia.sees("None of the guests can come.", "Soup: Mia; Tea: -")
}

func TestANoGivesBackAJobOverMCPAndAtTheRoute(t *testing.T) {
	mia := plainSite(t).lunch("Soup", "Tea")
	ann := mia.invites("Ann").says("yes yes", words{"Soup": "take"}).says("no no", nil)
	ada := mia.invitesOverMCP("Ada", false)
	ada.answers("", "yes yes", words{"Tea": "take"})
	ada.answers("", "no no", nil)
	released := words{"Soup": "any", "Tea": "refuse"} // what each has stored since 0.5.0
	for title, o := range map[string]roomview.Overview{"Soup": ann.looks(), "Tea": ada.looks()} {
		if want := o.You.Jobs[jobNamed(o, title).ID]; want != released[title] {
			t.Errorf("after a no, the answer about %s is %q", title, want)
		}
	}
}
