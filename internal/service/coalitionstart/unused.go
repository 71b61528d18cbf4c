package coalitionstart

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// remainder is a goal from which the words that fill a field are taken away. It reads nothing itself:
// it shows the author what the rules have dropped.
type remainder struct {
	gloss gloss
	left  string // the goal as typed, masked
}

var (
	// joiner is a word that only connects the parts of a goal, and so is no loss.
	joiner = pattern(`\b(?:a|an|the|and|or|at|on|in|to|of|for|from|with|starting|` +
		`is|are|we(?:['’]re)?|i|needs?|when|where)\b`)
	// leftover ends at a word that was taken, or with its clause.
	leftover = pattern(`(?:[^\x00\n,.;!?。、，]|[,.][\pL\pN])+`)
	// substance reaches from the first word of a text to its last.
	substance = pattern(`[\pL\pN\p{Sc}+](?:.*[\pL\pM\pN\p{Sc}])?`)
)

// leftOf lists the parts of the goal that are in no field, or only in one that the author is asked for again.
func (r *reading) leftOf(g gloss, e event, repeated []extent, hours []hour, heads headCount, needs []need) []string {
	rest := remainder{g, g.goal}
	rest.takeTime(e, repeated, hours, r.Series)
	if r.Minutes > 0 {
		_, said := lengthIn(withoutNeeds(g.text, needs))
		rest.take(said)
	}
	if !r.OpenEnded {
		rest.take(heads.extent)
	}
	if !slices.Contains(r.missing, "title") {
		rest.takeWords(r.title)
	}
	rest.takeText(r.Place)
	rest.takeJobs(r.Jobs, needs)
	return rest.phrases()
}

func (r *remainder) inGoal(e extent) extent {
	return extent{r.gloss.origin[e.from], r.gloss.origin[e.to]}
}

func (r *remainder) take(said ...extent) {
	for _, e := range said {
		r.left = mask(r.left, r.inGoal(e))
	}
}

func (r *remainder) takeTime(e event, repeated []extent, hours []hour, series *Series) {
	var said []extent
	if series != nil {
		said = repeated
		r.takeText(series.Job)
	}
	if !e.askDay {
		said = slices.Concat(said, e.said)
	}
	r.take(said...)
	for _, h := range hours { // a list of days also spans the hours between them
		if at := r.inGoal(h.extent); !slices.Contains(said, h.extent) {
			r.left = r.left[:at.from] + r.gloss.typed(h.extent) + r.left[at.to:]
		}
	}
}

func (r *remainder) takeJobs(jobs []Job, needs []need) {
	crews := crewWords.FindAllStringSubmatchIndex(r.gloss.text, -1)
	for _, job := range jobs {
		r.takeText(job.Title)
		for _, m := range crews {
			if count(r.gloss.text[m[2]:m[3]]) == job.Places {
				r.take(extent{m[0], m[1]})
			}
		}
		for _, n := range needs {
			if strings.Contains(n.title, job.Title) || strings.Contains(job.Title, n.title) {
				r.take(n.extent)
				r.take(n.shifts.hours...)
			}
		}
	}
}

func (r *remainder) takeText(text string) {
	if at := strings.Index(r.gloss.goal, text); at >= 0 {
		r.left = mask(r.left, extent{at, at + len(text)})
	}
}

// takeWords takes a text that is the goal's words in their order, with gaps.
func (r *remainder) takeWords(text string) {
	from := 0
	for _, word := range strings.Fields(text) {
		word = substance.FindString(word)
		if at := strings.Index(r.gloss.goal[from:], word); at >= 0 {
			from += at + len(word)
			r.left = mask(r.left, extent{from - len(word), from})
		}
	}
}

func (r *remainder) phrases() []string {
	bare := *r
	for _, m := range joiner.FindAllStringIndex(r.gloss.text, -1) {
		// \b knows only ASCII, and so also finds the "a" of "España".
		if around := r.gloss.text[max(0, m[0]-1):min(len(r.gloss.text), m[1]+1)]; utf8.ValidString(around) {
			bare.take(extent{m[0], m[1]})
		}
	}
	all := []string{}
	for _, m := range leftover.FindAllStringIndex(r.left, -1) {
		if at := substance.FindStringIndex(bare.left[m[0]:m[1]]); at != nil {
			all = append(all, r.left[m[0]+at[0]:m[0]+at[1]])
		}
	}
	return all
}
