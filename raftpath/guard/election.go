package guard

// Raft believes whoever says that it leads in a term. A guard asks the other
// voters first: a leader has the votes of a majority, so that most can tell.

// Word is what a voter says about an election.
type Word byte

// The words.
const (
	Unknown Word = iota // it has gone on to a later term
	Yes                 // it voted for the candidate, or follows it
	No
)

// Elected is this node's word about a candidate's election in term.
func (g *Guard) Elected(candidate string, term uint64) Word {
	if g.votedFor(candidate, term) || g.Leader(candidate, term) {
		return Yes
	}
	if g.node.Term() > term {
		return Unknown
	}
	return No
}

func (g *Guard) votedFor(candidate string, term uint64) bool {
	who, when := g.node.Voted()
	return who == candidate && when == term
}

// elected finds out whether a voter was elected in a term: No when so many
// deny it that it cannot be, though f of them may lie; Unknown when too few
// answer. This node's own vote is taken for the election: it is the usual case
// and costs no question.
func (g *Guard) elected(from string, term uint64) Word {
	g.mu.Lock()
	taken := g.term == term
	g.mu.Unlock()
	if taken || g.node.Leads(term) {
		return No // a term has one leader
	}
	if g.node.Fixed() == from || g.votedFor(from, term) {
		return Yes
	}
	var others []string
	voters := g.node.Voters()
	for _, id := range voters {
		if id != from && id != g.node.ID {
			others = append(others, id)
		}
	}
	n := len(voters)
	// Without this node's vote, at most this many others can have denied
	// theirs to a leader, or say so.
	limit := n - (n/2 + 1) + (n-1)/3 - 1
	if len(others) <= limit || n < 3 {
		return Yes
	}
	answers := make(chan Word, len(others))
	for _, id := range others {
		go func() {
			word, err := g.node.Ask(id, from, term)
			if err != nil {
				word = Unknown
			}
			answers <- word
		}()
	}
	no, waiting, unknown := 0, len(others), 0
	for waiting > 0 {
		switch <-answers {
		case No:
			no++
		case Unknown:
			unknown++
		}
		waiting--
		if no > limit {
			return No
		}
		if no+unknown+waiting <= limit {
			return Yes
		}
	}
	return Unknown
}
