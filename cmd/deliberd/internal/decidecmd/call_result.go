package decidecmd

import (
	"context"
	"encoding/json"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

var resultTexts = map[takeover.Result]string{
	takeover.Ran:     "ran",
	takeover.Failed:  "failed",
	takeover.Unknown: "was sent, and its result is unknown",
	takeover.NotRun:  "did not run",
}

// callResult says how a decision's tool call has ended. It is empty for other decisions,
// and if no report can be read.
func (a *app) callResult(content json.RawMessage, proposer, subject string) string {
	if _, isCall := toolcall.Read(content); !isCall {
		return ""
	}
	c, err := a.Dial(false)
	if err != nil {
		return ""
	}
	ctx, cancel := context.WithTimeout(context.Background(), min(a.Timeout, forwardWait))
	defer cancel()
	v, err := client.Query(ctx, c, takeover.QueryGet, takeover.GetParams{Gate: proposer, Subject: subject})
	if err != nil || v.Result == "" {
		return ""
	}
	if v.State == takeover.Void && v.Result == takeover.Unknown {
		return "may have run: a restore or recovery has voided it"
	}
	return resultTexts[v.Result] + ", according to " + proposer
}
