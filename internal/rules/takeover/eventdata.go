package takeover

import (
	"github.com/deliberd/deliberd/internal/base/eventdata"
	"github.com/deliberd/deliberd/internal/rules/approval"
)

// revoked is the data of gate.revoked.
type revoked struct {
	Gate   string `json:"gate"`
	By     string `json:"by"`
	Reason string `json:"reason,omitempty"`
}

func init() {
	eventdata.Declare[Status]("gate.resumed", "gate.released", "gate.consumed")
	eventdata.Declare[Report](reportedEvent)
	eventdata.Declare[changed]("gate.changed")
	eventdata.Declare[Standing](approval.AllowedEvent)
	eventdata.Declare[used](approval.UsedEvent)
	eventdata.Declare[revoked](revokedEvent)
}
