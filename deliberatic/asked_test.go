package deliberatic_test

import (
	"crypto/sha256"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

func TestTheEventThatEndsARoundSaysWhatWasAskedFromVersion4(t *testing.T) {
	sum := func(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }
	longest, long := strings.Repeat("ü", 2048), strings.Repeat("?", 4097)
	for name, c := range map[string]struct {
		version uint64
		body    obj
		want    *deliberatic.Asked
	}{
		"version 3": {3, obj{"question": "To whom?"}, nil},
		"version 4": {4, nil, &deliberatic.Asked{}},
		"title":     {feature.Latest, nil, &deliberatic.Asked{}},
		"quoted":    {feature.Latest, obj{"question": longest}, &deliberatic.Asked{Question: longest, QuestionSHA256: sum(longest)}},
		"hashed":    {feature.Latest, obj{"question": long}, &deliberatic.Asked{QuestionSHA256: sum(long)}},
		"options and task": {feature.Latest, obj{"options": []any{"<b>", 1.0}, "task": obj{"z": 1, "a": "&"}},
			&deliberatic.Asked{OptionsSHA256: sum(`["<b>",1]`), TaskSHA256: sum(`{"a":"&","z":1}`)}},
	} {
		r := newRig(t)
		r.Version = c.version
		round := r.open(c.body)
		ended := r.done(round, agents...)
		if c.want != nil {
			c.want.Title, c.want.Opener, c.want.Domain = "Lend?", "ann", "risk"
		}
		at := slices.IndexFunc(r.Events, func(e machine.Event) bool { return e.Type == deliberatic.DecidedEvent })
		if got := r.Events[at].Data.(*deliberatic.Verdict).Asked; !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: the event has %+v", name, got)
		}
		if ended.Verdict.Asked != nil || r.view(round).Verdict.Asked != nil {
			t.Errorf("%s: the kept response or the stored verdict repeats the question", name)
		}
	}
}
