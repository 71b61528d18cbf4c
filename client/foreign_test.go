package client

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/apitest"
	"github.com/deliberd/deliberd/machine"
)

func TestAWritePassesOverTheNodesOfAnotherCluster(t *testing.T) {
	const foreign, down = machine.CodeWrongCluster, CodeUnreachable
	for _, c := range []struct {
		answers []string // of the attempts, repeated; "" is success
		nodes   int
		want    string
		asked   int // 0: until the patience ends
	}{
		{[]string{foreign, ""}, 2, "", 2},
		{[]string{foreign, api.CodeNoLeader, foreign, ""}, 2, "", 4},
		{[]string{foreign, machine.CodeRevoked}, 2, machine.CodeRevoked, 2},
		{[]string{foreign}, 1, foreign, 1},
		{[]string{foreign}, 3, foreign, 3},
		{[]string{foreign, down}, 2, down, 5},
		{[]string{api.CodeUnknown, foreign}, 2, api.CodeUnknown, 0},
		{[]string{api.CodeUnknown, foreign, foreign}, 2, api.CodeUnknown, 3},
	} {
		synctest.Test(t, func(t *testing.T) {
			var sent []string
			client := clientOf(t, c.nodes, func(r *http.Request) (string, error) {
				body, _ := io.ReadAll(r.Body)
				sent = append(sent, string(body))
				switch code := c.answers[(len(sent)-1)%len(c.answers)]; code {
				case "":
					return `{"jsonrpc":"2.0","id":1,"result":{}}`, nil
				case down:
					return "", errors.New("refused")
				default:
					return refusal(code), nil
				}
			})
			_, err := client.Do(t.Context(), "agora.vote", map[string]any{})
			if CodeOf(err) != c.want || c.asked > 0 && len(sent) != c.asked {
				t.Errorf("%q: %v after %d attempts", c.answers, err, len(sent))
			}
			if len(slices.Compact(sent)) != 1 {
				t.Errorf("%q: the attempts sent different actions", c.answers)
			}
		})
	}
}

// oldThenNew is a node of another cluster, and one of the client's.
type oldThenNew struct{}

func (oldThenNew) RoundTrip(r *http.Request) (*http.Response, error) {
	status, text := http.StatusOK, fmt.Sprintf(`{"result":{"cluster_id":%q}}`, apitest.Cluster)
	switch old, stream := r.URL.Host == "node0", r.URL.Path == "/events"; {
	case old && stream:
		status, text = http.StatusUnauthorized, `{"error":{"code":"wrong_cluster"}}`
	case old:
		text = `{"result":{"cluster_id":"old"}}`
	case stream:
		text = "id: 7\ndata: {\"index\":7}\n\n"
	}
	return &http.Response{StatusCode: status, Body: io.NopCloser(strings.NewReader(text)), Request: r}, nil
}

func TestStatusAndEventsComeFromTheIdentitysCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := clientOf(t, 2, nil)
		c.http.Transport = oldThenNew{}
		if st, err := c.Status(t.Context()); err != nil || st.ClusterID != apitest.Cluster {
			t.Errorf("the status of %q, %v", st.ClusterID, err)
		}
		c.at.Store(0)
		for record, err := range c.Events(t.Context(), 0, false) {
			if err != nil || record.Index != 7 {
				t.Errorf("%+v, %v", record, err)
			}
			break
		}
	})
}
