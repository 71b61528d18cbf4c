package client

import "github.com/deliberd/deliberd/machine"

// unawareNodes lets one read pass over the nodes that do not know the reader's key. A node checks a token
// against its own state, so one that is behind refuses a key that the cluster has just accepted.
// A write needs no such help, because a node catches up before it refuses one.
type unawareNodes struct {
	refusal *Error // the first one; nil until a node has refused the key
	asked   int    // nodes, from that one on
}

// note takes a node's error, and whether that may pass. It returns the refusal of the key if the error is no
// better answer than that, and whether a node is left to ask. Each node is asked once, because the key may be wrong.
func (u *unawareNodes) note(e *Error, passing bool, nodes int) (refusal *Error, again bool) {
	switch refused := e.Code == machine.CodeBadSignature; {
	case refused && u.refusal == nil:
		u.refusal = e
	case !refused && (!passing || u.refusal == nil):
		return nil, false
	}
	u.asked++
	return u.refusal, u.asked < nodes
}
