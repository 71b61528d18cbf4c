package acp

import (
	"cmp"

	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// LineageParams says where acp.lineage starts and which way it goes.
type LineageParams struct {
	ID          string   `json:"id" is:"line" minLength:"1" maxLength:"512" doc:"Of a proposal, round or run."`
	Protocol    Protocol `json:"protocol,omitempty" enum:"acp,agora,deliberatic,bounce" doc:"Protocol that the ID belongs to; acp by default."`
	Descendants bool     `json:"descendants,omitempty" doc:"List descendants instead of ancestors."`
	After       string   `json:"after,omitempty" is:"ulid" code:"invalid_id" doc:"Skip direct descendants up to and including this ID."`
	Limit       int      `json:"limit,omitempty" minimum:"1" maximum:"500" doc:"Maximum number of nodes in addition to the first; 50 by default."`
}

// Lineage is the answer of acp.lineage (§11.3).
type Lineage struct {
	Nodes     []LineageNode `json:"nodes" doc:"The requested node, then each linked node once, nearest first."`
	Truncated bool          `json:"truncated,omitempty" doc:"More nodes exist. Query again from the last nodes, or with after."`
}

// LineageNode is an entry, round or run. It holds no payload.
type LineageNode struct {
	Protocol    Protocol     `json:"protocol" enum:"acp,agora,deliberatic,bounce"`
	ID          string       `json:"id"`
	Depth       int          `json:"depth" doc:"Number of links from the first node."`
	Opener      string       `json:"opener,omitempty" doc:"Who opened the round or run, or wrote the ACP entry."`
	Outcome     string       `json:"outcome,omitempty" doc:"Absent until it has ended."`
	Type        EntryType    `json:"type,omitempty" enum:"observation,hypothesis,proposal"`
	Domain      string       `json:"domain,omitempty"`
	DerivedFrom []string     `json:"derived_from,omitempty"`
	Requires    []Dependency `json:"requires,omitempty"`
	Withheld    bool         `json:"withheld,omitempty" doc:"The caller lacks the clearance to see this node's links, or the entry was erased."`
}

// graph is the links between entries as one reader sees them.
type graph interface {
	node(p Protocol, id string) (LineageNode, error)
	// descendants visits the entries that link to a ref, by id, until visit returns false.
	descendants(of, after string, visit func(id string) (bool, error)) error
}

// trace walks a graph breadth first from a node that exists.
func trace(g graph, b LineageParams) (Lineage, error) {
	var out Lineage
	seen := map[string]bool{}
	add := func(p Protocol, id string, depth int) (more bool, err error) {
		if seen[ref(p, id)] {
			return true, nil
		}
		seen[ref(p, id)] = true
		n, err := g.node(p, id)
		if err != nil || b.Descendants && depth > 0 && n.Withheld { // listing it would show its link
			return err == nil, err
		}
		if out.Truncated = len(out.Nodes) > cmp.Or(b.Limit, defaultPage); !out.Truncated {
			n.Depth = depth
			out.Nodes = append(out.Nodes, n)
		}
		return !out.Truncated, nil
	}
	_, err := add(b.Protocol, b.ID, 0)
	for i := 0; i < len(out.Nodes) && err == nil && !out.Truncated; i++ {
		n := out.Nodes[i]
		if b.Descendants {
			err = g.descendants(ref(n.Protocol, n.ID), b.After, func(id string) (bool, error) { return add(ACP, id, n.Depth+1) })
			b.After = ""
			continue
		}
		for _, to := range links(n.DerivedFrom, n.Requires) {
			if _, err := add(to.Protocol, to.ID, n.Depth+1); err != nil {
				return out, err
			}
		}
	}
	return out, err
}

// links names what an entry derives from, then what it requires.
func links(sources []string, requires []Dependency) (out []Requirement) {
	for _, id := range sources {
		out = append(out, Requirement{Protocol: ACP, ID: id})
	}
	for _, d := range requires {
		out = append(out, d.Requirement)
	}
	return out
}

func (s *subject) node(p Protocol, id string) LineageNode {
	return LineageNode{Protocol: p, ID: id, Opener: s.Opener, Outcome: s.Outcome}
}

func noSubject(p Protocol, id string) error {
	return machine.Refuse(machine.CodeNotFound, "check the id and its protocol", "there is no %s", ref(p, id))
}

func (s *step) lineage(b LineageParams) (Lineage, error) {
	b.Protocol = cmp.Or(b.Protocol, ACP)
	if of, err := s.visible(b.Protocol, b.ID); of == nil {
		if err == nil && b.Protocol == ACP {
			err = archive.Missing(s.Tx, b.ID, nil)
		}
		return Lineage{}, cmp.Or(err, noSubject(b.Protocol, b.ID))
	}
	return trace(s, b)
}

func (s *step) node(protocol Protocol, id string) (LineageNode, error) {
	if protocol != ACP {
		of, err := s.linked(protocol, id)
		if err != nil {
			return LineageNode{}, err
		}
		return of.node(protocol, id), nil
	}
	p, err := s.find(id)
	if r, ok := machine.IsRefusal(err); ok && r.Code == archive.CodeErased {
		return LineageNode{Protocol: ACP, ID: id, Withheld: true}, nil
	} else if err != nil {
		return LineageNode{}, err
	}
	n := proposalSubject(p.Author, p.Decisions).node(ACP, id)
	may, err := s.mayRead(p)
	n.Type, n.Domain, n.Withheld = p.Type, p.Domain, !may
	if may && err == nil {
		err = s.loadDependencies(p)
		n.DerivedFrom, n.Requires = p.DerivedFrom, p.dependencies
	}
	return n, err
}

func (s *step) descendants(of, after string, visit func(string) (bool, error)) error {
	return machine.Each(s.Tx, "l/"+of+nul, after, func(id string, _ []byte) (bool, error) { return visit(id) })
}
