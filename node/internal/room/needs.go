package room

import (
	"crypto/sha256"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// needKind suggests the form in which a model drafts a result.
type needKind struct {
	name  string
	words *lazyregexp.Regexp
}

func anyOf(words string) *lazyregexp.Regexp { return lazyregexp.New(`(?i)\b(` + words + `)\b`) }

// needKinds are tried in order. The last takes the rest.
var needKinds = []needKind{
	{"budget", anyOf(`budget|costs?|money|prices?|funds?|expenses?|pay`)},
	{"image", anyOf(`posters?|pictures?|images?|logos?|illustrations?|flyers?|banners?|artworks?`)},
	{"place", anyOf(`places?|venues?|rooms?|restaurants?|hotels?|locations?|where|halls?|caf[eé]s?|sites?`)},
	{"schedule", anyOf(`schedule|times?|timetable|dates?|agenda|when|itinerary|programme`)},
	{"draft", anyOf(`drafts?|write|letters?|invitations?|invites?|e-?mails?|announcements?|speech|reports?|messages?|posts?`)},
	{"list", anyOf(`lists?|bring`)},
}

func kindOf(title string) needKind {
	for _, k := range needKinds {
		if k.words.MatchString(title) {
			return k
		}
	}
	return needKinds[len(needKinds)-1]
}

// addNeeds makes the goal itself the job of a room that was started without any.
func (a *agenda) addNeeds() {
	if len(a.jobs) == 0 && !a.jobless() && (a.pack == nil || len(a.pack.Templates) == 0) {
		need := a.newNeed(a.title())
		a.hostStep("need/"+need.NeedID, coalition.TypeNeed, everybody, need)
	}
}

func (r *room) newNeed(title string) coalition.Need {
	return coalition.Need{NeedID: r.idOf("need", title), Description: title, Requirements: []string{}, Window: coalition.Window{Start: r.charter.CreatedAt, End: r.deadline()}}
}

// successorID is the id of the need that replaces one that is done.
func successorID(n *need) string {
	sum := sha256.Sum256([]byte("successor " + n.NeedID))
	return ulidOf(n.NeedID, sum[:])
}

// succeed publishes a successor for each need that was done when a change touched it,
// and for each booking whose event has moved.
func (a *agenda) succeed() {
	for _, n := range a.needsIn(lifecycle.StatusDone) {
		changed := slices.ContainsFunc(a.changes, func(c change) bool {
			return c.done && slices.Contains(c.needs, n.NeedID) && a.member(c.from).sees(n.event)
		})
		d := a.deviceAt(n.committer)
		if n.current() && (changed || d != nil && !a.keeps(d, n)) {
			next := n.Need
			next.NeedID = successorID(n)
			a.hostStep("successor/"+n.NeedID, coalition.TypeNeed, n.scope, next)
		}
	}
}

func (n *need) origin() *need {
	for n.predecessor != nil {
		n = n.predecessor
	}
	return n
}
