package rpc

import (
	"context"

	"github.com/deliberd/deliberd/internal/service/resign"
	"github.com/deliberd/deliberd/machine"
)

// resigner is a backend that can give up the lead. It verifies the action itself.
type resigner interface {
	Resign(ctx context.Context, action []byte) (resign.Result, error)
}

func (h *Handler) resign(ctx context.Context, c call) (any, error) {
	if _, err := h.reader(ctx, c); err != nil {
		return nil, err
	}
	var p resign.Params
	if err := decode(c.Params, &p); err != nil {
		return nil, err
	}
	node, ok := h.cfg.Backend.(resigner)
	if !ok {
		return nil, machine.Refuse("method_not_found", "send it to the node's own HTTP API", "this server cannot give up the lead")
	}
	return node.Resign(ctx, p.Action)
}
