package main

import (
	"context"
	"net/http"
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
}

// fixtures are the archives that the script makes.
var fixtures = []string{
	releases.One, releases.FourClean, releases.FourKilled, releases.Recovered, releases.Unsigned, releases.Archived,
	releases.Home, releases.Actions, releases.Hook, releases.Restored, releases.Team,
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
	case releases.Recovered:
		c.makeRecovered()
	case releases.Unsigned:
		c.makeUnsigned()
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
		c.grow(4)
	}
	if name == releases.FourClean {
		c.addAndRemoveObserver()
		c.invite("observer", "operator") // stays unused
	}
	c.play()
	if name == releases.FourClean {
		c.proposeLimit()
	}
	c.recordAnswers()
	if name == releases.FourClean {
		c.writeBackup()
	}

	if name == releases.FourKilled {
		c.killUnderLoad()
	} else {
		c.stop()
	}
	c.writeRaftLog()
	c.writeRecord()
}

// play makes finished and open decisions of every protocol.
func (c *cluster) play() {
	c.addWebhook()
	c.record.Token = c.cli("token", "issue", "ada", "--admin-token-file", c.adminToken())
	c.playRounds()
	c.playOneVote()
	c.playMerit()
	c.playAgora()
	c.playACP()
	c.playConstitution()
	c.playDelegation()
	c.playBounce()
	c.playRequirements()
	c.playCoalitions()
	c.enrolDevice()
	c.grantOAuth()
	c.playGate()
	c.playRoom() // last, because its brief closes after five minutes
}
