package takeover

import (
	"github.com/deliberd/deliberd/internal/base/eventdata"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/rules/approval"
)

// revoked is the data of gate.revoked and gate.ended.
type revoked struct {
	Gate   string `json:"gate"`
	By     string `json:"by"`
	Reason string `json:"reason,omitempty"`

	// From state-machine version 4.
	Owner   string `json:"owner,omitempty"`
	Run     string `json:"run,omitempty"`
	Project string `json:"project,omitempty"`
	Domain  string `json:"domain,omitempty"`
	Title   string `json:"title,omitempty" doc:"What it covered."`
}

func init() {
	eventdata.Declare[Status]("gate.resumed", "gate.released", "gate.consumed")
	eventdata.Declare[Report](reportedEvent)
	eventdata.Declare[ticketChanged](redeemedEvent, retractedEvent)
	eventdata.Declare[changed]("gate.changed")
	eventdata.Declare[Standing](approval.AllowedEvent)
	eventdata.Declare[used](approval.UsedEvent)
	eventdata.Declare[revoked](activity.RevokedEvent, activity.EndedEvent)
	eventdata.Declare[activity.Logged](activity.LoggedEvent)
	eventdata.Declare[activity.Summary](activity.ConcludedEvent)
}
