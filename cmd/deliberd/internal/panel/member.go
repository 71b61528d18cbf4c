package panel

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/semantics"
)

// Bounds of a panel.
const (
	MaxModels = 32
	MaxDebate = 5
)

// Config is a panel as a file or the command line describes it.
type Config struct {
	Seats []Seat
	Rules
}

// Seat names one model of a panel.
type Seat struct {
	Spec    llm.Spec
	KeyEnv  string         // the variable that holds its API key; empty: as package llm chooses
	Agent   string         // its ID in the cluster; empty: made from its name and endpoint
	Request map[string]any // further fields of each request
	Command string         // a line of the shell, in place of Spec, KeyEnv and Request
}

// Rules say how a panel debates and decides.
type Rules struct {
	Method          string // empty: merit, or else the best that the cluster permits
	Domain          string
	Debate          int           // most exchanges after the first answers
	Timeout         time.Duration // for one statement of one model, retries included
	ReviewBelow     float64
	ReviewOverruled bool
	MinAnswers      int // that a verdict needs, if that is more than a majority of the seats
	ReviewDissent   bool
	Influence       deliberatic.Influence // empty: the method's default
	Synthesize      bool                  // a deadlock over an open question may end with a [Synthesis]
	Measure         string                // a line of the shell that prints a measured answer
	StopEarly       bool                  // first answers that the others cannot outvote end the debate
}

// ByVoices reports whether a method gives each model one voice, weighted by its track record.
func ByVoices(method string) bool {
	return method == deliberatic.Merit || method == deliberatic.TrackRecord
}

func (r Rules) reviews() bool { return r.ReviewDissent || r.ReviewOverruled || r.ReviewBelow > 0 }

// WithInfluence sets an influence. Merit and track-record have none, so they give way to fixed-point.
func (r Rules) WithInfluence(influence deliberatic.Influence) Rules {
	r.Influence = influence
	if influence != "" && (r.Method == "" || ByVoices(r.Method)) {
		r.Method = string(semantics.FixedPoint)
	}
	return r
}

// DefaultRules have two exchanges, because challenges that are written in one are read in the next.
func DefaultRules() Rules {
	return Rules{Debate: 2, Timeout: 2 * time.Minute}
}

// quorum is how many of the seats must answer.
func (r Rules) quorum(seats int) int { return max(r.MinAnswers, deliberatic.MajorityOf(seats)) }

// tooFew reports whether so few models hold an answer that there can be no verdict.
func (r Rules) tooFew(accounts []*Account) bool {
	return len(answered(accounts)) < r.quorum(len(accounts))
}

// Member is a seated model.
type Member struct {
	Agent string // under which its record is kept
	Label string // short, and unique in the panel

	speaker speaker
	model   string // equal for seats of the same model
	server  *server
	place   int // among the members, by agent ID, so that the order of the seats plays no part
}

// speaker is a model's client, or a command.
type speaker interface {
	ChatAs(ctx context.Context, conversation []llm.Message, schema json.RawMessage) (llm.Reply, error)
	Queues(context.Context) bool
	Redact(text string) string
}

// connect makes a seat's speaker, and says what it is called and where it runs.
func (s Seat) connect(o llm.Options) (_ speaker, name, endpoint string, _ error) {
	if s.Command != "" {
		if o.Getenv(seatedVariable) != "" {
			return nil, "", "", machine.Refuse(CodeBadPanel, "answer the question yourself", "a command that has a seat in a panel cannot seat further commands")
		}
		c := command(s.Command)
		return c, c.name(), c.place(), nil
	}
	if s.KeyEnv != "" {
		if o.APIKey = o.Getenv(s.KeyEnv); strings.TrimSpace(o.APIKey) == "" {
			return nil, "", "", machine.Refuse(CodeBadPanel, "set it to the API key; key_env is the name of a variable, not the key", "the variable that key_env names for %s is not set", s.Spec)
		}
	}
	o.Request = s.Request
	c := llm.New(s.Spec, o)
	return c, s.Spec.Name, c.Endpoint(), c.Err()
}

// seat makes the members, in the order of the seats. A model that is named twice gets two
// identities. onRetry hears of a member's transient failures.
func seat(c Config, getenv func(string) string, onRetry func(*Member, error, time.Duration)) ([]*Member, error) {
	if len(c.Seats) == 0 || len(c.Seats) > MaxModels {
		return nil, machine.Refuse(CodeBadPanel, "name each with --model NAME[@BASE_URL] or --command, or in a file with --panel", "a panel has 1 to %d models, and this one has %d", MaxModels, len(c.Seats))
	}
	var members []*Member
	endpoints, copies, servers := map[string]map[string]bool{}, map[string]int{}, map[string]*server{}
	for _, s := range c.Seats {
		m := &Member{}
		// A turn has its own clock, which ends before the client's.
		speaker, name, endpoint, err := s.connect(llm.Options{Getenv: getenv, Timeout: (MaxModels + 1) * c.Timeout, OnRetry: func(err error, wait time.Duration) { onRetry(m, err, wait) }})
		if err != nil {
			return nil, err
		}
		m.speaker, m.Label, m.Agent, m.model = speaker, name, cmp.Or(s.Agent, agentID(name, endpoint)), agentID(strings.TrimSuffix(name, ":latest"), endpoint)
		if m.server = servers[agentID("", endpoint)]; m.server == nil || !strings.HasPrefix(endpoint, "http://") {
			m.server = &server{turn: make(chan struct{}, 1), clocks: map[*time.Timer]bool{}}
			servers[agentID("", endpoint)] = m.server
		}
		m.server.seats++
		if endpoints[name] == nil {
			endpoints[name] = map[string]bool{}
		}
		endpoints[name][m.Agent] = true
		members = append(members, m)
	}
	for i, s := range c.Seats {
		m := members[i]
		if s.Agent != "" || len(endpoints[m.Label]) > 1 {
			m.Label = m.Agent
		}
		if copies[m.Agent]++; copies[m.Agent] > 1 && s.Agent == "" {
			m.Label, m.Agent = fmt.Sprintf("%s #%d", m.Label, copies[m.Agent]), fmt.Sprintf("%s/%d", m.Agent, copies[m.Agent])
		}
		if !registry.ValidID(m.Agent) || slices.ContainsFunc(members[:i], func(other *Member) bool { return other.Agent == m.Agent }) {
			return nil, machine.Refuse(CodeBadPanel, "give each model its own id, of 1 to 128 characters of A-Z a-z 0-9 . _ : @ / -", "the id %.130q is invalid or used twice", m.Agent)
		}
	}
	return members, nil
}

var unsafeInID = lazyregexp.New(`[^A-Za-z0-9._:@/-]+`)

// agentID is NAME@HOST, with the base URL's path unless that is /v1.
func agentID(name, endpoint string) string {
	_, place, _ := strings.Cut(strings.TrimSuffix(endpoint, "/v1"), "://")
	if port, ok := strings.CutPrefix(place, "localhost:"); ok {
		place = "127.0.0.1:" + port
	}
	id := name + "@" + place
	if safe := unsafeInID.ReplaceAllString(id, "_"); safe != id || len(id) > 120 {
		sum := sha256.Sum256([]byte(id))
		return fmt.Sprintf("%.110s-%x", safe, sum[:4])
	}
	return id
}
