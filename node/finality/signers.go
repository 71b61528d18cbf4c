package finality

import "time"

// noteSigners copies what the machine knows of the voters' signing, for other goroutines.
func (d *driver) noteSigners() {
	var idle, awaiting []string
	for i := 0; d.voters != nil && !d.skipping && i < d.voters.N(); i++ {
		if id := d.voters.Node(i); d.entered && !d.machine.Signing(i) || !d.entered && id == d.cfg.Self {
			idle = append(idle, id)
		}
		if d.entered && d.machine.AwaitsReset(i) {
			awaiting = append(awaiting, d.voters.Node(i))
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.notSigning, d.awaiting = idle, awaiting
}

// Signing lists the voters that sign no checkpoints, and says for how long applied entries
// have waited without a new checkpoint. The caller must not change the list.
func (s *Service) Signing() (notSigning []string, waited time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.cfg.Off && !s.behind.IsZero() && (s.attested == nil || s.attested.Head.Size < s.before.Size) {
		waited = time.Since(s.behind)
	}
	return s.notSigning, waited
}

// AwaitingReset lists the voters that sign no checkpoints until a reset, which the leader can cause by resigning.
// The caller must not change the list.
func (s *Service) AwaitingReset() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.awaiting
}
