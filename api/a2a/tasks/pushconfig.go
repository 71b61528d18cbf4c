package tasks

import (
	"context"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/api/outbound"
	"github.com/deliberd/deliberd/machine"
)

// pushConfig is A2A's TaskPushNotificationConfig.
type pushConfig struct {
	ID             string   `json:"id"`
	TaskID         string   `json:"taskId"`
	URL            string   `json:"url"`
	Token          string   `json:"token,omitempty"`
	Authentication pushAuth `json:"authentication,omitzero"`
}

type pushAuth struct {
	Scheme      string `json:"scheme"`
	Credentials string `json:"credentials,omitempty"`
}

type pushPage struct {
	Configs       []pushConfig `json:"configs"`
	NextPageToken string       `json:"nextPageToken"`
}

const maxConfigBytes = 8 << 10

func (p pushConfig) check(policy outbound.Policy) error {
	headers := p.Token + p.Authentication.Scheme + p.Authentication.Credentials
	switch {
	case len(p.ID)+len(p.URL)+len(headers) > maxConfigBytes:
		return malformed("shorten it", "the push configuration has more than %d bytes", maxConfigBytes)
	case strings.ContainsFunc(headers, func(r rune) bool { return r < ' ' || r > '~' }):
		return malformed("use printable ASCII", "token or authentication cannot be sent in an HTTP header")
	}
	if err := policy.CheckURL(p.URL); err != nil {
		return machine.Refuse("bad_push_url", "use a public https URL, or have the operator add its network to webhook_networks", "notifications cannot go to this URL: %v", err)
	}
	return nil
}

func (c *call) createPush(ctx context.Context) (any, error) {
	task, _, err := c.agent.Get(ctx, c.who, c.TaskID, Detail{})
	if err != nil {
		return nil, err
	}
	sub, err := c.push.reserve(c.who, c.pushConfig, c.legacy)
	if err != nil {
		return nil, err
	}
	err = c.push.add(sub, task.ID, !task.Status.State.Terminal())
	return sub.Config, err
}

// configs are the caller's configurations of the request's task, by id.
func (c *call) configs(ctx context.Context) ([]pushConfig, error) {
	if _, _, err := c.agent.Get(ctx, c.who, c.TaskID, Detail{}); err != nil {
		return nil, err
	}
	return c.push.list(c.who.ID, c.TaskID), nil
}

func (c *call) getPush(ctx context.Context) (any, error) {
	all, err := c.configs(ctx)
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(all, func(p pushConfig) bool { return p.ID == c.ID }); i >= 0 {
		return all[i], nil
	}
	return nil, NotFound.Refuse(machine.CodeNotFound, "ask the node at which it was created", "the task has no push configuration %.100q of yours", c.ID)
}

func (c *call) listPush(ctx context.Context) (any, error) {
	all, err := c.configs(ctx)
	all = slices.DeleteFunc(all, func(p pushConfig) bool { return p.ID < c.PageToken })
	if len(all) > c.PageSize {
		return pushPage{all[:c.PageSize], all[c.PageSize].ID}, err
	}
	return pushPage{Configs: all}, err
}

func (c *call) deletePush(ctx context.Context) (any, error) {
	if _, err := c.configs(ctx); err != nil {
		return nil, err
	}
	return struct{}{}, c.push.remove(pushKey{c.who.ID, c.TaskID, c.ID})
}
