package acp_test

import (
	"fmt"
	"log"
	"slices"

	"github.com/deliberd/deliberd/acp"
)

// The caller keeps the clock.
var start = acp.At(1_736_935_200_000)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func exact(literal string) acp.Decimal {
	d, err := acp.ParseDecimal(literal)
	check(err)
	return d
}

func proposal(id string, quorum uint64) acp.Submission {
	return acp.Submission{ProposalID: id, Type: acp.ProposalType, Domain: "ops.deploy", Author: "author", Quorum: quorum}
}

func response(who string, kind acp.ResponseType, confidence string) acp.Response {
	return acp.Response{ParticipantID: who, ResponseType: kind, Confidence: exact(confidence), DomainAuthority: exact("1"), TrustScore: exact("1")}
}

// A tie goes to the responsible party.
func ExampleParty() {
	const id = "01JD0000000000000000000001"
	w := acp.Workspace{Parties: []acp.Party{{Name: "on-call", Domain: "ops.*", Humans: []string{"kim"}}}}
	check(w.Submit(proposal(id, 2), start))
	check(w.Respond(id, response("ben", acp.Endorse, "0.8"), start))
	check(w.Respond(id, response("cyd", acp.Challenge, "0.8"), start))
	check(w.Resolve(id, "kim", acp.Approved, start))
	for _, d := range w.Decisions(id) {
		fmt.Println(d.Outcome, d.Trigger, d.Responsible)
	}
	// Output:
	// escalated quorum on-call
	// approved manual on-call
}

// A proposal builds on an observation, and waits for an Agora round.
func ExampleWorkspace_Lineage() {
	const seen, fix = "01JD0000000000000000000001", "01JD0000000000000000000002"
	var w acp.Workspace
	check(w.Submit(acp.Submission{ProposalID: seen, Type: acp.Observation, Domain: "ops.db", Author: "monitor", Quorum: 1}, start))
	check(w.Opened(acp.Agora, "ada/window", "ada"))

	in := proposal(fix, 1)
	in.DerivedFrom = []string{seen}
	in.Requires = []acp.Requirement{{Protocol: acp.Agora, ID: "ada/window"}}
	check(w.Submit(in, start))
	check(w.Respond(fix, response("ben", acp.Endorse, "0.9"), start))
	check(w.Ended(acp.Agora, "ada/window", acp.Ending{Outcome: "vetoed"}, start))

	lineage, err := w.Lineage(acp.LineageParams{ID: fix})
	check(err)
	for _, n := range lineage.Nodes {
		fmt.Println(n.Depth, n.Protocol, n.Opener, n.Outcome)
	}
	// Output:
	// 0 acp author rejected
	// 1 acp monitor approved
	// 1 agora ada vetoed
}

// mustAnswer is met once this participant has responded.
type mustAnswer string

func (who mustAnswer) IsMet(p acp.Proposal) bool {
	return slices.ContainsFunc(p.Responses, func(r acp.Response) bool { return r.ParticipantID == string(who) })
}

// oneEach weighs all responses alike.
type oneEach struct{}

func (oneEach) Weigh(string, acp.Response) acp.Decimal { return exact("1") }

func ExampleCustom() {
	const id = "01JD0000000000000000000001"
	w := acp.Workspace{Weigher: oneEach{}}
	in := proposal(id, 1)
	in.Policy = acp.Custom(mustAnswer("safety"))
	check(w.Submit(in, start))
	for _, who := range []string{"ben", "safety"} {
		check(w.Respond(id, response(who, acp.Endorse, "0.3"), start))
		p, _ := w.Proposal(id)
		fmt.Println(p.Status)
	}
	fmt.Println(w.Decisions(id)[0].VotesFor)
	// Output:
	// pending
	// resolved
	// 2
}

// Ben tells two replicas different things. His first answer counts.
func ExampleWorkspace_Merge() {
	const id = "01JD0000000000000000000001"
	var east, west acp.Workspace
	later := acp.At(start.Stamp() + 1000)
	check(east.Submit(proposal(id, 2), start))
	check(west.Submit(proposal(id, 2), start))
	check(west.Respond(id, response("ben", acp.Endorse, "0.9"), start))
	check(east.Respond(id, response("ben", acp.Challenge, "0.9"), later))

	fromWest, err := west.Responses(id) // send it as JSON
	check(err)
	check(east.Merge(id, fromWest, later))
	check(east.Respond(id, response("cyd", acp.Challenge, "0.5"), later))

	all, err := east.Responses(id)
	check(err)
	fmt.Println(east.Decisions(id)[0].Outcome, "and answered twice:", all.Duplicates()[0].ParticipantID)
	// Output: approved and answered twice: ben
}
