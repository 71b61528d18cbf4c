package takeover

import "github.com/deliberd/deliberd/internal/rules/remedy"

// A standing approval can be revoked whenever a key can.
func init() { remedy.Declare(KindRevoke) }
