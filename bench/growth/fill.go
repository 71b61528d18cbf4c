//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/agora"
)

const mixed = "mixed"

// decisions make decision number n, from its first action to its end.
var decisions = map[string]func(l *lone, n int){
	"agora": (*lone).agora, "acp": (*lone).acp, "deliberatic": (*lone).deliberatic, "bounce": (*lone).bounce,
	mixed: func(l *lone, n int) {
		switch n % 100 {
		case 1:
			l.acp(n / 100)
		case 2:
			l.deliberatic(n / 100)
		default:
			l.agora(n)
		}
	},
}

// filled is what a directory records in filledFile.
type filled struct {
	From, To  time.Time
	Decisions int
}

const (
	filledFile = "filled.json"
	fillStep   = 25_000 // decisions after which an interrupted fill continues
)

func readFilled(dir string) (f filled, err error) {
	text, err := os.ReadFile(filepath.Join(dir, filledFile))
	if err == nil {
		err = json.Unmarshal(text, &f)
	}
	return f, err
}

func fill(ctx context.Context, dir, kind string, count, clients int) (err error) {
	f, err := readFilled(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) || f.Decisions >= count {
		return err
	}
	l, err := start(ctx, dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.cluster.Close()) }()
	if f.From.IsZero() {
		l.register()
		f.From = time.Now()
	}
	for l.err() == nil {
		f.To = time.Now()
		text, err := json.Marshal(f)
		if err = errors.Join(err, os.WriteFile(filepath.Join(dir, filledFile), text, 0o600)); err != nil || f.Decisions == count {
			return err
		}
		fmt.Fprintf(os.Stderr, "%s: %d decisions after %s\n", dir, f.Decisions, f.To.Sub(f.From).Round(time.Second))
		last := min(f.Decisions+fillStep, count)
		l.decideAll(decisions[kind], f.Decisions+1, last, clients)
		f.Decisions = last
	}
	return l.err()
}

func (l *lone) decideAll(decide func(*lone, int), first, last, clients int) {
	var begun atomic.Int64
	var writers sync.WaitGroup
	for range clients {
		writers.Go(func() {
			for l.err() == nil {
				n := first + int(begun.Add(1)) - 1
				if n > last {
					return
				}
				decide(l, n)
			}
		})
	}
	writers.Wait()
}

var words = strings.Fields(`the a rehearsal rollback canary budget quota region replica backup latency error rate review audit
	limit window traffic release schema index cache queue owner ticket went passed failed holds is was looks stays ready safe
	risky late within above below after before during since because although north south staging production storage billing`)

// sentence is random, so that it compresses about as prose does.
func sentence(length int) string {
	picked := make([]string, length)
	for i := range picked {
		picked[i] = words[rand.IntN(len(words))]
	}
	return strings.Join(picked, " ")
}

func payload() object {
	return object{"action": "deploy", "service": sentence(1), "build": fmt.Sprintf("%012x", rand.Uint64()>>16)}
}

func (l *lone) propose(n int) (round string) {
	voters := []string{agent(n + 1), agent(n + 2), agent(n + 3)}
	return agent(n) + "/" + l.do(agent(n), "agora.propose", object{"action": payload(), "voters": voters, "quorum": agora.Count(3), "autoEvaluate": true}).ActionID
}

func vote(round string) object {
	return object{"roundId": round, "choice": "yes", "reason": sentence(6)}
}

// agora is a proposal and three votes.
func (l *lone) agora(n int) {
	round := l.propose(n)
	for i := range 3 {
		l.do(agent(n+1+i), "agora.vote", vote(round))
	}
}

func endorsement(proposal string) object {
	return object{"proposal_id": proposal, "response_type": "endorse", "confidence": 0.8, "reason": sentence(6)}
}

// acp is a proposal and three responses.
func (l *lone) acp(n int) {
	id := l.do(agent(n), "acp.submit", object{"type": "proposal", "domain": domain, "quorum": 3, "payload": payload()}).ActionID
	for i := range 3 {
		l.do(agent(n+1+i), "acp.respond", endorsement(id))
	}
}

// deliberatic is a round of five with two positions and a fast verdict: seven actions.
func (l *lone) deliberatic(n int) {
	five := []string{agent(n), agent(n + 1), agent(n + 2), agent(n + 3), agent(n + 4)}
	round := l.do(five[0], "deliberatic.open", object{"title": sentence(6), "domain": domain, "participants": five,
		"windows": object{"collect_ms": 3_600_000, "confirm_ms": 3_600_000}}).ActionID
	position := func(who, answer string, value float64) string {
		evidence := []object{{"type": "performance", "value": value, "confidence": 0.9, "timestamp": "2026-01-15T10:00:00Z"}}
		return l.do(who, "deliberatic.position", object{"round": round, "answer": answer, "text": sentence(20), "evidence": evidence}).ActionID
	}
	winner := position(five[0], "north", 1)
	position(five[1], "south", 0.01)
	for _, who := range five[2:] {
		l.do(who, "deliberatic.confirm", object{"round": round, "standing": object{"winners": []string{winner}, "expires_ms": time.Now().Add(time.Hour).UnixMilli()}})
	}
	moderator := l.field(l.query("deliberatic.get", five[0], object{"round": round}), "moderator")
	if result := l.do(moderator, "deliberatic.resolve", object{"round": round}).Result; l.field(result, "phase") != "verdict" {
		l.check(fmt.Errorf("round %s has no verdict: %s", round, result))
	}
}

// bounce is a document of about 2 kB and two passes.
func (l *lone) bounce(n int) {
	document := sentence(300) + ".\n"
	status := l.do(agent(n), "bounce.start", object{"document": document, "agents": []string{agent(n + 1), agent(n + 2)}, "passes": 2}).Result
	for i := 1; i <= 2 && l.field(status, "outcome") == ""; i++ {
		document += sentence(10) + ".\n"
		status = l.do(agent(n+i), "bounce.pass", object{"run": l.field(status, "run"), "previous": l.field(status, "previous"), "output": document}).Result
	}
}
