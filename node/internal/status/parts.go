// The monitor only watches, so it gets no key, and no method that writes the state or signs.

package status

import (
	"log/slog"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/core"
	"github.com/deliberd/deliberd/node/internal/peers"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

// Parts is what the monitor sees of the components under the core.
type Parts struct {
	Self, Cluster string

	Log       *slog.Logger
	Idle      *idle.Monitor
	FSM       *fsm.FSM
	Standings *peers.Standings
	Repair    interface{ DamageStatus() string }
	Store     storeView
	Host      hostView
	BFT       bftView // nil if its journal is lost
	Finality  finalityView
	Path      pathView
}

// PartsOf selects the monitor's share.
func PartsOf(s core.Storage, n core.Network) Parts {
	p := Parts{
		Self: s.Keys.ID(), Cluster: s.Genesis.Hash(), Log: s.Log, Idle: s.Idle, FSM: s.FSM, Repair: s.Repair,
		Store: s.Store, Standings: n.Standings, Host: n.Host, Finality: n.Finality, Path: n.Path,
	}
	if n.BFT != nil { // an interface that holds a nil pointer is not nil
		p.BFT = n.BFT
	}
	return p
}

type storeView interface {
	Free() uint64
	Room() store.Room
	Size() int64
	ViewOrdered(func(machine.Tx) error) error
}

type hostView interface {
	Connected() []string
	Copied() []p2p.Copy
	CutOffs() []p2p.CutOff
	Heard(id string) time.Time
	MetOtherBuild() bool
	Relayed(id string) (via string, ok bool)
	Waiting() map[string]p2p.Backlog
}

type bftView interface {
	Err() error
	Stats() bftpath.Stats
}

type finalityView interface {
	AwaitingReset() []string
	Forked() bool
	Lacking() time.Duration
	Overtaken() bool
	Signing() (notSigning []string, waited time.Duration)
	Standing(size uint64) (*api.AttestedLog, []string)
	Unsigned() bool
}

type pathView interface {
	Fatal() error
	LogDamage() string
	Numbers() raftpath.Numbers
	Status() raftpath.Status
}
