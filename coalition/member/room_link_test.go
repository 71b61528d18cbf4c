package member_test

import (
	"testing"

	"github.com/deliberd/deliberd/coalition/member"
)

func TestARoomsLinkIsAnInvitation(t *testing.T) {
	t.Parallel()
	const secret = "0123456789012345678901234567890123456789-_a"
	for link, want := range map[string]member.Invitation{
		"https://node.example/#/join/K7QM-2XWP":      {HostCard: "https://node.example/.well-known/agent-card.json", Code: "K7QM-2XWP", Short: true},
		"https://node.example/club/#/join/" + secret: {HostCard: "https://node.example/club/.well-known/agent-card.json", Code: secret},
	} {
		if got, err := member.ParseInvitation(link); err != nil || got.String() != want.String() {
			t.Errorf("%s: got %v, %v", link, got, err)
		}
	}
	if _, err := member.ParseInvitation("https://node.example/#/join/"); err == nil {
		t.Error("a link without its code is accepted")
	}
}
