package coalitionstart

import (
	_ "embed" // for the keywords
	"strings"
	"sync"
)

//go:embed languages.txt
var keywordFile string

// longestPhrase is how many words a keyword may have.
const longestPhrase = 4

// language maps its keywords to the English ones that the rules know.
type language struct {
	tag     string
	english map[string]string
}

var languages = sync.OnceValue(func() (all []language) {
	for _, section := range strings.Split(keywordFile, "\n[")[1:] {
		tag, entries, _ := strings.Cut(section, "]")
		l := language{tag, map[string]string{}}
		for _, entry := range strings.Fields(entries) {
			phrases, english, _ := strings.Cut(strings.ReplaceAll(entry, "_", " "), "=")
			for phrase := range strings.SplitSeq(phrases, ",") {
				l.english[phrase] = english
			}
		}
		all = append(all, l)
	}
	return all
})

var word = pattern(`\pL+['’]?`)

// translation rewrites the keywords of the language that has the most in a text; none for English.
// The author's own language wins a tie with any but English, and needs only one keyword instead of two.
func translation(text, authors string) (best []edit, from language, known bool) {
	authors, _, _ = strings.Cut(strings.ToLower(authors), "-")
	_, english := languages()[0].keywords(text)
	most := 1
	for _, l := range languages()[1:] {
		if edits, n := l.keywords(text); n > english && (n > most || n == most && l.tag == authors) {
			best, from, most = edits, l, n
		}
	}
	return best, from, english > 0 || best != nil
}

// keywords prefers the longest phrase, and also counts the words that it knows.
func (l language) keywords(text string) (edits []edit, known int) {
	all := word.FindAllStringIndex(text, -1)
	for i := 0; i < len(all); i++ {
		for n := min(longestPhrase, len(all)-i); n > 0; n-- {
			at := extent{all[i][0], all[i+n-1][1]}
			english, found := l.english[strings.ReplaceAll(strings.ToLower(text[at.from:at.to]), "’", "'")]
			if !found {
				continue
			}
			if english != "" {
				edits = append(edits, edit{at, english})
			}
			known += n
			i += n - 1
			break
		}
	}
	return edits, known
}
