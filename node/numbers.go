package node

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

func (n *Node) takeSample() {
	s := &sample{open: map[string]int{}}
	if last := n.sample.Load(); last != nil {
		s.data = last.data
	}
	s.data = s.data.refreshed(n.store.Size)
	err := n.store.ViewOrdered(func(tx machine.Tx) error {
		head, err := fsm.ReadHead(tx)
		if err != nil {
			return err
		}
		s.size = head.Size
		for name, count := range pending {
			own, _, err := n.fsm.View(tx, name)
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
		st, err = n.readStatus()
		s.guilty = len(st.Guilty)
	}
	if err != nil && !errors.Is(err, fsm.ErrNoGenesis) {
		n.log.Warn("counting for the metrics", "err", err)
	}
	n.sample.Store(s)
}

// reading is what the metrics show now. It responds also while the disk hangs.
func (n *Node) reading() metrics.Reading {
	r := metrics.Reading{
		Version: buildinfo.Read().Version, Raft: n.path.Numbers(), StampAhead: time.Duration(n.stampAhead.Load()), ClockAhead: n.standings.clockAhead(),
		Copied: len(n.host.Copied()), DiskFree: n.store.Free(), DiskFull: n.store.Room() != store.Enough,
	}
	if s := n.sample.Load(); s != nil {
		r.LogSize, r.Open, r.Guilty, r.Data = s.size, s.open, s.guilty, s.data.bytes
	}
	problems := n.problems()
	r.Ready, r.MayFail, r.Signing, r.Problems = unready(problems) == "", n.mayFail(problems), true, map[string]int{}
	for _, p := range problems {
		r.Problems[p.Code]++
		if p.Code == health.CodeNotSigning && p.Node == n.ID() {
			r.Signing = false
		}
	}
	r.Warnings, r.Unconfirmed = map[string]int{}, len(n.peers.Load().unconfirmed())
	for _, w := range n.warnings() {
		r.Warnings[w.Code]++
	}
	r.BrokenLinks = n.links.Load().Faults()
	if chain := n.certificate(); chain != nil {
		r.CertificateExpiry = health.FirstToExpire(chain).NotAfter
	}
	if attested, _ := n.finality.Standing(r.LogSize); attested != nil {
		r.Attested, r.AttestLag = attested.Size, time.Duration(attested.LagMS)*time.Millisecond
	}
	if n.bft != nil {
		r.PBFT = n.bft.Stats()
	}
	if hooks := n.webhooks.Load(); hooks != nil {
		r.Webhooks = hooks.Numbers()
	}
	if n.door != nil {
		r.Streams, r.Polls = n.door.Open()
	}
	for _, c := range n.host.CutOffs() {
		r.CutOff = append(r.CutOff, c.ID)
	}
	waiting := n.host.Waiting()
	for _, m := range n.peers.Load().members {
		if m.Node == n.keys.ID() {
			continue
		}
		a := n.standings.get(m.Node)
		p := metrics.Peer{ID: m.Node, Answers: a.answers, ClockAhead: a.ahead, Frames: waiting[m.Node].Frames}
		if a.says != nil {
			p.Lag = a.says.Lag
		}
		r.Peers = append(r.Peers, p)
	}
	return r
}
