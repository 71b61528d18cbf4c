package client

import (
	"errors"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/machine"
)

func TestAReadPassesOverTheNodesThatDoNotKnowItsKeyYet(t *testing.T) {
	const unaware, down = machine.CodeBadSignature, CodeUnreachable
	for _, c := range []struct {
		answers []string // of the attempts, all of which must be made; "" is success
		nodes   int
		want    string
	}{
		{[]string{unaware, ""}, 2, ""},
		{[]string{unaware, down, unaware, ""}, 4, ""},
		{[]string{unaware}, 1, unaware},
		{[]string{unaware, unaware, unaware}, 3, unaware},
		{[]string{unaware, api.CodeNoLeader, down}, 3, unaware},
		{[]string{down, unaware, down}, 2, unaware},
		{[]string{unaware, machine.CodeNotFound}, 3, machine.CodeNotFound},
	} {
		synctest.Test(t, func(t *testing.T) {
			asked, last := 0, ""
			client := clientOf(t, c.nodes, func(r *http.Request) (string, error) {
				if r.URL.Host == last {
					t.Errorf("%q: %s is asked twice in a row", c.answers, last)
				}
				asked, last = asked+1, r.URL.Host
				switch code := c.answers[(asked-1)%len(c.answers)]; code {
				case "":
					return `{"jsonrpc":"2.0","id":1,"result":{}}`, nil
				case down:
					return "", errors.New("refused")
				default:
					return refusal(code), nil
				}
			})
			err := client.Query(t.Context(), "registry.get", map[string]any{}, nil)
			if CodeOf(err) != c.want || asked != len(c.answers) {
				t.Errorf("%q: %v after %d attempts", c.answers, err, asked)
			}
		})
	}
}

func TestAWriteWithAnUnknownKeyIsSentOnce(t *testing.T) {
	asked := 0
	client := clientOf(t, 3, func(*http.Request) (string, error) {
		asked++
		return refusal(machine.CodeBadSignature), nil
	})
	if _, err := client.Do(t.Context(), "agora.vote", map[string]any{}); CodeOf(err) != machine.CodeBadSignature || asked != 1 {
		t.Errorf("%v after %d attempts", err, asked)
	}
}
