package coalitions

import (
	"context"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/machine"
)

// unreadable is a store whose slots cannot be listed, so no call gets to a disk or a host.
type unreadable struct{ folders }

func (unreadable) slots() ([]string, error) { return nil, notAMember() }

func FuzzArgumentsAndURIs(f *testing.F) {
	const id = "01ARZ3NDEKTSV4RRFFQ69G5FAV"
	all := tools()
	for i := range all {
		for _, text := range []string{
			`{"invite":"K7QM-2XWP"}`, `coalition://` + id + `/log?since=3`,
			`{"coalition_id":"` + id + `","query_id":"q","result":{"minutes":1.0,"money":0,"effort":"low"}}`,
			`{"coalition_id":"` + id + `","task_id":"` + id + `","status":"pending"}`,
			`{"coalition_id":"` + id + `","subject":{"kind":"plan","id":"` + id + `","revision":1}}`,
		} {
			f.Add(uint8(i), text)
		}
	}
	s := newService(Config{Account: func(*mcp.Participant) Account {
		return Account{store: unreadable{}, nodes: []string{"http://localhost"}, own: true}
	}})
	f.Fuzz(func(t *testing.T, which uint8, text string) {
		c := s.begin(&mcp.Participant{}, &sdk.CallToolRequest{Params: &sdk.CallToolParamsRaw{}})
		_, called := all[int(which)%len(all)].run(c, context.Background(), []byte(text))
		_, read := c.resource(context.Background(), text)
		for _, err := range []error{called, read} {
			if r, ok := machine.IsRefusal(explain(err)); !ok || r.Fix == "" {
				t.Fatalf("no refusal that says what to do: %v", err)
			}
		}
	})
}

func FuzzSearchResults(f *testing.F) {
	f.Add(`{"results":[{"url":"file://x/etc"}` + strings.Repeat(`,{"title":"a\n","url":"https://a.example","content":"b"}`, 9) + `]}`)
	f.Fuzz(func(t *testing.T, answer string) {
		hits, _ := readHits(strings.NewReader(answer))
		for i, h := range hits {
			if i >= maxHits || !strings.HasPrefix(strings.ToLower(h.URL), "http") || strings.ContainsAny(h.Title+h.URL+h.Snippet, "\n\x1b") {
				t.Fatalf("result %d: %q", i, h)
			}
		}
	})
}
