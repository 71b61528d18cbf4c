// Package resign has the messages by which an operator asks its node to give up the lead.
//
// The request is a signed action, because any node that has seen a token could use it elsewhere.
// It goes to that node alone and is never ordered, so it needs no particular state-machine version.
package resign

import "encoding/json"

// Method is the JSON-RPC method, and the kind of the action.
const Method = "node.resign"

// Params are the method's parameters.
type Params struct {
	Action json.RawMessage `json:"action"`
}

// ParamsSchema describes [Params].
const ParamsSchema = `{"type":"object","additionalProperties":false,"required":["action"],"properties":{"action":{` +
	`"description":"An action of the kind node.resign, signed by the node's operator in the last minute. ` +
	`Its body has the node_id, epoch, generation and term of the node's status."}}}`

// Body names one node's time as the leader, so that the action is of no use at another node or afterwards.
type Body struct {
	NodeID     string `json:"node_id"`
	Epoch      uint64 `json:"epoch"`
	Generation uint64 `json:"generation"`
	Term       uint64 `json:"term"`
}

// Result says who leads now.
type Result struct {
	NodeID   string `json:"node_id"`
	Resigned bool   `json:"resigned" doc:"False if the node was not the leader."`
	Leader   string `json:"leader" doc:"Empty if the node knows no leader yet."`
}
