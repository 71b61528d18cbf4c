package fsm_test

//lint:file-ignore SA1019 the deprecated names are what is tested

import (
	"errors"
	"testing"

	"github.com/deliberd/deliberd/fsm"
)

func TestAnUnsupportedVersionMatchesErrVersion(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.wantCodes(r.apply(r.action("ann", "b.set", set{"version", fsm.Version + 1})), "")
	if _, err := r.f.Version(r.tx); !errors.Is(err, fsm.ErrVersion) {
		t.Fatalf("got %v, want ErrVersion", err)
	}
}

func TestTheStateHashFollowsTheState(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	before, keysBefore, err1 := fsm.StateHash(r.tx)
	r.apply(r.add(1))
	after, keysAfter, err2 := fsm.StateHash(r.tx)
	if err := errors.Join(err1, err2); err != nil || after == before || keysAfter <= keysBefore {
		t.Fatalf("got %s of %d keys, then %s of %d (error %v), want another hash of more keys", before, keysBefore, after, keysAfter, err)
	}
}
