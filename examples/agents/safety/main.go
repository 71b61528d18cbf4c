// Command safety is an agent that judges by the member "safety", 0 to 1, of what is
// proposed. Where it may, it vetoes what is unsafe.
//
//	go build ./examples/agents/safety
//	deliberd agent run --key ada --exec ./safety
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"reflect"
)

type object = map[string]any

// request is as much of the input as this agent reads.
type request struct {
	Kind    string
	Context struct {
		Options   []any
		Winner    string
		Positions []struct {
			ID     string
			Answer any
		}
	}
	Details struct {
		Payload  any                  // ACP
		Proposal struct{ Action any } // Agora
	}
}

func main() {
	var r request
	if err := json.NewDecoder(os.Stdin).Decode(&r); err != nil {
		log.Fatal(err)
	}
	if err := json.NewEncoder(os.Stdout).Encode(r.answer()); err != nil {
		log.Fatal(err)
	}
}

// score is 0 for what does not say how safe it is.
func score(thing any) float64 {
	members, _ := thing.(object)
	if safety, _ := members["safety"].(float64); 0 <= safety && safety <= 1 {
		return safety
	}
	return 0
}

func act(kind string, body object) object { return object{"kind": kind, "body": body} }

func (r request) answer() object {
	safety := score(r.proposed())
	safe, reason := safety >= 0.5, fmt.Sprint("safety is ", safety)
	response, choice := "challenge", "no"
	if safe {
		response, choice = "endorse", "yes"
	}
	switch r.Kind {
	case "deliberatic.position":
		return r.takeSide()
	case "deliberatic.confirm", "deliberatic.evidence":
		return act("deliberatic.confirm", object{"accept": safe})
	case "acp.respond":
		return act(r.Kind, object{"response_type": response, "confidence": 0.9, "reason": reason})
	case "agora.vote":
		return act(r.Kind, object{"choice": choice, "reason": reason})
	case "agora.veto":
		if safe {
			return object{"decline": reason}
		}
		return act(r.Kind, object{"reason": reason})
	case "deliberatic.done", "agora.evaluate":
		return act(r.Kind, object{})
	}
	return object{"decline": "I only judge safety"}
}

// proposed is a round's winning answer, a proposal's payload, or the action of a vote.
func (r request) proposed() any {
	for _, p := range r.Context.Positions {
		if p.ID == r.Context.Winner {
			return p.Answer
		}
	}
	if r.Details.Payload != nil {
		return r.Details.Payload
	}
	return r.Details.Proposal.Action
}

func (r request) takeSide() object {
	var best any
	for _, option := range r.Context.Options {
		if score(option) > score(best) {
			best = option
		}
	}
	if best == nil {
		return act("deliberatic.done", object{})
	}
	body := object{"text": "the safest", "evidence": []object{{"type": "historical", "value": score(best), "confidence": 0.2}}, "final": true}
	for _, p := range r.Context.Positions {
		if reflect.DeepEqual(p.Answer, best) { // an answer is stated once; others support it
			body["target"] = p.ID
			return act("deliberatic.support", body)
		}
	}
	body["answer"] = best
	return act("deliberatic.position", body)
}
