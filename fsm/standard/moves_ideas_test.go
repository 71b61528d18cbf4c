package standard_test

// The actions that a walk sends. They are written as a client would, from the public queries.

import (
	"fmt"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/registry"
)

func proposalIdeas(w *walk, _ string) []idea {
	id, sure, note := w.subject, object{"confidence": 0.8}, object{"note": "checked"}
	return []idea{
		{"acp.respond", "endorse", "", object{"proposal_id": id, "response_type": "endorse"}, sure},
		{"acp.respond", "challenge", "", object{"proposal_id": id, "response_type": "challenge"}, sure},
		{"acp.resolve", "approved", "", object{"proposal_id": id, "outcome": "approved"}, note},
		{"acp.resolve", "rejected", "", object{"proposal_id": id, "outcome": "rejected"}, note},
		{"acp.escalate", "", "", object{"proposal_id": id}, note},
	}
}

func votingIdeas(w *walk, _ string) []idea {
	var v agora.View
	round := object{"roundId": w.subject}
	w.query("author", "agora.get", round, &v)
	ballot := object{"reason": "checked", "call_sha256": v.ActionHash}
	all := []idea{
		{"agora.vote", "emergency", "", object{"roundId": w.subject, "choice": "yes", "emergency": true}, ballot},
		{"agora.veto", "", "", round, object{"reason": "stop"}},
		{"agora.revoke", "", "", round, nil},
		{"agora.evaluate", "", "", round, nil},
		{"agora.acknowledge", "", "", round, nil},
	}
	for _, choice := range []string{"yes", "no", "abstain"} {
		all = append(all, idea{"agora.vote", choice, "", object{"roundId": w.subject, "choice": choice}, ballot})
	}
	for _, to := range v.Proposal.Voters {
		all = append(all, idea{"agora.delegate", "", "", round, object{"to": to}})
	}
	return all
}

func bounceIdeas(w *walk, _ string) []idea {
	var v bounce.View
	run := object{"run": w.subject}
	w.query("author", "bounce.get", run, &v)
	return []idea{
		{"bounce.pass", "", "", object{"run": v.Run, "previous": v.Previous}, object{"output": "A plan. [CLARIFY] When?"}},
		{"bounce.abort", "", "", run, object{"reason": "enough"}},
	}
}

func debateIdeas(w *walk, actor string) []idea {
	var v deliberatic.View
	id, round := w.subject, object{"round": w.subject}
	w.query(actor, "deliberatic.get", round, &v)
	all := []idea{
		{"deliberatic.done", "", "", round, nil},
		{"deliberatic.decline", "", "", round, object{"reason": "away"}},
		{"deliberatic.resolve", "", "", round, nil},
		{"deliberatic.measure", "", "", round, object{"answer": "north"}},
		{"deliberatic.review", "none", "", round, nil},
		{"deliberatic.confirm", "standing", "", round,
			object{"standing": object{"answers": []string{"north"}, "expires_ms": w.now + 60_000}}},
		{"deliberatic.outcome", "", "", object{"round": id, "unstated": true},
			object{"answer": "south", "source": "tool", "reference": "a report"}},
	}
	for _, answer := range []string{"north", "south", actor} {
		input := object{"answer": answer, "facts": object{"resource_cost": 0.5}}
		all = append(all, idea{"deliberatic.position", "", "", object{"round": id, "evidence": worth(w.random.Float64())}, input})
	}
	for _, a := range v.Arguments {
		all = append(all, argumentIdeas(v, &a.Argument, actor)...)
	}
	return all
}

func worth(value float64) []object { return []object{{"type": "external", "value": value}} }

func argumentIdeas(v deliberatic.View, a *deliberatic.Argument, actor string) []idea {
	id := v.Round.ID
	all := []idea{
		{"deliberatic.support", "", a.ID, object{"round": id, "target": a.ID}, nil},
		{"deliberatic.challenge", "", a.ID, object{"round": id, "target": a.ID}, nil},
		{"deliberatic.evidence", "", a.ID, object{"round": id, "argument": a.ID}, object{"evidence": worth(0.7)}},
		{"deliberatic.withdraw", "", a.ID, object{"round": id, "argument": a.ID}, nil},
		{"deliberatic.review", "", a.ID, object{"round": id, "winner": a.ID}, nil},
		{"deliberatic.confirm", "accept", a.ID, object{"round": id, "winner": a.ID, "accept": true}, nil},
		{"deliberatic.confirm", "reject", a.ID, object{"round": id, "winner": a.ID, "accept": false}, nil},
		{"deliberatic.outcome", "", "", object{"round": id, "results": []object{{"position": a.ID, "right": true}}}, nil},
	}
	for _, q := range v.Round.Quotations(a) {
		all = append(all, idea{"deliberatic.check", "", "", object{"round": id}, object{"findings": []any{q.Finding(false)}}})
	}
	if a.Author != actor {
		return all
	}
	for _, to := range v.Arguments {
		for _, relation := range []string{"attack", "support"} {
			edge := object{"from": a.ID, "to": to.ID, "relation": relation}
			all = append(all, idea{"deliberatic.relate", "", "", object{"round": id}, edge})
		}
	}
	return all
}

// amendable is a constitution that asks for a fact, and that one vindicated dissent puts to a vote.
func amendable(name string, version int) object {
	return object{"text": fmt.Sprintf(`name: %s
version: %d
hard_boundaries: [{id: cheap, rule: "resource_cost < 1"}]
amendment: {trigger: "vindicated_dissents >= 1", process: majority_vote, cooldown: 7d, deadline: 1h}
`, name, version)}
}

func amendmentIdeas(w *walk, actor string) []idea {
	var v deliberatic.ConstitutionView
	w.query(actor, "deliberatic.constitution", object{}, &v)
	all := []idea{
		{"deliberatic.amend", "", "", object{}, amendable(actor, 2)},
		{"deliberatic.ratify", "", "", object{}, amendable("by-hand", 2)},
		{"deliberatic.vote", "none", "", object{"version": 2}, nil},
	}
	if v.Vote != nil {
		for _, text := range v.Vote.Texts {
			all = append(all, idea{"deliberatic.vote", "", text.Hash, object{"version": 2, "hash": text.Hash}, nil})
		}
	}
	return all
}

// changeIdeas has no agreement to a change that has ended, because the same body would propose a new one.
func changeIdeas(w *walk, _ string) []idea {
	var change registry.DomainRequest
	w.query("op", "registry.domain_change", object{"change": w.subject}, &change)
	return []idea{
		{"registry.set_domain", "", "", object{"record": change.Record, "previous": change.Previous}, nil},
		{"registry.withdraw_domain", "", "", object{"change": w.subject}, nil},
	}
}

func resetIdeas(r *registry.DomainReset) func(*walk, string) []idea {
	return func(*walk, string) []idea {
		return []idea{
			{"registry.agree_reset", "", "", object{"claim": r.Claim, "owners": r.Owners, "at_ms": r.At}, nil},
			{"registry.withdraw_domain", "", "", object{"reset": r.Claim}, nil},
		}
	}
}
