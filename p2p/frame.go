package p2p

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/deliberd/deliberd/machine"
)

// MaxFrame bounds a frame on every protocol, in bytes.
const MaxFrame = 8 << 20

// A frame is `length:u32 kind:u8 payload`, where the length counts the kind.
const (
	frameOK  byte = 0 // payload
	frameErr byte = 1 // JSON of a machine.Refusal; the stream ends
)

var (
	errNoRoom = errors.New("the peer's earlier frames use up its budget")
	errUnread = errors.New("the peer has not read its earlier responses")
)

func (s *Stream) write(kind byte, frame []byte) error {
	var head [5]byte
	binary.BigEndian.PutUint32(head[:], uint32(len(frame)+1))
	head[4] = kind
	if _, err := s.w.Write(head[:]); err != nil {
		return err
	}
	_, err := s.w.Write(frame)
	return err
}

// respond writes a frame of a served stream. It does not wait for room: the frame is
// allocated already, and only failing frees it.
func (s *Stream) respond(frame []byte) error {
	if s.lane.pipelined {
		s.held.releaseOldest()
	}
	c := s.chargeFor(responsesOut, len(frame))
	if !c.tryTake() {
		return errUnread
	}
	defer c.release()
	if err := s.lane.spend(s.ctx, 0, len(frame)); err != nil {
		return err
	}
	return s.write(frameOK, frame)
}

// readHead returns the kind and payload size of the next frame.
func (s *Stream) readHead() (kind byte, size int64, err error) {
	var head [5]byte
	if _, err := io.ReadFull(s.r, head[:]); err != nil {
		return 0, 0, err
	}
	return head[4], int64(binary.BigEndian.Uint32(head[:])) - 1, nil
}

func (s *Stream) recv() ([]byte, error) {
	if !s.served || !s.lane.pipelined {
		s.held.releaseOldest()
	}
	kind, size, err := s.readHead()
	if err != nil {
		return nil, err
	}
	if err := s.checkHead(kind, size); err != nil {
		return nil, err
	}
	c, err := s.awaitRoom(int(size))
	if err != nil {
		return nil, err
	}
	frame, err := s.readPayload(int(size))
	if err != nil {
		c.release()
		return nil, err
	}
	s.held.add(c)
	s.h.hear(s.id, s.process)
	if kind == frameOK {
		return frame, nil
	}
	refusal := remoteError(frame)
	if refusal.Code == CodeRemoved {
		s.h.tellRemoved(s.peer)
	}
	return nil, refusal
}

// checkHead refuses a frame that is beyond its bounds, before any of it is read.
func (s *Stream) checkHead(kind byte, size int64) error {
	most := s.lane.response
	if s.served {
		most = s.lane.request
	}
	switch {
	case kind != frameOK && kind != frameErr || size < 0:
		return fmt.Errorf("peer %s sent a frame of kind %d and %d bytes", s.peer, kind, size)
	case kind == frameErr && size > int64(min(maxRefusal, s.lane.inFlight)): // release 7a5c163 does not shorten refusals
		return fmt.Errorf("peer %s sent a refusal of %d bytes", s.peer, size)
	case kind == frameOK && size > int64(most):
		err := machine.Refuse(CodeFrameTooLarge, "", "peer %s sent a frame of %d bytes on protocol %s, which allows %d", s.peer, size, s.proto, most)
		if s.lane.paced() {
			s.h.Exceeded(s.peer, err)
		}
		return err
	}
	return nil
}

// awaitRoom delays a frame until the peer's rates and bytes in flight allow it. An honest peer
// can reach both, so the worst outcome is that the stream fails.
func (s *Stream) awaitRoom(size int) (charge, error) {
	f := responsesIn
	if s.served {
		f = requestsIn
		if err := s.lane.spend(s.ctx, 1, size); err != nil {
			return charge{}, err
		}
	}
	c := s.chargeFor(f, size)
	if c.tryTake() {
		return c, nil
	}
	limit := time.Now().Add(s.h.cfg.frameTimeout)
	if by := s.readBy.Load(); by != nil && !by.IsZero() && by.Before(limit) {
		limit = *by
	}
	ctx, cancel := context.WithDeadline(s.ctx, limit)
	defer cancel()
	switch err := c.take(ctx); {
	case err == nil:
		return c, nil
	case s.served:
		return charge{}, machine.Refuse(machine.CodeBusy, "try again later", "%v", errNoRoom)
	}
	return charge{}, errNoRoom // no refusal, since the request has been handled
}

// firstPiece is how much of a frame is allocated before any of it has arrived.
const firstPiece = 64 * kib

// readPayload allocates as bytes arrive, so that a length alone costs little, and resets the
// stream if they take too long.
func (s *Stream) readPayload(size int) ([]byte, error) {
	if s.r.Buffered() < size {
		defer time.AfterFunc(s.h.cfg.frameTimeout, s.Reset).Stop()
	}
	frame := make([]byte, min(size, firstPiece))
	_, err := io.ReadFull(s.r, frame)
	for err == nil && len(frame) < size {
		grown := make([]byte, min(size, 8*len(frame)))
		_, err = io.ReadFull(s.r, grown[copy(grown, frame):])
		frame = grown
	}
	return frame, err
}

// remoteError is a peer's refusal, as far as it is one.
func remoteError(frame []byte) *machine.Refusal {
	r := new(machine.Refusal)
	if err := json.Unmarshal(frame, r); err != nil || r.Code == "" {
		return &machine.Refusal{Code: CodeInternal, Message: "the other node failed without saying why"}
	}
	r.Code, r.Message, r.Fix = clip(r.Code), clip(r.Message), clip(r.Fix)
	return r
}
