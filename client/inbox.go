package client

import (
	"context"
	"encoding/json"
	"time"

	"github.com/deliberd/deliberd/internal/base/canon"
)

const inboxMethod = "agent.inbox"

type inboxResult struct {
	Asks    []Ask  `json:"asks"`
	Version string `json:"version"`
}

// Inbox lists what I am asked now. With a wait (60 s at most) it returns as
// soon as the inbox differs from version, the one of the last answer; an empty
// version waits until anything is asked. If the node freezes or stops meanwhile,
// the rest of the wait is spent at another. A long wait consists of short polls, so
// that neither a proxy nor this client takes the connection for dead.
func (c *Client) Inbox(ctx context.Context, wait time.Duration, version string, options ...ReadOption) ([]Ask, string, error) {
	params := map[string]json.RawMessage{}
	if version != "" {
		params["version"] = canon.MustMarshal(version)
	}
	for _, o := range options {
		o(params)
	}
	var box inboxResult
	err := c.awaitInbox(ctx, params, wait, &box)
	return box.Asks, box.Version, err
}

// awaitInbox spends a wait in short polls, and decodes the last one's result into out.
func (c *Client) awaitInbox(ctx context.Context, params map[string]json.RawMessage, wait time.Duration, out any) error {
	var version string
	_ = json.Unmarshal(params["version"], &version) // it is optional, and the node refuses one that is no string
	waiting := func(left time.Duration) (json.RawMessage, error) {
		params["wait_ms"] = canon.MustMarshal(left.Milliseconds())
		return canon.Marshal(params)
	}
	for {
		began, part := time.Now(), min(wait, pollTime)
		if wait > maxWait {
			part = wait // for the node to refuse
		}
		var result json.RawMessage
		if err := c.poll(ctx, c.route(), inboxMethod, waiting, true, part, &result); err != nil {
			return err
		}
		var box inboxResult
		if err := decodeResult(inboxMethod, result, &box); err != nil {
			return err
		}
		changed := box.Version != version && (version != "" || len(box.Asks) > 0)
		if wait -= max(part, time.Since(began)); changed || wait <= 0 {
			return decodeResult(inboxMethod, result, out)
		}
	}
}
