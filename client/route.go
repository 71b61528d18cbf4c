package client

// The client keeps to one node, and its calls move it on when that node fails. A position counts these
// moves, and names the endpoint at its remainder.

// route tells [Client.poll] where to send a request, and then tells the caller who has responded.
type route struct {
	at     uint32    // position of the node that is asked, or was asked last
	once   bool      // ask only that node, and only once
	slow   int       // how often the time for a request is doubled
	served bool      // a node has responded with a result or a refusal
	past   *attempts // collects the failed requests of a write; nil for other calls
}

// route begins at the client's current node.
func (c *Client) route() *route { return &route{at: c.at.Load()} }

// followUp is the route of a read that checks the response which came by r.
func (r *route) followUp() *route { return &route{at: r.at} }

// noteRequest remembers the node that [Client.Failover] must leave. A request to another node than the
// current one is only for a second opinion.
func (c *Client) noteRequest(at uint32) {
	if node := c.endpoint(at); node == c.endpoint(c.at.Load()) {
		c.used.Store(node)
	}
}

func (c *Client) endpoint(at uint32) *endpoint { return c.endpoints[at%uint32(len(c.endpoints))] }

// leave moves on from the endpoint at a position, unless another call has done so:
// calls that fail together must not rotate the client back to the same node.
func (c *Client) leave(at uint32) { c.at.CompareAndSwap(at, at+1) }

// Failover sends the next call to the next node. The client does so by itself when a
// node cannot serve; this is for a node whose answers the caller doubts. It skips the node
// that was used last, so callers that doubt the same node do not bring the client back to it.
func (c *Client) Failover() {
	at := c.at.Add(1)
	if c.endpoint(at) == c.used.Load() {
		c.leave(at)
	}
}
