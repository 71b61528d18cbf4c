package simrand

// Source is a stream of numbers (SplitMix64), the same on every machine and with every
// Go release. Its value is the seed.
type Source uint64

// Next draws 64 bits.
func (s *Source) Next() uint64 {
	*s += 0x9e3779b97f4a7c15
	x := uint64(*s)
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// Below draws from 0 to n−1.
func (s *Source) Below(n int) int { return int(s.Next() % uint64(n)) }

// Chance is true for p of 1,000 draws.
func (s *Source) Chance(p int) bool { return s.Below(1000) < p }
