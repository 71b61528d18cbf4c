package finality

import (
	"sync"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/machine"
)

// Attesting an entry costs more than ordering it. While nobody waits, the voters therefore
// attest only the first entry of each window of the log's time, which they all choose alike,
// and the last one before a pause.
const (
	window = 25 * time.Millisecond
	// hurryFor is how long every entry is attested at once after somebody began to wait.
	hurryFor = 300 * time.Millisecond
	// tellEvery is how often a node with waiting requests tells the voters.
	tellEvery = hurryFor / 3
	// expectFor is for how long it repeats that for a write that is on its way to the leader.
	expectFor = 2 * time.Second
)

// pacer decides when the machine hears of an applied entry.
type pacer struct {
	pass func([]attest.Entry) // called under mu

	mu      sync.Mutex
	held    []attest.Entry // none or the last one
	slot    machine.Stamp  // the window of the last entry
	hurried time.Time
	told    time.Time
	shared  time.Time // when this node or another last told all voters
	timer   *time.Timer

	expected   int       // writes under way that wait for attestation
	expectedAt time.Time // when the last one began
	repeating  bool      // a timer tells the voters of them
}

// applied takes the end of an entry and its timestamp.
func (p *pacer) applied(end attest.Entry, stamp machine.Stamp, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	slot := stamp / machine.Stamp(window.Milliseconds())
	due := slot != p.slot || end.Last || now.Sub(p.hurried) < hurryFor
	first := p.held == nil
	switch p.slot, p.held = slot, []attest.Entry{end}; {
	case due:
		p.release()
	case p.timer == nil:
		p.timer = time.AfterFunc(2*window, p.flush)
	case first:
		p.timer.Reset(2 * window)
	}
}

func (p *pacer) release() {
	if p.held != nil {
		p.pass(p.held)
	}
	if p.held = nil; p.timer != nil {
		p.timer.Stop()
	}
}

// flush passes on the entry that is held back.
func (p *pacer) flush() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.release()
}

// hurry holds nothing back for a while. For a request of this node, it reports whether the
// voters should be told.
func (p *pacer) hurry(now time.Time, own bool) (tell bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hurried = now
	p.release()
	if tell = own && now.Sub(p.told) >= tellEvery; tell {
		p.told = now
	}
	if tell || !own {
		p.shared = now
	}
	return tell
}

// votersHurry reports whether the voters will still attest at once when a new entry reaches them. It ends
// before their hurry does. Otherwise a leader would wait for the attestation of an entry that they hold back.
func (p *pacer) votersHurry(now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return now.Sub(p.shared) < hurryFor-window
}

// Hurry says that a request waits for attestation, or is about to. It does not block.
func (s *Service) Hurry() {
	if !s.pacer.hurry(time.Now(), true) {
		return
	}
	voters := s.Voters()
	for i := 0; voters != nil && i < voters.N(); i++ {
		if id := voters.Node(i); id != s.cfg.Self {
			s.cfg.Send(id, views.Message{Hurry: true}.Encode())
		}
	}
}

// Expect is [Service.Hurry] for a write that is not ordered yet, until done is called. On slow
// links its entry comes later than a single call lasts.
func (s *Service) Expect() (done func()) {
	s.Hurry()
	p := &s.pacer
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.expected, p.expectedAt = p.expected+1, time.Now(); !p.repeating {
		p.repeating = true
		time.AfterFunc(tellEvery, s.repeatHurry)
	}
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.expected--
	}
}

func (s *Service) repeatHurry() {
	p := &s.pacer
	p.mu.Lock()
	again := p.expected > 0 && time.Since(p.expectedAt) < expectFor
	p.repeating = again
	if p.mu.Unlock(); again {
		s.Hurry()
		time.AfterFunc(tellEvery, s.repeatHurry)
	}
}

// Hurried reports whether somebody waits, and the voters attest every entry at once.
func (s *Service) Hurried() bool {
	return s.pacer.votersHurry(time.Now()) && !s.Late()
}
