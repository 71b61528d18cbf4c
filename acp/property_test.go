package acp_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// literal draws a factor as somebody might write it.
func literal() *rapid.Generator[string] {
	return rapid.OneOf(
		rapid.SampledFrom([]string{"0", "1", "0.1", "0.2", "0.3", "0.7", "1e-17", "0.30000000000000004", "5e-324", "0.90"}),
		rapid.Custom(func(t *rapid.T) string { return "0." + rapid.StringMatching(`[0-9]{1,20}`).Draw(t, "digits") }),
	)
}

func drawFactors(t *rapid.T) factors {
	return factors{
		Type:            rapid.SampledFrom([]string{"endorse", "challenge"}).Draw(t, "type"),
		DomainAuthority: literal().Draw(t, "authority"), Confidence: literal().Draw(t, "confidence"), TrustScore: literal().Draw(t, "trust"),
	}
}

func TestATallyDoesNotDependOnTheOrderOfResponses(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		all := rapid.SliceOfN(rapid.Custom(drawFactors), 0, 12).Draw(rt, "responses")
		sum := func(order []factors) acp.Tally {
			var tally acp.Tally
			for _, f := range order {
				tally = tally.Add(acp.ResponseType(f.Type), f.weight(t))
			}
			return tally
		}
		a, b := sum(all), sum(rapid.Permutation(all).Draw(rt, "order"))
		if a.VotesFor.Cmp(b.VotesFor) != 0 || a.VotesAgainst.Cmp(b.VotesAgainst) != 0 || a.Outcome() != b.Outcome() || a.Responses != b.Responses {
			rt.Fatalf("%+v in one order, %+v in another", a, b)
		}
	})
}

func TestAWeightIsInTheUnitIntervalAndBlindToTheOrderOfFactors(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		var f [3]acp.Decimal
		for i := range f {
			text := rapid.OneOf(literal(), rapid.Custom(func(t *rapid.T) string {
				return strconv.FormatFloat(rapid.Float64().Filter(func(x float64) bool { return x-x == 0 }).Draw(t, "any"), 'g', -1, 64)
			})).Draw(rt, "factor")
			var err error
			if f[i], err = acp.ParseDecimal(text); err != nil {
				rt.Fatal(err)
			}
		}
		w := acp.Weight(f[0], f[1], f[2])
		if !w.InUnit() || w.Cmp(acp.Weight(f[2], f[0], f[1])) != 0 || w.String() != acp.Weight(f[1], f[2], f[0]).String() {
			rt.Fatalf("weight %s of %v", w, f)
		}
	})
}

// TestTheMachineAndTheWorkspaceAgree runs one random script through both.
func TestTheMachineAndTheWorkspaceAgree(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		b := machinetest.New(t, acp.New())
		b.Add(machine.Agent, "author")
		b.Add(machine.Human, "human")
		people := []string{"author", "p0", "p1", "p2", "p3"}
		for _, id := range append(slices.Clone(people), "human") {
			b.Grant(id, "d", "1", "1")
		}
		expires := b.Now + machine.Stamp(rapid.IntRange(1, 20).Draw(rt, "expires"))
		at := acp.At(expires)
		quorum := rapid.IntRange(1, 4).Draw(rt, "quorum")
		id := submit(b, m{"quorum": quorum, "expires_at": at.String()})
		var w acp.Workspace
		if err := w.Submit(acp.Submission{ProposalID: id, Type: acp.ProposalType, Domain: "d", Author: "author", Quorum: uint64(quorum), ExpiresAt: &at}, acp.At(b.Now)); err != nil {
			rt.Fatal(err)
		}
		for i := range rapid.IntRange(1, 10).Draw(rt, "steps") {
			b.Now += machine.Stamp(rapid.IntRange(0, 5).Draw(rt, "wait"))
			now := acp.At(b.Now)
			var inMachine, inWorkspace error
			switch do := rapid.SampledFrom([]string{"respond", "respond", "respond", "escalate", "resolve"}).Draw(rt, "do"); do {
			case "respond":
				who := rapid.SampledFrom(people).Draw(rt, "who")
				kind := rapid.SampledFrom([]acp.ResponseType{acp.Endorse, acp.Challenge}).Draw(rt, "kind")
				text := rapid.SampledFrom([]string{"0", "0.1", "0.2", "0.3", "0.5", "1.5"}).Draw(rt, "confidence")
				c, _ := acp.ParseDecimal(text)
				one, _ := acp.ParseDecimal("1")
				_, inMachine = b.Do(who, "acp.respond", acp.RespondBody{ProposalID: id, ResponseType: kind, Confidence: c})
				inWorkspace = w.Respond(id, acp.Response{ParticipantID: who, ResponseType: kind, Confidence: c, DomainAuthority: one, TrustScore: one}, now)
			case "escalate":
				_, inMachine = b.Do("author", "acp.escalate", m{"proposal_id": id})
				inWorkspace = w.Escalate(id, "author", "", now)
			case "resolve":
				_, inMachine = b.Do("human", "acp.resolve", m{"proposal_id": id, "outcome": "rejected"})
				inWorkspace = w.Resolve(id, "human", acp.Rejected, now)
			}
			got, want := see(b, id), mustProposal(rt, &w, id)
			if code(inMachine) != code(inWorkspace) || got.Status != want.Status || len(got.Responses) != len(want.Responses) ||
				len(got.Decisions) != len(w.Decisions(id)) || fmt.Sprint(got.Resolution) != fmt.Sprint(want.Resolution) {
				rt.Fatalf("step %d: machine %v %+v, workspace %v %+v", i, inMachine, got, inWorkspace, want)
			}
			if err := got.Verify(nil); err != nil {
				rt.Fatalf("step %d: the machine's own proposal does not verify: %v", i, err)
			}
		}
	})
}

// TestWhateverAWorkspaceTakesItsDecodersReadBack offers a workspace what a
// careless program might, and reads all that it then shows.
func TestWhateverAWorkspaceTakesItsDecodersReadBack(t *testing.T) {
	number := rapid.Custom(func(t *rapid.T) acp.Decimal {
		text := rapid.OneOf(literal(), rapid.SampledFrom([]string{"1.5", "-0.1", "1e-400", "1.00000000000000000001", "1e400", "0." + strings.Repeat("3", 62),
			strings.Repeat("9", 59) + "e-400"})).Draw(t, "literal")
		d, err := acp.ParseDecimal(text)
		if err != nil {
			t.Fatal(err)
		}
		if rapid.IntRange(0, 9).Draw(t, "long") == 0 {
			d = d.Mul(d).Mul(d) // more digits than any literal has
		}
		return d
	})
	word := rapid.SampledFrom([]string{"a", "b", "c", "a", "b", "c", "", "\xff", "\xfe", "é<\u2028"})
	instant := rapid.Custom(func(t *rapid.T) acp.Time {
		year := rapid.SampledFrom([]int{2025, 2025, 2025, 2025, 2025, 2025, 2026, 2026, 9999, 10000, -1}).Draw(t, "year")
		return acp.Time{Time: time.Date(year, 1, 1, 0, 0, 0, rapid.IntRange(0, 999).Draw(t, "ns"), time.FixedZone("", 3600))}
	})
	rapid.Check(t, func(rt *rapid.T) {
		var w acp.Workspace
		in := acp.Submission{ProposalID: anyID, Type: acp.ProposalType, Domain: "d", Author: "author", Quorum: rapid.Uint64Range(1, 4).Draw(rt, "quorum")}
		now := mustTime(t, "2025-01-01T00:00:00Z")
		switch rapid.IntRange(0, 12).Draw(rt, "what is odd") {
		case 0:
			in.ProposalID = "x"
		case 1:
			in.Type = rapid.SampledFrom([]acp.EntryType{acp.Observation, "rumour"}).Draw(rt, "type")
		case 2:
			in.Domain = word.Draw(rt, "domain")
		case 3:
			in.Author = word.Draw(rt, "author")
		case 4:
			in.Quorum = rapid.SampledFrom([]uint64{0, 1 << 53}).Draw(rt, "quorum")
		case 5:
			now = instant.Draw(rt, "now")
		case 6, 7:
			at := instant.Draw(rt, "expiry")
			in.ExpiresAt = &at
		case 8, 9:
			in.Payload = json.RawMessage(rapid.SampledFrom([]string{` {"a" : 1.0, "b": "<"}`, ``, `[]`, `{"a":1,"a":2}`, `{`, `{"a":"\ud800"}`,
				strings.Repeat(`{"a":`, 63) + "1" + strings.Repeat("}", 63), strings.Repeat(`{"a":`, 64) + "1" + strings.Repeat("}", 64)}).Draw(rt, "payload"))
		}
		if w.Submit(in, now) != nil {
			return
		}
		for range rapid.IntRange(0, 6).Draw(rt, "steps") {
			now, who := instant.Draw(rt, "now"), word.Draw(rt, "who")
			switch rapid.SampledFrom([]string{"respond", "respond", "respond", "sweep", "escalate", "resolve"}).Draw(rt, "do") {
			case "respond":
				r := acp.Response{
					ParticipantID: who, ResponseType: rapid.SampledFrom([]acp.ResponseType{acp.Endorse, acp.Challenge, "abstain"}).Draw(rt, "response"),
					DomainAuthority: number.Draw(rt, "authority"), Confidence: number.Draw(rt, "confidence"), TrustScore: number.Draw(rt, "trust"),
				}
				if reason := word.Draw(rt, "reason"); reason != "" {
					r.Reason = &reason
				}
				_ = w.Respond(anyID, r, now)
			case "sweep":
				_, _ = w.Sweep(now)
			case "escalate":
				_ = w.Escalate(anyID, who, word.Draw(rt, "policy"), now)
			case "resolve":
				_ = w.Resolve(anyID, who, acp.Rejected, now)
			}
			readsBack(rt, &w)
		}
		readsBack(rt, &w)
	})
}

func TestTheSmallestFactorsAreTakenAndReadBack(t *testing.T) {
	var w acp.Workspace
	now := mustTime(t, "2025-01-15T10:00:00Z")
	if err := w.Submit(acp.Submission{ProposalID: anyID, Type: acp.ProposalType, Domain: "d", Author: "author", Quorum: 9}, now); err != nil {
		t.Fatal(err)
	}
	for i, text := range []string{"1e-400", "0." + strings.Repeat("9", 57) + "e-400", "5e-324", "1"} {
		d, err := acp.ParseDecimal(text)
		if err == nil {
			err = w.Respond(anyID, acp.Response{ParticipantID: strconv.Itoa(i), ResponseType: acp.Endorse, DomainAuthority: d, Confidence: d, TrustScore: d}, now)
		}
		if err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
	readsBack(t, &w)

	b := newBench(t)
	id := submit(b, nil)
	respond(b, "A", id, "endorse", 5e-324)
	if got := see(b, id).Responses[0].Confidence.String(); got != "0."+strings.Repeat("0", 323)+"5" {
		t.Errorf("kept %s", got)
	}
}

func TestAWorkspaceRefusesWhatMakesAProposalTooLongToBeRead(t *testing.T) {
	var w acp.Workspace
	now, long := mustTime(t, "2025-01-15T10:00:00Z"), strings.Repeat("x", 100_000)
	in := acp.Submission{ProposalID: anyID, Type: acp.ProposalType, Domain: "d", Author: "author", Quorum: 100, Payload: json.RawMessage(`{"a":"` + strings.Repeat(long, 11) + `"}`)}
	if err := w.Submit(in, now); code(err) != machine.CodeMalformed {
		t.Errorf("a payload beyond what is read: %v", err)
	}
	in.Payload = json.RawMessage(`{"a":"` + strings.Repeat("x", 1<<20-1000) + `"}`)
	if err := w.Submit(in, now); code(err) != acp.CodeInvalidObject {
		t.Errorf("a payload that leaves no room for a resolution: %v", err)
	}
	in.Payload = nil
	if err := w.Submit(in, now); err != nil {
		t.Fatal(err)
	}
	taken := 0
	for ; taken < 20; taken++ {
		r := acp.Response{ParticipantID: strconv.Itoa(taken), ResponseType: acp.Endorse, Reason: &long}
		if err := w.Respond(anyID, r, now); err != nil {
			if code(err) != acp.CodeInvalidObject {
				t.Fatal(err)
			}
			break
		}
	}
	if taken != 10 {
		t.Errorf("%d responses of 100 kB were taken", taken)
	}
	if err := w.Escalate(anyID, strings.Repeat(long, 11), "", now); code(err) != machine.CodeMalformed {
		t.Errorf("an actor beyond what is read: %v", err)
	}
	if err := w.Escalate(anyID, "author", "", now); err != nil {
		t.Fatal(err)
	}
	readsBack(t, &w)
}

// readsBack reads everything that a workspace shows, as encoding/json writes
// it and in canonical form.
func readsBack(t rapid.TB, w *acp.Workspace) {
	p := mustProposal(t, w, anyID)
	for _, encode := range []func(any) ([]byte, error){json.Marshal, canon.Marshal} {
		text, err := encode(p)
		if err != nil {
			t.Fatal(err)
		}
		read, err := acp.DecodeProposal(text)
		if err != nil {
			t.Fatalf("%d bytes: %v", len(text), err)
		}
		if err := read.Verify(nil); err != nil {
			t.Fatalf("%.2000s: %v", text, err)
		}
		if again, err := encode(read); err != nil || !bytes.Equal(text, again) {
			t.Fatalf("read back as %.2000s\nnot %.2000s (%v)", again, text, err)
		}
		for _, d := range w.Decisions(anyID) {
			if text, err = encode(d); err != nil {
				t.Fatal(err)
			}
			if read, err := acp.DecodeDecisionEvent(text); err != nil || fmt.Sprint(read) != fmt.Sprint(d) {
				t.Fatalf("%.2000s: %v", text, err)
			}
		}
	}
}

func mustProposal(t rapid.TB, w *acp.Workspace, id string) acp.Proposal {
	p, ok := w.Proposal(id)
	if !ok {
		t.Fatalf("no proposal %s", id)
	}
	return p
}
