package deliberatic

import (
	"encoding/hex"
	"fmt"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// CodeOtherConstitution is the refusal of a text that is not the round's constitution.
const CodeOtherConstitution = "other_constitution"

// Uphold holds the account's positions against the text of the round's
// constitution, "" when it has none, after [Account.Trace], and reads it. It refuses with
// other_constitution a text that the round does not name, and with not_signed what the
// account tells otherwise: a position that was let in or rejected, the rules that it
// broke, by how much preferences move it, or what its verdict takes. Which grant an
// author had is the word of those who signed the log.
func (a *Account) Uphold(text string) (*constitution.Constitution, error) {
	if !same(a.Check.Constitution, a.Round.Constitution) {
		return nil, unfounded("the check is of another constitution than the round")
	}
	law, err := a.law(text)
	if err != nil {
		return nil, err
	}
	if required := law != nil && law.Influence != ""; required && a.Round.Influence != Influence(law.Influence) || a.imposed && !required {
		return nil, unfounded("the round's influence follows neither from its opening nor from the constitution")
	}
	var quorum *constitution.Quorum
	var elo, method string
	if law != nil {
		quorum, elo, method = law.Quorum, law.Elo, law.Method
	}
	if method != a.Round.RequiredMethod {
		return nil, unfounded("the round's required method is not that of its constitution")
	}
	if elo != a.Round.Elo {
		return nil, unfounded("the round's Elo rule is not that of its constitution")
	}
	if !same(quorum, a.Round.Quorum) {
		return nil, unfounded("the round's quorum is not that of its constitution")
	}
	for i := range a.Arguments {
		arg := &a.Arguments[i]
		var want *Assessment
		if law != nil && arg.Kind == PositionKind {
			if want, err = a.assess(law, arg); err != nil {
				return nil, err
			}
		}
		if !same(want, arg.Constitution) {
			return nil, unfounded("the constitution says something else of position %s by %s", arg.ID, arg.Author)
		}
	}
	for i, r := range a.Check.Violations {
		if law == nil || i >= len(a.rejected) {
			return nil, unfounded("nothing rejects position %s by %s", r.Action, r.Author)
		}
		report, err := a.Round.held(law, a.rejected[i], r.Specialist)
		if err != nil {
			return nil, err
		}
		if len(report.Violations) == 0 || !same(report.Violations, r.Violations) {
			return nil, unfounded("the constitution does not reject position %s by %s for what the evidence tells", r.Action, r.Author)
		}
	}
	return law, nil
}

// law reads the round's constitution; nil when it has none.
func (a *Account) law(text string) (*constitution.Constitution, error) {
	c := a.Round.Constitution
	if c == nil && text == "" {
		return nil, nil
	}
	sum := canon.Hash([]byte(text))
	if c == nil || hex.EncodeToString(sum[:]) != c.Hash {
		return nil, machine.Refuse(CodeOtherConstitution, "get the evidence from another node", "the text is not the constitution that the round names")
	}
	return constitution.Parse([]byte(text))
}

func (a *Account) assess(law *constitution.Constitution, arg *ArgumentRecord) (*Assessment, error) {
	specialist := ""
	if arg.Constitution != nil {
		specialist = arg.Constitution.Specialist
	}
	report, err := a.Round.held(law, arg.Facts, specialist)
	if err != nil {
		return nil, err
	}
	if len(report.Violations) > 0 {
		return nil, unfounded("position %s by %s breaks boundary %s and was let in", arg.ID, arg.Author, report.Violations[0].ID)
	}
	return assessed(report, specialist), nil
}

// ConstitutionText is the text of one that is or was in force, "" for nil. tx is
// this machine's.
func ConstitutionText(tx machine.Tx, c *Charter) (string, error) {
	if c == nil {
		return "", nil
	}
	e, err := machine.Load[Enactment](tx, key('l', versionKey(c.Version)))
	if err == nil && e == nil {
		err = fmt.Errorf("deliberatic: version %d of the constitution is missing", c.Version)
	}
	if err != nil {
		return "", err
	}
	return e.Text, nil
}
