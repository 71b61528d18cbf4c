package pulse

import (
	"encoding/json"
	"strings"

	"github.com/deliberd/deliberd/deliberatic"
)

// Path is where every node serves the manifest, to anybody.
const Path = "/.well-known/pulse.json"

// policyCheck is the round's constitution, which admits each position and says what its verdict needs.
const policyCheck = "deliberatic.constitution"

const description = "Agents argue about a question; graded semantics, a quorum and a certificate settle it; " +
	"outcomes teach whom to believe. The deliberd cluster is its own memory, policy, audit log and authentication, " +
	"shared by all workspaces. Timeouts are defaults that a round can change."

type obj = map[string]any

// Manifest is the loop's manifest (OS-010 §4, seed §8.1). What the machine declares
// is taken from there: what a phase does, how long it may take, what tells of it.
func Manifest() []byte {
	summaries := map[string]string{}
	for _, k := range deliberatic.New().Kinds() {
		summaries[k.Name] = k.Summary
	}
	var all []obj
	for i, p := range phases {
		o := obj{"id": p.id, "kind": p.kind, "description": summaries[p.action], "idempotent": p.repeats, "on_failure": p.failure, "audit_event": p.events[0]}
		if p.kind == "custom" {
			o["custom_kind"] = p.id
		}
		if i+1 < len(phases) {
			o["outputs"] = obj{"to": "phase:" + phases[i+1].id, "schema": tokenOf(p.typ)}
			o["timeout_ms"] = deliberatic.DefaultWindow
		}
		all = append(all, o)
	}
	all[3]["invariant"], all[3]["policy_check"] = "quorum_before_commit", policyCheck
	all[1]["policy_check"] = policyCheck
	all[4]["invariant"], all[4]["inputs"] = "feedback_immutability", obj{"from": "phase:commit_verdict|external", "schema": "OutcomeSignal"}
	text, err := json.MarshalIndent(obj{
		"$schema":                "https://opensentience.org/schemas/pulse-loop-manifest.v0.1.json",
		"pulse_protocol_version": version,
		"loop_id":                LoopID,
		"loop_name":              "Deliberatic Argumentation Loop",
		"version":                "0.1.0",
		"owner":                  "deliberatic.com",
		"workspace_scope":        "optional",
		"description":            description,
		"phases":                 all,
		"closure":                obj{"from_phase": "learn_calibration", "to_phase": "open_round", "via": "substrate:audit", "guarantee": "eventual"},
		"cadence":                obj{"type": "event", "params": obj{"trigger": string(deliberatic.KindOpen)}},
		"substrates": obj{
			"memory": "deliberd://cluster/state", "policy": "deliberd://cluster/constitution",
			"audit": "deliberd://cluster/log", "auth": "deliberd://cluster/registry", "transport": "a2a", "time": nil,
		},
		"invariants": obj{
			"phase_atomicity": true, "feedback_immutability": true, "append_only_audit": true, "kappa_routing": false, "quorum_before_commit": true,
			"outcome_grounding": true, "trace_id_propagation": true,
		},
		"connections": []obj{
			connection("verdict_to_agentromatic", phases[3], "agentromatic.deliberation", "execute"),
			connection("outcome_to_prism", phases[4], "prism.benchmark", "observe"),
		},
	}, "", "  ")
	if err != nil {
		panic("pulse: " + err.Error()) // maps of texts and numbers
	}
	return append(text, '\n')
}

func connection(id string, from phase, loop, to string) obj {
	return obj{
		"id": id, "emit_phase": from.id, "envelope": "cloudevents.v1", "token": tokenOf(from.typ),
		"to_loop": loop, "to_phase": to, "cadence": "async", "delivery": "at_least_once",
		"emit_condition": "only if that loop subscribes, with a PULSE webhook or at /events?form=pulse",
	}
}

// tokenOf is the token that a type of event carries.
func tokenOf(typ string) string {
	switch typ {
	case ResultType:
		return "DeliberationResult"
	case SignalType:
		return "OutcomeSignal"
	}
	return typ[strings.LastIndexByte(typ, '.')+1:]
}
