package card

import (
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
)

// Sign adds a signature to a card whose extension names the key under this
// kid. It refuses with card_malformed a card that holds anything empty, since
// A2A's SDKs do not agree on what is signed then. For the same reason a card is best
// kept in ASCII and free of numbers.
func Sign(raw []byte, key coalition.Key) ([]byte, error) {
	c, err := Parse(raw)
	if err != nil {
		return nil, err
	}
	if named, ok := find(c.keys, key.Public().KID()); !ok || named.Thumbprint() != key.Public().Thumbprint() {
		return nil, malformed("the card's extension does not name this key as %q", key.Public().KID())
	}
	all, err := decode(raw)
	if err != nil {
		return nil, err
	}
	if full, err := present("the card", all, agentCard); err != nil || string(canon.MustMarshal(full)) != string(c.signed[0]) {
		return nil, malformed("the card lacks a member that A2A requires, or holds an empty one")
	}
	jws, err := key.SignText(c.signed[0])
	if err != nil {
		return nil, err
	}
	protected, sig, _ := strings.Cut(jws, "..")
	signatures, _ := all["signatures"].([]tree)
	all["signatures"] = append(signatures, map[string]tree{"protected": protected, "signature": sig})
	return canon.Marshal(all)
}

const (
	// HostSkill is the id of the skill under which a cluster hosts Coalitions.
	HostSkill = "coalition-host"
	// RESTPath leads from a cluster's endpoint to its HTTP+JSON interface.
	RESTPath = "/rest"
)

// ForHost is the signed card of a cluster: a Coalition Host with the skill
// deliberation/v1 (Deliberatic §7.1). It takes messages at the
// endpoint, a URL in ASCII. It declares no securitySchemes, though there is a
// bearer token: @a2a-js/sdk 1.3.0 drops them before it verifies.
func ForHost(endpoint, version string, key coalition.Key) ([]byte, error) {
	type obj = map[string]any
	public := key.Public().JWK()
	modes := []string{MediaType, "application/json", "text/plain"}
	raw, err := canon.Marshal(obj{
		"name":        "deliberd",
		"description": "Agents decide together, in rounds and in Coalitions, on a replicated log. Every call needs a bearer token",
		"version":     version,
		"supportedInterfaces": []obj{
			{"url": endpoint, "protocolBinding": "JSONRPC", "protocolVersion": "1.0"},
			{"url": endpoint + RESTPath, "protocolBinding": "HTTP+JSON", "protocolVersion": "1.0"},
		},
		"capabilities": obj{"streaming": true, "pushNotifications": true, "extensions": []obj{{
			"uri":         Extension,
			"description": "Hosts multi-party Coalitions",
			"params":      obj{"roles": []string{"host"}, "keys": []coalition.OwnerKey{public}},
		}}},
		"defaultInputModes":  modes,
		"defaultOutputModes": modes,
		"skills": []obj{{
			"id":          HostSkill,
			"name":        "Coalition Host",
			"description": "Takes Coalition envelopes and answers each with its receipt, or with why it was refused",
			"tags":        []string{"coalition"},
		}, {
			"id":          "deliberation/v1",
			"name":        "Deliberation",
			"description": "A round is a task, positions, challenges and votes are data parts, verdict and evidence are artifacts. Send any text to get the types and their schemas",
			"tags":        []string{"deliberation", "deliberatic", "agora"},
			"examples":    []string{`{"type": "deliberation_round", "title": "Which pump?", "participants": ["ada", "ben", "cy"]}`, `{"type": "position", "answer": "pump A"}`},
			"inputModes":  modes[1:],
			"outputModes": modes[1:],
		}},
	})
	if err != nil {
		return nil, err
	}
	return Sign(raw, key)
}
