// Package tasks serves an [Agent] over the A2A protocol.
//
//	POST /a2a          A2A 1.0, JSON-RPC
//	     /a2a/rest/…   A2A 1.0, HTTP+JSON
//	POST /a2a/v0.3     A2A 0.3, JSON-RPC
//
// All three are translated to one set of operations. The package handles versions,
// errors, blocking sends, streams, paging and push notifications; the agent
// supplies the tasks. The callers of an [Extension] have another agent.
//
// It does not use the server of a2a-go, which decodes data parts through float64,
// so that signed text does not survive, and opens a stream before it knows
// whether the call is refused.
package tasks
