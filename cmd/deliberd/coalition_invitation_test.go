package main

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition/member"
)

func TestAMemberJoinsWithAnInvitationInEveryForm(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	oneNode(t)
	admin := func(args ...string) []string {
		return append(append([]string{"coalition"}, args...), "--admin-token-file", "lab/admin.token")
	}
	var made member.Invited
	s.json(&made, admin("create", "Hold the fair", "--deciders", "p1")...)
	id := made.CoalitionID
	invite := func(name string) (string, member.Invitation) {
		var made member.Invited
		s.json(&made, admin("invite", id, name)...)
		i, err := member.ParseInvitation(made.Invitations[0].Link)
		if err != nil {
			t.Fatal(err)
		}
		return made.Invitations[0].Link, i
	}
	link, i := invite("cut")
	node := strings.TrimSuffix(i.HostCard, "/.well-known/agent-card.json")
	for at := range len(link) {
		if _, err := member.ParseInvitation(link[:at]); err == nil {
			t.Errorf("a link that was cut after %d characters is taken", at)
		}
	}
	s.fails(cli.ExitRefused, "bad_invitation", "coalition", "join", "--in", "cut", i.Code)
	s.fails(cli.ExitUsage, "usage", "coalition", "join", "--in", "cut", "--card", i.HostCard, "--host-key", "rubbish", i.Code)
	s.fails(cli.ExitRefused, "bad_invitation", "coalition", "join", "--in", "cut", "--card", i.HostCard, "--host-key", "1qBYP9EE5J5npbsAPHSVUnk4it89SIeTzsSdX0tXt0I", i.Code)
	s.fails(cli.ExitRefused, "bad_invitation", "coalition", "join", "--in", "cut", i.HostCard+"#invitation="+i.Code)
	s.ok("coalition", "join", "--in", "cut", link) // none of these has used it up

	for name, form := range map[string][]string{
		"fragment": {node + "/join#CODE"},
		"card":     {i.HostCard + "#CODE", "--host-key", string(must(json.Marshal(i.HostKey)))},
		"named":    {i.HostCard + "#invitation=CODE", "--host-key=" + i.HostKey.X},
		"bare":     {"--node", node, "--", "CODE"},
		"code":     {"--node", node, "--code", "CODE"},
		"pinned":   {"--card", i.HostCard, "--host-key=" + i.HostKey.X, "--", "CODE"},
	} {
		_, own := invite(name)
		line := []string{"coalition", "join", "--in", name}
		for _, word := range form {
			line = append(line, strings.Replace(word, "CODE", own.Code, 1))
		}
		s.ok(line...)
		s.ok("coalition", "accept", "--yes", "--in", name)
	}

	// A connector sends the link's whole fragment.
	link, _ = invite("connector")
	_, fragment, _ := strings.Cut(link, "#")
	res, err := http.Post(node+"/invitations/redeem", "application/json", bytes.NewReader(must(json.Marshal(map[string]string{"invitation": fragment}))))
	if err != nil {
		t.Fatal(err)
	}
	if res.Body.Close(); res.StatusCode != http.StatusOK {
		t.Errorf("redeeming a fragment: status %d", res.StatusCode)
	}
}
