package finality

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/attest"
)

// countOther counts a signature under another state than this node's. Called with mu held.
func (s *Service) countOther(d *dumped, one attest.Signed) {
	voter := s.voters.Node(one.Voter)
	if voter == s.cfg.Self { // a state that this node has replaced
		return
	}
	if _, known := d.others[voter]; !known { // once for each voter and snapshot
		s.log.Error("a voter has another state than this node, at the same head of the log", "voter", voter, "entry", d.seq)
	}
	if d.others == nil {
		d.others = map[string][32]byte{}
	}
	d.others[voter] = one.State
}

// checkOutvoted reports it if more voters of the present epoch than may be faulty have signed one
// other state. They must outnumber this node's side too, so one voter is never enough, and
// the halves of a split cluster do not exchange their states. Called with mu held.
func (s *Service) checkOutvoted(d *dumped) {
	if len(d.others) == 0 || s.voters == nil || s.cfg.OnOutvoted == nil {
		return
	}
	own := 1
	for _, one := range d.hashes.signed {
		if one.View.Epoch == s.epoch && s.voters.Node(one.Voter) != s.cfg.Self {
			own++
		}
	}
	for _, state := range d.others {
		alike := slices.DeleteFunc(slices.Sorted(maps.Keys(d.others)), func(id string) bool { return d.others[id] != state })
		if len(alike) > max(s.voters.F(), own) {
			s.cfg.OnOutvoted(fmt.Errorf("the voters %s have signed another state after entry %d", strings.Join(alike, ", "), d.seq))
		}
	}
}
