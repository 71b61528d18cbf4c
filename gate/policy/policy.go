// Package policy reads the gate's policy: which tool calls pass, which are denied,
// and who decides on the others. docs/reference/gate-policy.md describes the file.
package policy

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/internal/sys/protect"
	"github.com/deliberd/deliberd/machine"
)

// Codes of this package's refusals.
const (
	CodeBadPolicy       = "bad_policy"
	CodeUnknownTool     = "unknown_tool"     // the server lists no such tool
	CodeUnknownArgument = "unknown_argument" // a condition reads an argument that none of its tools has
	CodeBadArguments    = "bad_arguments"    // a call's arguments cannot be judged
)

// ProtectGate in [Policy.Protect] stands for the gate's own files.
const ProtectGate = "gate"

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
	Defer Effect = "defer" // to a coding agent's own sandbox and prompts; only a hook can
)

func (e Effect) known() bool { return e == Allow || e == Deny || e == Defer }

// Policy is an ordered list of rules. It is safe for concurrent use.
type Policy struct {
	Server    string        `yaml:"server"`   // what those who decide know the server as
	Timeout   time.Duration `yaml:"timeout"`  // of rules without their own
	Takeover  bool          `yaml:"takeover"` // of rules without their own
	Rules     []*Rule       `yaml:"rules"`
	Otherwise Effect        `yaml:"otherwise"` // for calls that no rule matches
	// Unparsed says who gets the parts that cannot be parsed: defer, deny, or the name of a rule.
	Unparsed string `yaml:"unparsed"`
	// Secrets are patterns for the names of arguments that are recorded only as HMACs.
	Secrets []string `yaml:"secrets"`
	// AuditArguments, if false, keeps the arguments of all calls out of the audit.
	AuditArguments *bool `yaml:"audit_arguments"`
	// Protect lists the files and directories that no request may lead into, or [ProtectGate].
	Protect []string `yaml:"protect"`
	// Roots are the directories that the server gets instead of the client's roots. If it is
	// nil, the client's roots pass; if it is empty, the server gets none.
	Roots []string `yaml:"roots"`
	// Standing, if false, forbids standing approvals under rules without their own setting.
	Standing *bool `yaml:"standing"`
	// Activity says what deliberd's commands send to the cluster about each call: calls, which is
	// the default, arguments or off.
	Activity string `yaml:"activity"`
	// Git, if set, has calls judged by what git says that they will change.
	Git *Git `yaml:"git"`

	sha256   string // of the text
	origin   string // see [ParseShared]
	unparsed *Rule  // of Unparsed
	respells bool   // see [Policy.respelled]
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
	// Takeover lets a retry of a call continue the decision that an earlier attempt opened.
	Takeover *bool `yaml:"takeover"`
	// Optional lets the server lack the rule's tools, as when they depend on the client.
	Optional bool `yaml:"optional"`
	// ReadOnly limits the rule to the tools that the server marks as read-only at the time of the call.
	ReadOnly bool `yaml:"read_only"`
	// Secrets and AuditArguments add to the policy's, for all calls of the rule's tools.
	Secrets        []string `yaml:"secrets"`
	AuditArguments *bool    `yaml:"audit_arguments"`
	// Commands, Paths and Does limit the rule to some parts of the calls of a hook or of deliberd exec.
	Commands []string `yaml:"commands"`
	Paths    []string `yaml:"paths"`
	Does     []string `yaml:"does"` // read, plan, publish, merge, deploy, spend, secrets, destroy or shared
	// Standing, if false, forbids standing approvals: each call needs its own decision.
	Standing *bool `yaml:"standing"`
	// Proof is what the proof of an approval must show besides the approval.
	Proof Proof `yaml:"proof"`

	usages    []usage     // of Commands
	does      effects.Set // of Does
	patterns  []wildcard  // of Tools
	condition *condition  // of When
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
	p.sha256 = fmt.Sprintf("%x", sha256.Sum256(text))
	return p, nil
}

// SHA256 is the hash, in hex, of the text that the policy was parsed from.
func (p *Policy) SHA256() string { return p.sha256 }

func decode(text []byte) (*Policy, error) {
	f, err := input.ReadFrom("", bytes.NewReader(text), MaxBytes)
	if errors.Is(err, input.ErrTooLong) {
		err = fmt.Errorf("it has more than %d bytes", MaxBytes)
	}
	if err != nil {
		return nil, err
	}
	if bytes.Contains(f.Text, []byte("-0.5.0")) {
		return decodeMarked(f)
	}
	return decodeFile(f)
}

func decodeFile(f input.File) (*Policy, error) {
	root, err := f.YAMLNode()
	if err != nil || root == nil {
		return nil, cmp.Or(err, errors.New("it is empty"))
	}
	var lines [][]rune
	for line := range bytes.Lines(f.Text) {
		lines = append(lines, bytes.Runes(line))
	}
	p := &Policy{}
	return p, cmp.Or(refuseDropped(root, lines), f.DecodeYAML(root, p))
}

// refuseDropped refuses what decoding passes over: missing values, and tags. YAML reads
// `when: !args.safe` as no condition, and `when: ! args.safe` as the opposite one.
func refuseDropped(n *yaml.Node, lines [][]rune) error {
	tagged := n.Kind == yaml.ScalarNode && n.Line <= len(lines) && n.Column <= len(lines[n.Line-1]) && lines[n.Line-1][n.Column-1] == '!'
	if tagged || n.Style&yaml.TaggedStyle != 0 || n.Kind == yaml.ScalarNode && (n.Value == "" || n.Tag == "!!null") {
		return fmt.Errorf("line %d, column %d: a value is missing, or begins with ! and needs quotes", n.Line, n.Column)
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
	if p.Otherwise = input.Fold(p.Otherwise, Allow, Deny, Defer); !p.Otherwise.known() {
		return errors.New("`otherwise` must be allow or deny, or defer for a hook: what happens to calls that no rule matches")
	}
	if err := cmp.Or(checkSecrets(p.Secrets), checkPaths("protect", p.Protect, ProtectGate), checkPaths("roots", p.Roots)); err != nil {
		return err
	}
	if err := p.prepareActivity(); err != nil {
		return err
	}
	for i, r := range p.Rules {
		r.Name = cmp.Or(r.Name, fmt.Sprint("rule ", i+1))
		r.Timeout = cmp.Or(r.Timeout, p.Timeout, defaultTimeout)
		r.Takeover = cmp.Or(r.Takeover, &p.Takeover)
		r.Standing = cmp.Or(r.Standing, p.Standing, new(true))
		if r.Proof.Passkeys { // nobody signs the calls that a standing approval covers
			r.Standing = new(false)
		}
		r.Then = input.Fold(r.Then, Allow, Deny, Defer)
		if err := cmp.Or(r.prepare(), r.prepareParts(), r.prepareProof(), checkSecrets(r.Secrets)); err != nil {
			return fmt.Errorf("%s: %w", r.Name, err)
		}
	}
	return cmp.Or(p.prepareGit(), p.prepareUnparsed())
}

func (p *Policy) prepareActivity() error {
	modes := []string{activity.SendCalls, activity.SendArguments, activity.SendNothing}
	if p.Activity = input.Fold(cmp.Or(p.Activity, activity.SendCalls), modes...); !slices.Contains(modes, p.Activity) {
		return fmt.Errorf("`activity` is %+q, not calls, arguments or off", p.Activity)
	}
	if p.Activity == activity.SendArguments && p.AuditArguments != nil && !*p.AuditArguments {
		return errors.New("`activity: arguments` sends those of the audit log, which `audit_arguments: false` leaves out; remove one")
	}
	return nil
}

func (p *Policy) prepareUnparsed() error {
	if p.Unparsed == "" {
		return nil
	}
	named := slices.DeleteFunc(slices.Clone(p.Rules), func(r *Rule) bool { return r.Name != p.Unparsed })
	effect := input.Fold(p.Unparsed, Defer, Deny)
	keyword := effect == Defer || effect == Deny
	switch {
	case len(named) > 1, len(named) == 1 && keyword && named[0].Then != effect:
		return fmt.Errorf("`unparsed` is %q, which has two meanings; give the rule another name", p.Unparsed)
	case len(named) == 1:
		p.unparsed = named[0]
	case keyword:
		p.unparsed = &Rule{Name: "unparsed", Then: effect}
	default:
		return fmt.Errorf("`unparsed` is %+q, not defer, deny or the `name` of a rule", p.Unparsed)
	}
	return nil
}

// defers reports whether the policy leaves any call to the agent.
func (p *Policy) defers() bool {
	deferring := func(r *Rule) bool { return r != nil && r.Then == Defer }
	return p.Otherwise == Defer || deferring(p.unparsed) || slices.ContainsFunc(p.Rules, deferring)
}

// checkPaths refuses relative paths, since the MCP client chooses the gate's working directory.
func checkPaths(field string, paths []string, keywords ...string) error {
	for _, path := range paths {
		if !slices.Contains(keywords, path) && !filepath.IsAbs(protect.Home(path)) {
			return fmt.Errorf("`%s` has %q, which is not %s", field, path, strings.Join(append(keywords, "an absolute path"), " or "))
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
	case r.Then != "" && !r.Then.known():
		return fmt.Errorf("`then` is %q, not allow or deny, or defer for a hook", r.Then)
	case r.Timeout < time.Second || r.Timeout > maxTimeout:
		return fmt.Errorf("the timeout is %s, not between 1s and %s", r.Timeout, maxTimeout)
	}
	for _, tool := range r.Tools {
		r.patterns = append(r.patterns, newWildcard(tool, toolWildcards))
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
