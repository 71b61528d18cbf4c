package panel

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/spelling"
)

// Small models answer in whole sentences, and cannot compare answers. This file recognizes the
// English sentences that add nothing to the question but the answer. Any other is left to the models.

var (
	announced = lazyregexp.New(`(?i)^(?:(?:the|my) )?(?:(?:correct|final|right) )?answer(?: is:?|:) (.+)$`)
	pronoun   = lazyregexp.New(`^(?i:it is|it['’]s|it was|that is|that['’]s) ([\p{Lu}\d].*)$`)
	clause    = lazyregexp.New(`^(.*?)(?:[?:]|[,.] |\.?$)`)

	copulas  = []string{"is", "are", "was", "were"}
	subjects = []string{"what", "which", "who"}
)

// gist is the part of a one-line answer that does not repeat the question: "Canberra" for "The
// capital of Australia is Canberra." A negation or a further claim stays in it.
func gist(question, answer string) string {
	if len(answer) > maxOption || strings.Contains(answer, "\n") {
		return answer
	}
	if m := announced.FindStringSubmatch(answer); m != nil {
		return m[1]
	}
	asked := askedWords(question)
	if len(asked) < 2 {
		return answer
	}
	if m := pronoun.FindStringSubmatch(answer); m != nil && strings.HasPrefix(asked[0], "wh") && !hasQuotes(question) {
		return m[1]
	}
	for _, start := range sentenceStarts(asked) {
		if n := len(start) + 1; len(answer) > n && strings.EqualFold(answer[:n], start+" ") {
			return answer[n:]
		}
	}
	sentence := strings.TrimSuffix(answer, ".")
	for _, end := range sentenceEnds(asked) {
		if n := len(sentence) - len(end) - 1; n > 0 && strings.EqualFold(sentence[n:], " "+end) {
			return sentence[:n]
		}
	}
	return answer
}

// hasQuotes reports whether a question may ask for a translation, in which every word counts.
func hasQuotes(question string) bool { return strings.ContainsAny(question, `"“«:`) }

// askedWords are those of the question's first clause, in lower case.
func askedWords(question string) []string {
	line, _, _ := strings.Cut(cut(question, maxOption), "\n")
	first := strings.ToLower(clause.FindStringSubmatch(line)[1])
	return strings.Fields(strings.NewReplacer("what's ", "what is ", "what’s ", "what is ", "who's ", "who is ").Replace(first))
}

// sentenceStarts are what may precede the answer: for "What is the capital of Peru?", "the capital
// of peru is" and "the capital is".
func sentenceStarts(asked []string) (starts []string) {
	var subject, verbs []string
	switch verb := slices.IndexFunc(asked, func(word string) bool { return slices.Contains(copulas, word) }); {
	case verb < 0 && asked[0] == "name":
		subject, verbs = asked[1:], copulas[:2]
	case verb == 1 && asked[0] == "where":
		subject, verbs = asked[2:], []string{asked[1] + " in"}
	case verb == 1 && slices.Contains(subjects, asked[0]):
		subject, verbs = asked[2:], []string{asked[1], "=", "equals"}
	case verb == 2 && slices.Contains(subjects, asked[0]): // which city is the capital
		subject, verbs = asked[3:], asked[2:3]
	}
	for _, verb := range verbs {
		for _, phrase := range phrasings(strings.Join(subject, " ")) {
			starts = append(starts, phrase+" "+verb)
		}
	}
	return starts
}

// phrasings are the ways to repeat a subject: "the capital of peru", "the capital" and "peru's
// capital", each with and without an article.
func phrasings(subject string) []string {
	subject = strings.TrimPrefix(subject, "the ")
	all := []string{subject, "the " + subject}
	if noun, owner, ok := strings.Cut(subject, " of "); ok {
		all = append(all, noun, "the "+noun, owner+"'s "+noun, owner+"’s "+noun)
	}
	return all
}

// sentenceEnds are what may follow the answer, if it takes the place of "who", "what" or "which city".
func sentenceEnds(asked []string) (ends []string) {
	if !slices.Contains(subjects, asked[0]) {
		return nil
	}
	ends = append(ends, strings.Join(asked[1:], " "))
	if len(asked) > 3 && asked[0] != "who" && slices.Contains(copulas, asked[2]) {
		ends = append(ends, strings.Join(asked[2:], " "))
	}
	for _, end := range ends {
		ends = append(ends, strings.Replace(end, " the ", " ", 1))
	}
	return ends
}

var (
	negation    = lazyregexp.New(`(?i)\b(not|never)\b|n['’]t\b`)
	punctuation = lazyregexp.New(`[,;:.!?]( |$)`)
)

// negates reports whether text denies answer in so many words: it is the answer with "not", or it
// has "not ANSWER" or "ANSWER is not".
func negates(text, answer string) bool {
	if !negation.MatchString(text) || negation.MatchString(answer) {
		return false
	}
	words := func(s string) string { return " " + oneLine(punctuation.ReplaceAllString(spelling.Key(s), " ")) + " " }
	text, answer = words(text), words(answer)
	denials := []string{" not" + answer, "n't" + answer, " never" + answer, answer + "is not ", answer + "isn't "}
	return oneLine(negation.ReplaceAllString(text, "")) == oneLine(answer) ||
		slices.ContainsFunc(denials, func(denial string) bool { return strings.Contains(text, denial) })
}
