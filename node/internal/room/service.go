package room

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"time"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/outbound"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/internal/sys/keyed"
	"github.com/deliberd/deliberd/machine"
)

// Host is the Coalition host at this node; node/hosting implements it.
type Host interface {
	coalitionstart.Host
	a2a.Admitter
	Authenticate(ctx context.Context, token string) (a2a.Caller, error)
	Submit(ctx context.Context, from a2a.Caller, envelope []byte) (a2a.Answer, error)
	Redeem(context.Context, a2a.Redemption) (a2a.Admission, error)
	Destination(context.Context, a2a.Redemption) (a2a.Created, error)
	Prove(r a2a.Redemption, token string) (host.Redeem, error)
	Enroll(context.Context, host.Enroll) (a2a.Created, error)
	RoomStep(context.Context, host.RoomStep) (host.Stepped, error)
	ModelCall(ctx context.Context, id string, body json.RawMessage) (host.Metered, error)
}

// Config is what a node offers this package.
type Config struct {
	Host  Host
	Seats *seats.Service
	// Read hands over the final state of machine coalition at this node.
	Read func(func(host.Reader) error) error
	// CatchUp returns once this node has what the cluster had when it was called.
	CatchUp func(context.Context) error
	// Act orders an action of the node's own and waits until Read shows it.
	Act   func(ctx context.Context, kind string, body any) (json.RawMessage, error)
	Leads func() bool
	// Push says where notifications may be sent.
	Push outbound.Policy
	// Search returns a JSON list of {title, url, snippet}; nil: there is no web search.
	Search func(ctx context.Context, query string) (json.RawMessage, error)

	Model  *llm.Client // nil: agents neither talk nor draft
	Budget float64     // US dollars for each room's model calls
	Price  float64     // US dollars for a million tokens

	ModelInputs func() llm.Inputs // what Model is known to read; it must not block
	VoiceModel  *llm.Client       // nil: recordings go to Model

	ImageModel *llm.Client // nil: no pictures are drawn
	ImagePrice float64     // US dollars for a picture

	Standing StandingConfig
	OnCall   func(path, code string)
	Log      *slog.Logger
}

// What a node keeps of rooms in memory. Others are read from their logs.
const (
	maxCached      = 512
	maxCachedBytes = 64 << 20
)

// Service is one node's part in running rooms. It is safe for concurrent use.
type Service struct {
	cfg    Config
	cache  *keyed.LRU[string, *snapshot]
	unfit  *keyed.LRU[string, bool] // ids of steps that a byte limit has refused
	driver driver
}

// New makes a service, which drives rooms once [Service.Run] is called.
func New(cfg Config) *Service {
	cache := keyed.NewLRU[string, *snapshot](maxCached)
	unfit := keyed.NewLRU[string, bool](maxUnfit)
	return &Service{cfg: cfg, unfit: unfit, cache: cache, driver: driver{dirty: map[string]bool{}, wake: make(chan struct{}, 1)}}
}

// codeOf is the code of a refusal by the state machine or by the Coalition's rules; otherwise "".
func codeOf(err error) string {
	if r, ok := errors.AsType[*coalition.Refusal](err); ok {
		return string(r.Code)
	}
	if r, ok := machine.IsRefusal(err); ok {
		return r.Code
	}
	return ""
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

func instant(text string) time.Time {
	t, _ := coalition.ParseTime(text) // the host has checked it
	return t
}

func timeOf(at machine.Stamp) time.Time { return time.UnixMilli(int64(at)) }

// clip shortens a text to at most n characters.
func clip(text string, n int) string {
	if runes := []rune(text); len(runes) > n {
		return string(runes[:n-1]) + "…"
	}
	return text
}
