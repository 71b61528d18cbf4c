package constitution

// The key method names a whole configuration for all rounds, so it settles what some other keys would say.

import "gopkg.in/yaml.v3"

func (p *parser) method(n *yaml.Node) error {
	if n.Kind != yaml.ScalarNode || (n.Value != "merit" && n.Value != "specification") {
		return fault(n, "write merit or specification, or leave it out", "a constitution cannot require this method")
	}
	p.Method, p.methodNode = n.Value, n
	return nil
}

// completeMethod adds what the method implies, once all keys are read.
func (p *parser) completeMethod() error {
	switch {
	case p.Method != "" && p.Influence != "":
		return fault(p.methodNode, "remove influence or method", "the method %s has its own rule for influence", p.Method)
	case p.Method != "specification":
		return nil
	case p.zeroSum:
		return fault(p.methodNode, "remove elo or method", "the method specification has the literal Elo rule")
	}
	p.Elo = "literal"
	p.block()
	return nil
}
