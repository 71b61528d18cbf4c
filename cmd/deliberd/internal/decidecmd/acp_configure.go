package decidecmd

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) acpConfigure() *cobra.Command {
	var hypotheses, grace string
	var rules, levels, principals, kinds, parties []string
	cmd := cli.Does(a.App, acp.KindConfigure, "configure",
		`  deliberd acp configure --as ops
  deliberd acp configure --hypotheses respond --escalate "four-eyes=prod.*" --as ops
  deliberd acp configure --level public --level internal --kind-clearance human=1 --clearance ada=1 --as ops
  deliberd acp configure --responsible "on-call=prod.*:grace,hugo" --grace 2s --as ops`,
		func([]string) (acp.ConfigureBody, error) {
			b := acp.ConfigureBody{Hypotheses: hypotheses, Levels: unlessBlank(levels)}
			if rules = unlessBlank(rules); rules != nil {
				b.Escalate = []acp.PolicyRule{}
			}
			for _, rule := range rules {
				policy, domain, err := pair("--escalate", rule, "POLICY=DOMAIN")
				if err != nil {
					return b, err
				}
				b.Escalate = append(b.Escalate, acp.PolicyRule{Policy: policy, Domain: domain})
			}
			for _, text := range principals {
				id, level, err := clearance("--clearance", text, "ID=LEVEL")
				if err != nil {
					return b, err
				}
				b.Clearances = append(b.Clearances, acp.Clearance{Principal: id, Level: level})
			}
			for _, text := range kinds {
				kind, level, err := clearance("--kind-clearance", text, "KIND=LEVEL")
				if err != nil {
					return b, err
				}
				b.Clearances = append(b.Clearances, acp.Clearance{Kind: machine.PrincipalKind(strings.ToLower(kind)), Level: level})
			}
			var err error
			if b.Responsible, err = responsibleParties(parties); err != nil {
				return b, err
			}
			b.GraceMS, err = graceFlag(grace)
			return b, err
		}, func(c acp.Config) {
			a.printACPConfig(c)
			if parties != nil {
				fmt.Fprintln(a.Out, "note: --responsible has replaced any earlier parties; to have several, repeat the flag in one command")
			}
		})
	cmd.Long = `Change the ACP settings for the proposals of your own principals (operators only),
and print the result. Settings without a flag stay unchanged, so without flags it only
prints them. Whatever you have never set comes from the shared settings, which an
operator that owns a quorum of the voters changes along with its own.

--escalate, --level and --responsible each replace the whole existing list.
Pass "" to clear a list.`
	f := cmd.Flags()
	f.StringVar(&hypotheses, "hypotheses", "", "when hypotheses resolve: auto (on submission) or respond (after one response)")
	f.StringArrayVar(&rules, "escalate", nil, "POLICY=DOMAIN: escalate proposals in DOMAIN to a human on submission; DOMAIN may be a pattern such as risk.* or * (repeatable)")
	f.StringArrayVar(&levels, "level", nil, "name of a classification level; repeat in order, starting at level 0 (public)")
	f.StringArrayVar(&principals, "clearance", nil, "ID=LEVEL: highest classification a principal may read; ID= restores the clearance of its kind (repeatable)")
	f.StringArrayVar(&kinds, "kind-clearance", nil, "KIND=LEVEL: highest classification that your own agents, your own humans or you (operator) may read (repeatable)")
	f.StringArrayVar(&parties, "responsible", nil, "NAME=DOMAIN[:HUMAN,...]: party that resolves escalations in DOMAIN; the first match applies (repeatable)")
	f.StringVar(&grace, "grace", "", "how long after expiry new proposals still accept responses, at most 10s")
	return cmd
}

func responsibleParties(values []string) ([]acp.Party, error) {
	if values == nil {
		return nil, nil
	}
	parties := []acp.Party{}
	for _, text := range unlessBlank(values) {
		name, rest, err := pair("--responsible", text, "NAME=DOMAIN or NAME=DOMAIN:HUMAN,HUMAN")
		if err != nil {
			return nil, err
		}
		party := acp.Party{Name: name, Domain: rest}
		if domain, humans, ok := strings.Cut(rest, ":"); ok {
			party.Domain = domain
			if party.Humans, err = input.List(humans); err != nil || len(party.Humans) == 0 {
				return nil, cli.Usage("--responsible is %q; name the humans after the colon, as HUMAN,HUMAN", text)
			}
		}
		parties = append(parties, party)
	}
	return parties, nil
}

func graceFlag(text string) (*int64, error) {
	if text == "" {
		return nil, nil
	}
	d, err := input.Duration(text)
	if err != nil {
		return nil, cli.Usage("--grace is %q; write a duration such as 2s, or 0", text)
	}
	return new(d.Milliseconds()), nil
}

func gracePeriod(ms int64) string {
	return cli.Yes(ms > 0, (time.Duration(ms) * time.Millisecond).String())
}

// unlessBlank is a repeated flag's values; a single empty one stands for none at all.
func unlessBlank(values []string) []string {
	if len(values) == 1 && values[0] == "" {
		return []string{}
	}
	return values
}

// pair splits a flag's value at its last equals sign.
func pair(flag, text, form string) (name, value string, err error) {
	at := strings.LastIndexByte(text, '=')
	if at < 1 {
		return "", "", cli.Usage("%s is %q; write %s", flag, text, form)
	}
	return strings.TrimSpace(text[:at]), strings.TrimSpace(text[at+1:]), nil
}

func clearance(flag, text, form string) (who string, level *uint64, err error) {
	who, value, err := pair(flag, text, form)
	if err != nil || value == "" {
		return who, nil, err
	}
	n, err := input.Uint(value, 53)
	if err != nil {
		return who, nil, cli.Usage("%s is %q; a level is a whole number from 0", flag, text)
	}
	return who, &n, nil
}

// whoseSettings are the facts that say, in a cluster with several operators, where the settings apply and come from.
func whoseSettings(c acp.Config) []string {
	if c.Operator == "" {
		return nil
	}
	source := "the shared settings"
	if len(c.Own) > 0 {
		source = c.Operator + " for " + strings.Join(c.Own, ", ") + "; the shared settings for the rest"
	}
	return []string{
		"applies to", "proposals by " + c.Operator + " and its principals, unless their domain has a rule or settings of its own",
		"set by", source,
		"shared", cli.Yes(c.WritesShared, c.Operator+" owns a quorum, so its changes also reach operators that have not set their own"),
	}
}

func (a *app) printACPConfig(c acp.Config) {
	var levels []string
	for i, name := range c.Levels {
		levels = append(levels, fmt.Sprintf("%d %s", i, name))
	}
	pairs := append(whoseSettings(c), "hypotheses", c.Hypotheses, "levels", strings.Join(levels, ", "), "grace", gracePeriod(c.GraceMS))
	for _, p := range c.Responsible {
		pairs = append(pairs, "responsible", p.Name+" in "+p.Domain+cli.Yes(len(p.Humans) > 0, ": "+strings.Join(p.Humans, ", ")))
	}
	cli.Facts(a.Out, pairs...)
	var rows [][]string
	for _, r := range c.Escalate {
		rows = append(rows, []string{r.Domain, r.Policy})
	}
	cli.Table(a.Out, "no domain goes to a human at once", []string{"ESCALATED AT ONCE", "POLICY"}, rows)
	rows = nil
	for i, e := range slices.Concat(c.Clearances, c.SharedClearances) {
		if e.Level == nil {
			continue // a node never says so
		}
		name := ""
		if *e.Level < uint64(len(c.Levels)) {
			name = c.Levels[*e.Level]
		}
		who := e.Principal + cli.Yes(e.Kind != "", fmt.Sprintf("every %s", e.Kind))
		if i >= len(c.Clearances) {
			who += " (shared)"
		} else if e.Kind != "" && c.Operator != "" {
			who += " of " + c.Operator
		}
		rows = append(rows, []string{who, strconv.FormatUint(*e.Level, 10), name})
	}
	cli.Table(a.Out, "nobody reads what is classified", []string{"CLEARED", "LEVEL", "NAME"}, rows)
}
