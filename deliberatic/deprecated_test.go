package deliberatic_test

//lint:file-ignore SA1019 the deprecated names are what is tested

import (
	"reflect"
	"testing"

	"github.com/deliberd/deliberd/deliberation"
)

func TestFrozenRoundsAreListedWithoutAnEpoch(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	round, _, _ := r.close(nil)
	r.done(round, agents...)
	got, err := deliberation.Frozen(r.Tx)
	if want := r.waiting(); err != nil || len(got) != 1 || !reflect.DeepEqual(got, want) {
		t.Fatalf("got %+v, %v, want %+v", got, err, want)
	}
}
