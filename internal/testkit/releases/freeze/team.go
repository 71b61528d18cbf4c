package main

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gofrs/flock"

	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

const ssoConfig = `issuer: https://login.example.com/realms/acme
client_id: deliberd
client_secret_file: client-secret
url: https://sso.example.com
consoles: [https://deliberd.example.com]
groups:
  developers: {grants: [team.*]}
`

// makeTeam runs one node with domains, requests, a team and rooms. The archive's root is also
// the home directory of the developer sam.
func (c *cluster) makeTeam() {
	c.found()
	c.register()
	mkdir(c.path("files"))
	c.claimDomains()
	c.approveWithPasskey()
	c.approveWithOtherPasskeys()
	c.playRequests()
	c.approvePushes()
	c.hireTeam()
	c.setUpSSO()
	c.playQuarantine()
	c.playPotluck()
	c.playParty()

	c.recordEvents()
	c.cli("activity", "--export", releases.ActivityFile, "--as", "operator")
	c.askAboutTeam()
	c.record.Head = c.agree(c.nodes...).Head
	c.stop()
	c.writeRaftLog()
	c.writeRecord()
	c.freezePaths(".claude")
	c.freezePaths(releases.JoinedFile)
}

// hireTeam has the lead lee and the developer sam join. Sam's agent makes a call that passes, a push that
// lee approves, and a call that sam rejects.
func (c *cluster) hireTeam() {
	c.join(mkdir(c.tools, "lee"), "lee", "--lead", "--yes")
	c.cli("agent", "invite", "lee", "--lead", "--yes", "--as", "operator") // pins the browser
	c.join(c.dir, "sam")
	c.Do("operator", "webhook.add_slack", object{"url": c.receiver(), "console": c.URLs[0], "team": "commands"})

	check(c.startHook("git status").Wait())
	push := c.startHook("git push")
	c.answerNext("lee-browser", "yes")
	check(push.Wait())
	publish := c.startHook("npm publish")
	c.answerNext("sam-browser", "no")
	_ = publish.Wait() // reports that the call is blocked

	run(c.command("hook", "status")) // sends the calls
	awaitSenders(c.dir)
}

// join invites a person, installs the hook in their home directory, and signs in their browser.
func (c *cluster) join(home, person string, flags ...string) {
	invitation := c.field([]any{"invitation"}, append([]string{"agent", "invite", person, "--as", "operator"}, flags...)...)
	install := c.command("hook", "install", "claude-code", "--join", invitation, "--no-open", "--json")
	install.Dir = home
	install.Env = append(install.Env, "HOME="+home, "XDG_DATA_HOME="+filepath.Join(home, "share"))
	c.storeLink(person+"-link", person, session.Field([]byte(run(install)), "console", "url"))
	c.Enrol(person+"-link", person+"-browser")
}

// answerNext waits until a browser is asked to vote, and votes.
func (c *cluster) answerNext(browser, choice string) {
	var round string
	c.Await(func() error {
		inbox := c.Read(browser, "agent.inbox", object{})
		if round = session.Field(inbox, "asks", 0, "subject"); round == "" {
			return fmt.Errorf("%s has the inbox %s", browser, inbox)
		}
		return nil
	})
	c.vote(round, browser, choice, "")
}

// awaitSenders waits until the processes have ended that send the activity of hooks below a directory.
func awaitSenders(dir string) {
	check(filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".sender.lock") {
			return err
		}
		lock := flock.New(path)
		defer lock.Close()
		return lock.Lock()
	}))
}

// setUpSSO gives a single sign-on service its keys, which needs no provider.
func (c *cluster) setUpSSO() {
	dir := mkdir(c.path(filepath.Dir(releases.SSOFile)))
	check(os.WriteFile(filepath.Join(dir, "client-secret"), []byte("protects nothing\n"), 0o600))
	check(os.WriteFile(c.path(releases.SSOFile), []byte(ssoConfig), 0o600))
	c.cli("sso", "setup", releases.SSOFile, "--as", "operator")
}

func (c *cluster) askAboutTeam() {
	for _, id := range c.record.Requests {
		c.ask(session.Shop, "gate.request", object{"id": id})
		c.ask(session.Shop, "agora.get", object{"roundId": session.Request{Session: c.Session, By: session.Shop, ID: id}.Get("subject")})
	}
	for _, method := range []string{"gate.requests", "gate.waiting", "gate.standing"} {
		c.ask(session.Shop, method, nil)
	}
	for _, domain := range []string{session.Pinned, session.Passkeyed, "former.*", "team.agents", "team.push"} {
		c.ask("operator", "registry.domain", object{"domain": domain})
	}
	c.ask("ben", "registry.domain_change", object{"change": c.pendingChange()})
	for _, method := range []string{"registry.domains", "registry.shared", "registry.list", "registry.grants", "gate.agents"} {
		c.ask("operator", method, nil)
	}
	for _, who := range []string{"kim", "lee", "sam", "sam-laptop", session.Shop} {
		c.ask("operator", "registry.get", object{"id": who})
		c.ask("operator", "registry.keys", object{"id": who})
	}
	for _, who := range []string{"kim", session.EdDSAHolder, session.RSAHolder} {
		c.ask(who, "registry.passkeys", object{"id": who})
	}
	for _, state := range slices.Sorted(maps.Keys(c.record.Pushes)) {
		c.ask(session.Shop, "gate.ticket", object{"subject": c.record.Pushes[state]})
	}
	c.ask("operator", "webhook.list", nil)
	for _, who := range []string{"operator", "lee-browser", "sam-browser", "ben", "kim"} {
		c.ask(who, "log.activity", object{"limit": 1000})
		c.ask(who, "agent.inbox", nil)
	}
	for _, id := range []string{c.record.Quarantine, c.record.Potluck.ID, c.record.Party.ID} {
		c.ask("operator", "coalition.get", object{"coalition": id})
	}
}
