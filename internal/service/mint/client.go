package mint

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/machine"
)

// Client calls a thing's MCP server. Calls that the server refuses fail with a *machine.Refusal.
type Client struct {
	thing   *Thing
	session session
}

// session is the part of [sdk.ClientSession] that a client needs.
type session interface {
	CallTool(context.Context, *sdk.CallToolParams) (*sdk.CallToolResult, error)
	Close() error
}

// Connect reaches the thing's server over a transport, or with nil starts one in this process.
func (t *Thing) Connect(ctx context.Context, transport sdk.Transport) (*Client, error) {
	if transport == nil {
		var served sdk.Transport
		transport, served = sdk.NewInMemoryTransports()
		if _, err := NewServer(t).Connect(ctx, served, nil); err != nil {
			return nil, err
		}
	}
	session, err := sdk.NewClient(&sdk.Implementation{Name: "deliberd", Version: t.Manifest.Version}, nil).Connect(ctx, transport, nil)
	if err != nil {
		return nil, err
	}
	return &Client{t, session}, nil
}

// Close ends the session, and a server that was started for it.
func (c *Client) Close() error { return c.session.Close() }

func call[R any](ctx context.Context, c *Client, tool string, arguments any) (out R, err error) {
	result, err := c.session.CallTool(ctx, &sdk.CallToolParams{Name: tool, Arguments: arguments})
	if wire, ok := errors.AsType[*jsonrpc.Error](err); ok {
		if refusal := new(machine.Refusal); wire.Code == refusedCode && json.Unmarshal(wire.Data, refusal) == nil {
			return out, refusal
		}
		if wire.Code == jsonrpc.CodeInvalidParams {
			return out, machine.Refuse(machine.CodeNotFound, "call a tool that the server lists", "%s", wire.Message)
		}
	}
	if err != nil {
		return out, err
	}
	text, err := json.Marshal(result.StructuredContent)
	if err == nil {
		err = json.Unmarshal(text, &out)
	}
	return out, err
}

// Status reads a device.
func (c *Client) Status(ctx context.Context) (Status, error) {
	return call[Status](ctx, c, "status", struct{}{})
}

// Schedule lists a resource's holds, and the slots that are free on every day.
func (c *Client) Schedule(ctx context.Context) (Schedule, error) {
	return call[Schedule](ctx, c, "list_free_slots", struct{}{})
}

// Hold takes a span. The owner is asked only if the resource has prerequisites.
func (c *Client) Hold(ctx context.Context, slot Span, ask Signer) (Hold, error) {
	arguments, err := c.vouched(ctx, slot, ask)
	if err != nil {
		return Hold{}, err
	}
	return call[Hold](ctx, c, "hold_slot", arguments)
}

func (c *Client) vouched(ctx context.Context, slot Span, ask Signer) (holdArguments, error) {
	arguments := holdArguments{slotArguments: slotArguments{slot.Date, slot.Start, slot.End}, Prerequisites: c.thing.Config.Prerequisites}
	if len(arguments.Prerequisites) == 0 {
		return arguments, nil
	}
	challenge, err := call[Challenge](ctx, c, "hold_challenge", slot)
	if err == nil {
		arguments.Signature, err = ask(ctx, c.thing.attestation(challenge))
	}
	return arguments, err
}

// Settle asks the owner to sign "confirm" or "cancel" for a hold, and carries it out.
func (c *Client) Settle(ctx context.Context, action string, h Hold, ask Signer) (Hold, error) {
	signature, err := ask(ctx, c.thing.Manifest.Settlement(action, h))
	if err != nil {
		return Hold{}, err
	}
	return call[Hold](ctx, c, action, settleArguments{h.ID, signature})
}
