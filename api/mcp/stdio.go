package mcp

import (
	"context"
	"io"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
)

// ServeStdio serves one participant, a JSON-RPC message a line, until in or ctx ends.
func (s *Server) ServeStdio(ctx context.Context, p *Participant, in io.Reader, out io.Writer) error {
	err := s.sdk.Run(withParticipant(ctx, p), &sdk.IOTransport{Reader: io.NopCloser(in), Writer: unclosed{out}})
	if ctx.Err() != nil {
		return nil
	}
	return err
}

type unclosed struct{ io.Writer }

func (unclosed) Close() error { return nil }
