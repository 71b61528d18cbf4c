package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/embedded"
)

// keyLab runs one-node clusters of the operator ops, and keeps copies of its keys by name.
type keyLab struct{ *lab }

func newKeyLab(t *testing.T) (keyLab, *proc) {
	l := keyLab{newLab(t)}
	l.direct = true
	p := l.founded("first", "first/keys")
	l.start(p)
	l.awaitReady(p)
	return l, p
}

func (l keyLab) file(name string) string { return filepath.Join(l.dir, name+".json") }

func (l keyLab) at(p *proc, args ...string) []string {
	return append(args, "--config", p.Config())
}

// says runs a command, which must print a text on standard output or standard error.
func (l keyLab) says(want string, args ...string) {
	l.Helper()
	var out strings.Builder
	run(l.Context(), append([]string{"--timeout", "2m"}, args...), strings.NewReader(""), &out, &out)
	if !strings.Contains(out.String(), want) {
		l.Fatalf("deliberd %v does not print %q:\n%s", args, want, &out)
	}
}

// keep copies a file of a node's keys directory, and returns its public key.
func (l keyLab) keep(p *proc, from, name string) string {
	l.Helper()
	me, err := client.ReadIdentity(filepath.Join(p.Home, "keys", from+".json"))
	l.ok(err)
	l.ok(me.Replace(l.file(name)))
	return me.PublicJWK().X
}

func (l keyLab) restore(backup, key, dir, want string) *proc {
	l.Helper()
	p := l.place(dir)
	l.says(want, p.SetupArgs("restore", l.file(backup), "--as", l.file(key))...)
	return p
}

// runsWith starts a node, and checks the keys that its cluster has for ops.
func (l keyLab) runsWith(p *proc, key, spare string) {
	l.Helper()
	l.start(p)
	l.awaitReady(p)
	if got := get[membership.OperatorsAnswer](l.lab, l.at(p, "operator", "list")...).Keys[0]; got.Key != key || got.Spare != spare {
		l.Fatalf("the keys are %+v, want %s and %q", got, key, spare)
	}
}

const restoreDone, noSpare = "next: deliberd run", "ops has no spare key in the restored cluster"

func TestTheCurrentKeyOrSpareAloneRestoresEveryEarlierBackup(t *testing.T) {
	l, first := newKeyLab(t)
	l.keep(first, "ops", "k0")
	l.keep(first, "ops.spare", "s0")
	l.do(l.at(first, "backup", l.file("monday"))...)
	l.do(l.at(first, "agent", "rotate")...)
	l.keep(first, "ops.spare", "s1")
	l.do(l.at(first, "backup", l.file("tuesday"))...)
	l.ok(os.Remove(filepath.Join(first.Home, "keys", "ops.json")))
	l.do(l.at(first, "operator", "recover", l.file("s1"))...)
	s2 := l.keep(first, "ops.spare", "s2")

	second := l.restore("monday", "s2", "second", noSpare)
	l.runsWith(second, s2, "")
	for _, old := range []string{"k0", "s0"} {
		l.do("genesis", "accept", filepath.Join(second.Data(), "genesis.json"), l.file(old))
		l.says("(revoked)", l.at(second, "agent", "rotate", "--as", l.file(old))...)
	}
	l.do(l.at(second, "operator", "spare", "--node", first.URL+","+second.URL)...)
	l.do(l.at(second, "backup", l.file("wednesday"))...)
	l.do(l.at(second, "agent", "rotate")...)
	k3 := l.keep(second, "ops", "k3")
	l.keep(second, "ops.spare", "s3")
	for _, backup := range []string{"monday", "tuesday", "wednesday"} {
		for _, key := range []string{"k3", "s3"} {
			l.restore(backup, key, backup+key, restoreDone)
		}
	}
	l.restore("wednesday", "k0", "refused", "(not_authorized)")
	l.restore("tuesday", "s0", "refused", "(not_authorized)")

	third, genesis := l.place("third"), l.file("genesis")
	founder := l.do(append([]string{"genesis", "founder", "--as", l.file("k3"), "--data", third.Data()}, third.Flags()...)...)
	l.ok(os.WriteFile(l.file("founder"), []byte(founder), 0o600))
	l.do("genesis", "new", "--restore", l.file("tuesday"), l.file("founder"), "--out", genesis)
	l.do("genesis", "sign", genesis, "--as", l.file("k3"))
	l.says(noSpare, third.SetupArgs("restore", l.file("tuesday"), "--genesis", genesis, "--as", l.file("k3"))...)
	l.runsWith(third, k3, "")
}

func TestARestoreKeepsTheSpareKeyUnlessItWasReplaced(t *testing.T) {
	l, first := newKeyLab(t)
	k0, s0 := l.keep(first, "ops", "k0"), l.keep(first, "ops.spare", "s0")
	l.do(l.at(first, "backup", l.file("monday"))...)
	plain := l.restore("monday", "k0", "plain", "the spare key of ops stays valid")
	l.runsWith(plain, k0, s0)
	l.keep(plain, "ops", "moved")
	l.restore("monday", "moved", "again", restoreDone)
	for _, file := range []string{"keys/ops.json", "data/genesis.json"} {
		if text := []byte(readFile(t, filepath.Join(plain.Home, file))); bytes.Contains(text, []byte(`"history"`)) || bytes.Contains(text, []byte(`"succession"`)) {
			t.Errorf("no key has changed, but %s has a field that 7a5c163 refuses", file)
		}
	}

	for _, spare := range []string{"s1", "s2"} {
		l.do(l.at(first, "operator", "spare", "--out", l.file(spare))...)
	}
	l.do(l.at(first, "backup", l.file("tuesday"))...)
	l.keep(first, "ops", "k0")
	l.runsWith(l.restore("monday", "k0", "replaced", noSpare), k0, "")
	l.restore("tuesday", "s1", "refused", "(not_authorized)")
	l.restore("monday", "s2", "by-spare", noSpare)
}

func TestOnlyAnAcceptedKeyGetsARecordOfSuccession(t *testing.T) {
	l, first := newKeyLab(t)
	k0 := l.keep(first, "ops", "k0")
	l.do(l.at(first, "backup", l.file("monday"))...)
	current := filepath.Join(first.Home, "keys", "ops.json")
	l.do(l.at(first, "agent", "rotate")...)
	k1 := l.keep(first, "ops", "k1")

	// The old key's rotation is refused, and leaves its new key behind.
	l.says("(revoked)", l.at(first, "agent", "rotate", "--as", l.file("k0"))...)
	l.ok(os.Rename(l.file("k0")+".next", l.file("unaccepted")))
	l.restore("monday", "unaccepted", "refused", "in the backup ops has key "+k0)

	// A rotation is interrupted after the cluster has accepted it: before it writes the file, and after.
	for _, left := range []string{"k0", "k1"} {
		next, err := client.ReadIdentity(l.file("k1"))
		l.ok(err)
		l.ok(client.IdentityOf(next.Cluster, next.ID, next.Key()).Create(current+".next"), os.WriteFile(current, []byte(readFile(t, l.file(left))), 0o600))
		l.says("rotated", l.at(first, "agent", "rotate")...)
		if got := l.keep(first, "ops", "resumed"); got != k1 {
			t.Fatalf("the key is %s, want %s", got, k1)
		}
		l.restore("monday", "resumed", "after-"+left, restoreDone)
	}

	// Keys that the operators approve have no predecessor.
	const keepAndBackUp = "keep them, and run `deliberd backup FILE`"
	cluster := get[clustercmd.BackupView](l.lab, "backup", "verify", l.file("monday")).Cluster
	for _, c := range []struct{ command, id, refusal string }{
		{"add", "deputy", "deputy is not an operator in the backup"},
		{"rekey", "ops", "in the backup ops has key " + k0},
	} {
		made := get[clustercmd.OperatorKey](l.lab, "operator", "new", c.id, "--cluster", cluster, "--out", l.file(c.command))
		l.says(keepAndBackUp, l.at(first, "operator", c.command, c.id, "--key="+made.Key)...)
		l.restore("monday", c.command, "refused", c.refusal)
	}
}

func TestARefusedSpareKeyLeavesTheIdentityFileAsItWas(t *testing.T) {
	l, first := newKeyLab(t)
	l.do(l.at(first, "call", "registry.quota", `{"principal":"ops","quota":{"actions_per_hour":60,"bytes_per_hour":4194304,"open":10}}`)...)
	for range 60 {
		_, _ = l.try(l.at(first, "retention", "set", "off")...) // the last may be refused already
	}
	file := filepath.Join(first.Home, "keys", "ops.json")
	before := readFile(t, file)
	l.says("(over_quota)", l.at(first, "operator", "spare", "--out", l.file("refused"))...)
	if after := readFile(t, file); !bytes.Equal(before, after) {
		t.Error("the file names a spare key that the cluster has refused")
	}
}

func TestAKeyIsNotRotatedWhileItIsUnknownWhetherThereIsASpareKey(t *testing.T) {
	s, urls := operatorOf(t, 1)
	as := func(node string, args ...string) []string {
		return append([]string{"--as", embedded.OperatorID, "--node", node}, args...)
	}
	s.ok(as(urls[0], "operator", "spare")...)
	before := s.ok(as(urls[0], "operator", "list", "--json")...)
	for _, code := range []string{"bad_signature", "no_leader", "not_attested"} {
		refusal := `{"jsonrpc":"2.0","id":1,"error":{"code":-32001,"message":"not now","data":{"code":"` + code + `"}}}`
		behind := lyingProxy(t, urls[0], false, map[string]string{string(membership.QueryOperators): refusal})
		if exit, _, errs := s.run(as(behind, "--timeout", "2s", "agent", "rotate")...); exit == 0 {
			t.Errorf("after %s: exit 0: %s", code, errs)
		}
	}
	if after := s.ok(as(urls[0], "operator", "list", "--json")...); after != before {
		t.Errorf("the keys were %s, and are %s", before, after)
	}
}

func TestARotationDoesNotReportItsOwnKeyAsUsedBySomebodyElse(t *testing.T) {
	s, urls := operatorOf(t, 1)
	exit, _, errs := s.run("--as", embedded.OperatorID, "--node", urls[0], "agent", "rotate")
	if exit != 0 || strings.Contains(errs, "revoked or replaced") || !strings.Contains(errs, "expected if the request has ended it") {
		t.Errorf("exit %d: %s", exit, errs)
	}
}
