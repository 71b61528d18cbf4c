package member

import (
	"net/url"
	"slices"
	"testing"
)

func TestEachNodeKeepsItsOwnPathPrefix(t *testing.T) {
	t.Parallel()
	for card, want := range map[string][]string{
		"https://a.example/one/.well-known/agent-card.json": {"https://a.example/one/a2a", "https://a.example/two/a2a", "https://b.example/a2a"},
		"https://a.example/cards/host":                      {"https://a.example/one/a2a", "https://a.example/two/one/a2a", "https://b.example/one/a2a"},
	} {
		d, err := newDoor(card, []string{"https://a.example/two/", "https://b.example", "https://b.example/card.json"}, nil)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, node := range d.nodes {
			got = append(got, d.on(node, &url.URL{Scheme: "https", Host: "a.example", Path: "/one/a2a"}).String())
		}
		if !slices.Equal(got, want) || len(d.others(card)) != 2 {
			t.Errorf("%s: endpoints %v, other nodes %v", card, got, d.others(card))
		}
	}
}
