package deliberatic

// holding is the position that an author stands for, and the argument with which it does.
type holding struct {
	position string
	argument *Argument
}

// holders maps each author to the position that it holds: its own, or else the only
// position that it supports directly. An author that supports several holds none. args
// are the live arguments.
func holders(args []*Argument) map[string]holding {
	held, isPosition := map[string]holding{}, map[string]bool{}
	for _, a := range args {
		if a.Kind == PositionKind {
			held[a.Author], isPosition[a.ID] = holding{a.ID, a}, true
		}
	}
	torn := map[string]bool{}
	for _, a := range args {
		for _, e := range a.edges() {
			if e.Relation != Support || !isPosition[e.To] || torn[a.Author] {
				continue
			}
			switch h, holds := held[a.Author]; {
			case !holds:
				held[a.Author] = holding{e.To, a}
			case h.position != e.To && h.position != h.argument.ID:
				delete(held, a.Author)
				torn[a.Author] = true
			}
		}
	}
	return held
}

// headCount is how many authors hold each position.
func headCount(held map[string]holding) map[string]int {
	heads := map[string]int{}
	for _, h := range held { // order: a count
		heads[h.position]++
	}
	return heads
}

// edges lists an argument's own edge, if it has one, and then its cross-references.
func (a *Argument) edges() []CrossRef {
	if a.Target == "" {
		return a.Refs
	}
	return append([]CrossRef{{To: a.Target, Relation: a.relation()}}, a.Refs...)
}
