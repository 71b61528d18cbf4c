//go:build e2e && unix

package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

var kills = flag.Int("kills", 0, "how many nodes TestNothingAcknowledgedIsLostToKills kills; 0: one, or three with DELIBERD_LONG=1; a release needs 20")

// TestNothingAcknowledgedIsLostToKills kills a node at random under load, and
// starts it again, over and over.
func TestNothingAcknowledgedIsLostToKills(t *testing.T) {
	l := newLab(t)
	ps := l.foundFour()
	l.agents("ops-a", ps[0], "ada")
	me, err := client.ReadIdentity(filepath.Join(l.dir, "keys", "ada.json"))
	if err != nil {
		t.Fatal(err)
	}
	dial := func(at int) *client.Client {
		var urls []string
		for i := range ps {
			urls = append(urls, ps[(at+i)%len(ps)].URL)
		}
		c, err := client.New(urls, client.As(me), client.WithPatience(time.Minute))
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	ctx, stop := context.WithCancel(context.Background())
	var written atomic.Int64
	acked := make([][]string, 4)
	var wg sync.WaitGroup
	for w := range acked {
		wg.Go(func() {
			c := dial(w)
			for i := 0; ctx.Err() == nil; i++ {
				id, err := decide(context.Background(), c, fmt.Sprintf("%d-%d", w, i))
				if err != nil {
					continue // whether it was written is not known
				}
				acked[w] = append(acked[w], id)
				written.Add(1)
			}
		})
	}
	seed, kills := testmode.Seed(t), cmp.Or(*kills, testmode.Size(1, 3))
	draw := rand.New(rand.NewPCG(uint64(seed), 0))
	more := func(what string) {
		t.Helper()
		before := written.Load()
		l.await(what, func() error {
			if now := written.Load(); now < before+10 {
				return fmt.Errorf("%d writes", now-before)
			}
			return nil
		})
	}
	for range kills {
		p := ps[draw.IntN(len(ps))]
		more("writes before the kill")
		p.Kill()
		more("writes without " + filepath.Base(p.Home))
		l.start(p)
		l.awaitReady(p)
	}
	stop()
	wg.Wait()
	l.awaitReady(ps...)
	for i := range ps {
		c := dial(i)
		for _, rounds := range acked {
			for _, id := range rounds {
				if v, err := client.Query(context.Background(), c, agora.QueryGet, agora.GetParams{RoundID: id}); err != nil || v.RoundID != id || v.Resolution == nil {
					t.Fatalf("%s was acknowledged, %s says %+v, %v", id, ps[i].URL, v, err)
				}
			}
		}
	}
	t.Logf("%d acknowledged writes outlived %d kills", written.Load(), kills)
}
