package mcp

import (
	"context"
	"slices"
	"sync"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/machine"
)

const (
	maxSessions     = 16   // of one token
	maxNodeSessions = 2048 // of all together
	sessionIdle     = 24 * time.Hour
)

var errNoSession = machine.Refuse("unknown_session", "connect again: send initialize without "+sessionHeader, "the session has ended, or is not this token's")

// session is the state that a client before MCP 2026-07-28 has at the server.
type session struct {
	id, token string
	ctx       context.Context // ends with the session
	end       context.CancelFunc
	requests  sync.WaitGroup
}

// sessions binds sessions to their tokens and bounds their number.
type sessions struct {
	serving context.Context

	mu      sync.Mutex
	room    int                   // for further sessions
	byToken map[string][]*session // the least recently used first
}

func newSessions(serving context.Context) *sessions {
	return &sessions{serving: serving, room: maxNodeSessions, byToken: map[string][]*session{}}
}

// add takes a new session. Few clients end theirs, so a token at its limit loses the one
// that it has used least recently. At a full node a token's first session replaces one of
// the token that has most, but never anybody's only one. It refuses with busy.
func (all *sessions) add(token string, inner *sdk.ServerSession) error {
	all.mu.Lock()
	defer all.mu.Unlock()
	if own := all.byToken[token]; len(own) >= maxSessions || len(own) > 0 && all.room == 0 {
		all.drop(own[0])
	}
	if all.room == 0 {
		var most []*session
		for _, held := range all.byToken {
			if len(held) > len(most) {
				most = held
			}
		}
		if len(most) < 2 {
			return machine.Refuse(api.CodeBusy, "try later, or use a client of MCP 2026-07-28, which needs none", "this node has no room for another MCP session")
		}
		all.drop(most[0])
	}
	s := &session{id: inner.ID(), token: token}
	s.ctx, s.end = context.WithCancel(all.serving)
	all.byToken[token] = append(all.byToken[token], s)
	all.room--
	context.AfterFunc(s.ctx, func() {
		all.remove(s)
		s.requests.Wait() // once it closes, the SDK drops the answers of interrupted calls
		_ = inner.Close() // there is nobody to tell of an error
	})
	go func() {
		_ = inner.Wait() // the SDK ends sessions that are idle or fail to initialize
		all.remove(s)
	}()
	return nil
}

// use finds a session of this token; nil if it has none with the id. The caller calls
// requests.Done when it has answered.
func (all *sessions) use(token, id string) *session {
	all.mu.Lock()
	defer all.mu.Unlock()
	own := all.byToken[token]
	i := slices.IndexFunc(own, func(s *session) bool { return s.id == id })
	if i < 0 {
		return nil
	}
	s := own[i]
	s.requests.Add(1)
	all.byToken[token] = append(slices.Delete(own, i, i+1), s)
	return s
}

// remove ends a session and the calls that run in it. It may be called again.
func (all *sessions) remove(s *session) {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.drop(s)
}

// drop is remove for a caller that holds the lock.
func (all *sessions) drop(s *session) {
	own := all.byToken[s.token]
	i := slices.Index(own, s)
	if i < 0 {
		return
	}
	s.end()
	all.room++
	if all.byToken[s.token] = slices.Delete(own, i, i+1); len(own) == 1 {
		delete(all.byToken, s.token)
	}
}
