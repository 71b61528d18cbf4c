package node

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

func TestAnEventIsProvenByItsTypeSubjectAndTime(t *testing.T) {
	t.Parallel()
	y := &fixture{solo: founded(t)}
	y.start()
	y.Do("op", "agora.propose", object{"id": "r", "action": object{}, "voters": []string{"op"}, "quorum": object{"type": "count", "value": 1}})
	y.Do("op", "agora.propose", object{"id": "other", "action": object{}, "voters": []string{"op"}, "quorum": object{"type": "count", "value": 1}})
	y.Do("op", "agora.vote", object{"roundId": "op/other", "choice": "yes"})
	first := y.Do("op", "agora.vote", object{"roundId": "op/r", "choice": "yes"})
	last := first
	for last.StampMS == first.StampMS {
		last = y.Do("op", "agora.vote", object{"roundId": "op/r", "choice": "no"})
	}
	prove := func(want api.Wanted) (seq uint64, err error) {
		p, err := y.As(y.Operator).Prove(y.Ctx, want)
		if err != nil {
			return 0, err
		}
		var rec fsm.Record
		err = json.Unmarshal(p.Leaf.Text, &rec)
		return rec.Seq, err
	}
	for since, want := range map[machine.Stamp]uint64{0: first.Seq, first.StampMS: first.Seq, last.StampMS: last.Seq} {
		if seq, err := prove(api.Wanted{Type: "agora.voted", Subject: "op/r", SinceMS: since}); seq != want || err != nil {
			t.Errorf("since %d: entry %d, want %d: %v", since, seq, want, err)
		}
	}
	_, err := prove(api.Wanted{Type: "agora.voted", Subject: "op/r", SinceMS: last.StampMS + 1})
	wantCode(t, "too late", err, machine.CodeNotFound)
	_, err = prove(api.Wanted{Type: "agora.voted", Leaf: new(uint64)})
	wantCode(t, "event and leaf", err, machine.CodeMalformed)
	_, err = prove(api.Wanted{Subject: "op/r"})
	wantCode(t, "no type", err, machine.CodeMalformed)
}

func TestAnEventThatTheCallerMayNotReadIsNotFound(t *testing.T) {
	t.Parallel()
	y := &fixture{solo: founded(t)}
	y.start()
	for _, name := range []string{"ada", "ben", "cyd"} {
		y.Register(name)
	}
	run := y.Do("ada", "bounce.start", object{"document": "# Terms\n\nDue in 14 days.\n", "agents": []string{"ada", "ben"}, "passes": 2, "private": true})
	want := api.Wanted{Type: "bounce.started", Subject: run.ActionID}
	_, err := y.As(y.Who("ben")).Prove(y.Ctx, want)
	y.Must(err)
	_, err = y.As(y.Who("cyd")).Prove(y.Ctx, want)
	wantCode(t, "a private run", err, machine.CodeNotFound)
}

func TestEventsOfOneSubjectAreToldApartByTheirCallAndTheirOrder(t *testing.T) {
	t.Parallel()
	current := founded(t)
	current.start()
	y := &fixture{solo: current}
	call := object{"type": "tool_call", "id": "c", "server": "s", "tool": "pay", "arguments": object{}}
	hash, _ := canon.HexHash(call)
	since := y.Do("op", "agora.propose", object{
		"id": "r", "action": call, "voters": []string{"op"}, "quorum": object{"type": "count", "value": 1},
		"request": object{"id": "r", "key": hash},
	}).StampMS
	withdrawn := y.Do("op", "gate.withdraw", object{"id": "r", "call_sha256": hash})
	finished := y.Do("op", "gate.finish", object{"id": "r", "call_sha256": hash, "result": "not_run"})

	prove := func(kind, sha256 string, skip *uint64) uint64 {
		p, err := y.As(y.Operator).Prove(y.Ctx, api.Wanted{Type: kind, Subject: "op/r", SinceMS: since, CallSHA256: sha256, Skip: skip})
		var rec fsm.Record
		if client.CodeOf(err) != machine.CodeNotFound && (err != nil || json.Unmarshal(p.Leaf.Text, &rec) != nil) {
			t.Fatal(err)
		}
		return rec.Seq
	}
	got := []uint64{
		prove("gate.changed", hash, nil), prove("gate.changed", hash, new(uint64(1))), prove("gate.changed", "", new(uint64(2))),
		prove("agora.resolved", hash, nil), prove("agora.resolved", strings.Repeat("0", 64), nil),
	}
	if want := []uint64{withdrawn.Seq, finished.Seq, 0, withdrawn.Seq, 0}; !slices.Equal(got, want) {
		t.Errorf("entries %v, want %v", got, want)
	}
	_, err := y.As(y.Operator).Prove(y.Ctx, api.Wanted{Leaf: new(uint64), CallSHA256: hash})
	wantCode(t, "a hash without a time", err, machine.CodeMalformed)
}
