// Package webhooks sends the events of the decision log to the URLs that principals
// have named: the sending half of machine webhook. docs/reference/webhooks.md is for receivers.
//
// The node that leads sends. Each receiver gets one event at a time, in the order of
// the log, until it answers with a status of 200 to 299. How far it has got is noted in
// the state now and then: a new leader goes on from there, so that an event may come
// twice, under the same webhook-id.
//
// What a receiver can cost is bounded: one request at a time, [attempt] long, of which
// a few kilobytes are read back; between failures it is left alone for longer and
// longer, and package outbound judges where each connection goes.
package webhooks
