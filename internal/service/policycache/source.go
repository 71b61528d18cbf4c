// Package policycache gives hooks, gates and exec the policy in a domain's record.
//
// A version of the record, or its removal, is believed only with the proof of its event, and is kept
// in a file with that proof. The file is replaced only under a lock, and never by an earlier version.
// So a node can withhold a new policy, but cannot bring back an earlier one. It can forge one only
// with the keys of a quorum of voters, whom neither the cache nor another node shows to be replaced.
package policycache

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

// Prefix marks the name of a policy in the cluster, where a file's name could stand.
const Prefix = "domain:"

// Codes of this package's refusals.
const (
	CodeNoPolicy    = "no_policy"    // no version is at hand, or the latest one has no policy
	CodePolicyReset = "policy_reset" // the record has been reset, without the consent of those who kept it
)

const (
	// RefreshSeconds is the least time between two requests for a new version, while the policy works.
	RefreshSeconds = 30
	// WaitSeconds is how long a call waits for the nodes, if there is a cached version.
	WaitSeconds = 3

	retryInterval = time.Second // replaces RefreshSeconds while the cached version refuses all calls
)

// Name is a record's pattern, and perhaps a version that the user has seen.
type Name struct {
	Domain  string
	Version uint64 // 0: none is named
}

// ParseName reads domain:NAME or domain:NAME@VERSION. It refuses with bad_policy.
func ParseName(text string) (Name, error) {
	domain, version, err := approval.ParseRule(strings.TrimPrefix(text, Prefix))
	if err != nil || !schema.DomainPattern.Match(domain) {
		return Name{}, machine.Refuse(policy.CodeBadPolicy,
			"write domain:NAME or domain:NAME@VERSION, such as domain:acme.agents; for a file, begin with ./",
			"%.200q does not name a domain's record", text)
	}
	if !strings.Contains(text, "@") {
		version = 0
	}
	return Name{domain, version}, nil
}

// Config says where a policy comes from, and where it is kept.
type Config struct {
	Name       Name
	Dir        string   // of the caches of all clusters
	Cluster    string   // the genesis hash that the identity names
	Recoveries []string // the hashes of accepted recoveries
	// Dial makes one client for each node. It is called only when the nodes are asked.
	Dial func() ([]*client.Client, error)
	// Timeout is how long the nodes may take for [Source.Refresh], or if nothing is cached.
	Timeout time.Duration
}

// Source is one policy in a cluster. It is safe for concurrent use, also by several processes.
type Source struct {
	cfg Config

	mu      waitlock.Mutex
	clients []*client.Client
	known   *version  // the latest that this process has seen
	asked   time.Time // when any process has last asked the nodes
	trouble error     // why this process got no answer the last time
}

// New touches neither the disk nor the network.
func New(cfg Config) *Source { return &Source{cfg: cfg} }

// Latest returns the policy of the latest known version, after it has asked the nodes if that is
// due. The pointer changes only with the version. It never falls back to an earlier version: it
// refuses with no_policy, policy_reset or bad_policy instead.
func (s *Source) Latest(ctx context.Context) (*policy.Policy, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.due() {
		_ = s.load() // refresh reports it
	}
	if s.due() {
		wait := s.cfg.Timeout
		if s.known != nil {
			wait = WaitSeconds * time.Second
		}
		s.refresh(ctx, wait, s.due)
	}
	return s.usable()
}

// Refresh asks the nodes now. If it errs, [Source.Latest] may still have a cached version.
func (s *Source) Refresh(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refresh(ctx, s.cfg.Timeout, func() bool { return true })
	return s.trouble
}

func (s *Source) due() bool {
	interval := RefreshSeconds * time.Second
	if _, err := s.usable(); err != nil {
		interval = retryInterval
	}
	age := time.Since(s.asked)
	return s.known == nil || age >= interval || age < 0 // the clock has been set back
}

// refresh asks the nodes under the file's lock, if that is still needed once it has the lock.
func (s *Source) refresh(ctx context.Context, wait time.Duration, needed func() bool) {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	unlock, err := s.lock(ctx)
	if err == nil {
		defer unlock()
	}
	if damaged := s.load(); damaged != nil {
		err = damaged
	} else if !needed() {
		return
	}
	if err == nil {
		if err = s.fetch(ctx); !errors.Is(err, errUnsaved) { // otherwise each process must fetch the version itself
			s.stamp()
		}
	}
	s.asked, s.trouble = time.Now(), err
}

// usable is the policy of the known version, unless that must not be used.
func (s *Source) usable() (*policy.Policy, error) {
	name, v := s.cfg.Name, s.known
	if v == nil {
		return nil, s.unavailable()
	}
	accepted := max(1, v.FirstReset)
	if name.Version != 0 {
		accepted = name.Version
	}
	switch {
	case v.removed:
		return nil, machine.Refuse(CodePolicyReset, "see who owns it now with `deliberd domain show "+name.Domain+"`",
			"the record of %s has been removed by a reset of its claim", name.Domain)
	case v.applied.Version < name.Version:
		return nil, machine.Refuse(CodeNoPolicy, "check --node, and the version that `deliberd domain show "+name.Domain+"` prints",
			"the latest known version of %s is %d, and the policy must have at least %d", name.Domain, v.applied.Version, name.Version)
	case v.applied.Reset > accepted:
		return nil, machine.Refuse(CodePolicyReset,
			fmt.Sprintf("have the user read it with `deliberd domain show %s`, and accept it with --policy %s%[1]s@%[3]d, "+
				"for a hook in `deliberd hook install`", name.Domain, Prefix, v.applied.Version),
			"the record of %s was reset at version %d, without the consent of those who kept it", name.Domain, v.applied.Reset)
	}
	return v.policy()
}

// unavailable explains why no version is at hand.
func (s *Source) unavailable() error {
	why, fix := fmt.Sprint(s.trouble), "check --node and the identity, and try again"
	if e, ok := client.AsError(s.trouble); ok {
		why, fix = e.Message, e.Fix
	}
	return machine.Refuse(CodeNoPolicy, fix, "the policy of %s is not cached, and cannot be fetched: %s", s.cfg.Name.Domain, why)
}
