package retention

import "github.com/deliberd/deliberd/internal/rules/remedy"

// An erasure is not complete without the nodes' reports.
func init() { remedy.Declare(KindPurged) }
