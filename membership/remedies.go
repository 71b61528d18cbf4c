package membership

import "github.com/deliberd/deliberd/internal/rules/remedy"

// These actions shut out a party that fills the disks, free space, or decide on a change that does.
func init() {
	remedy.Declare(KindApprove)
	remedy.Declare(KindCancel)
	remedy.Declare(KindReject)
	remedy.Declare(KindRemove)
	remedy.Declare(KindUninvite)
	remedy.Declare(KindRevokeInvitation)
	remedy.Declare(KindRetireOperator)
	remedy.Declare(KindRekeyOperator)
	remedy.Declare(KindRetain)
	remedy.Declare(KindErase)
	remedy.Declare(KindEraseLeftBehind)
}
