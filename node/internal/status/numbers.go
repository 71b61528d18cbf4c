// The metrics combine current counters with a periodic sample, so that a scrape stays cheap.

package status

import (
	"errors"
	"time"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/buildinfo"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/metrics"
	"github.com/deliberd/deliberd/store"
)

// sample is what a scrape shows without looking: it is taken every few seconds.
type sample struct {
	size   uint64 // of the decision log
	open   map[string]int
	guilty int
	data   dataSize
}

// dataSize is a measurement of the data directory, whose archive files grow in number for ever.
type dataSize struct {
	bytes int64
	until time.Time // of the next measurement
}

// refreshed measures again, unless measuring would then take more than a thousandth of the time.
// A disk that has stalled once delays it by ten minutes at most.
func (d dataSize) refreshed(measure func() int64) dataSize {
	began := time.Now()
	if began.Before(d.until) {
		return d
	}
	bytes := measure()
	return dataSize{bytes, began.Add(min(1000*time.Since(began), 10*time.Minute))}
}

// maxOpen is how far open proposals and rounds are counted.
const maxOpen = 10_000

var pending = map[string]func(tx machine.Tx, most int) (int, error){
	"acp": acp.CountPending, "agora": agora.CountPending, "bounce": bounce.CountPending, deliberatic.Name: deliberatic.CountPending,
}

// TakeSample counts what is too slow to count during a scrape.
func (mon *Monitor) TakeSample() {
	s := &sample{open: map[string]int{}}
	if last := mon.sample.Load(); last != nil {
		s.data = last.data
	}
	s.data = s.data.refreshed(mon.parts.Store.Size)
	err := mon.parts.Store.ViewOrdered(func(tx machine.Tx) error {
		head, err := fsm.ReadHead(tx)
		if err != nil {
			return err
		}
		s.size = head.Size
		for name, count := range pending {
			own, _, err := mon.parts.FSM.View(tx, name)
			if err != nil {
				return err
			}
			if s.open[name], err = count(own, maxOpen); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil {
		var st api.Status
		st, err = mon.readStatus()
		s.guilty = len(st.Guilty)
	}
	if err != nil && !errors.Is(err, fsm.ErrNoGenesis) {
		mon.parts.Log.Warn("counting for the metrics", "err", err)
	}
	mon.sample.Store(s)
}

// Reading is what the metrics show now. It responds also while the disk hangs.
func (mon *Monitor) Reading() metrics.Reading {
	r := metrics.Reading{
		Version: buildinfo.Read().Version, Raft: mon.parts.Path.Numbers(), StampAhead: mon.core.StampAhead(),
		ClockAhead: mon.parts.Standings.ClockAhead(),
		Copied:     len(mon.parts.Host.Copied()), DiskFree: mon.parts.Store.Free(),
		DiskFull: mon.parts.Store.Room() != store.Enough,
	}
	if s := mon.sample.Load(); s != nil {
		r.LogSize, r.Open, r.Guilty, r.Data = s.size, s.open, s.guilty, s.data.bytes
	}
	problems := mon.Problems()
	r.Ready, r.MayFail, r.Signing, r.Problems = unready(problems) == "", mon.MayFail(problems), true, map[string]int{}
	for _, p := range problems {
		r.Problems[p.Code]++
		if p.Code == health.CodeNotSigning && p.Node == mon.self {
			r.Signing = false
		}
	}
	r.Warnings, r.Unconfirmed = map[string]int{}, len(mon.core.Members().Unconfirmed())
	for _, w := range mon.Warnings() {
		r.Warnings[w.Code]++
	}
	r.BrokenLinks = mon.links.Load().Faults()
	if chain := mon.cfg.Certificate(); chain != nil {
		r.CertificateExpiry = health.FirstToExpire(chain).NotAfter
	}
	if attested, _ := mon.parts.Finality.Standing(r.LogSize); attested != nil {
		r.Attested, r.AttestLag = attested.Size, time.Duration(attested.LagMS)*time.Millisecond
	}
	if mon.parts.BFT != nil {
		r.PBFT = mon.parts.BFT.Stats()
	}
	for _, c := range mon.parts.Host.CutOffs() {
		r.CutOff = append(r.CutOff, c.ID)
	}
	waiting := mon.parts.Host.Waiting()
	for _, m := range mon.core.Members().Members {
		if m.Node == mon.self {
			continue
		}
		a := mon.parts.Standings.Get(m.Node)
		p := metrics.Peer{ID: m.Node, Answers: a.Answers, ClockAhead: a.Ahead, Frames: waiting[m.Node].Frames}
		if a.Says != nil {
			p.Lag = a.Says.Lag
		}
		r.Peers = append(r.Peers, p)
	}
	return r
}
