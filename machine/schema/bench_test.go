package schema_test

import (
	"encoding/json"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// The check runs on every node for every action: it should cost no more than
// the decoding that follows it.
func BenchmarkCheck(b *testing.B) {
	text, err := canon.Canonicalize([]byte(good[1]))
	if err != nil {
		b.Fatal(err)
	}
	s := in[body](b)
	b.Run("check", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			if v := s.Check(text); v != nil {
				b.Fatal(v)
			}
		}
	})
	b.Run("unmarshal", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			if err := json.Unmarshal(text, &body{}); err != nil {
				b.Fatal(err)
			}
		}
	})
}
