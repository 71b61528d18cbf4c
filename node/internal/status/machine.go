// The machine's certificate, clock and files can fail a node whose consensus works.

package status

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/internal/sys/limits"
	"github.com/deliberd/deliberd/store"
)

// inspectEvery is how often a node looks at its files, which rarely change.
const inspectEvery = time.Minute

// inspection is what a node has found in its files.
type inspection struct {
	at          time.Time
	exposed     bool             // a secret file is open to all users
	stateSize   uint64           // in bytes
	served      *tls.Certificate // at that time; nil without TLS
	certificate string           // how the certificate's files differ from it
}

// Inspect looks at the files now.
func (mon *Monitor) Inspect() {
	found := &inspection{at: time.Now(), served: mon.cfg.Certificate()}
	secrets := health.Secrets(mon.cfg.Dir, mon.cfg.TLSKey)
	found.exposed = slices.ContainsFunc(secrets, func(path string) bool { return health.Exposure(path) != "" })
	if info, err := os.Stat(mon.cfg.path("state.db")); err == nil {
		found.stateSize = uint64(info.Size())
	}
	if found.served != nil {
		if pair, err := input.KeyPair(mon.cfg.TLSCert, mon.cfg.TLSKey); err != nil {
			found.certificate = "tls_cert and tls_key cannot be used, so the node would not start again"
		} else if !slices.EqualFunc(found.served.Certificate, pair.Certificate, bytes.Equal) {
			found.certificate = "the node serves another certificate than the one in tls_cert"
		}
	}
	mon.inspected.Store(found)
}

// machineProblems are those of the node's certificate and clock.
func (mon *Monitor) machineProblems() []api.Problem {
	out := health.Chain(mon.cfg.Certificate(), time.Now())
	if off := mon.parts.Standings.ClockAhead().Abs(); off >= health.ClockLimit {
		out = append(out, clockOffset(off))
	}
	return out
}

func clockOffset(off time.Duration) api.Problem {
	return api.Problem{Code: health.CodeClockOffset, Fix: health.ClockFix,
		Message: fmt.Sprintf("its clock is %v from the voters' median; the limit is %v", off, health.ClockLimit)}
}

// machineWarnings are the shortcomings of the machine with which the node still works. The status is public, so they name no path.
func (mon *Monitor) machineWarnings() (out []api.Problem) {
	warn := func(code, message, fix string) {
		if message != "" {
			out = append(out, api.Problem{Code: code, Message: message, Fix: fix})
		}
	}
	if off := mon.parts.Standings.ClockAhead().Abs(); off >= health.ClockWarning && off < health.ClockLimit {
		out = append(out, clockOffset(off))
	}
	warn("descriptors_low", limits.Warning(limits.Current()), limits.Fix)
	if mon.slowProbes.Load() >= slowProbesInARow {
		warn(health.CodeDiskSlow, fmt.Sprintf("fsync takes over %v", health.SlowSync), health.SyncFix)
	}
	found := mon.inspected.Load()
	if found == nil {
		return out
	}
	if found.exposed {
		warn(health.CodeFilePermissions, "a private file of the node has too wide permissions", "run `deliberd doctor`, which names the file")
	}
	if free := mon.parts.Store.Free(); store.RoomOf(free) == store.Enough {
		warn(health.CodeDiskLow, health.LowSpace(free, found.stateSize), health.SpaceFix)
	}
	if found.served == mon.cfg.Certificate() { // else it has been reloaded since
		warn(health.CodeCertificateChanged, found.certificate, "check the files with `deliberd doctor`, and send the node SIGHUP")
	}
	return out
}
