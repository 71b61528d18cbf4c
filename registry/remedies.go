package registry

import "github.com/deliberd/deliberd/internal/rules/remedy"

// These actions shut out or slow down a key that fills the disks.
func init() {
	remedy.Declare(KindRevoke)
	remedy.Declare(KindRotate)
	remedy.Declare(KindQuota)
}
