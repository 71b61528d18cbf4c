//go:build e2e

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/service/resign"
	"github.com/deliberd/deliberd/membership"
)

func TestEachFounderHasASpareKeyAndCanMakeOnlyItsOwnNodeResign(t *testing.T) {
	l := newLab(t)
	ps := l.preparedFour()
	operator := func(i int) string { return fmt.Sprintf("ops-%c", 'a'+i%4) }
	safe := func(id string) string { return filepath.Join(l.dir, id+".safe.json") }
	for i := range ps {
		l.ok(os.Rename(filepath.Join(l.dir, "keys", operator(i)+".spare.json"), safe(operator(i))))
	}
	l.startAll(ps)
	l.await("four spare keys", func() error {
		for _, k := range get[membership.OperatorsAnswer](l, l.as("ops-a", ps[0], "operator", "list")...).Keys {
			if spare, err := client.ReadIdentity(safe(k.ID)); err != nil || spare.PublicJWK().X != k.Spare {
				return fmt.Errorf("%+v, %v", k, err)
			}
		}
		return nil
	})
	l.ok(os.Remove(filepath.Join(l.dir, "keys", "ops-b.json")))
	l.do(l.as("ops-b", ps[1], "operator", "recover", safe("ops-b"))...)

	_, err := l.try(l.as("ops-b", ps[0], "peers", "resign")...)
	wantWords(t, fmt.Sprint(err), "ops-b is not the operator")
	_, err = l.try(l.as(safe("ops-a"), ps[0], "peers", "resign")...)
	wantWords(t, fmt.Sprint(err), "out_of_scope")
	for i, p := range ps {
		if r := get[resign.Result](l, l.as(operator(i), p, "peers", "resign")...); r.Resigned {
			wantWords(t, l.do(l.as(operator(i), p, "peers", "resign")...), "does not lead")
			return
		}
	}
	t.Error("no node has resigned")
}
