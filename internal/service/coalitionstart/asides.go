package coalitionstart

import (
	"slices"
	"strings"
)

var (
	favour = pattern(`\b(?:can|could|would|will) (?:some|any)(?:one|body) (?:(?:please|else|also|kindly) )*`)
	// attending follows "can anyone" in a question that asks for no work.
	attending = pattern(`^(?:come|join|attend|play|meet|be|like|want|mind|fancy|not|who|that|interested|tell|let|remind|` +
		`(?:make|do|manage)(?:$| (?:it|that|this|either|then|` + anyWeekday + `|` + day + `|` + clock + `|the \d\w*)))\b`)
	asideStart = pattern(`[,.;:!?] |\n(?:[-*•] )?`)
	// staffed has a group for each form: "raffle x2", "gate shifts 9-11" and "gate 9-11, 2 people each".
	staffed = pattern(`^(?:(\pL[^,.;:!?\n]{1,40} [x×] ?\d\d?)(?:$|[,.;!\n]| \()` +
		`|((?:[\pL'’-]+ ){0,3}shifts?):? ` + shiftRange +
		`|([\pL'’-]+(?: [\pL'’-]+){0,2}):? ` + shiftRange + moreShifts + `,? \(?` + crew + `)`)
)

// asidesIn lists the jobs that stand outside any list of needs.
func asidesIn(text string) (all []string) {
	for _, m := range asideStart.FindAllStringIndex(text, -1) {
		if job := staffed.FindStringSubmatch(text[m[1]:]); job != nil && !wish.MatchString(job[0]) {
			all = append(all, listed(strings.Join(job[1:4], ""), false)...)
		}
	}
	for _, request := range favour.Split(text, -1)[1:] {
		if request, _, _ = strings.Cut(request, "\n"); !attending.MatchString(request) {
			all = append(all, slices.DeleteFunc(listed(request, false), dateWords.MatchString)...)
		}
	}
	return all
}
