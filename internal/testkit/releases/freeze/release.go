package main

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

type object = session.Object

// release is the program being frozen.
type release struct {
	binary string
	source string // directory of its source code
	tools  string // directory of its example MCP server
	// first is set for releases.First, which has other names for some methods and
	// fields, and no Coalitions, Bounce runs, webhooks, constitutions or proofs.
	first bool
	// recent is set for the releases after releases.Second.
	recent bool
	// hooks is set for the releases after releases.Third.
	hooks bool
	// teams is set for the releases after releases.Fourth.
	teams bool
}

func (r release) fixtures() []string {
	names := []string{releases.One, releases.FourClean, releases.FourKilled}
	if r.first {
		names = append(names, releases.Unequal)
	}
	if r.recent {
		names = append(names, releases.Archived, releases.Home, releases.Actions)
	}
	if r.hooks {
		names = append(names, releases.Hook, releases.Restored)
	}
	if r.teams {
		names = append(names, releases.Team)
	}
	return names
}

// method returns the release's name for a method of node or membership.
func (r release) method(name string) string {
	if _, verb, _ := strings.Cut(name, "."); r.first {
		return "cluster." + verb
	}
	return name
}

// newCluster returns a cluster without nodes in dir. The caller closes it.
func (r release) newCluster(ctx context.Context, dir string) *cluster {
	c := &cluster{release: r, dir: dir, record: releases.Record{Finished: map[string]string{}, Open: map[string]string{}}}
	c.Session = &session.Session{Ctx: ctx, Keys: c.path("keys"), Now: time.Now, HTTP: http.DefaultClient, Fatalf: fatalf}
	return c
}

// makeFixture fills dir with the content of one archive.
func (r release) makeFixture(ctx context.Context, name, dir string) {
	if name == releases.Actions {
		r.makeActions(ctx, dir)
		return
	}
	c := r.newCluster(ctx, dir)
	defer c.close()
	switch name {
	case releases.Home:
		c.makeHome()
	case releases.Hook:
		c.makeHook()
	case releases.Restored:
		c.makeRestored()
	case releases.Team:
		c.makeTeam()
	case releases.Archived:
		c.makeArchived()
	default:
		c.makeCluster(name)
	}
	awaitSenders(dir)
}

// makeCluster runs one cluster from its founding to its stop.
func (c *cluster) makeCluster(name string) {
	if name == releases.FourClean {
		c.foundWithTwoOperators()
	} else {
		c.found()
	}
	c.register()
	c.playEarlyRounds() // under the first voters, so that their proofs cross epochs
	if name != releases.One {
		c.grow()
	}
	if name == releases.FourClean {
		c.addAndRemoveObserver()
		c.invite("observer", "operator") // stays unused
	}
	c.play()
	c.recordAnswers()
	if name == releases.FourClean && c.recent {
		c.writeBackup()
	}

	switch {
	case name == releases.Unequal:
		c.killUnequal()
	case name == releases.FourKilled && c.first:
		kill(c.nodes...)
	case name == releases.FourKilled:
		c.killUnderLoad()
	default:
		c.stop()
	}
	c.writeRaftLog()
	c.writeRecord()
}

// play makes finished and open decisions of every protocol that the release has.
func (c *cluster) play() {
	if !c.first {
		c.addWebhook()
		c.record.Token = c.cli("token", "issue", "ada", "--admin-token-file", c.adminToken())
	}
	c.playRounds()
	if c.hooks {
		c.playOneVote()
	}
	c.playAgora()
	c.playACP()
	if !c.first {
		c.playConstitution()
		c.playDelegation()
		c.playBounce()
		c.playRequirements()
		c.playCoalitions()
	}
	if c.recent {
		c.enrolDevice()
		c.grantOAuth()
		c.playGate()
		c.playRoom() // last, because its brief closes after five minutes
	}
}
