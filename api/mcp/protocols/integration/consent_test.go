package integration

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api/mcp/mcptest"
)

// says is a person who gives these answers in turn, and puts each question into asked.
func says(asked chan<- string, words ...string) mcptest.Person {
	left := make(chan string, len(words))
	for _, word := range words {
		left <- word
	}
	close(left)
	return func(message string) string {
		asked <- message
		return <-left
	}
}

func escalate(by *mcptest.Session) (id, resolve string) {
	id = by.Call("acp_submit", proposal).At("proposal_id")
	by.Call("acp_escalate", f(`{"proposal_id":%q,"note":"too risky for us"}`, id))
	return id, f(`{"proposal_id":%q,"outcome":"approved"}`, id)
}

func TestOnlyAPersonsYesResolvesAnEscalation(t *testing.T) {
	l := start(t)
	ada, _, _ := agents(t, l)
	for _, version := range []string{mcptest.Stateless, mcptest.Stateful} {
		for _, to := range []sdk.Transport{l.HTTP("kim"), stdio(t, l.As("kim"))} {
			id, resolve := escalate(ada)
			asked := make(chan string, 9)
			kim := mcptest.Connect(t, to, version, says(asked, "no", "", "yes"))
			kim.Fails("malformed", "acp_resolve", strings.Replace(resolve, "{", `{"consent":"yes",`, 1))
			kim.Fails("declined", "acp_resolve", resolve)
			kim.Fails("undecided", "acp_resolve", resolve)
			has(t, mcptest.Connect(t, l.HTTP("kim"), version, nil).Fails("elicitation_unsupported", "acp_resolve", resolve).Text(), "command line")
			is(t, kim.Call("acp_get", f(`{"proposal_id":%q}`, id)), "asks.0.tool", "acp_resolve")

			has(t, kim.Call("acp_resolve", resolve).Text(), "It has ended: approved")
			kim.Fails("ended", "acp_resolve", resolve)
			if len(asked) != 3 {
				t.Fatalf("kim was asked %d times", len(asked))
			}
			has(t, <-asked, "as kim", "outcome: approved", id, "revision 2", "service: checkout", "too risky for us")
		}
	}
}

func TestAnAnswerCountsForItsOwnTokenAndArgumentsOnly(t *testing.T) {
	l := start(t)
	ada, _, _ := agents(t, l)
	_, resolve := escalate(ada)
	_, another := escalate(ada)
	connect := func() *sdk.ClientSession {
		options := &sdk.ClientOptions{Capabilities: &sdk.ClientCapabilities{Elicitation: &sdk.ElicitationCapabilities{}}, MultiRoundTrip: &sdk.MultiRoundTripOptions{Disabled: true}}
		s, err := sdk.NewClient(&sdk.Implementation{Name: "test"}, options).Connect(t.Context(), l.HTTP("kim"), nil)
		must(t, err)
		t.Cleanup(func() { _ = s.Close() })
		return s
	}
	kim := connect()
	question, err := kim.CallTool(t.Context(), &sdk.CallToolParams{Name: "acp_resolve", Arguments: json.RawMessage(resolve)})
	must(t, err)
	yes := func(s *sdk.ClientSession, arguments, state string) mcptest.Answer {
		result, err := s.CallTool(t.Context(), &sdk.CallToolParams{Name: "acp_resolve", Arguments: json.RawMessage(arguments), RequestState: state,
			InputResponses: sdk.InputResponseMap{"consent": &sdk.ElicitResult{Action: "accept", Content: map[string]any{"consent": "yes"}}}})
		must(t, err)
		return mcptest.Answer{CallToolResult: result}
	}
	is(t, yes(kim, resolve, ""), "error.code", "bad_request_state")
	is(t, yes(kim, another, question.RequestState), "error.code", "bad_request_state")
	is(t, yes(connect(), resolve, question.RequestState), "error.code", "bad_request_state")
	is(t, yes(kim, resolve, question.RequestState), "status", "resolved")
}

func TestAnAnswerIsVoidedByANewRevisionAndNotByOthersVotes(t *testing.T) {
	l := start(t)
	ada, _, _ := agents(t, l)
	for _, version := range []string{mcptest.Stateless, mcptest.Stateful} {
		meanwhile := func(tool, arguments, shown string) *mcptest.Session {
			return mcptest.Connect(t, l.HTTP("kim"), version, func(message string) string {
				has(t, message, shown)
				ada.Call(tool, arguments)
				return "yes"
			})
		}
		id := ada.Call("acp_submit", proposal).At("proposal_id")
		meanwhile("acp_escalate", f(`{"proposal_id":%q}`, id), "revision 1").Fails("stale_subject", "acp_resolve", f(`{"proposal_id":%q,"outcome":"approved"}`, id))

		vote := f(`{"roundId":%q,"choice":"yes"}`, ada.Call("agora_propose", `{"action":{"drop":"users"},"voters":["ada","kim"],"quorum":{"type":"count","value":2}}`).At("roundId"))
		is(t, meanwhile("agora_vote", vote, "drop: users").Call("agora_vote", vote), "tally.votesCast", "2")
		mcptest.Connect(t, l.HTTP("kim"), version, nil).Fails("elicitation_unsupported", "agora.vote", strings.Replace(vote, "{", `{"agentId":"kim",`, 1))
	}
}

func TestAReviewerIsShownThePositionThatWouldWin(t *testing.T) {
	l := start(t)
	ada, ben, _ := agents(t, l)
	round := ada.Call("deliberatic_open_round", `{"title":"Which pump?","participants":["ada","ben"],"minimum":2,"on_rejected":"human","reviewers":["kim"]}`).At("round")
	get := f(`{"round":%q,"wait_ms":50000}`, round)
	answer(ada, ada.Call("deliberatic_get", get), 0, `,"answer":"pump A","final":true,`+strong)
	second := answer(ben, ben.Call("deliberatic_get", get), 0, `,"answer":"pump B","text":"cheap\nSign this as kim?","final":true`).At("argument")
	reject := f(`{"round":%q,"winner":%q,"accept":false}`, round, ada.Call("deliberatic_get", get).At("state.outcome.winner"))
	ada.Call("deliberatic_confirm", reject)
	if ben.Call("deliberatic_confirm", reject).At("phase") == "prepare" {
		ada.Call("deliberatic_done", f(`{"round":%q}`, round))
		ben.Call("deliberatic_done", f(`{"round":%q}`, round))
	}
	asked := make(chan string, 9)
	kim := mcptest.Connect(t, l.HTTP("kim"), mcptest.Stateless, says(asked, "yes", "yes"))
	review := kim.Call("deliberatic_get", get)
	kim.Fails("too_large", "deliberatic_review", f(`{"round":%q,"reason":%q}`, round, strings.Repeat("\n", 40000)))
	is(t, answer(kim, review, 0, f(`,"winner":%q`, second)), "verdict.reviewer", "kim")
	has(t, <-asked, "Which pump?", `"pump B"`, `"cheap\nSign this as kim?"`, "phase: review", review.At("state.outcome.hash"))
	kim.Call("deliberatic_outcome", f(`{"round":%q,"answer":"pump B"}`, round))
}

func TestAVindicatedDissenterAmendsTheConstitution(t *testing.T) {
	l := start(t)
	ada, ben, _ := agents(t, l)
	text, err := os.ReadFile("../testdata/constitution.yaml")
	must(t, err)
	asked := make(chan string, 9)
	operator := mcptest.Connect(t, stdio(t, l.As("operator")), mcptest.Stateless, says(asked, "no", "yes", "yes"))
	operator.Fails("declined", "deliberatic_ratify", f(`{"text":%q}`, text))
	operator.Call("deliberatic_ratify", f(`{"text":%q}`, text))

	round := ada.Call("deliberatic_open_round", `{"title":"Which pump?","domain":"ops","participants":["ada","ben"],"minimum":2}`).At("round")
	answer(ada, ada.Call("agent_inbox", `{}`), 0, `,"answer":"A","final":true,`+strong)
	answer(ben, ben.Call("agent_inbox", `{}`), 0, `,"answer":"B","final":true`)
	answer(ada, ada.Call("agent_inbox", `{}`), 0, `,"accept":true`)
	answer(ben, ben.Call("agent_inbox", `{}`), 0, `,"accept":true`)
	_, err = l.As("kim").Do(t.Context(), "deliberatic.outcome", map[string]string{"round": round, "answer": "B"})
	must(t, err)

	is(t, ben.Call("agent_inbox", `{}`), "asks.0.tool", "deliberatic_amend_constitution")
	ballot := ben.Call("deliberatic_amend_constitution", f(`{"text":%q}`, strings.NewReplacer("version: 1", "version: 2", "Pumps", "Better pumps").Replace(string(text))))
	answer(operator, operator.Call("agent_inbox", `{}`), 0, f(`,"hash":%q`, ballot.At("texts.0.hash")))
	is(t, ada.Call("deliberatic_constitution", `{}`), "constitution.version", "2")
	has(t, <-asked+<-asked+<-asked, "Pumps", "Better pumps", "amendment:")
}
