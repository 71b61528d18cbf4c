package links

import "math/bits"

// set holds voters by their index. A cluster has at most 100.
type set [2]uint64

func (s set) with(i int) set {
	s[i/64] |= 1 << (i % 64)
	return s
}

func (s set) has(i int) bool  { return s[i/64]&(1<<(i%64)) != 0 }
func (s set) or(t set) set    { return set{s[0] | t[0], s[1] | t[1]} }
func (s set) and(t set) set   { return set{s[0] & t[0], s[1] & t[1]} }
func (s set) minus(t set) set { return set{s[0] &^ t[0], s[1] &^ t[1]} }
func (s set) size() int       { return bits.OnesCount64(s[0]) + bits.OnesCount64(s[1]) }
