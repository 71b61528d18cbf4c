package gate

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/machine"
)

// reportTime bounds one report, and with that how long reports delay the end of a session.
const reportTime = 10 * time.Second

// results maps the last step of a call to what its approvers are told.
var results = map[string]takeover.Result{
	stepAnswered:   takeover.Ran,
	stepFailed:     takeover.Failed,
	stepUnanswered: takeover.Unknown,
	stepRefused:    takeover.NotRun,
}

// report tells the cluster, in the background, how a decided call has ended. Serve waits for it.
func (s *session) report(c *call, step string) {
	result := results[step]
	if c.suspended { // its continuation reports the end
		result = takeover.Unknown
	}
	if c.decision != nil {
		s.reports.Go(func() { s.reportResult(c, result) })
	}
}

func (g *Gate) reportResult(c *call, result takeover.Result) {
	if c.decision == nil || c.decision.Protocol == protocolStanding { // the report is that of the first call
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), reportTime)
	defer cancel()
	_, err := g.act(ctx, string(takeover.KindReport), takeover.ReportBody{Subject: c.decision.Subject, Result: result})
	switch code := client.CodeOf(err); {
	case err == nil, code == takeover.CodeReported:
	case code == machine.CodeNotFound: // the decision was opened before the cluster kept reports
	default:
		g.cfg.Log.Warn("the end of a call is not reported to the cluster", "subject", c.decision.Subject, "result", result, "error", err)
	}
}
