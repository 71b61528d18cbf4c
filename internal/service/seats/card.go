package seats

import (
	"crypto/rand"
	"encoding/json"
	"strings"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/base/canon"
)

// Unmanned is what the card of a seat without a person says.
type Unmanned struct {
	Participant string // whom the invitation names
	Kind        string // agent or device
	Description string
}

// newCard signs a hosted seat's card. Its endpoint leads nowhere, since the host delivers nothing to
// itself. So does the URL of a person's card: a short code gives them their name only afterwards.
func newCard(to a2a.Created, seed []byte, as *Unmanned) (url string, text []byte, err error) {
	agent := member.Hosted{CardURL: "https://agent.invalid/" + rand.Text() + "/agent-card.json", AgentSeed: seed}
	if text, err = agent.Card(); err != nil || as == nil {
		return agent.CardURL, text, err
	}
	var fields map[string]any
	if err := json.Unmarshal(text, &fields); err != nil {
		return "", nil, err
	}
	delete(fields, "signatures")
	fields["name"], fields["description"] = "deliberd "+as.Kind, as.Description
	fields["skills"] = []map[string]any{{"id": "coalition-member", "name": "Coalition " + as.Kind, "description": as.Description, "tags": []string{"coalition", as.Kind}}}
	key, err := coalition.NewKey(seed, "agent")
	if err == nil {
		text, err = card.Sign(canon.MustMarshal(fields), key)
	}
	return strings.TrimSuffix(to.HostCardURL, "/.well-known/agent-card.json") + "/cards/" + to.CoalitionID + "/" + as.Participant, text, err
}
