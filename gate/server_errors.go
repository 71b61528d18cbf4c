package gate

import (
	"context"
	"errors"
	"net/http"

	"github.com/deliberd/deliberd/gate/transport"
	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/machine"
)

const codeServerUnauthorized = "server_unauthorized"

// errServerGone is the cause of a session's end if the server has ended it.
var errServerGone = errors.New("the connection to the MCP server has ended")

// serverError gives a failure to reach the server its code and advice. Other errors stay as they are.
func serverError(err error) error {
	switch {
	case unauthorized(err):
		return machine.Refuse(codeServerUnauthorized,
			"give a valid token with --header 'Authorization: Bearer $TOKEN'; the gate cannot sign in with OAuth, so for that replace --url with a stdio bridge that can, such as -- npx -y mcp-remote URL",
			"the MCP server requires authorization: %v", httpout.As(err))
	case errors.Is(err, transport.ErrTurnedAway):
		return machine.Refuse(CodeTurnedAway, "try again once the server accepts requests; for 403, check the gate's --header", "%v", err)
	case errors.Is(err, errServerGone), errors.Is(err, transport.ErrNoAnswer):
		return machine.Refuse(CodeServerGone, "see whether the server runs without the gate", "%v", err)
	}
	return err
}

func unauthorized(err error) bool {
	failed := httpout.As(err)
	return failed != nil && failed.Status == http.StatusUnauthorized
}

// whyEnded is the refusal of a request whose context has ended.
func whyEnded(ctx context.Context) error {
	if cause := context.Cause(ctx); errors.Is(cause, errServerGone) {
		return serverError(cause)
	}
	return errCancelled
}
