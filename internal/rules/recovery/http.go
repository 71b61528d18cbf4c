package recovery

// Routes of a node's HTTP API.
const (
	// ClosePath takes a POST with the admin token, and returns the node's [Report].
	ClosePath = "/admin/recovery/close"
	// DropMissing is a query parameter of ClosePath. If it is "true", the report leaves out
	// certified entries that the node does not have.
	DropMissing = "drop_missing"
	// ApplyPath takes a POST of a complete [Record], and returns [Applied]. It needs no
	// token: the record holds the signatures of the node and of its operator.
	ApplyPath = "/recovery"
)

// Applied confirms that a survivor has the recovery's entry on disk.
type Applied struct {
	Node string `json:"node"`
}
