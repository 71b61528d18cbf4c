package timeline_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

var calls = activity.Filter{Kind: activity.KindCall}

func TestABatchIsForThoseWhoOverseeItsAgent(t *testing.T) {
	t.Parallel()
	m := newTeam(t)
	m.join("kim", "lee")
	m.device("lead", "lee", true)
	m.device("phone", "lee", false)
	m.must(m.laptop("kim-laptop").send(t, row("npm test", "shop", "allowed")))

	page := m.page("lead", activity.Params{Filter: calls, Proofs: true})
	if len(page.Items) != 1 || page.Items[0].Owner != "kim" || !reflect.DeepEqual(m.proven(page.Proofs), page.Items) {
		t.Fatalf("the lead's page is %+v", page)
	}
	for who, reads := range map[string]bool{
		"kim-laptop": true, "kim": true, "op": true, "lead": true, "lee": false, "phone": false, "lee-laptop": false,
	} {
		one := 1
		found := m.page(who, activity.Params{Filter: activity.Filter{Search: "NPM"}, Limit: &one})
		p, err := m.clients[who].Prove(t.Context(), api.Wanted{Leaf: &page.Items[0].Index})
		m.must(err)
		list, err := client.Query(t.Context(), m.clients[who], activity.QueryAgents, activity.AgentsParams{Owner: "kim"})
		m.must(err)
		if len(found.Items) == 1 != reads || found.Next != "" || p.Leaf.Text != nil != reads || len(list.Agents) == 1 != reads {
			t.Errorf("%s gets %+v, the text %s and %+v; may read: %v", who, found, p.Leaf.Text, list, reads)
		}
	}

	m.register("last", machine.Human, "")
	for r, err := range m.clients["kim"].Events(t.Context(), 0, false) {
		if m.must(err); r.Index == page.Items[0].Index && r.Type != api.Withheld {
			t.Errorf("an event stream has the batch, as %s", r.Type)
		} else if r.Subject == "last" {
			break
		}
	}
}

func TestARowCannotPoseOrHide(t *testing.T) {
	t.Parallel()
	m := newTeam(t)
	m.join("kim")
	since := machine.Stamp(time.Now().Add(-time.Hour).UnixMilli())
	past, future := row("rm\u202e", "shop", "approved"), row("curl", "shop", "allowed")
	past.TimeMS, past.Subject, future.TimeMS = 1, "lee/push", time.Now().AddDate(1, 0, 0).UnixMilli()
	m.must(m.laptop("kim-laptop").send(t, past, future))
	m.want("kim", activity.Filter{Kind: activity.KindCall, SinceMS: since, UntilMS: since + 7_200_000},
		"call kim-laptop allowed []: curl", `call kim-laptop approved []: rm\u202e`)
	m.want("kim", activity.Filter{UntilMS: 2}, `call kim-laptop approved []: rm\u202e`)
	m.want("kim", activity.Filter{Kind: activity.KindDecision})
}

func TestGapsAreShownAndRepeatsRefused(t *testing.T) {
	t.Parallel()
	m := newTeam(t)
	m.join("kim")
	l, ls := m.laptop("kim-laptop"), row("ls", "shop", "allowed")
	repeat := *l
	m.must(l.send(t, ls, ls))
	refusal, _ := client.AsError(repeat.send(t, ls, ls))
	if refusal == nil || refusal.Code != activity.CodeAlreadyLogged ||
		fmt.Sprint(refusal.Data["next"]) != "3" || refusal.Data["previous"] != l.next.Previous {
		t.Errorf("a repeated batch gets %+v", refusal)
	}
	l.next.First += 5
	m.must(l.send(t, ls))
	l.next.Previous = ""
	m.must(l.send(t, ls))
	m.must(m.laptop("kim-laptop").send(t, ls))
	m.must(l.send(t, ls))
	m.want("kim", activity.Filter{Kind: activity.KindGap},
		"gap kim-laptop  []: kim-laptop has begun another audit file",
		"gap kim-laptop  []: The audit file of kim-laptop does not continue its last batch",
		"gap kim-laptop  []: 5 calls of kim-laptop are missing")
	list, err := client.Query(t.Context(), m.clients["kim"], activity.QueryAgents, activity.AgentsParams{})
	if m.must(err); len(list.Agents) != 1 || list.Agents[0].Calls != 6 || list.Agents[0].Missing != 5 ||
		list.Agents[0].Policy != l.next.Policy {
		t.Errorf("the agents are %+v", list)
	}

	ls.Arguments = canon.MustMarshal(object{"command": strings.Repeat("x", activity.MaxArguments-20)})
	if err := l.send(t, slices.Repeat([]activity.Row{ls}, 40)...); client.CodeOf(err) != machine.CodeOutOfRange {
		t.Errorf("a batch beyond its size gets %v", err)
	}
}

func TestPagesAreCompleteAndStableWhileBatchesArrive(t *testing.T) {
	t.Parallel()
	m := newTeam(t)
	m.join("kim", "lee")
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	laptops, sent := []*laptop{m.laptop("kim-laptop"), m.laptop("lee-laptop")}, 0
	send := func() {
		var rows []activity.Row
		for range 1 + random.IntN(4) {
			rows, sent = append(rows, row(pick("ls", "git push"), pick("shop", "site"), pick("allowed", "denied"))), sent+1
		}
		m.must(laptops[random.IntN(2)].send(t, rows...))
	}
	for range 30 {
		send()
	}
	for _, f := range []activity.Filter{
		{}, {Owner: "kim"}, {Project: "shop", Result: "denied"}, {Run: "run-site", Actor: "lee-laptop"}, {Search: "push"},
	} {
		limit := 1000
		everything := m.page("op", activity.Params{Limit: &limit}).Items
		if n := len(m.page("op", activity.Params{Filter: calls, Limit: &limit}).Items); n != sent {
			t.Fatalf("the timeline has %d of %d calls", n, sent)
		}
		limit = 7
		var got []activity.Item
		for p := (activity.Params{Filter: f, Limit: &limit}); ; send() {
			page := m.page("op", p)
			if got, p.Cursor = append(got, page.Items...), page.Next; page.Next == "" {
				break
			}
		}
		want := slices.DeleteFunc(everything, func(it activity.Item) bool { return !f.Matches(it) })
		if len(want) == 0 || !reflect.DeepEqual(got, want) {
			t.Errorf("the pages of %+v have %d items, or others than the %d that match", f, len(got), len(want))
		}
	}
	for cursor, code := range map[string]string{"3": "malformed", "3.-1": "malformed", "3.0x": "malformed", "99999999.0": "out_of_range"} {
		_, err := client.Query(t.Context(), m.clients["op"], activity.QueryActivity, activity.Params{Cursor: cursor})
		if client.CodeOf(err) != code {
			t.Errorf("the cursor %q gets %v", cursor, err)
		}
	}
}

func shellCall(command string) object {
	return object{
		"type": "tool_call", "id": ulid.Make().String(), "server": "coding-agents", "tool": "shell",
		"arguments": object{"command": command, "agent": "codex"},
	}
}

// askOwner has an agent's classified call approved by kim, who also gives a standing approval. It uses that once.
func (m *team) askOwner(agent string, held object) (proposal string) {
	m.do("op", "registry.grant", object{"principal": "kim", "pattern": "tools", "authority": 1, "trust": 1})
	m.do("op", "registry.grant", object{"principal": agent, "pattern": "tools", "authority": 0, "trust": 0})
	body := object{
		"type": "proposal", "domain": "tools", "payload": shellCall("npm test"),
		"quorum": 1, "classification": 1, "human_override": true, "escalate_policy": "ask",
	}
	_, terms, _ := approval.Split("acp.submit", canon.MustMarshal(body))
	scopes := []object{{"words": []string{"npm", "test"}, "prefix": true}}
	use := object{
		"call": body["payload"], "terms_sha256": terms.SHA256, "run": "monday", "timeout_ms": 600_000,
		"scopes": scopes, "parts": []object{{"words": []string{"npm", "test"}}},
	}
	m.do(agent, "gate.use", use)
	if held != nil {
		body["held"] = held
	}
	proposal = m.do(agent, "acp.submit", body).ActionID
	m.do("kim", "gate.allow", object{"gate": agent, "subject": proposal, "scopes": scopes, "for_ms": 3_600_000})
	m.do("kim", "acp.resolve", object{"proposal_id": proposal, "outcome": "approved"})
	use["call"] = shellCall("npm test -- --grep checkout")
	m.do(agent, "gate.use", use)
	return proposal
}

func TestALeadReadsAndProvesALineOfEachClassifiedCall(t *testing.T) {
	t.Parallel()
	m := newTeam(t)
	m.join("kim", "lee")
	m.device("lead", "lee", true)
	id := m.askOwner("kim-laptop", object{"agent": "codex", "root": "/home/kim/fix", "project": "shop", "run": "monday"})
	m.do("kim", "gate.revoke", object{"gate": "kim-laptop", "subject": id})

	run := activity.Filter{Run: "monday", Owner: "kim"}
	m.want("lead", activity.Filter{Project: "shop", Kind: activity.KindDecision}, "decision kim-laptop approved [kim]: npm test")
	m.want("lead", activity.Filter{Search: "checkout"}, "standing kim-laptop standing [kim]: npm test -- --grep checkout")
	m.want("lead", activity.Filter{Result: activity.Ended}, "standing kim-laptop ended [kim]: Revoked: shell: npm test …")
	m.want("lee", activity.Filter{Search: id})
	m.want("lee", run)
	m.want("op", run, "decision kim-laptop approved [kim]: npm test")
	page := m.page("lead", activity.Params{Filter: activity.Filter{Search: id}, Proofs: true})
	if len(page.Items) != 4 || !reflect.DeepEqual(m.proven(page.Proofs), page.Items) {
		t.Errorf("the lead gets %+v", page.Items)
	}

	_, err := m.clients["lead"].Prove(t.Context(), api.Wanted{Type: "acp.decided", Subject: id, SinceMS: 1})
	if client.CodeOf(err) != machine.CodeNotFound || !strings.Contains(err.Error(), "classified") {
		t.Errorf("the decision's own proof gives %v", err)
	}
}

func TestOtherDecisionsHaveATitleAndAnOwner(t *testing.T) {
	t.Parallel()
	m := newTeam(t)
	m.join("kim", "lee")
	m.do("kim-laptop", "agora.propose", object{
		"id": "friday", "action": object{"title": "Release on Friday"}, "voters": []string{"lee"}, "approvals": 1,
	})
	m.do("lee", "agora.vote", object{"roundId": "kim-laptop/friday", "choice": "no"})
	m.want("lee", activity.Filter{Owner: "kim", Kind: activity.KindDecision}, "decision kim-laptop rejected [lee]: Release on Friday")
}

func TestAdministrativeEventsSayWhoHasActed(t *testing.T) {
	t.Parallel()
	m := newTeam(t)
	m.join("kim", "lee")
	m.device("lead", "lee", true)
	m.do("lead", "registry.grant", object{"principal": "kim", "pattern": "team.*", "authority": 1, "trust": 0.5})
	m.do("lead", "registry.revoke", object{"id": "kim", "reason": "has left"})
	m.want("lee-laptop", activity.Filter{Actor: "lee", Search: "kim"},
		"admin lee  []: Revoked kim-laptop: its owner was revoked",
		"admin lee  []: Revoked kim: has left",
		"admin lee  []: Granted kim authority 1 and trust 0.5 in team.*")
	m.want("lee-laptop", activity.Filter{Search: "the agent lee"},
		"admin "+m.cluster.Operator().ID+"  []: Registered the agent lee-laptop, owned by lee")
}

// eventually waits for what the state machine does by time.
func (m *team) eventually(what string, done func() bool) {
	m.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			m.Fatalf("never happened: %s", what)
		}
	}
}

func TestTheTimelineFollowsErasureAndSaysWhatIsArchived(t *testing.T) {
	t.Parallel()
	m := newTeam(t)
	m.join("kim", "lee")
	m.must(m.laptop("kim-laptop").send(t, row("ls", "shop", "allowed")))
	m.must(m.laptop("lee-laptop").send(t, row("cat", "shop", "allowed")))
	count := func() int { return len(m.page("op", activity.Params{Filter: calls}).Items) }
	if page := m.page("op", activity.Params{Filter: calls}); len(page.Items) != 2 || page.ArchivedMS != 0 {
		t.Fatalf("the page is %+v", page)
	}
	m.do("op", "membership.erase", archive.Subject{Kind: archive.Principal, ID: "kim"})
	m.eventually("the erasure", func() bool { return count() == 1 })
	m.do("op", "membership.retain", archive.Policy{AfterMS: 1000})
	m.eventually("the archiving", func() bool { return count() == 0 })
	page := m.page("op", activity.Params{})
	if text, _ := json.Marshal(page.Items); page.ArchivedMS == 0 || !strings.Contains(string(text), "Registered the human lee") {
		t.Errorf("the page is %+v", page)
	}
	later := activity.Filter{SinceMS: machine.Stamp(time.Now().Add(time.Hour).UnixMilli())}
	if page := m.page("op", activity.Params{Filter: later}); page.ArchivedMS != 0 {
		t.Errorf("a later range is said to be archived: %+v", page)
	}
}
