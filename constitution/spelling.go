package constitution

// Domain files and policies accept a number in quotes, and a keyword in any case. A constitution is read by the state
// machine, so it accepts them only from [feature.ConstitutionSpellings] on.

import (
	"gopkg.in/yaml.v3"

	"github.com/deliberd/deliberd/internal/base/feature"
)

// spelling is the state-machine version under which a file is read.
type spelling uint64

// keyword gives read a value in lower case.
func (s spelling) keyword(read func(*yaml.Node) error) func(*yaml.Node) error {
	return s.respell(read, func(n *yaml.Node) {
		word := []byte(n.Value)
		for i, letter := range word {
			if 'A' <= letter && letter <= 'Z' { // only ASCII, so that no table of Unicode decides
				word[i] += 'a' - 'A'
			}
		}
		n.Value = string(word)
	})
}

// unquoted gives read a value with the type that it would have without its quotes.
func (s spelling) unquoted(read func(*yaml.Node) error) func(*yaml.Node) error {
	return s.respell(read, func(n *yaml.Node) {
		if n.Tag == "!!str" {
			n.Tag = (&yaml.Node{Kind: yaml.ScalarNode, Value: n.Value}).ShortTag()
		}
	})
}

func (s spelling) respell(read func(*yaml.Node) error, change func(*yaml.Node)) func(*yaml.Node) error {
	return func(n *yaml.Node) error {
		respelled := *n
		if s >= feature.ConstitutionSpellings && n.Kind == yaml.ScalarNode {
			change(&respelled)
		}
		return read(&respelled)
	}
}
