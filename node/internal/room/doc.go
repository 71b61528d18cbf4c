// Package room runs Coalitions that people join with a link: it acts for their hosted seats and
// for the host, and describes the room to each viewer. docs/reference/rooms.md is the manual.
//
// The leader drives every room. The next step is a function of the Coalition's log, the hosted
// vaults and the time, and nothing is kept in between. A seat's message has an event id that is
// derived from the step's name, and the state machine takes each of the host's steps once. So
// another node continues a room where the last one stopped, and two may even overlap.
//
// What the protocol has no message for, such as a display name, is a JSON document in a
// coalition.observe.
package room
