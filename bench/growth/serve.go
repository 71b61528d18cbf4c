//go:build linux

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"syscall"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api"
)

// operation prepares one call, and returns what is timed.
type operation struct {
	name    string
	prepare func(l *lone, f filled) (timed func())
}

// anyMoment is a random time at which decisions were stored, with more after it.
func (f filled) anyMoment() time.Time { return f.From.Add(rand.N(f.To.Sub(f.From)/2 + 1)) }

func anyAgent() string { return agent(rand.IntN(agents)) }

func querying(name string, params func(filled) object) func(*lone, filled) func() {
	return func(l *lone, f filled) func() {
		p := params(f)
		return func() { l.query(name, agent(0), p) }
	}
}

var operations = []operation{
	{"write: an attested vote", func(l *lone, _ filled) func() {
		n := rand.IntN(agents)
		round := l.propose(n)
		l.do(agent(n+1), "agora.vote", vote(round))
		l.do(agent(n+2), "agora.vote", vote(round))
		last := l.sign(agent(n+3), "agora.vote", vote(round))
		return func() {
			_, err := l.node.Submit(api.WithFinality(l.ctx, api.Attested), last)
			l.check(err)
		}
	}},
	{"inbox", func(l *lone, _ filled) func() {
		return func() {
			_, err := l.node.Asks(l.ctx, anyAgent(), false)
			l.check(err)
		}
	}},
	{"list: the newest 50", querying("agora.list", func(filled) object { return object{"newest": true} })},
	{"list: 50 from a random cursor", querying("agora.list", func(f filled) object {
		return object{"after": anyAgent() + "/" + ulid.MustNew(ulid.Timestamp(f.anyMoment()), nil).String()}
	})},
	{"search: 50 verdicts of an agent", querying("deliberatic.search", func(f filled) object {
		return object{"agent": anyAgent(), "from_ms": f.anyMoment().UnixMilli(), "limit": 50}
	})},
	{"search: 10 rounds by text", querying("agora.list", func(filled) object {
		return object{"newest": true, "text": sentence(1), "limit": 10} // how far back one word's ten rounds lie is chance
	})},
	{"proof of a random leaf", func(l *lone, _ filled) func() {
		status, err := l.node.Status(l.ctx)
		l.check(err)
		leaf := rand.Uint64N(max(status.DecisionLog.Size, 1))
		return func() {
			_, err := l.node.Prove(l.ctx, agent(0), api.Wanted{Leaf: &leaf})
			l.check(err)
		}
	}},
}

// serve starts a node and writes the CPU time used when it is ready. It then answers each
// operation's number with the nanoseconds that it took, until its input ends.
func serve(ctx context.Context, dir string, in io.Reader, out io.Writer) error {
	f, err := readFilled(dir)
	if err != nil {
		return err
	}
	l, err := start(ctx, dir)
	if err != nil {
		return err
	}
	var used syscall.Rusage
	l.check(syscall.Getrusage(syscall.RUSAGE_SELF, &used))
	fmt.Fprintln(out, used.Utime.Nano()+used.Stime.Nano())
	l.openRounds()
	for lines := bufio.NewScanner(in); l.err() == nil && lines.Scan(); {
		var n int
		if _, err := fmt.Fscan(strings.NewReader(lines.Text()), &n); err != nil || n < 0 || n >= len(operations) {
			l.check(fmt.Errorf("%q is no operation", lines.Text()))
			break
		}
		timed := operations[n].prepare(l, f)
		began := time.Now()
		timed()
		fmt.Fprintln(out, int64(time.Since(began)))
	}
	return errors.Join(l.err(), l.cluster.Close())
}

// openRounds gives each inbox nine requests, after answering those that earlier runs have left.
func (l *lone) openRounds() {
	for n := range agents {
		asks, err := l.node.Asks(l.ctx, agent(n), false)
		l.check(err)
		for _, ask := range asks {
			switch ask.Kind { // a Deliberatic round that was left ends within an hour
			case "agora.vote":
				l.do(agent(n), ask.Kind, vote(ask.Subject))
			case "acp.respond":
				l.do(agent(n), ask.Kind, endorsement(ask.Subject))
			}
		}
	}
	for n := range 3 * agents {
		l.propose(n)
	}
}
