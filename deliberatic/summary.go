package deliberatic

// A summary tells people why a round ended as it did. It uses only what an export holds too, so a node, a client and
// a report write the same sentences. Nothing in the state depends on their wording.

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/semantics"
)

const (
	quoteLength = 60 // characters of an answer or an argument
	maxNamed    = 5  // in one list
)

// Summary explains an ended round in up to three English sentences: how close it was, what decided it, and who
// confirmed or dissented. The wording may change. It needs the view's round, arguments, votes and verdict, and is nil
// if the round has not ended or those do not fit together.
func (v View) Summary() []string {
	n := newNarrator(v)
	switch {
	case n == nil:
		return nil
	case n.leader == nil:
		return []string{n.ending()}
	case !n.won():
		return []string{n.ending(), n.margin(), n.consent()}
	case n.second == nil:
		return []string{n.margin(), n.consent()}
	}
	return []string{n.margin(), n.cause(), n.consent()}
}

// narrator writes the sentences of a summary.
type narrator struct {
	View
	record         []*Argument // ascending by id, with the withdrawn ones
	byID           map[string]*ArgumentRecord
	quoted         map[string]int     // how many positions have each quotation
	held           map[string]holding // without those who have left the head count
	leader, second *Argument          // nil where there are fewer positions
}

func newNarrator(v View) *narrator {
	if v.Round == nil || v.Verdict == nil {
		return nil
	}
	n := &narrator{View: v, byID: map[string]*ArgumentRecord{}, quoted: map[string]int{}}
	for _, a := range v.Arguments {
		n.record, n.byID[a.ID] = append(n.record, &a.Argument), &a
	}
	slices.SortFunc(n.record, func(a, b *Argument) int { return strings.Compare(a.ID, b.ID) })
	n.held = holders(live(n.record))
	for _, author := range n.count().Excluded {
		delete(n.held, author)
	}
	for i, s := range v.Verdict.Strengths {
		switch a := n.byID[s.Position]; {
		case a == nil:
			return nil
		case i == 0:
			n.leader = &a.Argument
		case i == 1:
			n.second = &a.Argument
		}
		n.quoted[quoteAnswer(n.byID[s.Position].Answer)]++
	}
	return n
}

// won reports whether the leading position became the verdict without a reviewer.
func (n *narrator) won() bool { return n.Verdict.Winner != "" && n.Verdict.Reviewer == "" }

func (n *narrator) count() *HeadCount { return cmp.Or(n.Verdict.HeadCount, &HeadCount{}) }

func (n *narrator) gap() int64 {
	return n.Verdict.Strengths[0].SigmaNano - n.Verdict.Strengths[1].SigmaNano
}

// ending says why the ranking alone did not settle the round.
func (n *narrator) ending() string {
	v := n.Verdict
	switch v.Reason {
	case "":
		return fmt.Sprintf("The reviewer %s chose %s.", v.Reviewer, n.answer(v.Winner))
	case ReasonReviewRejected:
		return fmt.Sprintf("The reviewer %s chose none of the answers.", v.Reviewer)
	case ReasonReviewExpired:
		return "It needed a review, and no reviewer decided in time."
	case ReasonNoPositions:
		return "There was no answer to choose from."
	case ReasonRejected:
		return "Most participants rejected the leading answer."
	case ReasonNoSupermajority:
		return "Fewer than two thirds of the participants confirmed the leading answer."
	case ReasonLowTurnout:
		return fmt.Sprintf("Too few took part: %d, and it needed %d.", len(tookPart(live(n.record))), n.Round.MinTurnout)
	case ReasonFewConfirmations:
		return fmt.Sprintf("Too few confirmed the leading answer: it needed %d.", n.Round.fewestConfirmations(n.leader.needs()))
	case ReasonVoided:
		return "A restore or recovery of the cluster voided it, so whether the call ran is unknown."
	case reasonRevoked:
		return "Its requester was revoked."
	}
	return "It ended for the reason " + quote(v.Reason) + "."
}

// margin says how close it was.
func (n *narrator) margin() string {
	first, heads := n.answer(n.leader.ID), headCount(n.held)
	if n.second == nil {
		return fmt.Sprintf("%s was the only answer in the running, backed by %d of %d.",
			first, heads[n.leader.ID], len(n.Round.Participants))
	}
	second, verb := n.answer(n.second.ID), "led"
	if n.won() {
		verb = "beat"
	}
	var how string
	switch {
	case n.gap() == 0:
		return enumerate(n.tied()) + " tied exactly in strength."
	case n.count().drawn(n.Round):
		how = fmt.Sprintf("%s %s %s only by lot", first, verb, second)
	case n.count().Credit == CreditLacking:
		how = fmt.Sprintf("%s %s %s only in the head count", first, verb, second)
	case n.Verdict.Why == Why(semantics.ReasonUnstable):
		how = fmt.Sprintf("%s %s %s, but a circle of arguments makes the strengths unreliable", first, verb, second)
	case n.gap() > n.Verdict.TauNano:
		how = fmt.Sprintf("%s %s %s clearly", first, verb, second)
	default:
		how = fmt.Sprintf("%s %s %s narrowly", first, verb, second)
	}
	s := n.Verdict.Strengths
	return fmt.Sprintf("%s: %s in strength, and %d to %d in backers.",
		how, score(s[0].SigmaNano, s[1].SigmaNano), heads[n.leader.ID], heads[n.second.ID])
}

// tied names the answers that are as strong as the leading one.
func (n *narrator) tied() (answers []string) {
	for _, s := range n.Verdict.Strengths {
		if s.SigmaNano == n.Verdict.Strengths[0].SigmaNano {
			answers = append(answers, n.answer(s.Position))
		}
	}
	return answers
}

// cause says what put the winner first, and what would have changed that.
func (n *narrator) cause() string {
	first, second := n.answer(n.leader.ID), n.answer(n.second.ID)
	switch {
	case n.gap() == 0:
		return fmt.Sprintf("No argument decided it: %s won %s.", first, n.tieBreak())
	case n.count().drawn(n.Round):
		return fmt.Sprintf("The head count was a tie, and strength had no credit left to break it, so the lot chose %s.", first)
	case n.count().Credit == CreditLacking:
		return fmt.Sprintf("Strength had no credit left to overrule the head count: with credit, %s would have led.", second)
	}
	if f, then := n.decisive(); then != "" {
		return fmt.Sprintf("It was decided by %s: %s, %s.", f.name, cmp.Or(f.otherwise, "without that"), then)
	}
	return fmt.Sprintf("Several arguments decided it together: %s would have had to close that gap in strength.", second)
}

// drawn reports whether the lot of the head count picks the winner, whatever the strengths are.
func (h *HeadCount) drawn(r *Round) bool { return h != nil && h.Tied && !r.Credit.Available }

// tieBreak names the step of [Round.rank] or [Round.breakTies] that has ordered equal strengths.
func (n *narrator) tieBreak() string {
	heads, second := headCount(n.held), n.answer(n.second.ID)
	lots := usesVoices(n.Round.Method) || n.Round.Influence == OneVote
	switch {
	case (lots || n.Round.Influence == PerAuthor) && heads[n.leader.ID] > heads[n.second.ID]:
		return fmt.Sprintf("because it had more backers, %d to %d", heads[n.leader.ID], heads[n.second.ID])
	case lots:
		return "by lot, and one more backer could have turned it to " + second
	}
	return "because its id sorts first, and any more strength would have turned it to " + second
}

// consent says who confirmed, who dissented, and who closed the debate.
func (n *narrator) consent() string {
	v, leader := n.Verdict, "it"
	if !n.won() {
		leader = n.answer(n.leader.ID)
	}
	confirmed, rejected, stale := n.votes()
	sentence := "Nobody confirmed " + leader
	if confirmed != nil {
		sentence = enumerate(confirmed) + " confirmed " + leader
	}
	if n.won() && len(confirmed) < MajorityOf(len(n.Round.Participants)) {
		sentence += ", and it stands because no majority rejected it"
	}
	if rejected != nil {
		sentence += "; " + enumerate(rejected) + " rejected it"
	}
	if stale != nil {
		sentence += "; " + enumerate(stale) + " voted only before the last evidence"
	}
	if v.Winner != "" {
		var dissenters []string
		for _, d := range v.Dissents {
			dissenters = append(dissenters, d.Agent)
		}
		sentence += "; " + enumerate(dissenters) + " dissented"
		if !v.forLeader() {
			sentence += " from the reviewer's choice"
		} else if slices.ContainsFunc(dissenters, func(id string) bool { return slices.Contains(confirmed, id) }) {
			sentence += " in the debate"
		}
	}
	if _, moderated := n.Round.Participant(v.ClosedBy); moderated {
		sentence += "; the moderator " + v.ClosedBy + " closed the debate"
	}
	if len(v.ShutOut) > 0 {
		sentence += " before hearing from " + enumerate(v.ShutOut)
	}
	return sentence + "."
}

// votes names those whom the verdict's count has counted, and those whose votes on the leader are from before the
// last evidence. If any vote counts, the latest does.
func (n *narrator) votes() (confirmed, rejected, stale []string) {
	var voters []*Member
	latest, count := 0, cmp.Or(n.Verdict.Count, &Count{})
	for _, m := range n.Members {
		if m != nil && m.Vote != nil && m.Vote.Winner == n.leader.ID {
			voters, latest = append(voters, m), max(latest, m.Vote.Evidence)
		}
	}
	for _, m := range voters {
		switch {
		case m.Vote.Evidence < latest || count.Accepts+count.Rejects == 0:
			stale = append(stale, m.Agent)
		case m.Vote.Accept:
			confirmed = append(confirmed, m.Agent)
		default:
			rejected = append(rejected, m.Agent)
		}
	}
	return confirmed, rejected, stale
}

// answer names a position by its answer, or by its author where a quotation would not tell it from the others.
func (n *narrator) answer(id string) string {
	a := n.byID[id]
	if a == nil {
		return "another answer"
	}
	name := quoteAnswer(a.Answer)
	if name == "" || n.quoted[name] > 1 {
		return a.Author + "'s answer"
	}
	return name
}

// quoteAnswer is empty for an object, which does not read well in a sentence.
func quoteAnswer(answer json.RawMessage) string {
	text := string(answer)
	if strings.HasPrefix(text, "{") {
		return ""
	}
	_ = json.Unmarshal(answer, &text) // any other value than a string stays JSON
	return quote(text)
}

// quote is the start of a participant's text on one line. The text cannot close the quotation marks.
func quote(text string) string {
	start := head(text, quoteLength)
	if start != text {
		start += "…"
	}
	return "“" + strings.NewReplacer("“", "'", "”", "'", `"`, "'").Replace(strings.Join(ucd.Fields(start), " ")) + "”"
}

// enumerate lists names as a sentence does.
func enumerate(names []string) string {
	switch last := len(names) - 1; {
	case last < 0:
		return "nobody"
	case last == 0:
		return names[0]
	case last > maxNamed:
		return fmt.Sprintf("%s and %d others", strings.Join(names[:maxNamed], ", "), len(names)-maxNamed)
	default:
		return strings.Join(names[:last], ", ") + " and " + names[last]
	}
}

// score writes two strengths with as many places as it takes to tell them apart.
func score(a, b int64) string {
	places := 2
	decimal := func(nano int64) string { return strconv.FormatFloat(float64(nano)/nanoPerUnit, 'f', places, 64) }
	for a != b && places < 9 && decimal(a) == decimal(b) {
		places++
	}
	return decimal(a) + " to " + decimal(b)
}
