package api

import (
	"net/http/httptest"
	"testing"
	"time"
)

type deadlineRecorder struct {
	*httptest.ResponseRecorder
	set []time.Time
}

func (r *deadlineRecorder) SetWriteDeadline(at time.Time) error {
	r.set = append(r.set, at)
	return nil
}

func TestAStreamHasADeadlineOnlyWhileItWrites(t *testing.T) {
	w := &deadlineRecorder{ResponseRecorder: httptest.NewRecorder()}
	if err := NewPush(w, time.Minute).Write([]byte(":\n\n")); err != nil || len(w.set) != 2 || w.set[0].IsZero() || !w.set[1].IsZero() {
		t.Errorf("deadlines %v, error %v", w.set, err)
	}
}
