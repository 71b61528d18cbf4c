package member

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"net/http"
	"net/url"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

const (
	earlierFile = "earlier-seats.json"
	maxEarlier  = 64 // as many as POST /v1/skills takes
)

// Earlier is where seats are remembered, so that a person's lessons reach their later Coalitions.
// It holds the seats' tokens, and no key.
type Earlier struct {
	Dir     string
	Storage Storage // takes the place of Dir, if there is one
	// Person tells apart the people who share the place. By default it is the name that the opener invited.
	Person string
}

type earlierSeat struct {
	Coalition string   `json:"coalition_id"`
	Person    string   `json:"person"`
	HostKey   string   `json:"host_key"` // x, as pinned
	Token     string   `json:"token"`
	Nodes     []string `json:"nodes"` // no other is sent the token
}

// numbered matches the names that a host gives out in turn, which say nothing of the person.
var numbered = lazyregexp.New(`^(p|guest-)\d+$`)

func (e Earlier) personAt(participant string) string {
	if numbered.MatchString(participant) {
		return e.Person
	}
	return cmp.Or(e.Person, participant)
}

// SkillsWith is [Member.Skills] with the lessons of the person's earlier seats at this host.
// It remembers this seat for later ones.
func (m *Member) SkillsWith(ctx context.Context, e Earlier) ([]coalition.Skill, error) {
	me := earlierSeat{
		Coalition: m.seat.Coalition, Person: e.personAt(m.seat.Participant),
		HostKey: m.seat.HostKey.X, Token: m.seat.Token,
	}
	for _, node := range m.door.nodes {
		me.Nodes = append(me.Nodes, node.String())
	}
	seats, err := e.remember(me)
	if err != nil {
		return nil, err
	}
	return m.skills(ctx, func(ctx context.Context, node, route *url.URL) ([]byte, error) {
		if tokens := me.tokensFor(node.String(), seats); len(tokens) > 0 {
			answer, err := m.door.call(ctx, http.MethodPost, route, canon.MustMarshal(map[string]any{"earlier": tokens}))
			if err == nil || errors.As(err, &passing{}) {
				return answer, err
			}
		}
		return m.door.call(ctx, http.MethodGet, route, nil) // other hosts serve only this
	})
}

// remember adds a seat whose person is known, and returns all.
func (e Earlier) remember(seat earlierSeat) (seats []earlierSeat, err error) {
	files := Config{Dir: e.Dir, Storage: e.Storage}
	if err := files.load(earlierFile, &seats); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if seat.Person == "" || slices.ContainsFunc(seats, func(s earlierSeat) bool { return s.Token == seat.Token }) {
		return seats, nil
	}
	seats = append(seats[max(0, len(seats)+1-maxEarlier):], seat)
	return seats, files.save(earlierFile, seats)
}

// tokensFor picks the tokens of this person's other Coalitions at a node. Nothing proves that a new host key
// succeeds an earlier one, so it counts as another cluster's.
func (s earlierSeat) tokensFor(node string, seats []earlierSeat) (tokens []string) {
	for _, other := range seats {
		sameHost := other.HostKey == s.HostKey && slices.Contains(other.Nodes, node)
		if sameHost && other.Person == s.Person && other.Coalition != s.Coalition {
			tokens = append(tokens, other.Token)
		}
	}
	return tokens
}
