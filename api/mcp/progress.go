package mcp

import (
	"context"
	"fmt"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
)

// progressEvery is how often a running call reports. Clients give up after a minute of silence.
const progressEvery = 2 * time.Second

// reportProgress tells a client that has asked for it that its call still runs. Nothing is sent
// once stop has returned.
func reportProgress(ctx context.Context, req *sdk.CallToolRequest, every time.Duration) (stop func()) {
	token := req.Params.GetProgressToken()
	if token == nil {
		return func() {}
	}
	stopping, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		for waited := every; ; waited += every {
			select {
			case <-stopping:
				return
			case <-ctx.Done():
				return
			case <-time.After(every):
			}
			progress := &sdk.ProgressNotificationParams{ProgressToken: token, Progress: waited.Seconds(), Message: fmt.Sprintf("%s has waited for %s", req.Params.Name, waited)}
			if req.Session.NotifyProgress(ctx, progress) != nil {
				return
			}
		}
	}()
	return func() {
		close(stopping)
		<-stopped
	}
}
