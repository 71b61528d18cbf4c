package wire

import "encoding/binary"

// The forward protocol carries single requests between nodes, mostly to the leader.

// Requests of the forward protocol: the first byte.
const (
	AskSubmit   byte = 1  // actions; the reply holds an answer for each
	AskRead     byte = 2  // the entry that a linearizable read must wait for
	AskStanding byte = 3  // how far a node is: see Standing
	AskElected  byte = 5  // whether a voter was elected in a term
	AskSucceed  byte = 6  // that a voter succeed the leader who asks
	AskTail     byte = 8  // the entries that lead to a head: see Link
	AskWitness  byte = 9  // that a voter watch an action: see package watch
	AskUrgent   byte = 10 // AskSubmit for actions that a voter watches
	AskRecent   byte = 11 // that a voter demand a recent timestamp: see package watch
)

// Bounds of one forwarded batch.
const (
	MaxForward       = 256
	MaxForwardBytes  = 2 << 20
	MaxForwards      = 4  // batches of any size under way to one leader
	MaxPacedForwards = 12 // the same for small batches that leave at even intervals
)

// Result is an action's answer with the number of its entry, or why it has none.
type Result struct {
	Answer []byte
	Seq    uint64
	Err    error

	Own     bool // it comes from this node's state
	Hearsay bool // another node says so
}

func EncodeResults(results []Result) []byte {
	var b []byte
	for _, r := range results {
		if r.Err != nil {
			b = AppendBytes(b, RefusalReply(r.Err))
			continue
		}
		body := binary.BigEndian.AppendUint64([]byte{ReplyOK}, r.Seq)
		b = AppendBytes(b, append(body, r.Answer...))
	}
	return b
}

func DecodeResults(b []byte, results []Result) error {
	r := NewReader(b)
	for i := range results {
		one := r.Bytes()
		if r.Err != nil {
			return r.Err
		}
		body, err := ParseReply(one)
		if err != nil {
			results[i].Err = err
			continue
		}
		x := NewReader(body)
		results[i].Seq = x.U64()
		if x.Err != nil {
			return x.Err
		}
		results[i].Answer = x.Rest
	}
	return r.End()
}
