package panel

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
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
	Spec   llm.Spec
	KeyEnv string // the variable that holds its API key; empty: as package model chooses
	Agent  string // its ID in the cluster; empty: made from its name and endpoint
}

// Rules say how a panel debates and decides.
type Rules struct {
	Method          string
	Domain          string
	Debate          int           // most exchanges after the first answers
	Timeout         time.Duration // for one statement of one model, retries included
	ReviewBelow     float64
	ReviewOverruled bool
}

// DefaultRules use the track-record method, under which neither claimed certainty nor the
// number of challenges counts. Challenges written in one exchange are read in the next, so
// there are two.
func DefaultRules() Rules {
	return Rules{Method: deliberatic.TrackRecord, Debate: 2, Timeout: 2 * time.Minute}
}

// Member is a seated model.
type Member struct {
	Agent string // under which its record is kept
	Label string // short, and unique in the panel

	client *llm.Client
}

// seat makes the members, in the order of the seats. A model that is named twice gets two
// identities. onRetry hears of a member's transient failures.
func seat(c Config, getenv func(string) string, onRetry func(*Member, error, time.Duration)) ([]*Member, error) {
	if len(c.Seats) == 0 || len(c.Seats) > MaxModels {
		return nil, machine.Refuse(CodeBadPanel, "name each with --model NAME[@BASE_URL], or in a file with --panel", "a panel has 1 to %d models, and this one has %d", MaxModels, len(c.Seats))
	}
	var members []*Member
	endpoints, copies := map[string]map[string]bool{}, map[string]int{}
	for _, s := range c.Seats {
		m := &Member{}
		o := llm.Options{JSON: true, Getenv: getenv, Timeout: 2 * c.Timeout, OnRetry: func(err error, wait time.Duration) { onRetry(m, err, wait) }}
		if s.KeyEnv != "" {
			if o.APIKey = getenv(s.KeyEnv); strings.TrimSpace(o.APIKey) == "" {
				return nil, machine.Refuse(CodeBadPanel, "set it to the API key; key_env is the name of a variable, not the key", "the variable that key_env names for %s is not set", s.Spec)
			}
		}
		if m.client = llm.New(s.Spec, o); m.client.Err() != nil {
			return nil, m.client.Err()
		}
		m.Agent = cmp.Or(s.Agent, agentID(s.Spec.Name, m.client.Endpoint()))
		if endpoints[s.Spec.Name] == nil {
			endpoints[s.Spec.Name] = map[string]bool{}
		}
		endpoints[s.Spec.Name][m.Agent] = true
		members = append(members, m)
	}
	for i, s := range c.Seats {
		m := members[i]
		if m.Label = s.Spec.Name; s.Agent != "" || len(endpoints[s.Spec.Name]) > 1 {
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
