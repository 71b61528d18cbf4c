package health

import (
	"crypto/x509"
	"fmt"
	"time"

	"github.com/deliberd/deliberd/api"
)

// The bounds by which a node and doctor judge a machine.
const (
	ClockWarning = time.Second
	ClockLimit   = 5 * time.Second       // beyond it, a voter counts as faulty
	SlowSync     = 25 * time.Millisecond // every write waits for several syncs in turn

	lowSpace    = 1 << 30
	renewalTime = 14 * 24 * time.Hour
	shortLived  = 7 * 24 * time.Hour
)

// What to do beyond those bounds.
const (
	ClockFix = "synchronize the clock with NTP; `timedatectl` or `chronyc tracking` shows whether it is"
	SyncFix  = "every write waits for it: move the data directory to a local SSD, or reduce other I/O on this disk"
	SpaceFix = "free some space, or archive and run `deliberd retention compact`; see `deliberd help full-disk`"
)

// LowSpace describes a disk with little room for a state of this size; it is empty for any other.
func LowSpace(free, state uint64) string {
	if free >= max(lowSpace, 2*state) {
		return ""
	}
	return fmt.Sprintf("%d MiB are free; keep at least 1 GiB, and twice the state of %d MiB", free>>20, state>>20)
}

// Certificate reports a TLS certificate that is not valid now, or expires within 14 days. A short-lived one
// would always be reported, so it is due only in the last quarter of its lifetime. leaf is nil without TLS.
func Certificate(leaf *x509.Certificate, now time.Time) []api.Problem {
	if leaf == nil {
		return nil
	}
	notice := renewalTime
	if lifetime := leaf.NotAfter.Sub(leaf.NotBefore); lifetime <= shortLived {
		notice = lifetime / 4
	}
	p := api.Problem{Code: CodeCertificateInvalid, Fix: "renew it, and send the node SIGHUP", Unready: true}
	until := leaf.NotAfter.UTC().Format(time.RFC3339)
	switch left := leaf.NotAfter.Sub(now); {
	case left < 0:
		p.Message = "the TLS certificate expired at " + until
	case now.Before(leaf.NotBefore):
		p.Message = "the TLS certificate is not valid before " + leaf.NotBefore.UTC().Format(time.RFC3339)
		p.Fix = "check this machine's clock, or use the previous certificate until then"
	case left < notice:
		p.Code, p.Message, p.Unready = CodeCertificateExpiring, "the TLS certificate expires at "+until, false
	default:
		return nil
	}
	return []api.Problem{p}
}
