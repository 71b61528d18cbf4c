package coalitions

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/elicit"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/machine"
)

const (
	callTime   = 45 * time.Second // for work with the host; MCP clients tend to give up after a minute
	recordTime = 10 * time.Second
	perHour    = 120 // searches of one caller, and calls of one caller that the host records

	logCacheBytes = 32 << 20
)

type service struct {
	cfg   Config
	asker *elicit.Asker
	logs  *member.LogCache // of all callers' seats, which are opened for each call

	// Set at a node:
	vaults func(ctx context.Context, coalitionID string) ([]string, error) // their private values
	ended  func(coalitionID string) (bool, error)
	views  func(context.Context, *seat) *catalog.Views
	rooms  roomview.Rooms

	mu      sync.Mutex
	callers map[string]*caller // by credential
}

func newService(cfg Config) *service {
	return &service{cfg: cfg, asker: elicit.New(), logs: member.NewLogCache(logCacheBytes), callers: map[string]*caller{}}
}

// caller is what is remembered between the calls of one participant.
type caller struct {
	turn chan struct{} // held while its seats are in use

	// Under service.mu:
	last               time.Time
	searches, recorded machine.Usage
	codes              machine.Usage // short codes tried with a viewer token
}

// call is one call of a tool, or one read of a resource.
type call struct {
	*service
	*caller
	account    Account
	credential string
	req        *sdk.CallToolRequest // nil for a resource, and under /v1/agent
	begun      time.Time
}

func (s *service) begin(p *mcp.Participant, req *sdk.CallToolRequest) *call {
	s.mu.Lock()
	defer s.mu.Unlock()
	who := s.callers[p.Credential]
	if who == nil {
		// After two hours no call is under way, and all allowances are full again.
		maps.DeleteFunc(s.callers, func(_ string, c *caller) bool { return time.Since(c.last) > 2*time.Hour })
		who = &caller{turn: make(chan struct{}, 1)}
		s.callers[p.Credential] = who
	}
	who.last = time.Now()
	account := s.cfg.Account(p)
	account.logs = s.logs
	if r, ok := account.store.(*replicated); ok {
		r.guess = func() int64 { return s.charge(&who.codes) }
	}
	return &call{s, who, account, p.Credential, req, who.last}
}

// charge counts one use. It returns how many milliseconds to wait, or 0.
func (s *service) charge(u *machine.Usage) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return u.Charge(machine.Quota{Actions: perHour, Bytes: 1}, 0, api.SteadyNow())
}

// alone runs f while no other call uses the caller's seats.
func (c *call) alone(ctx context.Context, f func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	select {
	case c.turn <- struct{}{}:
		defer func() { <-c.turn }()
		if err := c.account.load(ctx); err != nil {
			return err
		}
		return f(ctx)
	case <-ctx.Done():
		return machine.Refuse(machine.CodeBusy, "call again when they have ended", "other calls of yours are still under way, so this one did nothing")
	}
}

// seat is an open membership, with what it saw when it last looked.
type seat struct {
	*member.Member
	slot    string
	view    member.View
	reading roomview.Reading // set by survey
}

// open takes up the seat in a slot. It has no owner, so nothing can sign a decision by it.
func (a Account) open(slot string) (*seat, error) {
	cfg := a.config(slot)
	cfg.Cache = a.logs
	m, err := member.Open(cfg)
	return &seat{Member: m, slot: slot}, err
}

// look reads the Coalition. It refuses before the join, and after leaving.
func (s *seat) look(ctx context.Context) (err error) {
	if s.view, err = s.View(ctx); err != nil {
		return err
	}
	return s.checkJoined()
}

func (s *seat) checkJoined() error {
	if !slices.Contains(s.view.Members, s.Participant()) {
		return advise(notAMember(), coalition.UnknownParticipant, "call join_coalition with this id as invite; who has left cannot come back")
	}
	return nil
}

// seated runs f with the caller's seat in a Coalition.
func (c *call) seated(ctx context.Context, coalitionID string, f func(context.Context, *seat) error) error {
	return c.withSeat(ctx, coalitionID, atHand{}.unlock, f)
}

// signing is [call.seated] for a seat that is to send something.
func (c *call) signing(ctx context.Context, coalitionID string, f func(context.Context, *seat) error) error {
	return c.withSeat(ctx, coalitionID, c.account.unlock, f)
}

func (c *call) withSeat(ctx context.Context, coalitionID string, prepare func(context.Context, string) error, f func(context.Context, *seat) error) error {
	return c.alone(ctx, func(ctx context.Context) error {
		slot, err := c.account.find(coalitionID)
		if err == nil {
			err = prepare(ctx, slot)
		}
		if err != nil {
			return err
		}
		s, err := c.account.open(slot)
		if err != nil {
			return err
		}
		defer s.Close()
		return f(ctx, s)
	})
}

// read makes something of what the caller sees of a Coalition now.
func read[Out any](ctx context.Context, c *call, coalitionID string, show func(*seat) Out) (out Out, err error) {
	err = c.seated(ctx, coalitionID, func(ctx context.Context, s *seat) error {
		if err := s.look(ctx); err != nil {
			return err
		}
		out = show(s)
		return nil
	})
	return out, err
}

// record has the host tell all members of this call. args and result must be public.
func (c *call) record(ctx context.Context, s *seat, args, result string, refs ...string) {
	if c.cfg.Record == nil || c.req == nil || c.charge(&c.recorded) > 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, recordTime)
	defer cancel()
	c.cfg.Record(ctx, s.Coalition(), coalition.Tool{
		Seat: s.Participant(), Agent: "mcp", Tool: "mcp:" + c.req.Params.Name, Args: member.Printable(args, 200), Result: result,
		Status: "done", MS: uint64(time.Since(c.begun).Milliseconds()), Refs: append([]string{}, refs...),
	})
}
