package manual

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

const sample = "# Voting\n\nA **vote** takes 3<!--agora.Days--> days; see [the `rules`](../reference/votes.md#quorum),\n" +
	"[below](#steps), [a file](../../examples/v.py) and [CEL](https://cel.dev). `[a](b.md)` is code.\n\n" +
	"## Steps\n\n* Open a round, which needs a question that is long enough to wrap\n  twice.\n* Vote.\n\n" +
	"```sh\n# no heading <!-- kept -->\n```\n\n### Late\n\n| a | b |\n|---|---|\n| `x\\|y` | 1 |\n\n" +
	"## Steps\n\n| code | cause | fix |\n|---|---|---|\n| `late` | The voter has answered after the deadline. | Ask again. |\n"

func small(t testing.TB, text string, taken ...string) *Manual {
	pages, err := readPages(fstest.MapFS{
		"README.md":           {Data: []byte("# Index\r\n")},
		"guide/voting.md":     {Data: []byte(text)},
		"guide/votes.md":      {Data: []byte("# Counting\n\nA quorum, a quorum, a quorum and policies.\n")},
		"reference/votes.md":  {Data: []byte("# Rules\n\n## Quorum\n\nHalf.\n")},
		"reference/errors.md": {Data: []byte("# Errors\n\n| code | meaning |\n|---|---|\n| `late` | Too late. |\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	return &Manual{Pages: pages, taken: taken}
}

func TestAPageIsFormattedForATerminal(t *testing.T) {
	const want = `# Voting

A vote takes 3 days; see the 'rules'
(deliberd help reference/votes#quorum), below
(deliberd help voting#steps), a file
(examples/v.py in the source) and CEL
(https://cel.dev). '[a](b.md)' is code.

## Steps

* Open a round, which needs a question that is
  long enough to wrap twice.
* Vote.

'''sh
# no heading <!-- kept -->
'''

### Late

a      b
-----  -
'x|y'  1

## Steps

code: 'late'
    cause: The voter has answered after the
      deadline.
    fix: Ask again.
`
	if got, _ := small(t, sample).Find("voting", 50); got.Text != strings.ReplaceAll(want, "'", "`") {
		t.Errorf("got\n%s", got.Text)
	}
}

func TestATopicHasSeveralSpellings(t *testing.T) {
	m := small(t, sample, "voting", "late")
	for topic, want := range map[string]string{
		"guide/voting":         "page guide/voting",
		"docs/guide/voting.md": "page guide/voting",
		"/usr/share/doc/deliberd/docs/guide/voting.md": "page guide/voting",
		"Guide/Voting#Steps-1":                         "section guide/voting#steps-1",
		"votes#quorum":                                 "section reference/votes#quorum",
		"docs/README.md":                               "page manual",
		"errors#late":                                  "code errors#late",
		"votes":                                        " ", // two pages have this name
		"voting#none":                                  " ",
		"":                                             " ",
	} {
		if got, _ := m.Find(topic, 80); got.Kind+" "+got.Topic != want {
			t.Errorf("%q is the %s %s, want %q", topic, got.Kind, got.Topic, want)
		}
	}
	got, _ := m.Find("voting#steps", 80)
	if !strings.Contains(got.Text, "### Late") || strings.Contains(got.Text, "deadline") || strings.Contains(got.Text, "days") {
		t.Errorf("want the section with its subsections and nothing else, got\n%s", got.Text)
	}
}

func TestTheSearchPrefersAllWordsAndRanksHeadingsFirst(t *testing.T) {
	m := small(t, sample)
	for query, want := range map[string]string{
		"quorum":                  "reference/votes#quorum guide/votes voting",
		"how is a POLICY counted": "guide/votes",
		"xyzzy":                   "",
		"?":                       "",
	} {
		found := m.Search(query, 10)
		var got []string
		for _, hit := range found.Hits {
			got = append(got, hit.Topic)
		}
		if strings.Join(got, " ") != want || found.Total != len(got) || found.Partial && want != "" {
			t.Errorf("%q finds %+v, want %q", query, found, want)
		}
	}
}

func TestIfNoSectionHasAllWordsTheSearchFindsThoseWithTheMost(t *testing.T) {
	found := small(t, sample).Search("how is a policy counted, xyzzy or quorum", 10)
	if !found.Partial || found.Total != 1 || found.Hits[0].Topic != "guide/votes" {
		t.Errorf("found %+v", found)
	}
	if found := small(t, sample).Search("xyzzy quorum", 1); found.Hits[0].Topic != "reference/votes#quorum" {
		t.Errorf("a word that no section has changes the order: %+v", found)
	}
}

func TestATermOfTheGlossaryFindsItsDefinition(t *testing.T) {
	m := Open(nil)
	for _, term := range []string{"f", "attested", "signed checkpoint"} {
		hits := m.Search(term, 2).Hits
		if !slices.ContainsFunc(hits, func(hit Hit) bool { return strings.HasPrefix(hit.Excerpt, term+": ") }) {
			t.Errorf("%q finds %+v", term, hits)
		}
	}
}

func TestAPageWithoutATitleIsRefused(t *testing.T) {
	if _, err := readPages(fstest.MapFS{"README.md": {Data: []byte("no title\n")}}); err == nil {
		t.Error("the page was read")
	}
}

func TestEveryPageAndErrorCodePrintsWithLinksThatAreTopics(t *testing.T) {
	m := Open(nil)
	link, fenced := regexp.MustCompile(`\(deliberd help ([^ )]+)\)`), regexp.MustCompile("(?ms)^ *```.*?^ *```|`[^`]*`")
	linked := map[string]bool{}
	for _, topic := range m.Topics("") {
		entry, ok := m.Find(topic.Topic, 80)
		prose := fenced.ReplaceAllString(entry.Text, "")
		if !ok || strings.Contains(prose, "<!--") || strings.Contains(prose, ".md)") || strings.Contains(prose, glue) {
			t.Errorf("%s is missing, or has a comment or a link to a file", topic.Topic)
		}
		for _, l := range link.FindAllStringSubmatch(entry.Text, -1) {
			linked[l[1]] = true
		}
	}
	for topic := range linked {
		name, anchor, _ := strings.Cut(topic, "#")
		if pages := m.Named(name); len(pages) != 1 || pages[0].part(anchor) == nil {
			t.Errorf("a link leads to %s, which is no topic", topic)
		}
	}
	if len(linked) < len(m.Pages) {
		t.Errorf("found only %d links", len(linked))
	}
}

func FuzzAnyPageCanBePrintedAndSearched(f *testing.F) {
	f.Add(sample, "voting#steps")
	f.Add("|\n|-\n```\n* \n#\n## ", "#")
	f.Fuzz(func(t *testing.T, text, topic string) {
		m := small(t, "# Title\n"+strings.ReplaceAll(text, "-- ", "--_"))
		if _, ok := m.Find("voting", 40); !ok {
			t.Error("the page is not found")
		}
		m.Find(topic, 40)
		for _, hit := range m.Search(topic, 10).Hits {
			if _, ok := m.Find(hit.Topic, 40); !ok {
				t.Errorf("the hit %s is no topic", hit.Topic)
			}
		}
	})
}
