package clustercmd

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
)

func TestVotersAreShownWithWhatTheClusterCanDoWithout(t *testing.T) {
	for n, want := range map[int]string{1: "1: none may be down, none may lie", 2: "2: none may be down, none may lie", 3: "3: 1 may be down, none may lie", 4: "4: 1 may be down, 1 may lie", 5: "5: 1 may be down, 1 may lie", 7: "7: 2 may be down, 2 may lie"} {
		if got := votersText(n, nil); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestVotersThatHaveFailedAreSubtracted(t *testing.T) {
	for mayFail, want := range map[int]string{
		2:  "7: 2 may be down, 2 may lie",
		0:  "7: 2 failed, none of the others may be down, 2 may lie",
		-1: "7: no quorum, 1 more must work, 2 may lie",
	} {
		if got := votersText(7, &mayFail); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestAPeerThatHasJustConnectedIsNotShownAsLost(t *testing.T) {
	for _, c := range []struct {
		peer client.Peer
		want string
	}{
		{client.Peer{Connected: true, LastContactMS: 1}, "no reply yet"},
		{client.Peer{Connected: true, LastContactMS: 1, Says: &api.Standing{}}, "lost 1970"},
		{client.Peer{LastContactMS: 1}, "lost 1970"},
	} {
		var out strings.Builder
		if printPeers(&out, []client.Peer{c.peer}); !strings.Contains(out.String(), c.want) {
			t.Errorf("want %q for %+v:\n%s", c.want, c.peer, &out)
		}
	}
}
