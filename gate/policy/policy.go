// Package policy reads the gate's policy: which tool calls pass, which are denied,
// and who decides on the others. docs/gate.md describes the file.
package policy

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/deliberd/deliberd/machine"
)

// Codes of this package's refusals.
const (
	CodeBadPolicy       = "bad_policy"
	CodeUnknownTool     = "unknown_tool"     // the server lists no such tool
	CodeUnknownArgument = "unknown_argument" // a condition reads an argument that none of its tools has
	CodeBadArguments    = "bad_arguments"    // a call's arguments cannot be judged
)

// MaxBytes is the size of the largest policy.
const MaxBytes = 256 << 10

const (
	defaultTimeout = 5 * time.Minute
	maxTimeout     = 7 * 24 * time.Hour
)

// Effect is what happens to a call on which nobody decides.
type Effect string

// The effects.
const (
	Allow Effect = "allow"
	Deny  Effect = "deny"
)

// Policy is an ordered list of rules. It is safe for concurrent use.
type Policy struct {
	Server    string        `yaml:"server"`  // what those who decide know the server as
	Timeout   time.Duration `yaml:"timeout"` // of rules without their own
	Rules     []*Rule       `yaml:"rules"`
	Otherwise Effect        `yaml:"otherwise"` // for calls that no rule matches
}

// Rule says what happens to some calls: exactly one of Then, Agora, ACP and Deliberatic is set.
type Rule struct {
	Name        string        `yaml:"name"`  // "rule 1", … by default
	Tools       []string      `yaml:"tools"` // names, in which * stands for any text
	When        string        `yaml:"when"`  // CEL over tool and args; empty: always
	Reason      string        `yaml:"reason"`
	Timeout     time.Duration `yaml:"timeout"`
	Then        Effect        `yaml:"then"`
	Agora       *Agora        `yaml:"agora"`
	ACP         *ACP          `yaml:"acp"`
	Deliberatic *Deliberatic  `yaml:"deliberatic"`

	patterns  []*regexp.Regexp // of Tools
	condition *condition       // of When
}

// Parse reads a policy, strictly, and fills in its defaults. It refuses with bad_policy.
func Parse(text []byte) (*Policy, error) {
	p, err := decode(text)
	if err == nil {
		err = p.prepare()
	}
	if err != nil {
		return nil, machine.Refuse(CodeBadPolicy, "correct the policy; `deliberd gate --help` shows one", "the policy cannot be used: %v", err)
	}
	return p, nil
}

var unknownMember = regexp.MustCompile(`field (.*) not found in type \S+`)

func decode(text []byte) (*Policy, error) {
	if len(text) > MaxBytes {
		return nil, fmt.Errorf("it has more than %d bytes", MaxBytes)
	}
	dec := yaml.NewDecoder(bytes.NewReader(text))
	dec.KnownFields(true)
	p := &Policy{}
	var mismatch *yaml.TypeError
	switch err := dec.Decode(p); {
	case errors.Is(err, io.EOF):
		return nil, errors.New("it is empty")
	case errors.As(err, &mismatch):
		plain := strings.NewReplacer("cannot unmarshal !!", "cannot read the ", "into time.Duration", "as a duration such as 90s", "into []string", "as a list such as [a, b]", "into uint64", "as a count")
		return nil, errors.New(plain.Replace(unknownMember.ReplaceAllString(mismatch.Errors[0], `unknown member "$1"`)))
	case err != nil:
		return nil, err
	}
	if !errors.Is(dec.Decode(new(yaml.Node)), io.EOF) {
		return nil, errors.New("a second document follows it")
	}
	var root yaml.Node
	if err := yaml.Unmarshal(text, &root); err != nil {
		return nil, err
	}
	var lines [][]rune
	for line := range bytes.Lines(text) {
		lines = append(lines, bytes.Runes(line))
	}
	return p, refuseDropped(&root, lines)
}

// refuseDropped refuses what decoding passes over: missing values, and tags. YAML reads
// `when: !args.safe` as no condition, and `when: ! args.safe` as the opposite one.
func refuseDropped(n *yaml.Node, lines [][]rune) error {
	tagged := n.Kind == yaml.ScalarNode && n.Line <= len(lines) && n.Column <= len(lines[n.Line-1]) && lines[n.Line-1][n.Column-1] == '!'
	if tagged || n.Style&yaml.TaggedStyle != 0 || n.Kind == yaml.ScalarNode && (n.Value == "" || n.Tag == "!!null") {
		return fmt.Errorf("line %d: a value is missing, or begins with ! and needs quotes", n.Line)
	}
	for _, child := range n.Content {
		if err := refuseDropped(child, lines); err != nil {
			return err
		}
	}
	return nil
}

func (p *Policy) prepare() error {
	if p.Server == "" {
		return errors.New("`server` is missing: the name by which those who decide know the server")
	}
	if p.Otherwise != Allow && p.Otherwise != Deny {
		return errors.New("`otherwise` must be allow or deny: what happens to calls that no rule matches")
	}
	for i, r := range p.Rules {
		r.Name = cmp.Or(r.Name, fmt.Sprint("rule ", i+1))
		r.Timeout = cmp.Or(r.Timeout, p.Timeout, defaultTimeout)
		if err := r.prepare(); err != nil {
			return fmt.Errorf("%s: %w", r.Name, err)
		}
	}
	return nil
}

func (r *Rule) prepare() (err error) {
	chosen := slices.DeleteFunc([]bool{r.Then != "", r.Agora != nil, r.ACP != nil, r.Deliberatic != nil}, func(set bool) bool { return !set })
	switch {
	case len(r.Tools) == 0:
		return errors.New("`tools` is missing")
	case len(chosen) != 1:
		return errors.New("it needs exactly one of then, agora, acp and deliberatic")
	case r.Then != "" && r.Then != Allow && r.Then != Deny:
		return fmt.Errorf("`then` is %q, not allow or deny", r.Then)
	case r.Timeout < time.Second || r.Timeout > maxTimeout:
		return fmt.Errorf("the timeout is %s, not between 1s and %s", r.Timeout, maxTimeout)
	}
	for _, tool := range r.Tools {
		pattern, err := regexp.Compile("(?s)^" + strings.ReplaceAll(regexp.QuoteMeta(tool), `\*`, ".*") + "$")
		if err != nil {
			return err
		}
		r.patterns = append(r.patterns, pattern)
	}
	if r.When != "" {
		if r.condition, err = compile(r.When); err != nil {
			return fmt.Errorf("when: %w", err)
		}
	}
	if r.Then != "" {
		return nil
	}
	return r.prepareProposal()
}
