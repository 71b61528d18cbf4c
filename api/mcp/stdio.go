package mcp

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// drainTime is how long running calls may go on once the input has ended.
const drainTime = time.Minute

// ServeStdio serves one participant, a JSON-RPC message a line, until ctx ends, or until
// in has ended and its calls are answered. A read of in that is under way is left behind.
// It refuses with not_found a tool set that the server lacks.
func (s *Server) ServeStdio(ctx context.Context, p *Participant, in io.Reader, out io.Writer) error {
	if err := s.checkToolsets(p.Toolsets); err != nil {
		return err
	}
	c := &lineConn{out: out, messages: make(chan jsonrpc.Message), answered: make(chan struct{}, 1), running: map[jsonrpc.ID]string{}, cancelled: map[jsonrpc.ID]bool{}}
	c.open, c.end = context.WithCancelCause(ctx)
	defer c.end(io.EOF)
	go c.receive(bufio.NewReaderSize(in, maxMessage+1))
	err := s.sdk.Run(withParticipant(ctx, p), c)
	if ctx.Err() == nil && !errors.Is(context.Cause(c.open), io.EOF) {
		return err
	}
	return nil
}

// lineConn is the stdio transport. The SDK's own ends at the first bad line, drops running
// calls at the end of the input, and runs any number of calls at once.
type lineConn struct {
	open     context.Context
	end      context.CancelCauseFunc
	messages chan jsonrpc.Message
	answered chan struct{} // signals that running has shrunk

	mu        sync.Mutex
	running   map[jsonrpc.ID]string // the method of each call
	cancelled map[jsonrpc.ID]bool   // running calls that are about to end

	writing sync.Mutex
	out     io.Writer
}

func (c *lineConn) receive(in *bufio.Reader) {
	for c.open.Err() == nil {
		line, err := in.ReadSlice('\n')
		if errors.Is(err, bufio.ErrBufferFull) {
			var e envelope
			for e.write(line); errors.Is(err, bufio.ErrBufferFull); e.write(line) {
				line, err = in.ReadSlice('\n')
			}
			c.refuse(e.call(), protocolError(jsonrpc.CodeInvalidRequest, machine.Refuse(string(canon.TooLarge), "send less at once", "the message has more than %d bytes", maxMessage)))
		} else if len(bytes.TrimSpace(line)) > 0 {
			c.take(bytes.Clone(line))
		}
		if err != nil {
			c.drain()
			c.end(err)
		}
	}
}

func (c *lineConn) take(line []byte) {
	m, refusal := readMessage(line)
	call := callOf(m)
	if call != nil {
		refusal = c.admit(call)
	}
	if id, ok := cancelledID(m); ok {
		c.cancel(id)
	}
	if refusal != nil {
		c.refuse(call, refusal)
		return
	}
	select {
	case c.messages <- m:
	case <-c.open.Done():
	}
}

func (c *lineConn) admit(call *jsonrpc.Request) *jsonrpc.Error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, taken := c.running[call.ID]; taken {
		return protocolError(jsonrpc.CodeInvalidRequest, machine.Refuse(machine.CodeIDReused, "give each call an id of its own", "a call with this id is running"))
	}
	if len(c.running)-min(len(c.cancelled), maxCalls) >= maxCalls {
		return protocolError(codeServerError, machine.Refuse(api.CodeBusy, "wait for one of them, or cancel it", "%d calls are running", maxCalls))
	}
	c.running[call.ID] = call.Method
	return nil
}

// cancel frees a call's slot at once, for the call that the client sends next.
func (c *lineConn) cancel(id jsonrpc.ID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, runs := c.running[id]; runs {
		c.cancelled[id] = true
	}
}

func (c *lineConn) drain() {
	ctx, cancel := context.WithTimeout(c.open, drainTime)
	defer cancel()
	for c.owesAnswers() {
		select {
		case <-c.answered:
		case <-ctx.Done():
			return
		}
	}
}

func (c *lineConn) owesAnswers() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, method := range c.running {
		if method != "subscriptions/listen" { // lasts as long as the client does
			return true
		}
	}
	return false
}

func (c *lineConn) refuse(call *jsonrpc.Request, e *jsonrpc.Error) {
	c.writing.Lock()
	defer c.writing.Unlock()
	_ = c.writeLine(errorResponse(call, e)) // Read reports it
}

// writeLine ends the connection if it fails. The caller holds writing.
func (c *lineConn) writeLine(text []byte) error {
	_, err := c.out.Write(append(text, '\n'))
	if err != nil {
		c.end(err)
	}
	return err
}

// Connect implements sdk.Transport.
func (c *lineConn) Connect(context.Context) (sdk.Connection, error) { return c, nil }

// Read implements sdk.Connection. Its error cancels the calls that still run.
func (c *lineConn) Read(context.Context) (jsonrpc.Message, error) {
	select {
	case m := <-c.messages:
		return m, nil
	case <-c.open.Done():
		return nil, context.Cause(c.open)
	}
}

// Write implements sdk.Connection.
func (c *lineConn) Write(_ context.Context, m jsonrpc.Message) error {
	text, err := jsonrpc.EncodeMessage(m)
	if err != nil {
		return err
	}
	c.writing.Lock()
	defer c.writing.Unlock()
	if response, ok := m.(*jsonrpc.Response); ok && !c.release(response.ID) { // before the client can read it and call again
		return nil
	}
	return c.writeLine(text)
}

// release ends a call, and reports whether the client still expects its response.
func (c *lineConn) release(id jsonrpc.ID) (expected bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	expected = !c.cancelled[id]
	delete(c.cancelled, id)
	delete(c.running, id)
	select {
	case c.answered <- struct{}{}:
	default:
	}
	return expected
}

// Close implements sdk.Connection.
func (c *lineConn) Close() error {
	c.end(io.EOF)
	return nil
}

// SessionID implements sdk.Connection: stdio has none.
func (*lineConn) SessionID() string { return "" }
