// Package cloudevent writes events of the decision log as CloudEvents 1.0 in JSON
// (https://github.com/cloudevents/spec).
package cloudevent

import (
	"strconv"
	"time"

	"github.com/deliberd/deliberd/machine"
)

// MediaType of one event.
const MediaType = "application/cloudevents+json"

// Event is one event. Which leaf of the decision log it tells of says all but Data:
// every node gives the same.
type Event struct {
	SpecVersion     string `json:"specversion"`
	ID              string `json:"id"` // the leaf's hash
	Source          string `json:"source"`
	Type            string `json:"type"`
	Subject         string `json:"subject,omitempty"`
	Time            string `json:"time"`
	DataContentType string `json:"datacontenttype"`
	// Leaf is the leaf's number, by which one resumes and asks for proofs. An
	// integer of CloudEvents has 32 bits, so it is text.
	Leaf          string `json:"leaf"`
	TraceID       string `json:"traceid,omitempty"`
	CorrelationID string `json:"correlationid,omitempty"`
	WorkspaceID   string `json:"workspaceid,omitempty"`
	Data          any    `json:"data"`
}

// Leaf is where an event stands in the decision log.
type Leaf struct {
	Index uint64
	Hash  string // RFC 6962, hex: the log holds each once, and no other log holds it
	Stamp machine.Stamp
}

// New makes the event that tells of a leaf.
func New(at Leaf, source, typ, subject string, data any) Event {
	return Event{SpecVersion: "1.0", ID: at.Hash, Source: source, Type: typ, Subject: subject, Time: Time(at.Stamp), DataContentType: "application/json",
		Leaf: strconv.FormatUint(at.Index, 10), Data: data}
}

// Time is a stamp as RFC 3339 writes it, in UTC.
func Time(at machine.Stamp) string {
	return time.UnixMilli(int64(at)).UTC().Format("2006-01-02T15:04:05.000Z")
}
