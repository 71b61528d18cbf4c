// Package events is the door for followers: GET /events, a stream of
// server-sent events.
//
//	GET /events?since=N&for=me&subject=ID&form=pulse
//	Authorization: Bearer TOKEN
//
// Each message is one event of the decision log: id is its leaf number, event
// its type ("acp.resolved"), data the record as JSON. since (or the header
// Last-Event-ID, which wins) resumes after a leaf; without either the stream
// starts at the head. for=me leaves out what is addressed to others, subject
// all that is not about one subject, such as a round. A heartbeat comment keeps the connection open and moves the id along, so that
// a follower of few events resumes near the head.
//
// Events come once they are attested. With wait=ordered they come sooner and a reset can
// revoke them: the stream then sends "event: revoked". Such a stream resumes from the
// cursor field of its last record, given as since or Last-Event-ID.
//
// A since above the size of the cluster's log is refused with 409 and beyond_log. A
// node that is behind opens the stream, and cuts it if the log turns out to be shorter.
//
// With form=pulse each message is a CloudEvent of PULSE instead, as package
// deliberatic/pulse makes it: the phases of Deliberatic rounds, and nothing else.
//
// A reader that takes too long is cut off with an "event: cut" message whose
// data holds code, message, fix and resume_after; nothing is lost, it can
// resume there.
package events
