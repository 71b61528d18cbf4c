package succession

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// backup is a registry with one operator, ops.
type backup struct {
	roster.Registry
	key, spare, revoked string
}

func (b backup) Keys(id string) (roster.Keys, error) {
	if id != "ops" {
		return roster.Keys{ID: id}, nil
	}
	return roster.Keys{ID: id, Key: b.key, Spare: b.spare}, nil
}

func (b backup) CheckRekey(r roster.Rekey) error {
	if slices.Contains([]string{b.key, b.spare, b.revoked}, r.Key) {
		return machine.Refuse("key_in_use", "make a new key", "taken")
	}
	return nil
}

// chain makes n keys of an operator, each succeeding the one before, and the last one's history.
func chain(t *testing.T, operator string, n int, clusters ...string) (x []string, h History) {
	t.Helper()
	h = h.Join(clusters...)
	var previous sign.Key
	for i := range n {
		key, err := sign.KeyFromSeed(bytes.Repeat([]byte{byte(i + 1)}, 32))
		if x = append(x, key.Public().X()); err == nil && i > 0 {
			h, err = h.Pass(operator, previous, x[i])
		}
		if err != nil {
			t.Fatal(err)
		}
		previous = key
	}
	return x, h
}

func refused(err error) bool {
	r, ok := machine.IsRefusal(err)
	return ok && r.Code == machine.CodeNotAuthorized
}

func TestTheLastKeyClaimsEveryEarlierBackupWithTheFewestRecords(t *testing.T) {
	x, h := chain(t, "ops", 4, "a", "b")
	for i := range x {
		for _, b := range []backup{{key: x[i]}, {key: "other", spare: x[i]}} {
			then, _ := b.Keys("ops")
			claim, err := h.Claim("b", x[3], then)
			if err != nil || (claim == nil) != (i == 3) {
				t.Fatalf("from key %d: %v, %v", i, claim, err)
			}
			if claim == nil {
				claim = &Claim{}
			}
			if err := claim.Verify("b", "ops", x[3], b); err != nil || len(claim.Records) != 3-i {
				t.Errorf("from key %d: %d records, %v", i, len(claim.Records), err)
			}
		}
	}
	if _, err := h.Claim("c", x[3], roster.Keys{ID: "ops", Key: x[0]}); !refused(err) {
		t.Errorf("a cluster that the keys never belonged to: %v", err)
	}
}

func TestRecordsGiveNoPowerBeyondTheirClusterOperatorAndSuccessor(t *testing.T) {
	x, h := chain(t, "ops", 3, "a")
	_, others := chain(t, "other", 3, "a")
	moved := slices.Clone(h.Records)
	moved[0].Cluster, moved[1].Cluster = "b", "b"
	for name, c := range map[string]struct {
		records      []Record
		cluster, key string
		backup       backup
	}{
		"another cluster":            {h.Records, "b", x[2], backup{key: x[0]}},
		"relabelled records":         {moved, "b", x[2], backup{key: x[0]}},
		"another operator's records": {others.Records, "a", x[2], backup{key: x[0]}},
		"another successor":          {h.Records[:1], "a", x[2], backup{key: x[0]}},
		"no key in the backup":       {h.Records[1:], "a", x[2], backup{key: x[0]}},
		"no records":                 {nil, "a", x[2], backup{key: x[0]}},
		"a revoked successor":        {h.Records, "a", x[2], backup{key: x[0], revoked: x[2]}},
		"a revoked key on the way":   {h.Records, "a", x[2], backup{key: x[0], revoked: x[1]}},
		"a revoked first key":        {h.Records, "a", x[2], backup{key: "other", revoked: x[0]}},
		"a malformed key":            {[]Record{{Cluster: "a", Key: "?"}}, "a", x[2], backup{key: "?"}},
	} {
		if err := (Claim{c.records}).Verify(c.cluster, "ops", c.key, c.backup); !refused(err) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestAHistoryKeepsItsLatestRecords(t *testing.T) {
	var clusters []string
	for i := range MaxRecords / 2 {
		clusters = append(clusters, fmt.Sprint(i))
	}
	x, h := chain(t, "ops", 4, clusters...)
	if len(h.Records) != MaxRecords || h.Records[0].Key != x[1] {
		t.Errorf("%d records, from key %d", len(h.Records), slices.Index(x, h.Records[0].Key))
	}
}
