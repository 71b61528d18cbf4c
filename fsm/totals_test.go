package fsm

import "testing"

func FuzzCutRefund(f *testing.F) {
	whole := refund{"ada", 3000, 1 << 40}.appendTo(nil)
	for i := range len(whole) + 1 {
		f.Add(whole[:i])
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		first, rest, err := cutRefund(raw)
		if err != nil {
			return
		}
		again, left, err := cutRefund(append(first.appendTo(nil), rest...))
		if err != nil || again != first || string(left) != string(rest) || len(rest) >= len(raw) {
			t.Fatalf("%+v and %x become %+v and %x: %v", first, rest, again, left, err)
		}
	})
}
