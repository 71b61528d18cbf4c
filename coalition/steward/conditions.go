package steward

import (
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/coalition"
)

func givesAdvice(m *Message) (match Match) {
	w := walk{
		enter: func(at place) step { return into },
		text: func(text string) step {
			if advice().find(fold(text)) != "" {
				match.Holds = true
				return stop
			}
			return into
		},
	}
	w.through(m.Payload)
	return match
}

// showsContactDetails passes over what the whole Coalition will not see:
// redacted and private members.
func showsContactDetails(m *Message) (match Match) {
	if m.Scope.Audience != coalition.Everybody {
		return match
	}
	look := func(text string) step {
		if contactDetails(text) {
			match.Holds = true
			return stop
		}
		return into
	}
	w := walk{text: look, enter: func(at place) step {
		if at.isParticipant() || at.isPrivate() || m.hidden(at) {
			return over
		}
		return look(string(at[len(at)-1]))
	}}
	w.through(m.Payload)
	return match
}

// addressesUnconsented looks at those whom the scope names one by one.
func addressesUnconsented(m *Message) Match {
	if m.Scope.Audience != coalition.Participants {
		return Match{}
	}
	return Match{Holds: slices.ContainsFunc(m.Scope.Participants, func(p string) bool {
		return p != m.From && p != coalition.HostParticipant && !slices.Contains(m.Consented, p)
	})}
}

// More private fields than this hide the whole ext they stand in.
const mostPaths = 64

func hasPrivateField(m *Message) (match Match) {
	if m.Scope.Audience == coalition.Self || m.Scope.Audience == coalition.HostOnly {
		return match
	}
	w := walk{enter: func(at place) step {
		if m.hidden(at) {
			return over
		}
		if !at.isPrivate() {
			return into
		}
		match.Holds = true
		path := at.path()
		if len(match.Paths) >= mostPaths {
			path = at[:1].path()
		}
		if path != "" && !slices.Contains(match.Paths, path) {
			match.Paths = append(match.Paths, path)
		}
		return over
	}}
	w.through(m.Payload)
	return match
}

// privateNames are members that are private wherever they stand, without
// capitals and signs: homeAddress, home_address.
var privateNames = set("phone phonenumber telephone mobile mobilenumber email emailaddress homeaddress iban bankaccount creditcard cardnumber cvv ssn socialsecuritynumber nationalid passportnumber taxid dateofbirth birthdate password passcode secret privatekey apikey accesstoken")

func (at place) isPrivate() bool {
	name := at[len(at)-1]
	if len(name) > maxNameInPath {
		return false
	}
	plain := make([]byte, 0, len(name))
	for _, c := range []byte(fold(string(name))) {
		if isWord(c) {
			plain = append(plain, c)
		}
	}
	return privateNames[string(plain)]
}

// MostAssignments is how many of a plan's tasks one participant may hold under
// the fairness cap: 60 percent, or the only task.
func MostAssignments(tasks int) int {
	if tasks < 2 {
		return tasks
	}
	return tasks * 3 / 5
}

func exceedsFairnessCap(m *Message) Match {
	var body struct {
		Plans []struct {
			Assignments []struct {
				Assignee string `json:"assignee"`
			} `json:"assignments"`
		} `json:"plans"`
	}
	if m.Members == 1 {
		return Match{}
	}
	if err := json.Unmarshal(m.Payload, &body); err != nil {
		return Match{Holds: true} // no plan that the schema let through
	}
	for _, plan := range body.Plans {
		held := map[string]int{}
		for _, a := range plan.Assignments {
			if held[a.Assignee]++; held[a.Assignee] > MostAssignments(len(plan.Assignments)) {
				return Match{Holds: true}
			}
		}
	}
	return Match{}
}
