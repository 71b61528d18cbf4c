package acp

import "github.com/deliberd/deliberd/internal/base/eventdata"

func init() {
	eventdata.Declare[submittedEvent]("acp.submitted")
	eventdata.Declare[respondedEvent]("acp.responded")
	eventdata.Declare[DecisionEvent]("acp.decided")
	eventdata.Declare[configuredEvent]("acp.configured")
}
