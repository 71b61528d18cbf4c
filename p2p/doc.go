// Package p2p carries frames between nodes over libp2p: one host with an
// Ed25519 identity, TCP with Noise and yamux.
// [Host.Discover] finds members that have moved, from seeds and signed address records. It also
// connects members that have no working direct link through a third, with libp2p's circuit relay.
//
// Who may connect is decided by the caller's [Admission] right after the
// handshake that authenticates the peer id, before any stream is opened:
// members by their id, a joiner by the key of its invitation, which is then
// its host's identity. Members that have been removed may still connect, but
// hear only that, on whatever stream they open. Every stream begins with a hello of genesis hash and
// generation, so nodes of two clusters never exchange more than that.
//
// Three ways to talk, all in bounded frames with deadlines, on streams that
// are reset at the first error:
//
//   - [Host.Call] and [Host.Handle]: a request and its response;
//   - [Host.Send] and [Host.HandleFrames]: one-way frames in order, from a
//     queue that reconnects; frames in flight when a connection breaks are lost;
//   - [Host.Open] and [Host.HandleStream]: a stream for whatever else.
//
// Each peer has a budget of connections, streams, bytes and time (bounds.go). Beyond it, the
// peer's frames wait or are refused with busy. A peer that does what no honest one does is cut
// off for a while: see [Host.Exceeded].
//
// A handler's [machine.Refusal] arrives at the caller as one, with its code.
//
// # Links and relays
//
// A node tests each connection to a member with an echo of 4 KiB. It then sends one byte to be echoed whenever a
// direction has been idle for 1 s. Any received byte shows that the connection works, so a slow link is not taken
// for a broken one. A node does not count time in which it was paused itself.
//
//   - Observation: No connection, or no byte for 2 s. Reaction: The node asks one member after another for a
//     circuit, which is a relayed connection. The relay that it used last is asked last. An operator's observers
//     share one turn, because it can add many.
//   - Observation: A connection stays silent while the peer is heard on another. Reaction: It is closed. A paused
//     peer is silent on all of them, and keeps them.
//   - Observation: No byte for 8 s. Reaction: The connection is closed.
//   - Observation: The first echo does not return. Reaction: The path may drop large packets. For 10 minutes the
//     node dials that address with TCP segments of 536 bytes, except on Windows.
//   - Observation: A circuit's round trips take over 0.4 s for 2 s, while it carries less than 1 MiB a second.
//     Reaction: The node tries other relays, and changes to one that is twice as fast.
//   - Observation: A direct connection has worked for 2 s. Reaction: It replaces the circuit, which stays open for 5
//     s more so that calls can finish.
//
// The 2 s of the last two items double with each repeat, up to about 4 and 2 minutes, so that an unsteady link does
// not flap. They start again after 15 minutes without a repeat. A circuit with round trips of over 2 s gets no such
// extension while it carries less than 16 KiB a second.
//
// A peer that does not read delays the end of a stream by at most 1 s. Its connection ends when a read or write
// outlasts its deadline or its stream by 1 s, or when a stream fails to open after more than 1 s. It may connect
// again at once.
//
// A p2p.Host without Config.Voters applies the default bounds to every protocol and the default allowance to every
// admitted peer, and cuts nobody off by itself.
//
// # Log lines
//
// A node writes 10 lines with the same message about the same peer, and then one every 30 s. The next line that it
// writes gives the number of dropped ones in suppressed. If a message names more than 16 peers, the further ones
// share one allowance. Values are cut to 2 KiB. Debug lines, and those about issued and revoked tokens, are never
// dropped.
package p2p
