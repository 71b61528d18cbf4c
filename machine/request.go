package machine

import "encoding/json"

// RequestName is an idempotency key for a tool call. The cluster keeps one request of a principal for each ID.
type RequestName struct {
	ID      string          `json:"id" is:"line" minLength:"1" maxLength:"200" doc:"Unique among the requester's requests. It is never archived or erased, so put no personal data into it."`
	Key     string          `json:"key" is:"sha256" doc:"Hash of the call, with which a repeat finds out whether it is the same."`
	Require json.RawMessage `json:"require,omitempty" type:"object" doc:"What the requester will require of the proof, in at most 1 KiB. The cluster only stores it."`
}
