package nemesis

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/jepsen/cluster"
)

// hostileVoters are the attacks of the test build, but for those in partitions: see node/byzantine.go.
var hostileVoters = []Nemesis{
	hostile("equivocate", "A voter signs two different PBFT votes for one slot."),
	hostile("silence", "A voter sends no PBFT vote."),
	hostile("broken-votes", "A voter sends votes with a byte changed."),
	hostile("garbage", "A voter sends noise on every protocol."),
	hostile("term-jump", "A voter claims the highest Raft term there is."),
	hostile("term-raise", "A voter claims the next term, again and again."),
	hostile("false-offer", "A voter tells others that they need a snapshot."),
	hostile("lying-answers", "A voter answers the leader with a higher term."),
	hostile("future-stamp", "A voter appends entries that are dated a year ahead."),
	hostile("junk-entries", "A voter appends actions that nobody signed."),
	hostile("seize", "A voter stands for election whenever it knows of no leader."),
	hostile("fork", "A leader gives each voter a different entry."),
	hostile("shut-out", "A leader raises one follower's term, and continues in its own."),
	hostile("idle-leader", "A leader sends heartbeats and orders nothing."),
	hostile("censor", "A leader keeps the log growing and orders no action."),
	hostile("slow-leader", "A leader delays every entry, by less than would count as a stall."),
	hostile("cut-log", "A voter serves Coalition logs without their last event."),
	hostile("edit-log", "A voter changes the last event of the Coalition logs that it serves."),
	hostile("fork-log", "A voter changes the time of a Coalition log's last event, and signs it as the host."),
}

// Attacks names the nemeses that are attacks of the test build.
func Attacks() (names []string) {
	for _, n := range Nemeses {
		if n.Needs == cluster.TestBuild {
			names = append(names, n.Name)
		}
	}
	return names
}

func hostile(name, summary string) Nemesis {
	return Nemesis{Name: name, Summary: summary, Needs: cluster.TestBuild, traits: usesVoters | usesFolder | faulty, inject: attack(name)}
}

func attack(name string) func(*injection) (string, error) {
	return func(in *injection) (string, error) {
		orders, last, times := filepath.Join(in.node.Dir, "attack"), in.attacked(name), 0
		if err := disk.Replace(orders, []byte(name)); err != nil {
			return "", err
		}
		in.repeat(100*time.Millisecond, func(context.Context) {
			now := in.attacked(name) // a node that restarts counts from zero
			times, last = times+max(now-last, 0), now
		})
		// Synced, so that a power cut does not bring the attack back.
		return seen(times > 0, "carried out %d times", times), disk.Replace(orders, nil)
	}
}

// attacked is how often the target's process says it has carried out an attack.
func (in *injection) attacked(name string) (times int) {
	text, _ := os.ReadFile(filepath.Join(in.node.Dir, "attacked")) // none before the first
	_, rest, _ := strings.Cut("\n"+string(text), "\n"+name+" ")
	_, _ = fmt.Sscan(rest, &times)
	return times
}
