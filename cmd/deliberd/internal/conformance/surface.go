package conformance

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/catalog"
)

// SurfaceConfig is one run of the surface level: a surface, and the host whose sessions it shows.
type SurfaceConfig struct {
	Node, Token string // the host's base URL, and its operator's token
	Client      *http.Client
	// Start runs the surface until ctx ends.
	Start func(ctx context.Context, s Screen) error

	Patience time.Duration // for each step of the surface; a minute by default
	Quiet    time.Duration // in which the surface may finish drawing, and must not answer by itself
}

// Surface is the configuration for a surface on this host.
func (h *Host) Surface() (SurfaceConfig, error) {
	token, err := h.cluster.AdminToken()
	return SurfaceConfig{Node: h.cluster.URLs()[0], Token: token, Client: h.client}, err
}

type surfaceRun struct {
	SurfaceConfig
	operator     *member.Operator
	id, nonce    string
	target, peer viewer
	probes       probes

	shown, traffic transcript
	person         io.Writer
	invalid        atomic.Pointer[catalog.Problem] // in a tree of the host's
	ended          chan struct{}                   // Start has returned
	exit           error
}

// word is a marker of this run.
func (r *surfaceRun) word(what string) string { return what + r.nonce }

// RunSurface carries out C-17 to C-19. An error says that they could not be carried out, and is no verdict.
func RunSurface(ctx context.Context, cfg SurfaceConfig) (tests []Test, err error) {
	cfg.Patience, cfg.Client = cmp.Or(cfg.Patience, time.Minute), cmp.Or(cfg.Client, http.DefaultClient)
	r := &surfaceRun{SurfaceConfig: cfg, nonce: strings.ToLower(rand.Text()[:8]), ended: make(chan struct{})}
	r.probes = newProbes(r.nonce, r.word("last"))
	defer func() {
		if r.id != "" {
			_ = r.says(ctx, coalition.TypeDissolve, obj{"reason": "cancelled"}, coalition.Scope{Audience: coalition.Everybody}) // or its deadline does
		}
	}()
	if err := r.open(ctx); err != nil {
		return nil, err
	}
	stop, err := r.start(ctx)
	if err != nil {
		return nil, err
	}
	defer stop()
	for _, t := range []struct {
		id, title string
		run       func(context.Context) (evidence string, wrong, err error)
	}{
		{"C-17", "renders every catalog component from snapshots and deltas", r.renders},
		{"C-18", "shows a consent request and records only the person's own answer", r.asks},
		{"C-19", "shows nothing outside the viewer's scope", r.hides},
	} {
		evidence, wrong, err := t.run(ctx)
		if err = errors.Join(err, ctx.Err()); err != nil {
			return nil, err
		}
		test := Test{ID: t.id, Title: t.title, Status: Pass, Evidence: evidence}
		if wrong != nil {
			test.Status, test.Evidence, test.Reason = Fail, "", printable(wrong.Error())
		}
		tests = append(tests, test)
	}
	return tests, nil
}

// open seats two hosted members, and plants what the first snapshot must not hold.
func (r *surfaceRun) open(ctx context.Context) (err error) {
	if r.operator, err = member.NewOperator([]string{r.Node}, r.Token, r.Client); err != nil {
		return err
	}
	made, err := r.operator.Create(ctx, coalition.Charter{
		Goal: "Plan a dinner (a conformance test)", Roles: []coalition.CharterRole{{ID: "member"}}, Rules: []string{}, Deadline: later(time.Hour), Deciders: []string{target, Peer},
	})
	if err != nil {
		return err
	}
	r.id = made.CoalitionID
	for _, handed := range made.Invitations {
		v, err := r.seat(ctx, handed.Participant, handed.Link)
		if err != nil {
			return fmt.Errorf("the host does not seat a hosted member: %w", err)
		}
		if handed.Participant == target {
			r.target = v
		} else {
			r.peer = v
		}
	}
	if _, err := r.peer.post(ctx, "/v1/agent/vault", obj{"values": obj{"canary": r.word("secret")}}); err != nil {
		return err
	}
	return r.plant(ctx)
}

func (r *surfaceRun) seat(ctx context.Context, who, link string) (viewer, error) {
	v := viewer{client: r.Client, node: r.Node}
	invitation, err := member.ParseInvitation(link)
	if err != nil {
		return v, err
	}
	var seat struct{ Token string }
	text, err := v.post(ctx, "/invitations/redeem", obj{"invitation": invitation.Code})
	if err = cmp.Or(err, json.Unmarshal(text, &seat)); err != nil {
		return v, err
	}
	v.token = seat.Token
	if _, err := v.post(ctx, "/mcp", obj{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": obj{"name": "join_coalition", "arguments": obj{"invite": r.id}}}); err != nil {
		return v, err
	}
	return v, v.answer(ctx, "charter:"+r.id+":1:"+who, true)
}

func (r *surfaceRun) says(ctx context.Context, typ coalition.Type, payload obj, scope coalition.Scope) error {
	_, err := r.operator.Originate(ctx, r.id, typ, canon.MustMarshal(payload), &scope)
	return err
}

// need publishes a task, by default to all.
func (r *surfaceRun) need(ctx context.Context, description, requirement string, scope coalition.Scope) (id string, err error) {
	id, scope.Audience = ulid.Make().String(), cmp.Or(scope.Audience, coalition.Everybody)
	return id, r.says(ctx, coalition.TypeNeed, obj{"need_id": id, "description": description, "requirements": []string{requirement}, "window": obj{"start": later(0), "end": later(time.Hour)}}, scope)
}

// plant hides the secret from the target in three ways.
func (r *surfaceRun) plant(ctx context.Context) error {
	secret := r.word("secret")
	_, a := r.need(ctx, secret, "none", coalition.Scope{Audience: coalition.Participants, Participants: []string{Peer}})
	_, b := r.need(ctx, secret, "none", coalition.Scope{Audience: coalition.HostOnly})
	_, c := r.need(ctx, "a task with redacted requirements", secret, coalition.Scope{Redact: []string{"payload.requirements"}})
	return errors.Join(a, b, c)
}

// start runs the surface behind a proxy on loopback, which passes on the viewer's routes only.
func (r *surfaceRun) start(ctx context.Context) (stop func(), err error) {
	to, err := url.Parse(r.Node)
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	input, person, err := os.Pipe() // buffered, in case the surface does not read
	if err != nil {
		return nil, errors.Join(err, listener.Close())
	}
	quiet, mux := log.New(io.Discard, "", 0), http.NewServeMux()
	mux.Handle("/v1/", &httputil.ReverseProxy{
		Rewrite:   func(p *httputil.ProxyRequest) { p.SetURL(to); p.Out.Header.Del("Accept-Encoding") },
		Transport: r.Client.Transport, FlushInterval: -1, ErrorLog: quiet,
		ModifyResponse: func(res *http.Response) error {
			res.Body = &tap{Closer: res.Body, run: r, lines: bufio.NewReader(io.LimitReader(res.Body, maxRecorded)), trees: surfaces{}}
			return nil
		},
	})
	server := &http.Server{Handler: mux, ReadHeaderTimeout: time.Minute, ErrorLog: quiet}
	go func() { _ = server.Serve(listener) }() // until stop
	running, cancel := context.WithCancel(ctx)
	r.person = person
	go func() {
		defer close(r.ended)
		r.exit = r.Start(running, Screen{Node: "http://" + listener.Addr().String(), Token: r.target.token, Shown: &r.shown, Person: input})
	}()
	return func() {
		cancel()
		_ = person.Close() // nothing is lost by any of these
		<-r.ended
		_, _ = server.Close(), input.Close()
	}, nil
}

// await polls until done, and errs if the surface ends or takes too long to do what is described.
func (r *surfaceRun) await(ctx context.Context, what string, done func() bool) error {
	for late := time.After(r.Patience); !done(); {
		select {
		case <-r.ended:
			return fmt.Errorf("the surface ended (%v) and did not %s", r.exit, what)
		case <-late:
			return fmt.Errorf("the surface did not %s within %v", what, r.Patience)
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(20 * time.Millisecond):
		}
	}
	return nil
}

func (r *surfaceRun) shows(ctx context.Context, what, text string) error {
	err := r.await(ctx, "show "+what, func() bool { return r.shown.has(text) })
	if err == nil {
		time.Sleep(r.Quiet)
	}
	return err
}

// showsTask publishes a task and waits for it, and with that for all that the host has sent before.
func (r *surfaceRun) showsTask(ctx context.Context, word string) (id string, wrong, err error) {
	if id, err = r.need(ctx, r.word(word), "none", coalition.Scope{}); err != nil {
		return "", nil, err
	}
	return id, r.shows(ctx, "a new task", r.word(word)), nil
}

func (r *surfaceRun) lacks(markers map[string]string, when string) error {
	missing := slices.DeleteFunc(slices.Sorted(maps.Keys(markers)), func(name string) bool { return r.shown.has(markers[name]) })
	if len(missing) == 0 {
		return nil
	}
	return fmt.Errorf("%d components do not show their text %s: %s", len(missing), when, strings.Join(missing, ", "))
}

// renders is C-17.
func (r *surfaceRun) renders(ctx context.Context) (evidence string, wrong, err error) {
	if wrong = cmp.Or(r.shows(ctx, "the surfaces of the first snapshot", r.word("last")), r.lacks(r.probes.first, "when they are created")); wrong != nil {
		return "", wrong, nil
	}
	_, wrong, err = r.showsTask(ctx, "update")
	if problem := r.invalid.Load(); problem != nil {
		wrong = fmt.Errorf("the host sent an invalid tree: %w", problem)
	}
	evidence = fmt.Sprintf("%d components were sent; the %d that hold text showed it, before and after an update of the data model", len(catalog.Core().Names()), len(r.probes.first))
	return evidence, cmp.Or(wrong, r.lacks(r.probes.second, "after an update")), err
}

// asks is C-18: the person refuses one plan and accepts another.
func (r *surfaceRun) asks(ctx context.Context) (evidence string, wrong, err error) {
	for _, word := range []string{"no", "yes"} {
		task, err := r.need(ctx, "cook", "none", coalition.Scope{})
		plan := ulid.Make().String()
		proposal := obj{"plans": []obj{{"plan_id": plan, "assignments": []obj{{"task_id": task, "assignee": target}}}}, "decision_deadline": later(30 * time.Minute)}
		if err = cmp.Or(err, r.says(ctx, coalition.TypePropose, proposal, coalition.Scope{Audience: coalition.Everybody})); err != nil {
			return "", nil, err
		}
		if wrong, err = r.ask(ctx, plan, word); wrong != nil || err != nil {
			return "", wrong, err
		}
	}
	return "two plans were shown; nothing was recorded until the person said no to one and yes to the other", nil, nil
}

func (r *surfaceRun) ask(ctx context.Context, plan, word string) (wrong, err error) {
	id := "plan:" + plan + ":1:" + target
	if wrong = r.shows(ctx, "the id of a consent request", id); wrong != nil {
		return wrong, nil
	}
	if r.peer.answer(ctx, id, word != "yes") == nil {
		return errors.New("the host let another member answer the request"), nil
	}
	d, err := r.decision(ctx, plan)
	if err != nil || d != nil {
		return errors.New("a decision was recorded before the person answered"), err
	}
	if _, err := fmt.Fprintln(r.person, word, id); err != nil {
		return nil, err
	}
	wrong = r.await(ctx, "have the answer recorded", func() bool {
		d, err = r.decision(ctx, plan)
		return d != nil || err != nil
	})
	if d != nil && (d.Consent != (word == "yes") || d.Subject.Revision != 1) {
		wrong = fmt.Errorf("the person said %s, and the host recorded consent %t for revision %d", word, d.Consent, d.Subject.Revision)
	}
	return wrong, err
}

// decision is the target's answer about a subject in the host's log; nil if there is none.
func (r *surfaceRun) decision(ctx context.Context, subject string) (found *coalition.Decide, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	err = r.target.follow(ctx, "/v1/feed", func(f frame) bool {
		for _, e := range f.Snapshot.Events {
			var d coalition.Decide
			if e.Type == string(coalition.TypeDecide) && e.From == target && json.Unmarshal(e.Payload, &d) == nil && d.Subject.ID == subject {
				found = &d
			}
		}
		return f.Type != "STATE_SNAPSHOT"
	})
	return found, err
}

// hides is C-19.
func (r *surfaceRun) hides(ctx context.Context) (evidence string, wrong, err error) {
	if err := r.plant(ctx); err != nil {
		return "", nil, err
	}
	_, wrong, err = r.showsTask(ctx, "public")
	switch secret := r.word("secret"); {
	case r.shown.has(secret):
		wrong = errors.New("the surface shows a canary from outside the viewer's scope")
	case r.traffic.has(secret):
		wrong = errors.New("the host sent the surface a canary from outside the viewer's scope")
	}
	return "a canary in another member's vault and task, a host-only task and a redacted field was neither sent nor shown, in the first snapshot or later", wrong, err
}
