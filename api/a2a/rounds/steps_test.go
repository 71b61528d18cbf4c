package rounds

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/deliberatic"
)

func TestEveryActionIsDeclaredAsAMessageOrNot(t *testing.T) {
	t.Parallel()
	kinds := slices.Concat(deliberatic.New().Kinds(), agora.New().Kinds())
	for _, k := range kinds {
		if _, declared := isMessage[k.Name]; !declared {
			t.Errorf("add %s to isMessage in api/a2a/rounds/steps.go: true makes it an A2A message", k.Name)
		}
	}
	verbs := map[string]string{}
	for name, s := range stepsOf(kinds) {
		opens := name == string(deliberatic.KindOpen) || name == string(agora.KindPropose)
		if s.round == "" && !opens {
			t.Errorf("%s cannot be a message: its body needs the field round or roundId, which taskId fills", name)
		}
		_, verb, _ := strings.Cut(name, ".")
		if other := verbs[verb]; other != "" {
			t.Errorf("%s and %s would both be messages of type %s; give the new one another verb", name, other, verb)
		}
		verbs[verb] = name
	}
}
