package agent

import (
	"context"
	"encoding/json"
	"log/slog"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// streamTime is how long one node's event stream is relied on: a node that has lost the
// others keeps it open and says nothing.
const streamTime = 15 * time.Second

// Bounce takes part in one Bounce run of a cluster. It keeps nothing that the cluster
// does not have, so it can be stopped and started again.
type Bounce struct {
	Client *client.Client // made with [client.Proven]
	Run    string         // the run's id
	Log    *slog.Logger   // is told when the cluster cannot be reached
	// Answer returns the output for a turn of the client's principal, and must not change
	// the run. Its context ends with the run. Any other error ends Follow and leaves the
	// turn open. If it is nil, Follow only watches.
	Answer func(context.Context, *bounce.Run) (string, error)
	// Judged is called for each answer of either agent, in order. It may be nil.
	Judged func(bounce.Result)
}

// BounceHistory is a run that has ended.
type BounceHistory struct {
	Actions        [][]byte // the start and all answers as they were signed, for [bounce.NewReplayOf]
	End            bounce.Status
	Started, Ended machine.Stamp
	Proof          *proof.Proof // of the event bounce.ended
}

// follower is a [Bounce] with what it has read so far.
type follower struct {
	Bounce
	history  BounceHistory
	replay   *bounce.Replay
	heardEnd bool
}

// Follow answers the principal's turns until the run ends, and returns its history, checked
// against the proof. It waits out failures of nodes for as long as ctx lasts.
func (b Bounce) Follow(ctx context.Context) (BounceHistory, error) {
	f := &follower{Bounce: b}
	for {
		var view bounce.View
		err := f.persist(ctx, func() (err error) {
			view, err = f.catchUp(ctx)
			return err
		})
		if err != nil {
			return BounceHistory{}, err
		}
		switch turn, open := f.replay.Run.Turn(); {
		case view.Outcome != "":
			err = f.persist(ctx, func() error { return f.prove(ctx, view.EventsAfter) })
			return f.history, err
		case open && f.Answer != nil && turn.Agent == f.Client.Me().ID:
			if err := f.answer(ctx, view.EventsAfter); err != nil {
				return BounceHistory{}, err
			}
		default:
			f.await(ctx, view.EventsAfter, "")
		}
	}
}

func (f *follower) persist(ctx context.Context, call func() error) error {
	return persist(ctx, f.Client, f.Log, call)
}

// catchUp reads how the run stands and replays the actions that are new.
func (f *follower) catchUp(ctx context.Context) (bounce.View, error) {
	view, err := client.Query(ctx, f.Client, bounce.QueryGet, bounce.GetParams{Run: f.Run})
	for call := len(f.history.Actions); err == nil && call <= max(view.Calls, 0); call++ {
		var e bounce.Entry
		if e, err = client.Query(ctx, f.Client, bounce.QueryEntry, bounce.EntryParams{Run: f.Run, Call: call}); err == nil {
			err = f.apply(view.Status, e)
		}
	}
	return view, err
}

func (f *follower) apply(s bounce.Status, e bounce.Entry) (err error) {
	f.history.Actions = append(f.history.Actions, e.Action)
	if f.replay == nil {
		f.history.Started = e.At
		f.replay, err = bounce.NewReplayOf(s, e.Action)
		return err
	}
	_, result, err := f.replay.Pass(e.Action)
	if err == nil && f.Judged != nil {
		f.Judged(result)
	}
	return err
}

// answer signs the output once and sends it until a node answers. It names the replayed
// history, so an answer to a document that a node has made up is refused.
func (f *follower) answer(ctx context.Context, after uint64) error {
	output, ended, err := f.ask(ctx, after)
	if ended || err != nil {
		return err
	}
	body := bounce.PassBody{Run: f.Run, Previous: f.replay.Previous, Output: output}
	if !utf8.ValidString(output) {
		body.Output, body.Failure = "", "the output is not UTF-8"
	} else if err := body.Check(); err != nil {
		body.Output, body.Failure = "", describe(err).Message
	}
	action, err := f.Client.Sign(ctx, string(bounce.KindPass), body)
	if err != nil {
		return err
	}
	err = f.persist(ctx, func() error {
		_, err := f.Client.Submit(ctx, action)
		return err
	})
	if client.CodeOf(err) == bounce.CodeRunFinished { // aborted meanwhile
		return nil
	}
	return err
}

// ask calls Answer, and cancels it if a node says that the run has ended. That is
// believed once, or a lying node could have the agent start over for ever.
func (f *follower) ask(ctx context.Context, after uint64) (output string, ended bool, err error) {
	if f.heardEnd {
		output, err = f.Answer(ctx, f.replay.Run)
		return output, false, err
	}
	turn, cancel := context.WithCancel(ctx)
	var watch sync.WaitGroup
	watch.Go(func() {
		defer cancel()
		for !f.heardEnd && turn.Err() == nil {
			_, f.heardEnd = f.await(turn, after, bounce.EndedEvent)
		}
	})
	output, err = f.Answer(turn, f.replay.Run)
	cancel()
	if watch.Wait(); f.heardEnd {
		return "", true, nil
	}
	return output, false, err
}

// await returns the index of the run's next event of a type, or of any if that is empty.
// It reports false if the stream fails or none comes within streamTime.
func (f *follower) await(ctx context.Context, after uint64, eventType string) (uint64, bool) {
	ctx, cancel := context.WithTimeout(ctx, streamTime)
	defer cancel()
	for event, err := range f.Client.EventsOf(ctx, f.Run, after) {
		if err != nil {
			_ = sleep.For(ctx, pause) // the caller polls instead
		} else if eventType == "" || event.Type == eventType {
			return event.Index, true
		}
	}
	return 0, false
}

// findEnd has the node search for the run's last event, which no stream shows once it is archived.
// The event is in the entry that follows the leaf after.
func (f *follower) findEnd(ctx context.Context, after uint64) (uint64, bool) {
	want := api.Wanted{Type: bounce.EndedEvent, Subject: f.Run, SinceMS: f.history.Started}
	var first client.Record
	if p, err := f.Client.Prove(ctx, api.Wanted{Leaf: new(after + 1)}); err == nil && json.Unmarshal(p.Leaf.Text, &first) == nil {
		want.SinceMS = max(want.SinceMS, first.StampMS)
	}
	p, err := f.Client.Prove(ctx, want)
	if err != nil {
		return 0, false
	}
	return p.Leaf.Index, true
}

func (f *follower) prove(ctx context.Context, after uint64) error {
	index, ok := f.findEnd(ctx, after)
	if !ok {
		index, ok = f.await(ctx, after, bounce.EndedEvent)
	}
	if !ok {
		return errUnprovenEnd
	}
	event, p, err := f.Client.ProveEvent(ctx, index)
	if err != nil {
		return err
	}
	if event.Type != bounce.EndedEvent || event.Subject != f.Run || json.Unmarshal(event.Data, &f.history.End) != nil {
		return errUnprovenEnd
	}
	f.history.Proof, f.history.Ended = p, event.Stamp
	return f.replay.End(f.history.End)
}

var errUnprovenEnd = &client.Error{Code: client.CodeUnproven, Message: "the node does not show the event that ended the run", Fix: "ask another node"}
