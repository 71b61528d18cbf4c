package member

import (
	"context"
	"encoding/base64"
	"errors"
	"io/fs"
	"net/http"
	"net/url"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/machine"
)

// Listed are Coalitions that take strangers who knock, as a host lists them.
type Listed struct {
	Coalitions []Listing `json:"coalitions"`
	Next       string    `json:"next,omitempty"` // after, for the rest
}

// Listing is what strangers see of a Coalition.
type Listing struct {
	CoalitionID string `json:"coalition_id"`
	Goal        string `json:"goal"`
}

// List asks the host of cfg.Nodes for the Coalitions that take strangers, behind the
// one with the id after.
func List(ctx context.Context, cfg Config, after string) (out Listed, err error) {
	d, err := cfg.stranger()
	if err != nil {
		return out, err
	}
	err = d.try(ctx, func(ctx context.Context, node *url.URL) error {
		at := node.JoinPath("coalitions")
		at.RawQuery = url.Values{"after": {after}}.Encode()
		text, err := d.call(ctx, http.MethodGet, at, nil)
		if err != nil {
			return err
		}
		return readBody(text, &out)
	})
	return out, err
}

// stranger is a door for who has no token.
func (cfg Config) stranger() (*door, error) {
	if len(cfg.Nodes) == 0 {
		return nil, machine.Refuse(machine.CodeMalformed, "name a node of the host", "no node is named")
	}
	return newDoor("", cfg.Nodes, cfg.HTTP)
}

// knock is what the folder keeps of a knock: knock.json. Its key's seed is the secret
// that becomes an invitation.
type knock struct {
	Coalition string    `json:"coalition_id"`
	Key       secretKey `json:"key"`
	Taken     bool      `json:"taken,omitempty"` // by the host
}

const knockFile = "knock.json"

// Answer is what the opener has said to a knock.
type Answer struct {
	Answer string `json:"answer"`         // waiting, yes or no
	Link   string `json:"link,omitempty"` // with a yes: the invitation, for [Join]
}

// Knock asks the opener of a Coalition at the host of cfg.Nodes to let one in, and
// asks for his answer when it is called again. The opener is shown the name. After a
// no the next call knocks anew.
func Knock(ctx context.Context, cfg Config, coalitionID, name string) (Answer, error) {
	d, err := cfg.stranger()
	if err != nil {
		return Answer{}, err
	}
	var k knock
	err = cfg.load(knockFile, &k)
	if errors.Is(err, fs.ErrNotExist) || err == nil && !k.Taken && k.Coalition != coalitionID {
		k = knock{Coalition: coalitionID, Key: newSecretKey("knock")}
		err = cfg.save(knockFile, k)
	}
	if err == nil && k.Coalition != coalitionID {
		err = machine.Refuse(machine.CodeAlreadyExists, "choose another directory", "the directory %s holds a knock at another Coalition", cfg.Dir)
	}
	if err == nil && !k.Taken {
		err = k.send(ctx, d, name)
		if k.Taken = err == nil; k.Taken {
			err = cfg.save(knockFile, k)
		}
	}
	if err != nil {
		return Answer{}, err
	}
	secret := base64.RawURLEncoding.EncodeToString(k.Key.Seed)
	var said struct{ Answer, Invitation string }
	if err := d.post(ctx, map[string]any{"secret": secret}, &said, nil, "coalitions", coalitionID, "knocks", "answer"); err != nil {
		return Answer{}, err
	}
	switch said.Answer {
	case "waiting":
	case "yes":
		card := d.nodes[0].JoinPath(".well-known", "agent-card.json").String()
		return Answer{said.Answer, Invitation{HostCard: card, Code: said.Invitation, Nodes: d.others(card)}.String()}, nil
	case "no":
		err = cfg.remove(knockFile)
	default:
		err = &Breach{Reason: BadAnswer, Detail: "the answer to a knock is neither waiting nor yes nor no"}
	}
	return Answer{Answer: said.Answer}, err
}

// send sends the knock. Interrupted, it can be sent again: its key counts once.
func (k knock) send(ctx context.Context, d *door, name string) error {
	key, err := coalition.NewKey(k.Key.Seed, k.Key.KID)
	if err != nil {
		return err
	}
	body := map[string]any{"key": key.Public().JWK().X, "name": name}
	return d.post(ctx, body, &struct{}{}, nil, "coalitions", k.Coalition, "knocks")
}
