// Package membership decides on limits and shows usage, while package fsm keeps the accounts. They share these types.

package stored

import "github.com/deliberd/deliberd/machine"

// Limit is the body of membership.limit, and the data of its event.
type Limit struct {
	Principal string         `json:"principal" minLength:"1" maxLength:"128" doc:"An operator or a node."`
	Total     int64          `json:"total_bytes,omitempty" minimum:"0" maximum:"1000000000000000" doc:"For an operator: what it and its principals may keep stored. Omit it for no limit."`
	Quota     *machine.Quota `json:"quota,omitempty" doc:"For a node: its quota. Omit it to restore the default."`
}

// Usage is what somebody has stored, and may store.
type Usage struct {
	Principal string                `json:"principal"`
	Kind      machine.PrincipalKind `json:"kind"`
	Operator  string                `json:"operator"`
	Quota     machine.Quota         `json:"quota"`
	Stored    int64                 `json:"stored_bytes" doc:"Charged and not archived. An operator's include its agents' and humans'."`
	Total     int64                 `json:"total_bytes,omitempty" doc:"The limit of stored_bytes, if there is one."`
	Recent    int64                 `json:"recent_bytes" doc:"The used part of stored_bytes_per_hour, as of the last entry. More than that is a debt."`
	Rate      int64                 `json:"stored_bytes_per_hour" doc:"Follows from the quota."`
}

// Books is a [machine.World] that keeps accounts.
type Books interface {
	// Largest names those who have stored most, in descending order.
	Largest(limit int) ([]string, error)
	// Stored is somebody's account.
	Stored(id string) (Account, error)
}
