// Package demo plays example decisions on a running cluster, and narrates them. It opens with a
// tool call that two people approve, a node that forges the record of it, and an offline
// verification. Then come a clear Deliberatic round, and a close one with its PBFT certificate, a
// reported outcome and the changed ratings. An ACP proposal, an Agora round and a Coalition follow.
// Every participant signs its own actions and uses the public HTTP API.
package demo
