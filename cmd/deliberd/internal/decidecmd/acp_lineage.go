package decidecmd

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func (a *app) acpLineage() *cobra.Command {
	var p acp.LineageParams
	cmd := cli.Asks(a.App, acp.QueryLineage, "lineage ID",
		`  deliberd acp lineage 01JD0000000000000000000000 --as ada
  deliberd acp lineage agora:ada/freeze --descendants --as ada`,
		func(given []string) (acp.LineageParams, error) {
			p.Protocol, p.ID = ProtocolAndID(given[0])
			return p, nil
		}, a.printLineage)
	cmd.Flags().BoolVar(&p.Descendants, "descendants", false, "list descendants instead of ancestors")
	cli.PageFlags(cmd, &p.After, &p.Limit)
	return cmd
}

// printLineage numbers the nodes, and shows links by these numbers.
func (a *app) printLineage(l acp.Lineage) {
	numbers := map[string]string{}
	for i, n := range l.Nodes {
		numbers[qualifiedID(n.Protocol, n.ID)] = "#" + strconv.Itoa(i+1)
	}
	var rows [][]string
	for _, n := range l.Nodes {
		var sources, required []string
		for _, id := range n.DerivedFrom {
			sources = append(sources, cmp.Or(numbers[id], id))
		}
		for _, d := range n.Requires {
			id := qualifiedID(d.Protocol, d.ID)
			required = append(required, cmp.Or(numbers[id], id)+" "+string(d.Progress))
		}
		id, withheld := qualifiedID(n.Protocol, n.ID), cli.Yes(n.Withheld, "withheld")
		rows = append(rows, []string{numbers[id], id, string(n.Type), n.Domain, n.Opener, cmp.Or(n.Outcome, "open"),
			strings.Join(sources, ", ") + withheld, strings.Join(required, ", ") + withheld})
	}
	cli.Table(a.Out, "no lineage", []string{"ROW", "ID", "TYPE", "DOMAIN", "BY", "OUTCOME", "DERIVED FROM", "REQUIRES"}, rows)
	if l.Truncated {
		cli.Facts(a.Out, "more", "raise --limit, or ask again from the last rows")
	}
}

// ProtocolAndID reads PROTOCOL:ID; an id alone is a proposal's.
func ProtocolAndID(text string) (acp.Protocol, string) {
	if protocol, id, ok := strings.Cut(text, ":"); ok {
		return acp.Protocol(strings.ToLower(protocol)), id
	}
	return acp.ACP, text
}

// qualifiedID writes what protocolAndID reads.
func qualifiedID(p acp.Protocol, id string) string { return cli.Yes(p != acp.ACP, string(p)+":") + id }

// requirements reads the values of --requires.
func (a *app) requirements(values []string) (all []acp.Requirement, err error) {
	for _, text := range values {
		var r acp.Requirement
		r.Protocol, r.ID = ProtocolAndID(text)
		switch id, wanted, ok := strings.Cut(r.ID, "="); {
		case !ok || r.Protocol == acp.Agora: // a round's name may hold an equals sign
		case wanted == "":
			return nil, cli.Usage("--requires is %q; write the answer or the hash after the equals sign", text)
		case r.Protocol == acp.Bounce:
			r.ID, r.DocumentSHA256 = id, wanted
		default:
			r.ID = id
			if r.Answer, err = a.JSONValue("--requires", wanted, true); err != nil {
				return nil, err
			}
		}
		if r.Protocol == acp.Agora && !strings.Contains(r.ID, "/") || r.Protocol == acp.ACP && strings.Contains(r.ID, "/") {
			return nil, &cli.UsageError{Message: fmt.Sprintf("--requires is %q; name an Agora round as agora:PROPOSER/ID", text), Fix: "`deliberd agora list` shows the rounds"}
		}
		all = append(all, r)
	}
	return all, nil
}

// dependency is one line about a requirement.
func dependency(d acp.Dependency) string {
	wanted := string(d.Answer) + d.DocumentSHA256
	return fmt.Sprintf("%s%s by %s: %s%s", qualifiedID(d.Protocol, d.ID), cli.Yes(wanted != "", "="+wanted), d.Opener, d.Progress, cli.Yes(d.Outcome != "", " ("+d.Outcome+")"))
}
