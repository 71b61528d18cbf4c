package coalitionstart

import "slices"

// holidayName is a day of the year that is named after its weekday. In a translated goal, only the weekday is English.
var holidayName = pattern(`\b(?:(?:mothering|easter|palm|whit|advent|remembrance|pentecost|trinity|harvest|bowl|` +
	`stir[ -]up|shrove|pancake|fat|giving|ash|maundy|holy|cyber|holiday|thanksgiving|carnival|` +
	`oster|pfingst|rosen|goede|witte)[ -]` + anyWeekday + `|(?:good|black) fri(?:day)?` +
	`|` + weekday + ` (?:saint|sant[oa]|gras|grasso|(?:of|from|des?|di|delle) ` +
	`(?:easter|advent|p[aâá]ques|p[aá]s[cq][uo]a|ramos|rameaux|palme|pentec\pL+|cendres|ceniza|resurrección|carnaval))` +
	`|(?:oster|pfingst|kar|rosen|palm|advents|toten)(?:sonn|mon|frei|sams)tag|gründonnerstag|aschermittwoch)\b`)

func holidaysIn(text string) (all []extent) {
	for _, m := range holidayName.FindAllStringIndex(text, -1) {
		all = append(all, extent{m[0], m[1]})
	}
	return all
}

// withHolidays makes a holiday an unknown day, because its date depends on the country and the church.
// If the goal also gives a date, the holiday is only a part of the event's name.
func withHolidays(text string, dates []date) []date {
	for _, name := range holidaysIn(text) {
		dates = slices.DeleteFunc(dates, func(d date) bool { return d.overlaps(name) && d.to <= name.to })
		dated, listed := false, false
		for i, d := range dates {
			dated = dated || !d.weekday
			if d.overlaps(name) { // "Palm Sunday 14 April"
				dates[i].from = name.to
			} else if m := link.FindStringSubmatch(text[min(d.to, name.to):max(d.from, name.from)]); m != nil {
				listed = listed || m[1]+m[3] != "" || word.MatchString(m[2])
			}
		}
		if !dated || listed {
			dates = append(dates, date{extent: name})
			slices.SortFunc(dates, func(a, b date) int { return a.from - b.from })
		}
	}
	return dates
}
