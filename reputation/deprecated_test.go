package reputation

import "testing"

func TestADissentGetsItsBonusOnce(t *testing.T) {
	t.Parallel()
	d := Dissent{Expected: 5e8}
	after, err := d.Vindicate(InitialRating, GlobalK)
	if err != nil || after <= InitialRating {
		t.Fatalf("got %v, %v, want a higher rating", after, err)
	}
	if again, err := d.Vindicate(after, GlobalK); err == nil || again != after {
		t.Fatalf("got %v, %v the second time, want %v and a refusal", again, err, after)
	}
}
