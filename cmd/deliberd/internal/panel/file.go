package panel

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

const fileFix = "see `deliberd ask --help` for the format of a panel file"

// Parse reads a panel file, which is YAML or JSON, over [DefaultRules]. Its errors name the
// line and never repeat a value, which could be an API key in the wrong place.
func Parse(name string, raw []byte) (Config, error) {
	c := Config{Rules: DefaultRules()}
	f, err := input.Decode("", raw)
	var root *yaml.Node
	if err == nil {
		root, err = f.YAMLNode()
	}
	switch {
	case err != nil:
		err = errors.New(llm.Excerpt(err.Error()))
	case root == nil:
		err = errors.New("the file is empty")
	default:
		err = c.read(root)
	}
	if err != nil {
		return c, machine.Refuse(CodeBadPanel, fileFix, "%s: %v", name, err)
	}
	return c, nil
}

func onLine(n *yaml.Node, format string, args ...any) error {
	return &input.Error{Line: n.Line, Column: n.Column, Cause: fmt.Sprintf(format, args...)}
}

// fields says how to read each key of a mapping.
type fields map[string]func(*yaml.Node) error

var keyLike = lazyregexp.New(`(?i)key|token|secret|password`)

func (f fields) read(n *yaml.Node) error {
	known := strings.Join(slices.Sorted(maps.Keys(f)), ", ")
	if n.Kind != yaml.MappingNode {
		return onLine(n, "expected a mapping with the keys %s", known)
	}
	seen := map[string]bool{}
	for pair := range slices.Chunk(n.Content, 2) {
		key, value := pair[0].Value, pair[1]
		if value.Kind == yaml.AliasNode {
			value = value.Alias
		}
		switch {
		case f[key] == nil && (strings.HasSuffix(key, "_tokens") || key == "temperature"):
			return onLine(pair[0], "unknown key %.24q; a field of the request belongs in a model's request, as in request: {max_tokens: 4096}", key)
		case f[key] == nil && keyLike.MatchString(key):
			return onLine(pair[0], "unknown key %.24q; an API key belongs in an environment variable, which a model's key_env names", key)
		case f[key] == nil:
			return onLine(pair[0], "unknown key %.24q; the keys here are %s", key, known)
		case seen[key]:
			return onLine(pair[0], "%s is given twice", key)
		}
		seen[key] = true
		if err := f[key](value); err != nil {
			return err
		}
	}
	return nil
}

// scalar reads a value of one type.
func scalar(into any, wanted string) func(*yaml.Node) error {
	return func(n *yaml.Node) error {
		if n.Kind != yaml.ScalarNode || n.Tag == "!!null" || input.YAMLScalar(n, into) != nil {
			return onLine(n, "expected %s", wanted)
		}
		return nil
	}
}

func (c *Config) read(n *yaml.Node) error {
	var method string
	var influence deliberatic.Influence
	err := fields{
		"influence":        scalar(&influence, "one-vote, per-author or per-argument"),
		"synthesize":       scalar(&c.Synthesize, "true or false"),
		"measure":          scalar(&c.Measure, "a command line in one string"),
		"stop_early":       scalar(&c.StopEarly, "true or false"),
		"models":           c.readSeats,
		"method":           scalar(&method, "the name of a method"),
		"domain":           scalar(&c.Domain, "a domain such as code.review"),
		"debate":           scalar(&c.Debate, "a whole number"),
		"min_answers":      scalar(&c.MinAnswers, "a whole number"),
		"model_timeout":    scalar(&c.Timeout, "a duration such as 90s"),
		"review_below":     scalar(&c.ReviewBelow, "a probability such as 0.8"),
		"review_overruled": scalar(&c.ReviewOverruled, "true or false"),
		"review_dissent":   scalar(&c.ReviewDissent, "true or false"),
	}.read(n)
	c.Rules = c.WithInfluence(deliberatic.Influence(strings.ToLower(string(influence))))
	c.Method = cmp.Or(strings.ToLower(method), c.Method)
	return err
}

var (
	variable    = lazyregexp.New(`^[A-Z_][A-Z0-9_]*$`)
	credentials = lazyregexp.New(`@|\?.*(` + keyLike.String() + `)`) // in a URL
)

func (c *Config) readSeats(list *yaml.Node) error {
	if list.Kind != yaml.SequenceNode {
		return onLine(list, "expected a list of models")
	}
	for _, n := range list.Content {
		var s Seat
		var spec string
		read := scalar(&spec, "NAME or NAME@BASE_URL")
		if n.Kind == yaml.MappingNode {
			read = fields{"model": read, "key_env": scalar(&s.KeyEnv, "the name of a variable"), "id": scalar(&s.Agent, "an agent ID"),
				"request": s.readRequest, "command": scalar(&s.Command, "a command line in one string")}.read
		}
		err := read(n)
		if err != nil {
			return err
		}
		if s.Command = strings.TrimSpace(s.Command); s.Command != "" {
			if spec != "" || s.KeyEnv != "" || s.Request != nil {
				return onLine(n, "a seat with a command has no model, key_env or request")
			}
			c.Seats = append(c.Seats, s)
			continue
		}
		if s.Spec, err = llm.ParseSpec(spec); err != nil {
			r, _ := machine.IsRefusal(err)
			return onLine(n, "%s; %s", r.Message, r.Fix)
		}
		if credentials.MatchString(s.Spec.BaseURL) {
			return onLine(n, "the URL holds credentials; put the API key into an environment variable, and name that in key_env")
		}
		if s.KeyEnv != "" && !variable.MatchString(s.KeyEnv) {
			return onLine(n, "key_env must be the name of an environment variable, such as OPENAI_API_KEY, and not the key")
		}
		c.Seats = append(c.Seats, s)
	}
	return nil
}

// readRequest reads fields that go into the body of each request as they are.
func (s *Seat) readRequest(n *yaml.Node) error {
	if n.Kind != yaml.MappingNode || n.Decode(&s.Request) != nil {
		return onLine(n, "expected a mapping of request fields, such as {max_tokens: 4096}")
	}
	if _, err := json.Marshal(s.Request); err != nil {
		return onLine(n, "the request fields cannot be written as JSON")
	}
	return nil
}
