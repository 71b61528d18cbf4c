package rpc

import (
	"context"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

func TestANodeThatCannotCheckATokenKeepsNobodyWaitingAndDoesNotBlameTheToken(t *testing.T) {
	var h *house
	h = newHouse(t, func(c *Config) {
		c.Tokens.Authenticate = func(context.Context, string, string, func(sign.PublicKey) error) error {
			if _, text := h.post(askStatus); h.reply(text).Error != nil {
				t.Errorf("while the node catches up, another stranger gets %s", text)
			}
			return machine.Refuse(api.CodeNoLeader, "try again", "there is no leader")
		}
	})
	if r := h.call("acp.get", map[string]any{}); r.Error == nil || r.Error.Number != Unavailable || r.Error.Data.Code != api.CodeNoLeader {
		t.Errorf("got %+v", r.Error)
	}
}
