package constitution

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
	"github.com/deliberd/deliberd/reputation"
	"github.com/deliberd/deliberd/semantics"
)

// Parse reads a constitution and checks everything in it, types and cost of
// its rules included. Refusals carry line and column, where YAML itself is at
// fault the line only: malformed, out_of_range, too_large, already_exists,
// bad_rule, unknown_fact, rule_too_costly, contradiction.
func Parse(file []byte) (*Constitution, error) { return ParseAt(feature.Merit, file) }

// ParseAt is [Parse] for a state-machine version: it refuses what later versions have added.
func ParseAt(version uint64, file []byte) (*Constitution, error) {
	root, err := document(file, MaxText)
	if err != nil {
		return nil, err
	}
	c := &Constitution{Authors: []string{}, Facts: []Fact{}, Boundaries: []Boundary{}, Preferences: []Preference{}, Calibration: reputation.UsualDiscount}
	p := &parser{Constitution: c, facts: slices.Clone(standard), upcoming: upcoming{}, spelling: spelling(version)}
	var rules []func() error // compiled last: facts may stand anywhere
	later := func(read func(*yaml.Node) error) func(*yaml.Node) error {
		return func(n *yaml.Node) error {
			rules = append(rules, func() error { return read(n) })
			return nil
		}
	}
	members := []member{
		{"name", true, text(&c.Name, maxLine)},
		{"version", true, p.unquoted(p.version)},
		{"authors", false, list(MaxRules, p.author)},
		{"ratified", false, p.ratified},
		{"facts", false, p.declare},
		{"hard_boundaries", false, later(list(MaxRules, p.boundary))},
		{"soft_preferences", false, later(list(MaxRules, p.preference))},
		{"amendment", false, later(p.amendment)},
		{"calibration", false, p.calibration},
	}
	addSince := func(since uint64, m member) {
		if version >= since {
			members = append(members, m)
		} else {
			p.upcoming[m.name] = since
		}
	}
	addSince(feature.OneVote, member{"influence", false, p.keyword(p.influence)})
	addSince(feature.RoundQuorum, member{"quorum", false, p.quorum})
	addSince(feature.RoundQuorum, member{"electorate", false, p.electorate})
	addSince(feature.RatingRule, member{"elo", false, p.keyword(p.elo)})
	addSince(feature.Merit, member{"method", false, p.keyword(p.method)})
	if err := p.object(root, members...); err != nil {
		return nil, err
	}
	if err := p.completeMethod(); err != nil {
		return nil, err
	}
	if p.compiler, err = newCompiler(p.facts); err != nil {
		return nil, machine.Refuse(CodeBadRule, "rename the facts that CEL reserves", "%v", err)
	}
	for _, read := range rules {
		if err := read(); err != nil {
			return nil, err
		}
	}
	if err := c.agree(p.places); err != nil {
		return nil, err
	}
	c.facts, c.work = p.facts, 10+int(p.compiler.cost)/5
	c.Named = slices.DeleteFunc(slices.Clone(p.facts), func(f Fact) bool { return !c.names(f) })
	return c, nil
}

// names reports whether a boundary or preference names a fact.
func (c *Constitution) names(f Fact) bool {
	return slices.ContainsFunc(c.Boundaries, func(b Boundary) bool { return b.rule.names(f) }) ||
		slices.ContainsFunc(c.Preferences, func(p Preference) bool { return p.rule.names(f) || p.condition.names(f) })
}

type parser struct {
	*Constitution
	upcoming
	spelling
	facts    vocabulary
	compiler *compiler
	ids      []string
	places   []*yaml.Node // of the boundaries

	methodNode *yaml.Node
	zeroSum    bool // the file names that Elo rule
}

func (p *parser) version(n *yaml.Node) (err error) {
	if p.Version, err = strconv.Atoi(n.Value); err != nil || n.Tag != "!!int" || p.Version < 1 || p.Version > 1<<31-1 {
		return fault(n, "count versions from 1", "the version must be a whole number from 1")
	}
	return nil
}

func (p *parser) author(n *yaml.Node) error {
	p.Authors = append(p.Authors, "")
	return text(&p.Authors[len(p.Authors)-1], maxLine)(n)
}

func (p *parser) ratified(n *yaml.Node) error {
	if err := text(&p.Ratified, maxLine)(n); err != nil {
		return err
	}
	if !schema.RFC3339.Match(p.Ratified) {
		return fault(n, "write it like 2026-01-15T00:00:00Z", "%q is no time", p.Ratified)
	}
	return nil
}

func (p *parser) influence(n *yaml.Node) error {
	if p.Influence = n.Value; n.Kind != yaml.ScalarNode || p.Influence != "one-vote" {
		return fault(n, "write `influence: one-vote`, or leave it out", "a constitution can require only the influence one-vote")
	}
	return nil
}

func (p *parser) elo(n *yaml.Node) error {
	if n.Kind != yaml.ScalarNode || n.Value != "literal" && n.Value != "zero-sum" {
		return fault(n, "write literal for the specification's rule, or zero-sum for the default", "there is no such Elo rule")
	}
	p.zeroSum = n.Value == "zero-sum"
	if !p.zeroSum {
		p.Elo = n.Value
	}
	return nil
}

var factName = lazyregexp.New(`^[a-z][a-z0-9_]*(\.[a-z][a-z0-9_]*)*$`)

// declare reads the facts section: `name: bool`, number or string, or
// `name: [lowest, …, highest]`.
func (p *parser) declare(n *yaml.Node) error {
	return pairs(n, func(key, value *yaml.Node) error {
		f := Fact{Name: key.Value, From: FromPosition}
		if strings.HasPrefix(f.Name, "task.") {
			f.From = FromTask
		}
		switch other := p.facts.clash(f.Name); {
		case len(p.Facts) == MaxFacts:
			return located(key.Line, key.Column, machine.Refuse(CodeTooLarge, "declare fewer", "more than %d facts are declared", MaxFacts))
		case len(f.Name) > maxLine || !factName.MatchString(f.Name):
			return fault(key, "write it like resource_cost or task.region", "%q cannot name a fact", f.Name)
		case other != "":
			return located(key.Line, key.Column, machine.Refuse(CodeSameID, "leave it out, or choose another name", "there is a fact %s already", other))
		}
		if err := p.keyword(f.readType)(value); err != nil {
			return err
		}
		at, _ := slices.BinarySearchFunc(p.Facts, f, byName)
		p.Facts = slices.Insert(p.Facts, at, f)
		at, _ = slices.BinarySearchFunc(p.facts, f, byName)
		p.facts = slices.Insert(p.facts, at, f)
		return nil
	})
}

func byName(a, b Fact) int { return strings.Compare(a.Name, b.Name) }

func (f *Fact) readType(n *yaml.Node) error {
	if n.Kind == yaml.SequenceNode && len(n.Content) > 1 {
		f.Type = Ordered
		return list(MaxFacts, func(n *yaml.Node) error {
			var value string
			if err := text(&value, maxLine)(n); err != nil {
				return err
			}
			if slices.Contains(f.Values, value) {
				return fault(n, "keep one of them", "%q is there twice", value)
			}
			f.Values = append(f.Values, value)
			return nil
		})(n)
	}
	f.Type = Type(n.Value)
	if f.Type != Bool && f.Type != Number && f.Type != String {
		return fault(n, "write bool, number, string, or a list such as [low, medium, high]", "this is no type of a fact")
	}
	return nil
}

// id reads an id that no other rule has.
func (p *parser) id(into *string) func(*yaml.Node) error {
	return func(n *yaml.Node) error {
		if err := text(into, maxLine)(n); err != nil {
			return err
		}
		if slices.Contains(p.ids, *into) {
			return located(n.Line, n.Column, machine.Refuse(CodeSameID, "give every rule its own id", "the id %q is taken", *into))
		}
		p.ids = append(p.ids, *into)
		return nil
	}
}

// expression reads and compiles a text.
func (p *parser) expression(into *string, compiled **expression, preference bool, sources ...Source) func(*yaml.Node) error {
	return func(n *yaml.Node) error {
		if err := text(into, MaxRule)(n); err != nil {
			return err
		}
		e, bad := p.compiler.compile(*into, preference, sources...)
		if bad == nil {
			*compiled = e
			return nil
		}
		column := n.Column
		switch n.Style {
		case 0:
			column += bad.at
		case yaml.SingleQuotedStyle, yaml.DoubleQuotedStyle:
			column += 1 + bad.at
		}
		return located(n.Line, column, bad.refusal)
	}
}

func (p *parser) boundary(n *yaml.Node) error {
	var b Boundary
	err := p.object(n,
		member{"id", true, p.id(&b.ID)},
		member{"rule", true, p.expression(&b.Rule, &b.rule, false, FromPosition, FromTask, FromCluster, FromRound)},
		member{"description", false, text(&b.Description, maxLine)})
	p.Boundaries, p.places = append(p.Boundaries, b), append(p.places, n)
	return err
}

func (p *parser) preference(n *yaml.Node) error {
	var s Preference
	err := p.object(n,
		member{"id", true, p.id(&s.ID)},
		member{"rule", true, p.expression(&s.Rule, &s.rule, true, FromPosition, FromTask, FromCluster)},
		member{"description", false, text(&s.Description, maxLine)},
		member{"delta", true, s.readDelta},
		member{"condition", false, p.expression(&s.Condition, &s.condition, false, FromPosition, FromTask, FromCluster)})
	p.Preferences = append(p.Preferences, s)
	return err
}

func (s *Preference) readDelta(n *yaml.Node) error {
	delta, err := strconv.ParseFloat(n.Value, 64)
	if s.Delta = semantics.Nano(delta); err != nil || s.Delta < 1 || s.Delta > semantics.NanoPerUnit {
		return located(n.Line, n.Column, machine.Refuse(machine.CodeOutOfRange, "write it like 0.08; minimize lowers a strength by itself", "the delta must be above 0 and at most 1"))
	}
	return nil
}

func (p *parser) amendment(n *yaml.Node) error {
	a := &Amendment{Deadline: "7d", DeadlineMS: (7 * 24 * time.Hour).Milliseconds()}
	p.Amendment = a
	return p.object(n,
		member{"trigger", true, p.expression(&a.Trigger, &a.trigger, false, FromHistory)},
		member{"process", true, p.keyword(func(n *yaml.Node) error {
			if a.Process = n.Value; a.Process != "supermajority_vote" && a.Process != "majority_vote" {
				return fault(n, "write supermajority_vote or majority_vote", "there is no such process")
			}
			return nil
		})},
		member{"cooldown", true, duration(&a.Cooldown, &a.CooldownMS, 0)},
		member{"deadline", false, duration(&a.Deadline, &a.DeadlineMS, time.Second)})
}

var days = lazyregexp.New(`^([0-9]{1,4})d$`)

// duration reads one of at least so long, as it is written and in milliseconds.
func duration(into *string, ms *int64, least time.Duration) func(*yaml.Node) error {
	return func(n *yaml.Node) error {
		d, err := time.ParseDuration(n.Value)
		if whole := days.FindStringSubmatch(n.Value); whole != nil {
			count, _ := strconv.Atoi(whole[1]) // four digits
			d, err = time.Duration(count)*24*time.Hour, nil
		}
		switch *into, *ms = n.Value, d.Milliseconds(); {
		case err != nil || d < 0:
			return fault(n, "write it like 7d, 36h or 30m", "%q is no duration", n.Value)
		case d < least:
			return located(n.Line, n.Column, machine.Refuse(machine.CodeOutOfRange, "write it like 7d, 36h or 30m", "it must be at least %s", least))
		}
		return nil
	}
}

// calibration reads how far miscalibration lowers an agent's weight. Numbers above
// 0 keep the discount falling: see [reputation.Discount].
func (p *parser) calibration(n *yaml.Node) error {
	samples := float64(p.Calibration.Samples)
	err := p.object(n,
		member{"error", false, p.unquoted(number(&p.Calibration.Error, 0.01, 10))},
		member{"overconfidence", false, p.unquoted(number(&p.Calibration.Overconfidence, 0.01, 10))},
		member{"samples", false, p.unquoted(number(&samples, 1, 1000))})
	p.Calibration.Samples = int64(samples)
	if err == nil && samples != float64(p.Calibration.Samples) {
		return fault(n, "count them", "samples must be a whole number")
	}
	return err
}

// number reads one in a range.
func number(into *float64, least, most float64) func(*yaml.Node) error {
	return func(n *yaml.Node) error {
		v, err := strconv.ParseFloat(n.Value, 64)
		if n.Tag != "!!int" && n.Tag != "!!float" || err != nil || !(v >= least && v <= most) {
			return located(n.Line, n.Column, machine.Refuse(machine.CodeOutOfRange, "write it like 1 or 2.5", "here must be a number from %g to %g", least, most))
		}
		*into = v
		return nil
	}
}
