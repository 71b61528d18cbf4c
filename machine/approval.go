package machine

// Approval says what a decision has approved, and who approved it. The event that ends the
// decision carries it as "approval", so that one proof answers both questions.
type Approval struct {
	Approved      bool     `json:"approved" doc:"Whether the action may be carried out. The protocol's own outcome can be approved while this is false."`
	Requester     string   `json:"requester"`
	Needed        uint64   `json:"needed" doc:"Fewest approvers with which the decision's rule approves."`
	By            []string `json:"approved_by" doc:"The principals who signed yes and count, ascending. The requester and holders of a grant without authority never count."`
	CallSHA256    string   `json:"call_sha256" doc:"SHA-256 of the canonical JSON of the action, payload or task."`
	ContentSHA256 string   `json:"content_sha256,omitempty" doc:"For a tool call: SHA-256 of the canonical JSON of its server, tool and arguments alone."`
	Standing      []string `json:"standing,omitempty" doc:"Only in gate.used: the decisions whose standing approvals cover the call. Their approvers have not seen this call."`
}
