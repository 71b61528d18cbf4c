// Package transport carries MCP's JSON-RPC messages as they are, over stdio and
// Streamable HTTP, for a proxy that takes no part in the session. The SDK's transports
// depend on its sessions, and end at the first message that they cannot read.
package transport

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/deliberd/deliberd/internal/sys/input"
)

// maxMessage is the size of the largest message in bytes.
const maxMessage = 64 << 20

var errTooLarge = fmt.Errorf("a message exceeds the gate's limit of %d MiB", maxMessage>>20)

// ErrMalformed is something that is no JSON-RPC message. Reading can go on after it.
var ErrMalformed = errors.New("not one JSON-RPC message")

// Conn is a connection to an MCP client or server. It has one reader, and any number of writers.
type Conn interface {
	// Read waits for the next message. It errs with io.EOF at the orderly end.
	Read() (jsonrpc.Message, error)
	Write(jsonrpc.Message) error
	// Close may be called more than once.
	Close() error
}

// lines is the stdio transport: one message a line.
type lines struct {
	in    *input.Lines
	mu    sync.Mutex // of out
	out   io.Writer
	close func() error
}

// Streams is a connection over two streams. Close closes those that can be closed.
func Streams(in io.Reader, out io.Writer) Conn {
	return newLines(in, out, func() (err error) {
		for _, stream := range []any{in, out} {
			if c, ok := stream.(io.Closer); ok {
				err = errors.Join(err, c.Close())
			}
		}
		return err
	})
}

func newLines(in io.Reader, out io.Writer, close func() error) *lines {
	return &lines{in: input.NewLines(in, maxMessage), out: out, close: sync.OnceValue(close)}
}

func (l *lines) Read() (jsonrpc.Message, error) {
	for {
		line, err := l.in.Next()
		switch line = bytes.TrimSpace(line); {
		case errors.Is(err, input.ErrTooLong):
			return nil, errTooLarge
		case err != nil:
			return nil, err
		case len(line) > 0:
			return decode(line)
		}
	}
}

func (l *lines) Write(m jsonrpc.Message) error {
	text, err := jsonrpc.EncodeMessage(m)
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	_, err = l.out.Write(append(text, '\n'))
	return err
}

func (l *lines) Close() error { return l.close() }

func decode(text []byte) (jsonrpc.Message, error) {
	if json.Valid(text) {
		if m, err := jsonrpc.DecodeMessage(text); err == nil {
			return m, nil
		}
	}
	return nil, fmt.Errorf("%w: %.100q", ErrMalformed, text)
}
