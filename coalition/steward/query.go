package steward

import (
	"encoding/json"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// The ids under which [Policies.ReviewQuery] refuses beside the policies' own.
const (
	NoStreetAddressInSearch = "no-street-address-in-search"
	NoPrivateValueInSearch  = "no-private-value-in-search"
)

// ReviewQuery judges a web search before it leaves the host: the policies judge
// it as a message to the whole Coalition, and it may hold neither a street
// address nor a private value. private are the values that members' vaults hold
// and that were not published. Whatever is not allowed must not be sent.
func (all Policies) ReviewQuery(query string, private []string) Verdict {
	payload, err := json.Marshal(coalition.Observe{Source: "chat", Content: query})
	if err != nil {
		return Verdict{Action: Block, Explain: "The search cannot be read."}
	}
	v := all.Review(Message{Type: coalition.TypeObserve, From: coalition.HostParticipant, Scope: coalition.Scope{Audience: coalition.Everybody}, Payload: payload})
	words := plainWords(query)
	if streetAddress(words) {
		v = v.And(Verdict{Action: Block, PolicyID: NoStreetAddressInSearch, Explain: "A street address is not sent to a search engine; name the district or the town."})
	}
	for _, value := range private {
		if w := plainWords(value); w != " " && strings.Contains(words, w) {
			return v.And(Verdict{Action: Block, PolicyID: NoPrivateValueInSearch, Explain: "The search holds a value that a member keeps private."})
		}
	}
	return v
}

// plainWords writes a text as its words with a blank before and after each.
// Signs of another script stand as they are, since fold would make them alike.
func plainWords(text string) string {
	var out strings.Builder
	out.WriteByte(' ')
	for _, r := range text {
		folded := fold(string(r))
		switch {
		case folded == string(letter) || folded == string(symbol) && r != symbol:
			out.WriteRune(r)
		case folded != "" && isWord(folded[0]):
			out.WriteString(folded)
		case folded != "" && !strings.HasSuffix(out.String(), " "):
			out.WriteByte(' ')
		}
	}
	if !strings.HasSuffix(out.String(), " ") {
		out.WriteByte(' ')
	}
	return out.String()
}

// A street with a house number before it ("12 Baker Street") or after it
// ("Hauptstrasse 5"). A street alone is a public place.
var (
	numberFirst = lazyregexp.New(` \d{1,5}[a-z]? ((north|south|east|west|n|s|e|w|saint|st|the|old|new|upper|lower|[a-z]+) ){1,3}(street|st|road|rd|avenue|ave|lane|ln|drive|boulevard|blvd|crescent|terrace|close|mews|court|way) `)
	between     = lazyregexp.New(` (in|on|at|near|of|along|by|from|to|for|and|or|with|off|around|best|open) `)
	numberLast  = lazyregexp.New(` ([a-z]*(strasse|strase|str|gasse|allee|weg|platz|ufer|damm|straat|gatan|vej)|[a-z]+ (street|road|avenue|lane|boulevard)) (\d{1,3})[a-z]? `)
	frenchStyle = lazyregexp.New(` \d{1,4}( bis| ter)? (rue|avenue|boulevard|chemin|impasse|quai) [a-z]+ | (rue|calle|via|avenida|rua) ([a-z]+ ){1,4}\d{1,4} `)
)

func streetAddress(words string) bool {
	for rest := words; ; {
		at := numberFirst.FindStringIndex(rest)
		if at == nil {
			break
		}
		if !between.MatchString(rest[at[0]:at[1]]) {
			return true
		}
		rest = rest[at[1]-1:]
	}
	return numberLast.MatchString(words) || frenchStyle.MatchString(words)
}
