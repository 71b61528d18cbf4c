package bounce

import "github.com/deliberd/deliberd/internal/rules/eventdata"

func init() {
	eventdata.Declare[Status](StartedEvent, AcceptedEvent, RejectedEvent, EndedEvent)
}
