package takeover

import "github.com/deliberd/deliberd/internal/rules/remedy"

// An approval can be withdrawn whenever a key can be revoked. Repeating either action logs nothing more.
func init() {
	remedy.Declare(KindRevoke)
	remedy.Declare(KindRetract)
}
