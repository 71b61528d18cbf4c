// Package client is the Go SDK of deliberd: sign actions and submit them, run
// queries, wait for what one is asked, follow the events.
//
//	me, err := client.ReadIdentity("ada.json")
//	c, err := client.New([]string{"http://127.0.0.1:7700"}, client.As(me))
//	result, answer, err := client.Do(ctx, c, agora.KindVote, agora.VoteBody{…})
//
// [Client.Approve] runs a function once its approvers have said yes. A service gives each call
// an id with [Client.Request], and its workers carry out what [Client.Decided] yields.
//
// A client knows one or more nodes and keeps to the one that answers. When a
// node cannot be reached or has no leader, the same signed action goes to the
// next: its id makes that safe, the cluster runs an action once and repeats
// the first answer. Errors are [*Error] with the stable code of the cluster's
// refusal, a sentence, and what to do next. Before you sign the same work again
// after an error, ask [UnknownOutcome] whether the first action may still run.
//
// A client that knows several nodes also leaves one that is frozen. While a call,
// a long poll or an event stream waits and the node has sent nothing for 2 s, the
// client probes it with GET /healthz. If the probe has no answer after 2 s and
// another node answers one, the request moves there.
//
// A [Client] is safe for concurrent use.
package client
