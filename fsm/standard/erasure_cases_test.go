package standard_test

import (
	"crypto/ed25519"
	"slices"
	"strings"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/registry"
)

// The cases of erasure_test.go. That of Coalitions is in erasure_coalition_test.go.

var everybody = []string{"ada", "ben", "cyd"}

func agoraRound(w *erasing) archive.Subject {
	const id = "ada/every-action"
	w.act("ada", "agora.propose", object{
		"id": "every-action", "action": object{"do": w.text()}, "voters": everybody, "vetoers": []string{"cyd"},
		"quorum": object{"type": "count", "value": 2}, "allowDelegation": true,
	})
	w.act("ben", "agora.delegate", object{"roundId": id, "to": "cyd"})
	w.act("ben", "agora.revoke", object{"roundId": id})
	w.act("ada", "agora.delegate", object{"roundId": id, "to": "ben"})
	w.act("ben", "agora.vote", object{"roundId": id, "choice": "yes", "reason": w.text()})
	w.act("ben", "agora.vote", object{"roundId": id, "choice": "no", "reason": w.text()})
	w.act("cyd", "agora.veto", object{"roundId": id, "reason": w.text()})
	w.act("ada", "agora.evaluate", object{"roundId": id})
	return archive.Subject{Kind: "agora", ID: id}
}

// emergencyRound is a restricted round under a rule, whose emergency is acknowledged.
func emergencyRound(w *erasing) archive.Subject {
	if version, err := w.f.Version(w.tx); err == nil && version < feature.Authority {
		return archive.Subject{}
	}
	subject := w.declareEmergency()
	w.act("ben", "agora.acknowledge", object{"roundId": subject.ID})
	return subject
}

// declareEmergency has ben vote yes in a restricted round of ada's, and cyd end it.
func (w *erasing) declareEmergency() archive.Subject {
	const id = "ada/emergency"
	rule := pinning(2, "ben", "cyd")
	rule.Emergency = map[string]string{"cyd": key("cyd").KID()}
	w.do("op", "membership.claim", object{"pattern": "urgent", "owners": []string{"op"}})
	w.do("op", "registry.set_domain", object{"record": object{"domain": "urgent", "owners": []string{"op"}, "rule": rule, "readers": "members"}})
	w.act("ada", "agora.propose", object{"id": "emergency", "action": object{"do": w.text()}, "domain": "urgent", "approvals": 1})
	w.act("ben", "agora.vote", object{"roundId": id, "choice": "yes", "reason": w.text()})
	w.act("cyd", "agora.vote", object{"roundId": id, "choice": "yes", "emergency": true, "reason": w.text()})
	return archive.Subject{Kind: "agora", ID: id}
}

func acpProposal(w *erasing) archive.Subject {
	id, _ := w.act("ada", "acp.submit", object{
		"type": "proposal", "domain": "ops", "payload": object{"do": w.text()}, "quorum": 2,
	})
	w.act("ben", "acp.respond", object{
		"proposal_id": id, "response_type": "challenge", "confidence": 1, "reason": w.text(),
	})
	w.act("ada", "acp.escalate", object{"proposal_id": id, "note": w.text(), "policy": w.text()})
	w.act("cyd", "acp.resolve", object{"proposal_id": id, "outcome": "rejected", "note": w.text()})
	return archive.Subject{Kind: "acp", ID: id}
}

// withHeld adds to a tool call's body where it was held, if the version takes that.
func (w *erasing) withHeld(body object) object {
	if version, err := w.f.Version(w.tx); err == nil && version >= feature.HeldProposals {
		body["held"] = object{"rule": w.text(), "agent": w.text(), "project": w.text(), "root": w.text(), "run": w.text()}
	}
	return body
}

// acpCall is a tool call, whose record of approval has the signed answers.
func acpCall(w *erasing) archive.Subject {
	call := object{"type": "tool_call", "id": "1", "server": "files", "tool": "write", "arguments": object{}}
	id, _ := w.act("ada", "acp.submit", w.withHeld(object{
		"type": "proposal", "domain": "ops", "payload": call, "quorum": 2, "human_override": true,
	}))
	w.act("ben", "acp.respond", object{"proposal_id": id, "response_type": "endorse", "confidence": 1, "reason": w.text()})
	w.act("ada", "acp.escalate", object{"proposal_id": id})
	w.act("cyd", "acp.resolve", object{"proposal_id": id, "outcome": "approved", "note": w.text()})
	return archive.Subject{Kind: "acp", ID: id}
}

// acpRequirement is a proposal that a policy escalates, and that requires an answer of another decision.
func acpRequirement(w *erasing) archive.Subject {
	round, _ := w.act("op", "deliberatic.open", object{"title": "Another decision", "participants": everybody})
	id, _ := w.act("ada", "acp.submit", object{
		"type": "proposal", "domain": "ops", "payload": object{}, "quorum": 1, "escalate_policy": w.text(),
		"requires": []object{{"protocol": "deliberatic", "id": round, "answer": w.text()}},
	})
	w.act("cyd", "acp.resolve", object{"proposal_id": id, "outcome": "rejected"})
	return archive.Subject{Kind: "acp", ID: id}
}

func bounceRun(w *erasing) archive.Subject {
	document := "# Plan\n\n" + w.text() + "\n"
	id, status := w.act("ada", "bounce.start", object{
		"document": document, "task": w.text(), "agents": []string{"ben", "cyd"}, "passes": 4,
		"lenses": []object{{"name": "reviewer", "instructions": w.text()}},
	})
	revised := document + "\n[CONTESTED] " + w.text() + "\n"
	w.act("ben", "bounce.pass", object{"run": id, "previous": status["previous"], "output": revised})
	previous := w.query("bounce.get", object{"run": id})["previous"]
	w.act("cyd", "bounce.pass", object{"run": id, "previous": previous, "failure": w.text()})
	w.act("ada", "bounce.abort", object{"run": id, "reason": w.text()})
	return archive.Subject{Kind: "bounce", ID: id}
}

func (w *erasing) evidence(value float64) []object {
	return []object{{"type": "performance", "value": value, "confidence": 0.1, "source": w.text(), "output": w.text()}}
}

func (w *erasing) position(who, round, answer string, strength float64) string {
	id, _ := w.act(who, "deliberatic.position", object{
		"round": round, "answer": answer, "text": w.text(), "facts": object{"fact": w.text()},
		"evidence": w.evidence(strength), "probability": 0.8,
	})
	return id
}

func (w *erasing) allDone(round string) {
	for _, who := range everybody {
		w.act(who, "deliberatic.done", object{"round": round})
	}
}

// fastRound ends on the fast path, with a dissent that proves right.
func fastRound(w *erasing) archive.Subject {
	won, lost := w.text(), w.text()
	id, _ := w.act("op", "deliberatic.open", object{
		"title": w.text(), "question": w.text(), "task": object{"about": w.text()}, "domain": "ops",
		"options": []string{won, lost, w.text()}, "participants": everybody,
	})
	winner, loser := w.position("ada", id, won, 0.9), w.position("ben", id, lost, 0.2)
	w.refuse("unknown_option", "cyd", "deliberatic.position", object{"round": id, "answer": w.text()})
	argument := func(target string) object {
		return object{"round": id, "target": target, "text": w.text(), "evidence": w.evidence(0.5)}
	}
	support, _ := w.act("cyd", "deliberatic.support", argument(winner))
	challenge, _ := w.act("ben", "deliberatic.challenge", argument(winner))
	w.act("cyd", "deliberatic.relate", object{"round": id, "from": support, "to": loser, "relation": "attack"})
	w.act("ada", "deliberatic.evidence", object{"round": id, "argument": winner, "evidence": w.evidence(0.9)})
	w.act("ben", "deliberatic.withdraw", object{"round": id, "argument": challenge})
	w.act("cyd", "deliberatic.confirm", object{
		"round": id, "standing": object{"answers": []string{won}, "expires_ms": w.now + 60_000},
	})
	w.act(w.query("deliberatic.get", object{"round": id})["moderator"].(string), "deliberatic.resolve", object{"round": id})
	w.act("ben", "deliberatic.confirm", object{"round": id, "winner": winner, "accept": false})
	w.act("ada", "deliberatic.confirm", object{"round": id, "winner": winner, "accept": true})
	w.refuse("unknown_option", "op", "deliberatic.outcome", object{"round": id, "answer": w.text()})
	w.act("op", "deliberatic.outcome", object{"round": id, "answer": lost, "reference": w.text()})
	return archive.Subject{Kind: "deliberatic", ID: id}
}

// meritRound has quotations, a finding and a measurement.
func meritRound(w *erasing) archive.Subject {
	if version, err := w.f.Version(w.tx); err == nil && version < feature.Merit {
		return archive.Subject{}
	}
	tester, err := registry.NewRegister(w.cluster, "op", "tester", machine.Agent, "", key("tester"))
	w.must(err)
	w.do("op", "registry.register", tester)
	document, answer := deliberatic.Document{Name: w.text(), SHA256: strings.Repeat("0a", 32)}, w.text()
	id, _ := w.act("op", "deliberatic.open", object{
		"title": w.text(), "method": "merit", "participants": []string{"ben", "cyd"}, "minimum": 2, "options": []string{answer, w.text()},
		"documents": []deliberatic.Document{document}, "checker": "op", "evaluators": []string{"tester"},
	})
	text := w.text()
	quote := func(name string) []object { return []object{{"type": "external", "quote": text, "document": name}} }
	w.refuse("unknown_document", "ben", "deliberatic.position", object{"round": id, "answer": answer, "evidence": quote(w.text())})
	winner, _ := w.act("ben", "deliberatic.position", object{"round": id, "answer": answer, "evidence": quote(document.Name)})
	w.act("ben", "deliberatic.evidence", object{"round": id, "argument": winner, "evidence": quote(document.Name), "final": true})
	found := func(argument string, item int) deliberatic.Finding {
		return deliberatic.Quotation{Argument: argument, Item: item, Document: document, Text: text}.Finding(true)
	}
	findings := []deliberatic.Finding{found(winner, 0), found(winner, 1)}
	for _, kind := range []string{"deliberatic.support", "deliberatic.challenge"} {
		argument, _ := w.act("cyd", kind, object{"round": id, "target": winner, "evidence": quote(document.Name), "final": true})
		findings = append(findings, found(argument, 0))
	}
	w.act("op", "deliberatic.check", object{"round": id, "findings": findings})
	w.refuse("unknown_option", "tester", "deliberatic.measure", object{"round": id, "answer": w.text()})
	w.act("tester", "deliberatic.measure", object{"round": id, "answer": answer, "source": w.text(), "text": w.text()})
	for _, who := range []string{"ben", "cyd"} {
		w.act(who, "deliberatic.confirm", object{"round": id, "winner": winner, "accept": true})
	}
	return archive.Subject{Kind: "deliberatic", ID: id}
}

// reviewedRound is rejected by its participants, and decided by a reviewer.
func reviewedRound(w *erasing) archive.Subject {
	id, _ := w.act("op", "deliberatic.open", object{
		"title": w.text(), "participants": everybody, "on_rejected": "human",
	})
	winner := w.position("ada", id, w.text(), 0.9)
	w.position("ben", id, w.text(), 0.2)
	w.allDone(id)
	for _, who := range []string{"ben", "cyd"} {
		w.act(who, "deliberatic.confirm", object{"round": id, "winner": winner, "accept": false})
	}
	w.act("op", "deliberatic.review", object{"round": id, "winner": winner, "reason": w.text()})
	return archive.Subject{Kind: "deliberatic", ID: id}
}

// requiredRound ends on the conflict path. A proposal, which is not erased, requires it without quoting its answer.
func requiredRound(w *erasing) archive.Subject {
	id, _ := w.act("op", "deliberatic.open", object{"title": w.text(), "participants": everybody})
	w.act("ada", "acp.submit", object{
		"type": "proposal", "domain": "ops", "payload": object{}, "quorum": 1,
		"requires": []object{{"protocol": "deliberatic", "id": id}},
	})
	winner := w.position("ada", id, w.text(), 0.9)
	w.position("ben", id, w.text(), 0.85)
	w.act("cyd", "deliberatic.decline", object{"round": id, "reason": w.text()})
	for range 2 { // the collecting phase, then that of evidence
		w.act("ada", "deliberatic.done", object{"round": id})
		w.act("ben", "deliberatic.done", object{"round": id})
	}
	_, result := w.act("node", "deliberatic.certify", object{"round": id, "certificate": w.certificate()})
	if result["verdict"] == nil {
		w.act("ada", "deliberatic.confirm", object{"round": id, "winner": winner, "accept": true})
		w.act("ben", "deliberatic.confirm", object{"round": id, "winner": winner, "accept": true})
	}
	return archive.Subject{Kind: "deliberatic", ID: id}
}

// governedRound has a position that the constitution rejects. The constitution stays in force for later cases.
func governedRound(w *erasing) archive.Subject {
	w.do("op", "deliberatic.ratify", object{"text": `name: harbor
version: 1
facts:
  berth: string
hard_boundaries:
  - {id: north, rule: 'berth == "north"'}
`})
	id, _ := w.act("op", "deliberatic.open", object{"title": w.text(), "participants": everybody})
	position := object{"round": id, "answer": w.text(), "text": w.text(), "facts": object{"berth": w.text()}}
	w.refuse("constitution_violated", "ada", "deliberatic.position", position)
	w.wait(time.Minute)
	return archive.Subject{Kind: "deliberatic", ID: id}
}

// certificate is the voters' certificate of the only frozen round.
func (w *erasing) certificate() pbft.Certificate {
	own, ctx, err := w.f.View(w.tx, deliberatic.Name)
	w.must(err)
	frozen, err := deliberatic.Frozen(own, 1)
	w.must(err)
	if len(frozen) != 1 {
		w.Fatalf("%d rounds are frozen, want 1", len(frozen))
	}
	f := frozen[0]
	at, _, err := ctx.World.Checkpoint(f.Seq)
	w.must(err)
	instance := deliberatic.Instance(w.cluster, f)
	digest := deliberatic.CertDigest(w.cluster, f.Generation, f.Epoch, f.Round, f.OutcomeHash, at)
	vote := pbft.Vote{Key: instance.Key(), Phase: pbft.Commit, Digest: digest}
	committee, _, err := ctx.World.Committee(1)
	w.must(err)
	certificate := pbft.Certificate{Instance: instance, Digest: digest}
	for i, member := range committee.Members {
		name := voters[slices.IndexFunc(voters, func(name string) bool { return peerID(name) == member.Node })]
		private := ed25519.NewKeyFromSeed(key("pbft " + name).Seed())
		frame := pbft.Sign(instance.Domain(), i, []pbft.Vote{vote}, private).Encode()
		proof := pbft.Proof{Signer: i, Hashes: []pbft.Digest{vote.Hash()}}
		copy(proof.Signature[:], frame[len(frame)-ed25519.SignatureSize:])
		certificate.Votes = append(certificate.Votes, proof)
	}
	return certificate
}

func peerID(voter string) string { return key(voter).Public().PeerID() }

// gatedCall is a tool call with takeover, whose standing approval is used, and still in force.
func gatedCall(w *erasing) archive.Subject {
	call := object{
		"type": "tool_call", "id": ulid.Make().String(), "server": w.text(), "tool": w.text(),
		"arguments": object{"path": w.text()}, "reason": w.text(),
	}
	proposal := object{"action": call, "voters": []string{"ben"}, "approvals": 1}
	_, terms, _ := approval.Split("agora.propose", canon.MustMarshal(proposal))
	word, directory, run := w.text(), "/"+w.text(), w.text()
	scopes := []object{{"words": []string{word}, "paths": []string{directory}}}
	use := object{
		"call": call, "terms_sha256": terms.SHA256, "run": run, "scopes": scopes, "timeout_ms": 60_000,
		"parts": []object{{"words": []string{word}, "paths": []string{directory + "/" + w.text()}}},
	}
	if version, err := w.f.Version(w.tx); err == nil && version >= feature.Authority {
		use["project"] = w.text()
	}
	w.act("ada", "gate.use", use)

	first := w.actionID(w.n + 2) // a hold names the id of the action that proposes its call
	hold := object{"key": strings.Repeat("a", 64), "attempt": first, "timeout_ms": 60_000}
	w.act("ada", "gate.hold", hold)
	_, proposed := w.act("ada", "agora.propose", w.withHeld(proposal))
	id := proposed["roundId"].(string)
	w.act("ada", "gate.release", object{"call": first, "attempt": first})
	hold["attempt"] = w.actionID(w.n + 1)
	w.act("ada", "gate.hold", hold)
	w.act("ben", "gate.allow", object{"gate": "ada", "subject": id, "scopes": scopes, "run": run, "for_ms": 3_600_000})
	w.act("ben", "agora.vote", object{"roundId": id, "choice": "yes"})
	w.act("ada", "gate.consume", object{"call": first, "attempt": hold["attempt"], "approved": true})
	w.act("ada", "gate.report", object{"subject": id, "result": "ran"})

	call["id"], call["arguments"] = ulid.Make().String(), object{"path": w.text()}
	if _, used := w.act("ada", "gate.use", use); used["standing"] == nil {
		w.Fatal("the standing approval does not cover the second call")
	}
	return archive.Subject{Kind: "agora", ID: id}
}

// revokedCall is a tool call whose standing approval was revoked.
func revokedCall(w *erasing) archive.Subject {
	subject := gatedCall(w)
	w.act("ben", "gate.revoke", object{"gate": "ada", "subject": subject.ID})
	return subject
}

// openRequest proposes a tool call under an id. Its record outlasts an erasure, with the id and the tool's name.
func (w *erasing) openRequest(id string) (subject archive.Subject, named object) {
	if version, err := w.f.Version(w.tx); err == nil && version < feature.Authority {
		return archive.Subject{}, nil
	}
	call := object{
		"type": "tool_call", "id": ulid.Make().String(), "server": w.text(), "tool": "refund",
		"arguments": object{"to": w.text()}, "reason": w.text(),
	}
	request := object{"id": id, "key": strings.Repeat("a", 64)}
	_, proposed := w.act("ada", "agora.propose", object{"action": call, "voters": []string{"ben"}, "approvals": 1, "request": request})
	named = object{"id": id, "call_sha256": w.query("gate.request", object{"id": id})["call_sha256"]}
	return archive.Subject{Kind: "agora", ID: proposed["roundId"].(string)}, named
}

func startedRequest(w *erasing) archive.Subject {
	subject, named := w.openRequest("started")
	if named != nil {
		w.act("ben", "agora.vote", object{"roundId": subject.ID, "choice": "yes", "reason": w.text()})
		w.act("ada", "gate.start", named)
		named["result"] = "ran"
		w.act("ada", "gate.finish", named)
	}
	return subject
}

func withdrawnRequest(w *erasing) archive.Subject {
	subject, named := w.openRequest("withdrawn")
	if named != nil {
		named["reason"] = w.text()
		w.act("ada", "gate.withdraw", named)
	}
	return subject
}
