package clustercmd

import (
	"context"
	"fmt"
	"io"
	"net/http"
)

// announceTestKit says where to point the A2A test kit, once the cluster has a card
// that names this node: the voters agree on one when it is first asked for.
func (a *app) announceTestKit(ctx context.Context, url string) error {
	ctx, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/.well-known/agent-card.json", nil)
	if err != nil {
		return err
	}
	r.Close = true
	for status := http.StatusServiceUnavailable; status != http.StatusOK; {
		res, err := http.DefaultClient.Do(r)
		if err != nil {
			return err
		}
		_ = res.Body.Close() // only the status matters
		if status = res.StatusCode; status != http.StatusOK && status != http.StatusServiceUnavailable {
			return fmt.Errorf("the agent card at %s: %s", url, res.Status)
		}
	}
	if !a.JSON {
		printTestKit(a.Out, url)
	}
	return nil
}

func printTestKit(w io.Writer, url string) { fmt.Fprintf(w, "ready for the A2A test kit at %s\n", url) }
