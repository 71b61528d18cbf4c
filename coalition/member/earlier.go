package member

import (
	"context"
	"errors"
	"io/fs"
	"net/http"
	"net/url"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
)

const (
	earlierFile = "earlier-seats.json"
	maxEarlier  = 64 // as many as POST /v1/skills takes
)

// Earlier is where one person's seats are remembered, so that their lessons reach later Coalitions.
// It holds the seats' tokens, and no key.
type Earlier struct {
	Dir     string
	Storage Storage // takes the place of Dir, if there is one
}

type earlierSeat struct {
	Coalition   string   `json:"coalition_id"`
	Participant string   `json:"participant"`
	Token       string   `json:"token"`
	Nodes       []string `json:"nodes"` // no other is sent the token
}

// SkillsWith is [Member.Skills] with the lessons of the person's earlier seats at this host.
// It remembers this seat for later ones.
func (m *Member) SkillsWith(ctx context.Context, e Earlier) ([]coalition.Skill, error) {
	me := earlierSeat{Coalition: m.seat.Coalition, Participant: m.seat.Participant, Token: m.seat.Token}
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
		return m.door.call(ctx, http.MethodGet, route, nil) // other hosts and older releases serve only this
	})
}

// remember adds a seat, and returns all.
func (e Earlier) remember(seat earlierSeat) (seats []earlierSeat, err error) {
	files := Config{Dir: e.Dir, Storage: e.Storage}
	if err := files.load(earlierFile, &seats); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if slices.ContainsFunc(seats, func(s earlierSeat) bool { return s.Token == seat.Token }) {
		return seats, nil
	}
	seats = append(seats[max(0, len(seats)+1-maxEarlier):], seat)
	return seats, files.save(earlierFile, seats)
}

// tokensFor picks the tokens of this person's other Coalitions at a node. Several seats in one
// Coalition belong to several people who share an account, so there the participant must match.
func (s earlierSeat) tokensFor(node string, seats []earlierSeat) (tokens []string) {
	held := map[string]int{}
	for _, other := range seats {
		held[other.Coalition]++
	}
	for _, other := range seats {
		own := other.Participant == s.Participant || held[other.Coalition] == 1 && held[s.Coalition] == 1
		if own && other.Coalition != s.Coalition && slices.Contains(other.Nodes, node) {
			tokens = append(tokens, other.Token)
		}
	}
	return tokens
}
