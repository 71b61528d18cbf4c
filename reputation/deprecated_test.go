package reputation

import "testing"

func TestPlayersWithIDsAreSettledInOrderByTheirPresentRatings(t *testing.T) {
	t.Parallel()
	weak, strong := NewStanding(), Standing{Rating: 2 * InitialRating}
	got, err := Settle([]Player{{ID: "b", Standing: strong, Score: ScoreRejected}, {ID: "a", Standing: weak, Score: ScoreWon}}, true)
	if err != nil {
		t.Fatal(err)
	}
	if want := Expected(weak.Rating, []Rating{strong.Rating}); got[0].ID != "a" || got[1].ID != "b" || got[0].Expected != want {
		t.Fatalf("got %+v, want a, with the expected score %v, before b", got, want)
	}
	if _, err := Settle([]Player{{ID: "a", Standing: weak}, {ID: "a", Standing: weak}}, true); err == nil {
		t.Fatal("one id was accepted twice")
	}
}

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
