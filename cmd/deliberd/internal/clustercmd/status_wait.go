package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/membership"
)

const statusPollInterval = 100 * time.Millisecond

// readyStatuses polls until every configured node responds and is ready.
func (a *app) readyStatuses(ctx context.Context, limit time.Duration) ([]nodeStatus, error) {
	if _, err := a.Dial(true); err != nil { // waiting does not correct the settings
		return nil, err
	}
	waiting, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var last *client.Error
	for waiting.Err() == nil {
		all, err := a.statuses(waiting)
		why := a.whyNotReady(all, err)
		if why == nil {
			return all, nil
		}
		if last == nil || waiting.Err() == nil { // a request that the limit has cut off says less
			last = why
		}
		select {
		case <-waiting.Done():
		case <-time.After(statusPollInterval):
		}
	}
	if ctx.Err() != nil || last == nil {
		return nil, waiting.Err()
	}
	last.Message = fmt.Sprintf("after waiting %s: %s", limit, last.Message)
	return nil, last
}

// whyNotReady describes the first node that is not ready, and is nil if all are.
func (a *app) whyNotReady(all []nodeStatus, err error) *client.Error {
	if err != nil {
		return a.DescribeTyped(err)
	}
	for _, s := range all {
		if s.Error != nil {
			return s.Error
		}
		reason := cmp.Or(s.Status.Unready, "it does not say why")
		switch {
		case s.Status.Ready && s.Status.Role != string(membership.RoleJoining):
			continue
		case s.Status.Ready: // the next change of the voters needs this one to count
			reason = "it has caught up, and is not a voter yet"
		}
		return &client.Error{
			Code:    api.CodeNotReady,
			Message: fmt.Sprintf("the node at %s is not ready: %s", s.Node, reason),
			Fix:     "wait longer, or read the node's log; `deliberd status` without --wait shows what the node knows",
		}
	}
	return nil
}
