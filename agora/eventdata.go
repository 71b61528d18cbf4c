package agora

import "github.com/deliberd/deliberd/internal/base/eventdata"

func init() {
	eventdata.Declare[proposedEvent]("agora.proposed")
	eventdata.Declare[votedEvent]("agora.voted")
	eventdata.Declare[delegationEvent]("agora.delegated", "agora.revoked")
	eventdata.Declare[vetoedEvent]("agora.vetoed")
	eventdata.Declare[resolvedEvent]("agora.resolved")
	eventdata.Declare[Acknowledgement]("agora.acknowledged")
}
