package bounce

import "github.com/deliberd/deliberd/internal/base/eventdata"

func init() {
	eventdata.Declare[Status](StartedEvent, AcceptedEvent, RejectedEvent, EndedEvent)
}
