package pulse

import "github.com/deliberd/deliberd/internal/rules/cloudevent"

// CloudEvent is an event in the JSON format of CloudEvents 1.0.
type CloudEvent = cloudevent.Event

// LogPosition says which leaf of the decision log a [CloudEvent] comes from.
type LogPosition = cloudevent.Leaf
