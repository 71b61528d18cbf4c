//go:build e2e

package lifecycle

import "github.com/deliberd/deliberd/fsm"

// step is something that can happen next, with its share of the draws.
type step struct {
	weight int
	do     func(*world)
}

// when is weight if the condition holds, and otherwise 0.
func when(condition bool, weight int) int {
	if condition {
		return weight
	}
	return 0
}

// steps weighs what can happen now. Losses lie between features, so a step weighs more when it
// has something to act on: a restore, for example, when something has happened since the backup.
func (w *world) steps() []step {
	var (
		writes     = w.hasQuorum()
		backedUp   = len(w.backups) > 0
		last       backup
		allRun     = len(w.votersThat((*machine).works)) == len(w.voters)
		anySound   = len(w.votersThat((*machine).sound)) > 0
		anyRunning = len(w.votersThat((*machine).runs)) > 0
	)
	if backedUp {
		last = w.backups[len(w.backups)-1]
	}
	var (
		current       = backedUp && last.genesis == w.genesis()
		newKey        = current && last.keyChanges < w.keyChanges
		newlyArchived = current && w.archivedSince(last)
	)
	return []step{
		{when(writes, 2+when(w.recent == 0, 10)), (*world).decide},
		{when(writes && w.recent > 0, 16), (*world).archive},
		{when(writes && len(w.kept)+len(w.forfeited) > 0, 4), (*world).erase},
		{when(writes, 2+when(!current && len(w.kept) > 0, 10)), (*world).backUp},
		{when(writes, 1+when(current && !newKey, 10)), (*world).changeKey},
		{when(writes && len(w.voters) < len(quorums)-1 && len(w.votersThat((*machine).readsArchive)) > 0, 2), (*world).addNode},
		{when(writes && anySound && len(w.voters) > 1, 1+when(w.mayFail() > 0, 4)), (*world).loseNode},
		{when(anyRunning, 1), (*world).restartNode},
		{when(writes && anySound && !w.hasDiskFault(), 3), (*world).fillDisk},
		{when(w.mendable() != nil, 7), (*world).mend},
		{when(writes, 2), (*world).stepClock},
		{when(allRun && w.version < fsm.Version, 4), (*world).upgrade},
		{when(backedUp, 1+when(newKey, 2)+when(newlyArchived, 24)), (*world).restore},
		{when(writes && anySound && len(w.oldFiles) > 0, 1+when(len(w.erased) > 0, 3)), (*world).copyOldFilesIn},
	}
}

func (w *world) draw() step {
	var tickets []step
	for _, s := range w.steps() {
		for range s.weight {
			tickets = append(tickets, s)
		}
	}
	return pick(w, tickets)
}
