//go:build e2e

package lifecycle

import (
	"fmt"
	"slices"
	"strings"
)

// decision numbers an Agora round. No number is used twice, not even after a restore.
type decision int

func (d decision) name() string   { return fmt.Sprint("d", int(d)) }
func (d decision) String() string { return operator + "/" + d.name() }

// text is what the decision is about. No four bytes of it occur anywhere else, so the
// S2 blocks of state.db hold its first occurrence as a literal, where a search finds it.
func (d decision) text() string {
	return strings.ReplaceAll("_~_#_^_$_%_!_", "_", string("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"[d]))
}

// moment is what a cluster has acknowledged. A backup keeps one, and a restore returns to it.
type moment struct {
	kept      []decision // must be provable
	erased    []decision // must be in no file
	forfeited []decision // erased in another history, whose files this one may use: they need be neither
	recent    int        // decisions that were made since the operator last saw all archived
}

func (m moment) clone() moment {
	m.kept, m.erased, m.forfeited = slices.Clone(m.kept), slices.Clone(m.erased), slices.Clone(m.forfeited)
	return m
}

// backup is a file that the backup command has acknowledged.
type backup struct {
	moment
	file       string
	genesis    string // of the cluster that served it
	archive    string // the copy of the archive files that it needs; empty if it holds them
	keyChanges int    // before it
}

// model is all that the operator knows.
type model struct {
	moment
	version    uint64
	voters     []*machine
	geneses    []string // the files of all clusters so far; the last is the present one
	backups    []backup
	oldFiles   []string // directories with archive files from earlier times
	decisions  decision // made so far
	everErased map[decision]bool
	keyChanges int
	onlyRecord bool // an archive disk has survived a restore with the only record of a decision
}

func (m *model) genesis() string { return m.geneses[len(m.geneses)-1] }

// archivedSince reports whether the archive files hold a decision that a backup lacks.
func (m *model) archivedSince(b backup) bool {
	return m.recent == 0 && slices.ContainsFunc(m.kept, func(d decision) bool { return !slices.Contains(b.kept, d) })
}

// forfeit gives up what other histories have erased, because their archive files come into use.
func (m *model) forfeit() {
	for _, d := range m.kept {
		if m.everErased[d] {
			m.forfeited = append(m.forfeited, d)
		}
	}
	m.kept = slices.DeleteFunc(m.kept, func(d decision) bool { return m.everErased[d] })
}

func (m *model) votersThat(are func(*machine) bool) []*machine {
	return slices.DeleteFunc(slices.Clone(m.voters), func(v *machine) bool { return !are(v) })
}

// quorums gives the quorum for each number of voters, as the documentation does.
var quorums = [...]int{1: 1, 2: 2, 3: 2, 4: 3, 5: 4}

// mayFail is how many more voters may fail; it is negative without a quorum.
func (m *model) mayFail() int { return len(m.votersThat((*machine).works)) - quorums[len(m.voters)] }

func (m *model) hasQuorum() bool { return m.mayFail() >= 0 }

// sound reports whether the cluster can bear all the faults that its size claims.
func (m *model) sound() bool { return len(m.votersThat((*machine).sound)) == len(m.voters) }

func (m *model) hasDiskFault() bool { return len(m.votersThat((*machine).hasDiskFault)) > 0 }

// mendable is a voter whose fault the operator can mend now, or nil. Removing a lost voter takes a quorum.
func (m *model) mendable() *machine {
	for _, v := range m.voters {
		if !v.sound() && (v.fault != lost || m.hasQuorum()) {
			return v
		}
	}
	return nil
}
