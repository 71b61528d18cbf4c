package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/testkit/gittree"
)

func TestALyingNodeNeitherPassesNorStopsAPush(t *testing.T) {
	s, urls := operatorOf(t, 1)
	home := gittree.At(t, s.dir)
	home.Write("main.yaml", "{domain: shop.main, owners: [operator], rule: {groups: [{need: 1, members: [kim]}]}}")
	s.ok("agent", "new", "kim")
	s.ok("agent", "register", "kim", "--kind", "human", "--as", "operator")
	for _, id := range []string{"ada", "kim"} {
		s.ok("agent", "grant", id, "shop.main", "--authority", "1", "--trust", "1", "--as", "operator")
	}
	s.ok("domain", "set", "main.yaml", "--yes", "--as", "operator")

	home.Git(".", "init -q --bare")
	for _, setting := range []string{"repository shop", "rule shop.main", "protect refs/tags/*"} {
		home.Git(".", "config deliberd."+setting)
	}
	genesis := filepath.Join(os.Getenv("DELIBERD_KEYS"), "../node1/genesis.json")
	home.Write("deliberd/genesis.json", string(sure(os.ReadFile(genesis))))
	t.Setenv("GIT_DIR", ".")

	approve := func(tag string) {
		from, to, ref := strings.Repeat("0", 40), strings.Repeat("a", 40), "refs/tags/"+tag
		action := fmt.Sprintf(`{"repository":"shop","server":"ada","updates":[{"ref":%q,"old":%q,"new":%q}]}`, ref, from, to)
		s.ok("agora", "propose", "--id", tag, "--domain", "shop.main", "--approvals", "1", "--action", action)
		s.ok("agora", "vote", "ada/"+tag, "yes", "--as", "kim")
		s.in = fmt.Sprintln(from, to, ref)
		t.Setenv("GIT_PUSH_OPTION_0", "approval=ada/"+tag)
	}
	const notFound = `{"error":{"message":"none","data":{"code":"not_found"}}}`
	for name, liar := range map[string]string{
		"invents": lyingProxy(t, urls[0], false, map[string]string{"gate.redeem": falseSuccess}),
		"denies":  lyingProxy(t, urls[0], false, map[string]string{"gate.redeem": notFound}),
		"spends":  lyingProxy(t, urls[0], true, map[string]string{"gate.redeem": notFound, "node.proof": notFound}),
	} {
		approve(name)
		s.ok("proof", "pre-receive", "--node", liar+","+urls[0])

		approve(name + "-retracted")
		_, _, advice := s.run("reject", "ada/"+name+"-retracted", "--as", "kim")
		if !strings.Contains(advice, "still accepts its push") || !strings.Contains(advice, "--yes") {
			t.Errorf("without a terminal, reject says %s", advice)
		}
		s.ok("reject", "ada/"+name+"-retracted", "--yes", "--as", "kim")
		code, _, errs := s.run("proof", "pre-receive", "--node", liar)
		if code == cli.ExitDone || !strings.Contains(errs, "needs an approval") {
			t.Errorf("with a node that %s, a retracted approval gives exit %d: %s", name, code, errs)
		}
	}
}
