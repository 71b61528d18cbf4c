package activitycmd

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/machine"
)

// The log has a held or covered call twice: as the agent's row, and as the cluster's decision or use of a standing
// approval. A timeline shows it once, as the cluster's item. Each item takes one row with the same result, so an
// agent cannot hide further calls behind it. testdata/join.json holds the console to the same rule.

// joined takes and returns items newest first.
func joined(all []activity.Item) []activity.Item {
	items := slices.Clone(all)
	vouched := map[[2]string][]*activity.Item{}
	for i, it := range items {
		if it.Kind == activity.KindDecision || it.Kind == activity.KindStanding {
			key := [2]string{it.Actor, it.Subject}
			vouched[key] = append(vouched[key], &items[i])
		}
	}
	namedBy := func(row activity.Item) []*activity.Item { return vouched[[2]string{row.Actor, row.Call.Subject}] }
	rows, taken := rowsInTurn(all), map[*activity.Row]bool{}
	for _, row := range rows {
		if it := nearest(row, namedBy(row)); it != nil {
			it.Call, taken[row.Call] = row.Call, true
			placeWith(it, row)
		}
	}
	for _, row := range rows { // an item without a row of its own still belongs to the run that names it
		for _, it := range namedBy(row) {
			if it.Call == nil && it.Run == "" {
				placeWith(it, row)
			}
		}
	}
	return slices.DeleteFunc(items, func(it activity.Item) bool { return it.Kind == activity.KindCall && taken[it.Call] })
}

// rowsInTurn has held calls oldest first, because a decision is about the first call that names it. Covered calls
// follow newest first, because the uses of the oldest ones may be beyond the page.
func rowsInTurn(newestFirst []activity.Item) []activity.Item {
	var held, covered []activity.Item
	for _, it := range newestFirst {
		switch {
		case it.Kind != activity.KindCall || it.Call == nil:
		case it.Result == activity.Standing:
			covered = append(covered, it)
		default:
			held = append(held, it)
		}
	}
	slices.Reverse(held)
	return append(held, covered...)
}

// nearest is the item closest in time that has the row's result and no row yet, or nil.
func nearest(row activity.Item, items []*activity.Item) (best *activity.Item) {
	distance := func(it *activity.Item) machine.Stamp { return max(it.TimeMS, row.TimeMS) - min(it.TimeMS, row.TimeMS) }
	for _, it := range items {
		if it.Kind == activity.KindStanding && it.Index > row.Index {
			continue // a use is logged before its call runs
		}
		if it.Call == nil && it.Result == row.Result && (best == nil || distance(it) < distance(best)) {
			best = it
		}
	}
	return best
}

// placeWith keeps an item's own run and project, because the filters match those.
func placeWith(it *activity.Item, row activity.Item) {
	it.Run, it.Project = cmp.Or(it.Run, row.Run), cmp.Or(it.Project, row.Project)
}
