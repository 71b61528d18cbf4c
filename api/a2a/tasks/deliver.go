package tasks

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/deliberd/deliberd/api/outbound"
	"github.com/deliberd/deliberd/internal/sys/httpout"
)

const (
	maxFailures = 100 // in a row, about a day
	postTime    = 15 * time.Second
)

// errOver says that a subscription has nothing more to send.
var errOver = errors.New("the subscription is over")

// deliver tells a receiver the task's status, now and after each change, until it
// has taken the last one. A receiver that was away gets the latest status only.
func (n *notifier) deliver(sub *subscription) {
	for failures := 0; sub.ctx.Err() == nil; {
		next, err := n.notify(sub)
		if err == nil {
			failures = 0
			_, err = next(sub.ctx)
		}
		if err == nil {
			continue
		}
		if failures++; errors.Is(err, errOver) || failures == maxFailures {
			return
		}
		n.cfg.Log.Debug("a push notification will be tried again", "task", sub.Config.TaskID, "owner", sub.Owner.ID, "err", err)
		wait := outbound.Pause(n.cfg.Retry, failures, 10)
		if failed := httpout.As(err); failed != nil {
			wait = max(wait, min(failed.RetryAfter, time.Hour))
		}
		_ = httpout.Sleep(sub.ctx, wait) // the loop sees the end
	}
}

// notify sends the present status and returns the updates that follow it.
func (n *notifier) notify(sub *subscription) (Updates, error) {
	ctx, cancel := context.WithTimeout(sub.ctx, agentTime)
	defer cancel()
	task, next, err := n.cfg.Agent.Get(ctx, sub.Owner, sub.Config.TaskID, Detail{})
	if err != nil {
		if class := n.classify(err).Class; class == forbidden || class == NotFound {
			err = errOver
		}
		return nil, err
	}
	var body any = task.StatusEvent(task.Status)
	if sub.Legacy {
		body = legacyTask(&Task{ID: task.ID, ContextID: task.ContextID, Status: task.Status})
	}
	if err = n.post(sub.ctx, sub.Config, marshal(body)); err == nil && task.Status.State.Terminal() {
		err = errOver
	}
	return next, err
}

func (n *notifier) post(ctx context.Context, to pushConfig, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, postTime)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, to.URL, bytes.NewReader(body))
	if err != nil {
		return errOver
	}
	r.Header.Set("Content-Type", jsonType)
	if to.Token != "" {
		r.Header.Set("X-A2A-Notification-Token", to.Token)
	}
	if auth := to.Authentication; auth.Credentials != "" {
		r.Header.Set("Authorization", cmp.Or(auth.Scheme, "Bearer")+" "+auth.Credentials)
	}
	res, err := httpout.Send(n.client, r)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	switch {
	case res.StatusCode == http.StatusGone:
		return errOver
	case res.StatusCode/100 != 2:
		return httpout.StatusError(res, nil)
	}
	return nil
}
