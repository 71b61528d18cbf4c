package agora_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/agora"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // seeds rapid
	"github.com/deliberd/deliberd/machine"
)

func TestDelegationIsRefused(t *testing.T) {
	b := newBench(t)
	b.Refused(agora.CodeNoDelegation, "a", agora.KindDelegate, m{"roundId": start(b, nil), "to": "b"})
	id := start(b, m{"allowDelegation": true, "autoEvaluate": true})
	b.Refused(agora.CodeNotAVoter, "s", agora.KindDelegate, m{"roundId": id, "to": "b"})
	b.Refused(agora.CodeNotAVoter, "a", agora.KindDelegate, m{"roundId": id, "to": "s"})
	vote(b, "b", id, agora.Yes)
	b.Work = machine.NewWork(0)
	b.Refused(machine.CodeBusy, "a", agora.KindDelegate, m{"roundId": id, "to": "b"})
	b.Work = nil
	b.Must("a", agora.KindDelegate, m{"roundId": id, "to": "b"})
	b.Refused(agora.CodeResolved, "a", agora.KindRevoke, m{"roundId": id})
	if text, _ := json.Marshal(b.Events[len(b.Events)-1].Data); !strings.Contains(string(text), `"castBy":{"a":"b"}`) || !strings.Contains(string(text), `"allowDelegation":true`) {
		t.Errorf("the resolution does not show the delegation: %s", text)
	}
}

func TestDelegatedVotesCountAsIfEachChainWereFollowedByHand(t *testing.T) {
	weights := map[string]int{"a": 1, "b": 2, "c": 4, "u": 8}
	voters := []string{"a", "b", "c", "u"}
	b := newBench(t)
	rapid.Check(t, func(rt *rapid.T) {
		clear(b.Tx)
		id := start(b, m{"allowDelegation": true, "voters": voters, "weights": weights, "vetoers": nil})
		said, to := map[string]string{}, map[string]string{}
		for range 8 {
			who, want := rapid.SampledFrom(voters).Draw(rt, "who"), "no refusal"
			var err error
			switch word := rapid.SampledFrom(append([]string{"yes", "revoke", "no"}, voters...)).Draw(rt, "word"); word {
			case "yes", "no":
				vote(b, who, id, agora.Choice(word))
				said[who] = word
			case "revoke":
				if _, err = b.Do(who, agora.KindRevoke, m{"roundId": id}); to[who] == "" {
					want = machine.CodeNotFound
				}
				delete(to, who)
			default:
				if _, err = b.Do(who, agora.KindDelegate, m{"roundId": id, "to": word}); word == who || to[word] == who || to[to[word]] == who || to[to[to[word]]] == who {
					want = agora.CodeDelegationCycle
				} else {
					to[who] = word
				}
			}
			paper, castBy := model{weights: weights}, map[string]string{}
			for _, v := range voters {
				by := v
				for by != "" && said[by] == "" {
					by = to[by]
				}
				if paper.said = append(paper.said, [2]string{v, said[by]}); by != "" && by != v {
					castBy[v] = by
				}
			}
			v := see(b, id)
			if refusal(err) != want || tallyText(v.Tally) != paper.count() || !maps.Equal(v.CastBy, castBy) {
				rt.Fatalf("%v, %+v; want %s, %s, %v", err, v, want, paper.count(), castBy)
			}
			for p, asked := range map[string]bool{who: said[who]+to[who] == "", "p": v.Tally.VotesCast >= 2} {
				if asks, _ := b.Machine.Asks(b.Tx, b.Ctx(), p); len(asks) > 0 != asked {
					rt.Fatalf("%s is asked %v", p, asks)
				}
			}
		}
	})
}

func TestTheDissentLogOfAllRoundsIsTheSameInAClusterAndInAStore(t *testing.T) {
	b, store := newBench(t), &agora.MemoryStore{}
	for _, name := range []string{"z", "y", "pending"} {
		id := start(b, m{"id": name, "allowDelegation": true, "autoEvaluate": name != "pending"})
		b.Must("a", agora.KindDelegate, m{"roundId": id, "to": "b"})
		b.Must("b", agora.KindVote, m{"roundId": id, "choice": "no", "reason": "risky"})
		store.Save(see(b, id).State)
		b.Advance(1)
	}
	var first, second agora.DissentPage
	b.Query(agora.QueryDissents, "c", m{"limit": 3}, &first)
	b.Query(agora.QueryDissents, "c", m{"after": first.Next}, &second)
	log, err := agora.DissentLog(store)
	const want = "[{p/z {a no risky b} rejected 1000000} {p/z {b no risky } rejected 1000000} {p/y {a no risky b} rejected 1000001} {p/y {b no risky } rejected 1000001}]"
	if err != nil || fmt.Sprint(log) != want || !reflect.DeepEqual(log, append(first.Dissents, second.Dissents...)) {
		t.Errorf("%v\n%v\n%v %v", err, log, first, second)
	}
}

func TestADelegateHearsOfARevocationWhichUsesUpWork(t *testing.T) {
	b := newBench(t)
	id := start(b, m{"allowDelegation": true})
	b.Must("a", agora.KindDelegate, m{"roundId": id, "to": "b"})
	b.Work, b.Sound = machine.NewWork(1), true
	b.Must("a", agora.KindRevoke, m{"roundId": id})
	if e := b.Events[len(b.Events)-1]; e.Type != "agora.revoked" || !slices.Contains(e.To, "b") {
		t.Errorf("%+v", e)
	}
	b.Refused(machine.CodeBusy, "a", agora.KindDelegate, m{"roundId": id, "to": "b"})
}

func TestAStateHasOnlyVotersDelegationsAndKeepsThemAfterARevocation(t *testing.T) {
	b := newBench(t)
	state := see(b, start(b, m{"allowDelegation": true})).State
	state.Delegations = map[string]string{"stranger": "b"}
	if _, err := agora.FromState(state); refusal(err) != agora.CodeNotAVoter {
		t.Errorf("a stranger's delegation: %v", err)
	}
	state.Delegations = map[string]string{"a": "b"}
	r, err := agora.FromState(state)
	if err != nil {
		t.Fatal(err)
	}
	if state = r.ToState(); r.Revoke("a") != nil || state.Delegations["a"] != "b" || r.ToState().Delegations != nil {
		t.Errorf("%+v", state)
	}
}

func TestADelegatedAbstentionIsOnRecordAndCannotBeDropped(t *testing.T) {
	b := newBench(t)
	id := start(b, m{"allowDelegation": true, "autoEvaluate": true})
	b.Must("a", agora.KindDelegate, m{"roundId": id, "to": "b"})
	vote(b, "b", id, agora.Abstain)
	if text, _ := json.Marshal(b.Events[len(b.Events)-1].Data); !strings.Contains(string(text), `"kind":"abstain","castBy":"b"`) {
		t.Errorf("%s", text)
	}
	state := see(b, id).State
	state.Resolution.Tally.AbstainWeight--
	if _, err := agora.FromState(state); refusal(err) != machine.CodeMalformed {
		t.Errorf("a changed tally: %v", err)
	}
}

func TestTheDissentLogOfAStoreHasVetoes(t *testing.T) {
	b, store := newBench(t), &agora.MemoryStore{}
	id := start(b, m{"vetoers": []string{"s"}, "autoEvaluate": true})
	b.Must("s", agora.KindVeto, m{"roundId": id, "reason": "unsafe"})
	store.Save(see(b, id).State)
	if log, err := agora.DissentLog(store); len(log) != 1 || log[0].Reason != "unsafe" {
		t.Errorf("%v, %v", log, err)
	}
}

// deletedMeanwhile lists a round that it no longer has.
type deletedMeanwhile struct{ agora.MemoryStore }

func (*deletedMeanwhile) ListIDs() ([]string, error) { return []string{"r"}, nil }

func TestTheDissentLogSkipsARoundThatIsDeletedMeanwhile(t *testing.T) {
	if log, err := agora.DissentLog(&deletedMeanwhile{}); log != nil || err != nil {
		t.Error(log, err)
	}
}

func TestTheDelegationsOfAResolvedRoundAreFixed(t *testing.T) {
	r, _ := agora.Propose(agora.Proposal{ID: "r", Voters: []string{"a", "b"}, Quorum: agora.Count(1), AllowDelegation: true})
	cast(t, r, agora.Vote{AgentID: "b", Choice: agora.Yes})
	r.Evaluate(1)
	for _, err := range []error{r.Delegate("a", "b"), r.Revoke("a")} {
		if refusal(err) != agora.CodeResolved {
			t.Error(err)
		}
	}
}

func FuzzAStateThatIsTakenIsTakenAgainAfterItsEvaluation(f *testing.F) {
	f.Add(`{"proposal":{"id":"r","voters":["a","b"],"quorum":{"type":"count","value":2},"timeoutMs":1,"allowDelegation":true},"votes":{"b":{"agentId":"b","choice":"no"}},"delegations":{"a":"b"},"status":"pending"}`)
	f.Fuzz(func(t *testing.T, text string) {
		var s agora.State
		if json.Unmarshal([]byte(text), &s) != nil {
			return
		}
		if r, err := agora.FromState(s); err == nil {
			r.Evaluate(5)
			if _, err := agora.FromState(r.ToState()); err != nil {
				t.Fatal(err)
			}
		}
	})
}
