package history

import (
	"bytes"
	"encoding/json"
	"time"
)

// Promise is a voter's report for a generation. From then on it signs nothing in earlier generations.
type Promise struct {
	At         time.Duration `json:"at_ns"`
	Node       string        `json:"node"`
	Epoch      uint64        `json:"epoch"`
	Generation uint64        `json:"generation"`
}

// promiseRecord is the line that package finality logs for a promise.
type promiseRecord struct {
	Time       time.Time `json:"time"`
	Epoch      uint64    `json:"epoch"`
	Generation uint64    `json:"promised_generation"`
}

// promisesIn lists the promises in a node's log.
func promisesIn(log []byte, node string, began time.Time) (promises []Promise) {
	for line := range bytes.Lines(log) {
		var record promiseRecord
		if bytes.Contains(line, []byte(`"promised_generation":`)) && json.Unmarshal(line, &record) == nil {
			promises = append(promises, Promise{record.Time.Sub(began), node, record.Epoch, record.Generation})
		}
	}
	return promises
}
