package raftpath

import "encoding/binary"

// The forward protocol carries single requests between nodes, mostly to the leader.

// Requests of the forward protocol: the first byte.
const (
	askSubmit   byte = 1  // actions; the reply holds an answer for each
	askRead     byte = 2  // the entry that a linearizable read must wait for
	askStanding byte = 3  // how far a node is: see Standing
	askElected  byte = 5  // whether a voter was elected in a term
	askSucceed  byte = 6  // that a voter succeed the leader who asks
	askTail     byte = 8  // the entries that lead to a head: see Link
	askWitness  byte = 9  // that a voter watch an action: see package watch
	askUrgent   byte = 10 // askSubmit for actions that a voter watches
	askRecent   byte = 11 // that a voter demand a recent timestamp: see package watch
)

// Bounds of one forwarded batch.
const (
	maxForward       = 256
	maxForwardBytes  = 2 << 20
	maxForwards      = 4  // batches of any size under way to one leader
	maxPacedForwards = 12 // the same for small batches that leave at even intervals
)

// result is an action's answer with the number of its entry, or why it has none.
type result struct {
	answer []byte
	seq    uint64
	err    error

	own     bool // it comes from this node's state
	hearsay bool // another node says so
}

func encodeResults(results []result) []byte {
	var b []byte
	for _, r := range results {
		if r.err != nil {
			b = appendBytes(b, refusalReply(r.err))
			continue
		}
		body := binary.BigEndian.AppendUint64([]byte{replyOK}, r.seq)
		b = appendBytes(b, append(body, r.answer...))
	}
	return b
}

func decodeResults(b []byte, results []result) error {
	r := newReader(b)
	for i := range results {
		one := r.bytes()
		if r.err != nil {
			return r.err
		}
		body, err := parseReply(one)
		if err != nil {
			results[i].err = err
			continue
		}
		x := newReader(body)
		results[i].seq = x.u64()
		if x.err != nil {
			return x.err
		}
		results[i].answer = x.b
	}
	return r.end()
}
