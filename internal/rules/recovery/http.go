package recovery

// Routes of a node's HTTP API.
const (
	// ClosePath takes a POST with the admin token, and returns the node's [Report].
	ClosePath = "/admin/recovery/close"
	// ApplyPath takes a POST of a complete [Record], and returns [Applied]. It needs no
	// token: the record holds the signatures of the node and of its operator.
	ApplyPath = "/recovery"
)

// Applied confirms that a survivor has the recovery's entry on disk.
type Applied struct {
	Node string `json:"node"`
}
