package generate

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// object is an object type of an SDK. Many methods have the same one, and it is written only once.
type object struct {
	fields string   // in the SDK's language, with references in place of the objects among them
	names  []string // its paths, such as AgoraVoteResult and AgoraGetResult_Tally
}

// name is the path under which the object is defined: the least nested one, and of those the shortest.
func (o *object) name() string {
	return slices.MinFunc(o.names, func(a, b string) int {
		return cmp.Or(cmp.Compare(strings.Count(a, "_"), strings.Count(b, "_")), cmp.Compare(len(a), len(b)))
	})
}

// objects collects the distinct object types of an SDK. An object's name is known only once all of them are there, so
// text has references until [objects.resolve] replaces them.
type objects struct {
	all   []*object // each after those that it refers to
	paths map[string]bool
	err   error
}

var reference = regexp.MustCompile("\x00[0-9]+\x00")

// add records that the object at a path has these fields, and returns a reference to it.
func (t *objects) add(path, fields string) string {
	if t.paths[path] {
		t.err = errors.Join(t.err, fmt.Errorf("two types are named %s; rename one of their methods or fields", path))
	}
	if t.paths == nil {
		t.paths = map[string]bool{}
	}
	t.paths[path] = true
	i := slices.IndexFunc(t.all, func(o *object) bool { return o.fields == fields })
	if i < 0 {
		i = len(t.all)
		t.all = append(t.all, &object{fields: fields})
	}
	t.all[i].names = append(t.all[i].names, path)
	return fmt.Sprintf("\x00%d\x00", i)
}

// resolve replaces each reference in a text with what write returns for its object.
func (t *objects) resolve(text string, write func(*object) string) string {
	return reference.ReplaceAllStringFunc(text, func(found string) string { return write(t.at(found)) })
}

// references counts how often each object is referred to, by other objects and by a text.
func (t *objects) references(text string) map[*object]int {
	for _, o := range t.all {
		text += o.fields
	}
	counts := map[*object]int{}
	for _, found := range reference.FindAllString(text, -1) {
		counts[t.at(found)]++
	}
	return counts
}

func (t *objects) at(reference string) *object {
	i, _ := strconv.Atoi(strings.Trim(reference, "\x00")) // add has written the number
	return t.all[i]
}
