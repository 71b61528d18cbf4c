package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/membership"
)

const (
	// Interval is the time between two batches, unless there is a backlog.
	Interval    = time.Minute
	attemptTime = 30 * time.Second

	// A backlog takes half of the default quota of bytes, and a flush a quarter of an hour's allowance.
	// The rest is for the calls that wait for a decision.
	backlogBytesPerSecond = (16 << 20) / 3600
	flushBytes            = 8 << 20
)

// Sender sends one queue. Any number of senders may work on it at once.
type Sender struct {
	Queue Queue
	// Client is [client.Proven], so that no single node can make a sender drop calls. It acts as the queue's actor.
	Client *client.Client
	// Paused, if set, reports that the background work should end, as when the local node has been stopped.
	Paused func() bool
}

// Flush sends what has a result now, without pauses. It leaves a large backlog to [Sender.Run].
func (s Sender) Flush(ctx context.Context) error {
	for _, one := range s.withInherited(ctx) {
		for sent := 0; sent < flushBytes && one.Queue.Exists(); {
			size, more, err := one.attempt(ctx, true)
			if err != nil {
				return err
			}
			if sent += size; !more {
				break
			}
		}
	}
	return nil
}

// withInherited puts before the sender those for the same actor's calls from before the cluster was restored.
func (s Sender) withInherited(ctx context.Context) (senders []Sender) {
	for _, other := range s.Queue.Others() {
		if st, err := other.load(); err == nil && other.Actor == s.Queue.Actor && st.hasWork() && s.succeeds(ctx, other.Cluster) {
			senders = append(senders, Sender{Queue: other, Client: s.Client, Paused: s.Paused})
		}
	}
	return append(senders, s)
}

// succeeds reports whether the cluster continues another. The genesis says so, and the identity has its hash.
func (s Sender) succeeds(ctx context.Context, cluster string) bool {
	ctx, cancel := context.WithTimeout(ctx, attemptTime)
	defer cancel()
	shown, err := client.Query(ctx, s.Client, membership.QueryGenesis, membership.None{}, client.Stale())
	return err == nil && shown.Genesis.Hash() == s.Queue.Cluster && shown.Genesis.Succeeds(cluster)
}

// attempt sends one batch, if one is due or now is set. It returns the batch's size, and whether more is ready.
func (s Sender) attempt(ctx context.Context, now bool) (size int, more bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, attemptTime)
	defer cancel()
	unlock, err := s.Queue.lockState(ctx)
	if err != nil {
		return 0, false, err
	}
	defer unlock()
	st, err := s.Queue.load()
	if err != nil || !st.hasWork() || !now && st.wait() > 0 {
		return 0, false, err
	}
	repeated := st.Pending != nil
	if !repeated {
		if err := s.prepare(st); err != nil || st.Pending == nil {
			return 0, false, err
		}
	}
	size = len(canon.MustMarshal(st.Pending))
	if err = s.deliver(ctx, st); err != nil {
		s.Client.Failover() // no single node's word holds up the next attempt
	}
	st.Backlog = st.Backlog || repeated && st.counted > st.Seen
	st.schedule(size, err)
	return size, st.Backlog || st.Pending != nil || repeated, errors.Join(err, s.Queue.save(st))
}

// prepare makes the next batch, and saves it before anybody can have seen it.
func (s Sender) prepare(st *state) error {
	before, _ := json.Marshal(st) // it was read as JSON
	if err := s.Queue.collect(st); err != nil {
		return err
	}
	if after, _ := json.Marshal(st); slices.Equal(before, after) { // calls are waiting for their decisions
		return nil
	}
	return s.Queue.save(st)
}

// schedule notes how an attempt has ended, and when the next is due.
func (s *state) schedule(size int, err error) {
	s.Trouble = nil
	if e, ok := client.AsError(err); ok {
		s.Trouble = e
	} else if err != nil {
		s.Trouble = &client.Error{Code: api.CodeInternal, Message: err.Error(), Fix: "run `deliberd hook send`"}
	}
	pause := Interval
	if err == nil && (s.Backlog || s.Pending != nil) {
		pause = time.Second + time.Duration(size)*time.Second/backlogBytesPerSecond
	}
	s.NotBefore = time.Now().Add(pause)
}

// deliver sends the pending batch. It stays pending unless the cluster has it.
func (s Sender) deliver(ctx context.Context, st *state) error {
	if st.Doubt {
		if err := s.dropKnown(ctx, st); err != nil || st.Pending == nil {
			return err
		}
	}
	_, err := s.Client.Do(ctx, string(activity.KindLog), st.Pending)
	if err == nil {
		return st.confirm()
	}
	refusal, refused := client.AsError(err)
	if _, unproven := client.UnknownOutcome(err); refused && !unproven && refusal.Code == activity.CodeAlreadyLogged {
		return st.rejoin(refusal)
	}
	return err
}

// confirm ends the pending batch, which the cluster has.
func (s *state) confirm() error {
	hash, err := s.Pending.Hash()
	if err == nil {
		s.Next, s.Previous, s.Pending = s.Pending.First+uint64(len(s.Pending.Rows)), hash, nil
	}
	return err
}

// rejoin handles a refusal with already_logged. Either the batch's response was lost, or the state
// is a copy, as after the machine was restored or cloned.
func (s *state) rejoin(refusal *client.Error) error {
	var head activity.Receipt
	if text, err := json.Marshal(refusal.Data); err != nil || json.Unmarshal(text, &head) != nil || head.Next == 0 {
		return refusal
	}
	if hash, err := s.Pending.Hash(); err == nil && hash == head.Previous {
		return s.confirm()
	}
	s.Next, s.Previous, s.Doubt = head.Next, head.Previous, true
	s.Pending.First, s.Pending.Previous = head.Next, head.Previous
	return nil
}
