package agora_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

func benchAt(t *testing.T, version uint64) *machinetest.Bench {
	t.Parallel()
	b := newBench(t)
	b.Version = version
	return b
}

// send runs a method, and returns its answer or the quoted code of its refusal.
func send(b *machinetest.Bench, who, method, request string) string {
	b.T.Helper()
	var answer json.RawMessage
	var err error
	if strings.Contains("agora.get agora.list agora.dissents", method) {
		err = b.Query(method, who, json.RawMessage(request), &answer)
	} else {
		answer, err = b.Do(who, method, json.RawMessage(request))
	}
	if refusal, ok := machine.IsRefusal(err); ok {
		return strconv.Quote(refusal.Code)
	} else if err != nil {
		b.T.Fatal(err)
	}
	return string(answer)
}

// answers checks that the answer to a request contains each of the wanted texts.
func answers(b *machinetest.Bench, who, method, request string, want ...string) {
	b.T.Helper()
	got := send(b, who, method, request)
	for _, text := range want {
		if !strings.Contains(got, text) {
			b.T.Errorf("%s %s\n got %s\nwant %s in it", method, request, got, text)
		}
	}
}

const eitherForm = `"action":{},"voters":["a","b"],"vetoers":["s"],"quorum":{"type":"count","value":2}`

// The file also has the queries of that release, which are no rules of the state machine.
func TestTheFirstReleasesActionsGetItsResults(t *testing.T) {
	b := benchAt(t, feature.Latest)
	b.Add(machine.Agent, "team/p")
	text, err := os.ReadFile("testdata/7ac96ee.tsv")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		switch f := strings.Split(strings.TrimSpace(line), "\t"); f[0] {
		case "wait":
			ms, _ := strconv.ParseInt(f[1], 10, 64)
			b.Advance(ms)
		case "do":
			if got := send(b, f[1], f[2], f[3]); got != f[4] {
				t.Errorf("%s %s\n got %s\nwant %s", f[2], f[3], got, f[4])
			}
			b.Advance(1)
		}
	}
}

func TestVersion1KnowsNothingOfTheFirstForm(t *testing.T) {
	b := benchAt(t, 1)
	if got := send(b, "p", "agora.propose", `{"id":"d1",`+eitherForm+`}`); strings.Contains(got, "round_id") {
		t.Errorf("got %s, want the current fields only", got)
	}
	answers(b, "a", "agora.vote", `{"roundId":"d1","choice":"yes"}`, `"not_found"`)
	answers(b, "a", "agora.vote", `{"round_id":"p/d1","choice":"yes"}`, `"malformed"`)
	answers(b, "p", "agora.propose", `{"id":"a/b",`+eitherForm+`}`, `"malformed"`)
	for key := range b.Tx {
		if strings.Contains("n/ i/ f/", key[:2]) {
			t.Errorf("got the key %q, which version 1 does not have", key)
		}
	}
}

func TestAProposalThatFitsBothFormsGetsTheFieldsOfBoth(t *testing.T) {
	b := benchAt(t, feature.Latest)
	answers(b, "p", "agora.propose", `{"id":"d1","weights":{"a":3},`+eitherForm+`}`,
		`"roundId":"p/d1"`, `"round_id":"d1"`, `"status":"pending"`, `"registered":2`, `"votersRegistered":2`, `"weighted":{`)
	answers(b, "p", "agora.propose", `{"id":"x/y",`+eitherForm+`}`, `"roundId":"p/0`, `"round_id":"x/y"`)
}

func TestQueriesHaveOnlyTheCurrentForm(t *testing.T) {
	b := benchAt(t, feature.Latest)
	answers(b, "p", "agora.propose", `{"id":"d1","weights":{"a":3},`+eitherForm+`}`, `"roundId":"p/d1"`)
	vote(b, "a", "d1", agora.No)
	asks, err := b.Machine.Asks(b.Tx, b.Ctx(), "b")
	text, _ := json.Marshal(asks)
	if err != nil || strings.Contains(string(text), "proposer_id") || !strings.Contains(string(text), `"noWeight":3`) {
		t.Errorf("got the inbox %s, %v; want the current fields only", text, err)
	}
	vote(b, "b", "d1", agora.Yes)
	evaluate(b, "a", "d1")
	answers(b, "a", "agora.list", `{}`, `"roundId":"p/d1"`, `"status":"resolved"`, `{"abstainWeight":0,"noWeight":3`)
	answers(b, "a", "agora.dissents", `{"agentId":"a"}`, `"agentId":"a","kind"`, `"roundId":"p/d1"}`)
	answers(b, "a", "agora.dissents", `{"roundId":"d1"}`, `"roundId":"p/d1"}`)
	answers(b, "a", "agora.get", `{"round_id":"d1"}`, `"malformed"`)
	answers(b, "a", "agora.list", `{"status":"open"}`, `"malformed"`)
}

func TestARequestThatFitsNeitherFormIsRefusedInItsOwnTerms(t *testing.T) {
	b := benchAt(t, feature.Latest)
	for body, want := range map[string]string{`{"round_id":"d1"}`: "choice", `{"choice":"yes"}`: "roundId"} {
		if _, err := b.Do("a", "agora.vote", json.RawMessage(body)); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "round_id") {
			t.Errorf("%s: got %v, want a refusal about %s", body, err, want)
		}
	}
	for voters, want := range map[string]string{`[{"id":"a","weight":0}]`: `"malformed"`, `[{"id":"a","weight":1000001}]`: `"malformed"`, `["a",{"id":"a"}]`: `"invalid_proposal"`} {
		answers(b, "p", "agora.propose", `{"action":{},"auto_evaluate":true,"quorum":{"type":"count","value":1},"voters":`+voters+`}`, want)
	}
	answers(b, "p", "agora.propose", `{"deadline_ms":1000000,`+eitherForm+`}`, `"out_of_range"`)
}

func TestABareIDNamesARoundOnlyWhileNoOtherHasIt(t *testing.T) {
	b := benchAt(t, feature.Latest)
	start(b, m{"id": "d1", "allowDelegation": true})
	answers(b, "a", "agora.delegate", `{"roundId":"d1","to":"b"}`, `"roundId":"p/d1"`)
	answers(b, "a", "agora.propose", `{"id":"d1",`+eitherForm+`}`, `"roundId":"a/d1"`, `"round_id":"a/d1"`)
	for _, body := range []m{{"roundId": "d1", "choice": "yes"}, {"round_id": "d1", "choice": "yes"}} {
		_, err := b.Do("b", "agora.vote", body)
		if r, ok := machine.IsRefusal(err); !ok || r.Code != agora.CodeAmbiguousID || !strings.Contains(r.Message, "a/d1, p/d1") {
			t.Errorf("%v: got %v, want a refusal that names both rounds", body, err)
		}
	}
	answers(b, "b", "agora.vote", `{"round_id":"p/d1","choice":"yes"}`, `"round_id":"p/d1"`, `"yes":2`)
	answers(b, "b", "agora.propose", `{"id":"d1","auto_evaluate":true,`+eitherForm+`}`, `"already_exists"`)
}

func TestAnIDWithASlashCannotPassForAnotherProposersRound(t *testing.T) {
	b := benchAt(t, feature.Latest)
	answers(b, "outsider", "agora.propose", `{"id":"p/d2","auto_evaluate":true,`+eitherForm+`}`, `"round_id":"p/d2"`)
	answers(b, "a", "agora.get", `{"roundId":"p/d2"}`, `"not_found"`)
	start(b, m{"id": "d2"})
	answers(b, "a", "agora.evaluate", `{"round_id":"p/d2"}`, `"registered":3`) // the outsider's round has two voters
	answers(b, "a", "agora.list", `{"status":"pending"}`, `"roundId":"outsider/0`, `"roundId":"p/d2"`)
}

func TestBareIDsCoverTheRoundsOfVersion1(t *testing.T) {
	b := benchAt(t, 1)
	b.Sound = true
	const rounds = 300 // more than one new round adds to the index
	for i := range rounds {
		start(b, m{"id": fmt.Sprintf("r%03d", i), "voters": []string{"a", "b"}, "vetoers": nil})
	}
	b.Version = feature.Latest
	for opened := range 3 {
		for _, id := range []string{"r000", "r254", "r255", "r256", "r299"} {
			if got := see(b, id).RoundID; got != "p/"+id {
				t.Errorf("after %d new rounds %s names %q, want p/%s", opened, id, got, id)
			}
		}
		id := fmt.Sprintf("r%03d", 290+opened)
		do(b, "u", "agora.propose", with(m{"id": id}))
		answers(b, "a", "agora.get", `{"roundId":"`+id+`"}`, `"ambiguous_id"`)
		if opened == 0 { // a round that is both in the index and among those that it does not cover
			do(b, "u", "agora.propose", with(m{"id": "new"}))
			b.Tx["i/"] = []byte("p/r255")
			answers(b, "a", "agora.get", `{"roundId":"new"}`, `"roundId":"u/new"`)
		}
	}
}

func TestARefusalNamesTenCandidatesAtMost(t *testing.T) {
	b := benchAt(t, feature.Latest)
	for i := range 12 {
		who := fmt.Sprintf("p%02d", i)
		b.Add(machine.Agent, who)
		do(b, who, "agora.propose", with(m{"id": "d1"}))
	}
	if _, err := b.Do("a", "agora.evaluate", m{"roundId": "d1"}); err == nil || strings.Count(err.Error(), "/d1") != 10 {
		t.Errorf("got %v, want a refusal that names ten rounds", err)
	}
}

func TestScanningForAnIDAndCountingVotersUseUpAnEntrysWork(t *testing.T) {
	b := benchAt(t, 1)
	start(b, m{"id": "d1"})
	b.Version, b.Sound = feature.Latest, true
	for _, body := range []string{`{"roundId":"d1","choice":"yes"}`, `{"round_id":"p/d1","choice":"yes"}`} {
		b.Work = machine.NewWork(1)
		answers(b, "a", "agora.vote", body, `"tally"`)
		answers(b, "a", "agora.vote", body, `"busy"`)
	}
}

func TestTheFirstFormShowsDelegatedVotesAndVetoesInTheirOrder(t *testing.T) {
	b := benchAt(t, feature.Latest)
	id := start(b, m{"id": "d1", "allowDelegation": true})
	do(b, "a", "agora.delegate", agora.DelegateBody{RoundID: id, To: "b"})
	vote(b, "b", id, agora.No)
	veto(b, "u", id, "first")
	b.Advance(1)
	veto(b, "s", id, "second")
	answers(b, "a", "agora.evaluate", `{"round_id":"d1"}`,
		`"dissent":[{"agent_id":"u","kind":"veto"},{"agent_id":"s","kind":"veto"},`+
			`{"agent_id":"a","kind":"no"},{"agent_id":"b","kind":"no"}]`)
}

func TestABareIDOfADueRoundFindsItResolved(t *testing.T) {
	b := benchAt(t, feature.Latest)
	b.Share = 1 // one round an entry
	for _, id := range []string{"d1", "d2", "d3"} {
		start(b, m{"id": id, "timeoutMs": 5})
	}
	b.Now += 5
	answers(b, "a", "agora.evaluate", `{"roundId":"d3"}`, `"outcome":"timed-out"`)
}

func FuzzAProposalInTheFirstFormIsRefusedOrHasAValidQuorum(f *testing.F) {
	f.Add(`{"action":{},"voters":["a",{"id":"b","weight":2}],"quorum":{"type":"fraction","value":{"num":1,"den":2}},"auto_evaluate":true}`)
	f.Add(`{"action":{},"voters":["a"],"quorum":{"type":"fraction","value":{"num":3,"den":2}}}`)
	f.Add(`{"action":{},"voters":[null],"quorum":{"type":"fraction","value":{"num":0,"den":0}}}`)
	f.Fuzz(func(t *testing.T, body string) {
		text, err := canon.Canonicalize([]byte(body))
		if err != nil {
			return
		}
		b := newBench(t)
		b.Version, b.Sound = feature.Latest, true
		_, err = b.Do("p", "agora.propose", json.RawMessage(text))
		if _, refused := machine.IsRefusal(err); refused {
			return
		}
		var page agora.Page // decoding checks the stored quorum
		if listErr := b.Query(agora.QueryList, "p", m{}, &page); err != nil || listErr != nil || len(page.Rounds) != 1 {
			t.Errorf("got %+v (%v, %v), want one round whose quorum reads back", page, err, listErr)
		}
	})
}
