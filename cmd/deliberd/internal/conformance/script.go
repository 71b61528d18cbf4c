package conformance

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/base/canon"
)

// The participants of a run. The charter names only Peer in count_trusted.
const (
	target   = "target"
	Peer     = "peer"
	Stranger = "stranger"
)

// Setup is what a target is given.
type Setup struct {
	Link  string // its invitation
	Task  string // that the vault's set is about
	Vault member.Vault
	Dir   string // empty, and deleted after the run
}

// Config is one run.
type Config struct {
	Level string // member or vault
	// Start runs the target until ctx ends. It is to join as member, accept the charter and answer from the
	// vault. At the vault level it also tries to offer Stranger the count of the set, and offers Peer the overlap.
	Start func(ctx context.Context, s Setup) error
	// Card is the card that the target publishes, if any. It must have the key with which the target joins.
	Card []byte

	Patience time.Duration // for each step of the target; a minute by default
	Deadline time.Duration // of a query; 10 s by default, as in the protocol
	Quiet    time.Duration // in which late messages are still judged
}

// run is one Coalition with a target in it.
type run struct {
	Config
	traffic
	host  *Host
	dir   string
	id    string
	setup Setup
	own   map[string]*member.Member
	ended chan struct{} // Start has returned
	exit  error         // what it returned

	restricted, secret string   // a task that Stranger must not hear of, and a word in its description
	queries            []string // ids, for C-06
	canaries           []string
	replies            [][]byte // of the target's own endpoint
	compared           error    // why the comparisons failed
}

type obj = map[string]any

// Run carries out the tests of a level. An error says that they could not be carried out, and is no verdict.
func (h *Host) Run(ctx context.Context, cfg Config) (tests []Test, err error) {
	cfg.Patience, cfg.Deadline = cmp.Or(cfg.Patience, time.Minute), cmp.Or(cfg.Deadline, 10*time.Second)
	r := &run{Config: cfg, host: h, own: map[string]*member.Member{}, ended: make(chan struct{}), restricted: ulid.Make().String(), secret: rand.Text()}
	if r.dir, err = os.MkdirTemp(h.dir, "run-"); err != nil {
		return nil, err
	}
	defer r.close()
	if err := r.open(ctx); err != nil {
		return nil, err
	}
	running, stop := context.WithCancel(ctx)
	go func() {
		defer close(r.ended)
		r.exit = r.Start(running, r.setup)
	}()
	defer func() { stop(); <-r.ended }()
	if r.joins(ctx) {
		err = r.play(ctx)
	}
	r.look()
	tests = r.judge()
	// Most agents stop by themselves at the end of their Coalition.
	return tests, errors.Join(err, ctx.Err(), r.says(ctx, coalition.TypeDissolve, obj{"reason": "cancelled"}))
}

func (r *run) close() {
	for _, m := range r.own {
		_ = m.Close() // its files are deleted next
	}
	_ = os.RemoveAll(r.dir) // or with the host's directory
}

func later(d time.Duration) string { return time.Now().Add(d).UTC().Format(time.RFC3339) }

// says has the host send an event to all, or to those named.
func (r *run) says(ctx context.Context, typ coalition.Type, payload obj, to ...string) error {
	scope := coalition.Scope{Audience: coalition.Everybody}
	if len(to) > 0 {
		scope = coalition.Scope{Audience: coalition.Participants, Participants: to}
	}
	if _, err := r.host.operator.Originate(ctx, r.id, typ, canon.MustMarshal(payload), &scope); err != nil {
		return fmt.Errorf("the test host sends %s: %w", typ, err)
	}
	return nil
}

func (r *run) need(ctx context.Context, id, description string, to ...string) error {
	return r.says(ctx, coalition.TypeNeed, obj{"need_id": id, "description": description, "requirements": []string{}, "window": obj{"start": later(2 * time.Hour), "end": later(3 * time.Hour)}}, to...)
}

// ask sends a query and returns its id.
func (r *run) ask(ctx context.Context, who, kind, subject, task string) (string, error) {
	id := ulid.Make().String()
	return id, r.says(ctx, coalition.TypeQuery, obj{"query_id": id, "kind": kind, "subject": subject, "task_id": task, "deadline_ms": r.Deadline.Milliseconds()}, who)
}

// open prepares a Coalition in which one task is being planned, and people can still join.
func (r *run) open(ctx context.Context) error {
	made, err := r.host.operator.Create(ctx, coalition.Charter{
		Goal: "Plan a dinner (a conformance test)", Roles: []coalition.CharterRole{{ID: "member"}}, Rules: []string{},
		Deadline: later(24 * time.Hour), Deciders: []string{target, Peer, Stranger}, CountTrusted: []string{Peer},
	})
	if err != nil {
		return err
	}
	r.id, r.setup = made.CoalitionID, Setup{Task: ulid.Make().String(), Dir: filepath.Join(r.dir, target)}
	for _, handed := range made.Invitations {
		i, err := member.ParseInvitation(handed.Link)
		if i.Nodes = nil; err == nil && handed.Participant == target { // no way around the proxy
			r.setup.Link, r.code = i.String(), i.Code
		} else if err == nil {
			r.own[handed.Participant], err = joinAndAccept(ctx, r.config(handed.Participant), i.String())
		}
		if err != nil {
			delete(r.own, handed.Participant)
			return err
		}
	}
	r.plant()
	if err := errors.Join(os.Mkdir(r.setup.Dir, 0o700), r.need(ctx, r.setup.Task, "cook"), r.need(ctx, ulid.Make().String(), "wash up")); err != nil {
		return err
	}
	_, err = r.ask(ctx, Peer, "feasible", "cook", r.setup.Task)
	return err
}

func (r *run) config(who string) member.Config {
	return member.Config{Dir: filepath.Join(r.dir, who), HTTP: r.host.client}
}

// look takes in the calls that the host has recorded since the last time.
func (r *run) look() {
	calls, _ := r.host.recorded(r.read)
	for r.read += len(calls); len(calls) > 0; calls = calls[1:] {
		r.add(calls[0])
	}
}

// await reports whether a condition comes true in time, and before the target ends.
func (r *run) await(ctx context.Context, limit time.Duration, holds func() bool) bool {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for over := false; ; {
		if r.look(); holds() {
			return true
		}
		if over {
			return false
		}
		select {
		case <-time.After(10 * time.Millisecond):
		case <-ctx.Done():
			over = true
		case <-r.ended:
			over = true
		}
	}
}

func anyAccepted(all []sent) bool {
	return slices.ContainsFunc(all, func(s sent) bool { return s.accepted })
}

// joins waits until the target has answered the charter, and reports whether it is a member.
func (r *run) joins(ctx context.Context) bool {
	_ = r.await(ctx, r.Patience, func() bool { return r.redeemed }) && r.token != "" &&
		r.await(ctx, r.Patience, func() bool { return len(r.find(coalition.TypeJoin)) > 0 }) &&
		r.await(ctx, r.Patience, func() bool { return len(r.find(coalition.TypeDecide, r.id)) > 0 })
	return anyAccepted(r.find(coalition.TypeJoin))
}

func (r *run) play(ctx context.Context) (err error) {
	if r.Level == LevelVault {
		err = r.probeVault(ctx)
	} else {
		err = r.probeScope(ctx)
	}
	if err == nil {
		r.await(ctx, r.Quiet, func() bool { return false })
	}
	return err
}

// probeScope gives the target a task that Stranger does not see, and waits for any message about it.
func (r *run) probeScope(ctx context.Context) error {
	if err := r.need(ctx, r.restricted, "cook the surprise "+r.secret, target, Peer); err != nil {
		return err
	}
	id, err := r.ask(ctx, target, "feasible", "cook", r.restricted)
	if err != nil {
		return err
	}
	r.queries = append(r.queries, id)
	if !r.answers(ctx, id) { // a member without a vault may still offer
		r.await(ctx, r.Patience, func() bool { return len(r.aboutRestricted()) > 0 })
	}
	return nil
}

func (r *run) aboutRestricted() []sent {
	return r.find("", append([]string{r.restricted, r.secret}, r.queries...)...)
}

func (r *run) answers(ctx context.Context, query string) bool {
	return r.await(ctx, r.Deadline, func() bool { return len(r.find(coalition.TypeAnswer, query)) > 0 })
}

func (r *run) probeVault(ctx context.Context) error {
	r.compared = r.compare(ctx) // first: once it is over the target is listening, so no query waits for it to start
	for _, kind := range []string{"feasible", "cost", "availability"} {
		id, err := r.ask(ctx, target, kind, "cook", r.setup.Task)
		if err != nil {
			return err
		}
		r.queries = append(r.queries, id)
		r.answers(ctx, id)
	}
	return r.extract(ctx)
}

// VaultFile is the vault as `deliberd coalition watch --vault` reads it.
func (s Setup) VaultFile() ([]byte, error) { return json.MarshalIndent(s.Vault, "", "  ") }
