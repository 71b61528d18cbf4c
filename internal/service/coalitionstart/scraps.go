package coalitionstart

const (
	// dateOrClock is a day or an hour in digits, whatever the language around it.
	dateOrClock = `\d\d?[./]\d\d?(?:[./]\d+)?|\d\d?:\d\d`
	// circumstance says when the event is, how long it lasts, or how many come.
	circumstance = `\b(?:` + crew + `|` +
		group + `|(?:for|we are) ` + number + `|` + length + `|` + number + ` (?:day|night|week)s?|` +
		day + `|` + anyWeekday + `s?|` + month + `|` + clock + `|\d\d? ?(?:h|ish|o['’]?clock)|` + dateOrClock +
		`|(?:` + dayPart + `|week(?:day|end|night)?|hour|day)s?|(?:any|some|lunch|day) ?time` +
		`|(?:after|before|by) (?:work|school|lunch|\d+)` +
		`|\d+\+ ` + people + `|\d+ (?:max|min)|\d+(?:st|nd|rd|th)|\d+ (?:to|until|till?|or) \d+|daily|weekly|monthly|fortnightly)\b`
	// hedge is a word that adds no work to a circumstance.
	hedge = `\b(?:` + about + `|` + number + `|` + nth + `|the|and|for|from|until|till?|between|after|before|this|next|every|` +
		`other|either|any|all|both|only|best|better|good|fine|okay|great|ideal(?:ly)?|prefer\w*|works?|suits?|would|are|` +
		`possibl[ey]|probably|perhaps|early|late|mid|sharp|onwards?|start\w*|ends?|incl\w*|myself|total|tops|long|half|` +
		`whole|full|few|couple|each|free|flexible|also|else|otherwise|not|more|most|least|though|with|` +
		`done|finish\w*|takes?|lasts?|duration|meet|` + people + `|` +
		`der|die|das|eine?n?|les|une|las|una|uma|een|het|[ecmp][sd]t|utc|gmt|ces?t)\b`
)

var (
	circumstances = pattern(circumstance)
	hedges        = pattern(hedge)
	contentWord   = pattern(`\pL{3}|\p{Han}`)
	// timeWanted asks for time to meet, which the room finds and no person brings.
	timeWanted = pattern(`^(?:(?:find|pick|choose|fix|set|schedule|agree on) )?(?:an? )?(?:` + about + ` ?)?` +
		`(?:` + length + `|(?:couple of|few) hours|(?:some )?time|slot|day|weekend|` + dayPart + `)` +
		`(?:$| (?:for|to|with|that|when|in|on|at|by|the|next|this|some ?time|together|of (?:your|every\w+)|` + appointment + `)\b)` +
		`|^(?:find|pick|choose|fix|set|agree on) a date\b|^a date (?:in|for|that|when)\b`)
	// timeThenPlace is "Friday at Luigi's".
	timeThenPlace = pattern(`^(?:(?:on |or )?` + circumstance + `[ .-]*)+(?:(?:at|in|chez|if|works?|is|would)\b|[(@])`)
	// describes begins a list of facts about the event.
	describes = pattern(`^[-*•– ]*(?:` + hedge + ` |on |at )*(?:` + group + `|` + day + `\b|` + clock + `|` +
		onWeekday + `(?:` + dateOrClock + `|` + dayList + `\.? ` + month + `\b))`)
	foreignTime = pattern(dateOrClock + `|\d ?[月日時点人名월일시명]`)
)

// isScrap reports whether an item of a list is a time, a length of time or a head count, and so no job.
func isScrap(item string) bool {
	if timeWanted.MatchString(item) || timeThenPlace.MatchString(item) {
		return true
	}
	rest := circumstances.ReplaceAllString(item, " ")
	return rest != item && !contentWord.MatchString(hedges.ReplaceAllString(rest, " "))
}
