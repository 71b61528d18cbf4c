package toolcmd

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/process"
)

const (
	clearTime = 30 * time.Second   // between the end of a cleared session and the start of the next
	linkLife  = 7 * 24 * time.Hour // far longer than an approval for a run lasts
)

// runs is the directory that links a session which /clear has started to the run before it.
// The agent names neither session to the other, but one process tells of both. A process alone
// does not make a run, since it may serve several sessions.
type runs string

func (o *GateOptions) runs() runs { return runs(filepath.Join(o.receiptsDir(), "runs")) }

func (r runs) file(name string) string { return filepath.Join(string(r), name) }

// of returns the run that a session's own run continues, or else that one.
func (r runs) of(own string) string {
	if first, err := os.ReadFile(r.file(own)); err == nil && len(first) == len(own) {
		return string(first)
	}
	return own
}

// processMark names the agent's process.
func processMark(agent clientconfig.Client) (mark string, known bool) {
	starter, known := process.Starter()
	return fmt.Sprint(agent, "-", starter), known
}

func (r runs) ownerFile(run string) string { return r.file(run + ".process") }

// use takes note of a call. A run belongs to the process that has made its first call, and no other can pass it on.
func (r runs) use(agent clientconfig.Client, run string) {
	if run == "" || cli.Exists(r.ownerFile(run)) {
		return
	}
	if mark, known := processMark(agent); known {
		r.claim(mark, run)
	}
}

func (r runs) claim(mark, run string) {
	removeOlder(string(r), linkLife)
	if os.MkdirAll(string(r), 0o700) == nil {
		_ = os.WriteFile(r.ownerFile(run), []byte(mark), 0o600) // see follow
	}
}

// follow takes note of a /clear. After a failure, the next session is a new run.
func (r runs) follow(agent clientconfig.Client, p agentcall.Payload) {
	run := p.Run(string(agent))
	mark, known := processMark(agent)
	if !known || run == "" {
		return
	}
	if p.EndsSession() {
		r.end(mark, run)
	} else {
		r.start(mark, run)
	}
}

// end leaves the process's own run under its mark. If another session's is there, neither is continued.
func (r runs) end(mark, own string) {
	run := r.of(own)
	owner, _ := os.ReadFile(r.ownerFile(run)) // without a call, there is nothing to pass on
	if _, overlaps := r.take(mark); overlaps || string(owner) != mark {
		run = ""
	}
	removeOlder(string(r), linkLife)
	if os.MkdirAll(string(r), 0o700) == nil {
		_ = disk.WriteFile(r.file(mark), []byte(run), 0o600) // see follow
	}
}

func (r runs) start(mark, own string) {
	if run, _ := r.take(mark); run != "" {
		_ = disk.WriteFile(r.file(own), []byte(run), 0o600) // see follow
	}
}

// take removes a mark, and returns its run if it is recent.
func (r runs) take(mark string) (run string, recent bool) {
	info, missing := os.Stat(r.file(mark))
	text, _ := os.ReadFile(r.file(mark)) // without it, there is no run
	if missing != nil || os.Remove(r.file(mark)) != nil || time.Since(info.ModTime()).Abs() > clearTime {
		return "", false
	}
	return string(text), true
}
