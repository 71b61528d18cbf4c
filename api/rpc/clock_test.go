package rpc

import (
	"context"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/apitest"
	"github.com/deliberd/deliberd/machine"
)

func TestAPollSeesWhatTimeAloneHasChanged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := apitest.New()
		h, err := New(Config{Backend: b})
		if err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		b.OnAsks = func(string, bool) ([]machine.Ask, error) {
			if time.Since(began) < 12*time.Second { // when something falls due; no event tells of it
				return nil, nil
			}
			return []machine.Ask{{Ask: "confirm", Subject: "r1"}}, nil
		}
		box, err := h.waitInbox(context.Background(), "ada", inboxParams{}, maxWait)
		if took := time.Since(began); err != nil || len(box.Asks) != 1 || took > 12*time.Second+recheck {
			t.Errorf("%+v after %v, %v", box, took, err)
		}
	})
}

func TestAPollLooksAgainWhenAnEventConcernsItsReaderAndNotForOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := apitest.New()
		h, err := New(Config{Backend: b})
		if err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		var looks []time.Duration
		b.OnAsks = func(string, bool) ([]machine.Ask, error) {
			looks = append(looks, time.Since(began))
			return nil, nil
		}
		go func() {
			time.Sleep(time.Second)
			b.Emit("acp.submitted", "p1", []string{"bob"}, 1)
			time.Sleep(time.Second)
			b.Emit("acp.submitted", "p2", []string{"ada"}, 1)
		}()
		if _, err := h.waitInbox(context.Background(), "ada", inboxParams{}, 4*time.Second); err != nil {
			t.Fatal(err)
		}
		if want := []time.Duration{0, 2 * time.Second, 4 * time.Second}; !slices.Equal(looks, want) {
			t.Errorf("it looks after %v, want %v", looks, want)
		}
	})
}

func TestAPollRestsAfterALookThatFoundNothingButMissesNoEvent(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const ms = time.Millisecond
		b := apitest.New()
		h, err := New(Config{Backend: b})
		if err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		var looks []time.Duration
		b.OnAsks = func(string, bool) ([]machine.Ask, error) {
			looks = append(looks, time.Since(began))
			return nil, nil
		}
		h.cfg.Backend = slowInbox{b, ms}
		go func() {
			for _, at := range []time.Duration{2 * ms, 4 * ms, 5 * ms} {
				time.Sleep(time.Until(began.Add(at)))
				b.Emit("acp.submitted", "p", []string{"ada"}, 1)
			}
		}()
		if _, err := h.waitInbox(context.Background(), "ada", inboxParams{}, time.Second); err != nil {
			t.Fatal(err)
		}
		if want := []time.Duration{0, 2 * ms, (3 + restFactor) * ms, time.Second}; !slices.Equal(looks, want) {
			t.Errorf("it looks after %v, want %v", looks, want)
		}
	})
}

// slowInbox is a backend at which reading an inbox takes time.
type slowInbox struct {
	*apitest.Backend
	takes time.Duration
}

func (b slowInbox) Asks(ctx context.Context, principal string, stale bool) ([]machine.Ask, error) {
	defer time.Sleep(b.takes)
	return b.Backend.Asks(ctx, principal, stale)
}

// deadlines is a connection that remembers by when it must be read.
type deadlines struct {
	*httptest.ResponseRecorder
	set []time.Time
}

func (d *deadlines) SetReadDeadline(at time.Time) error {
	d.set = append(d.set, at)
	return nil
}

// A deadline left standing would end a long poll with it.
func TestOnlyTheBodyHasToArriveInTime(t *testing.T) {
	h, err := New(Config{Backend: apitest.New()})
	if err != nil {
		t.Fatal(err)
	}
	w, r := &deadlines{ResponseRecorder: httptest.NewRecorder()}, httptest.NewRequest(http.MethodPost, "/rpc", strings.NewReader("{}"))
	r.Header.Set("Content-Type", "application/json")
	began := time.Now()
	if _, _, err := h.read(w, r); err != nil {
		t.Fatal(err)
	}
	if len(w.set) != 2 || w.set[0].Before(began.Add(api.ExchangeTime)) || !w.set[1].IsZero() {
		t.Errorf("the deadlines are %v", w.set)
	}
}
