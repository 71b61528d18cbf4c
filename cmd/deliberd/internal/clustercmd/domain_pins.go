package clustercmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// codeWhichPin refuses a member without a pin whose keys have no single origin, or who has no single passkey.
const codeWhichPin = "which_pin"

// pinner finds the pins that a domain file leaves out.
type pinner struct {
	ctx     context.Context
	client  *client.Client
	current []authority.Pin // of the record that applies now
	stated  []authority.Pin // of the file; empty origins are left out there
}

// choose prefers a pin that people have already agreed on, so that running the same file again
// never follows a key that an operator has replaced.
func (p pinner) choose(open authority.Pin) (string, error) {
	fits := func(pin authority.Pin) bool {
		return pin.ID == open.ID && pin.Passkey == open.Passkey && pin.Origin != ""
	}
	for _, pins := range [][]authority.Pin{p.stated, p.current} {
		if i := slices.IndexFunc(pins, fits); i >= 0 {
			return pins[i].Origin, nil
		}
	}
	if open.Passkey {
		return p.onlyPasskey(open.ID)
	}
	return p.onlyOrigin(open.ID)
}

func (p pinner) onlyPasskey(id string) (string, error) {
	list, err := client.Query(p.ctx, p.client, registry.QueryPasskeys, registry.GetParams{ID: id})
	switch {
	case err != nil:
		return "", err
	case len(list.Passkeys) == 0:
		return "", machine.Refuse(codeWhichPin, "have them add one on the console's Devices page",
			"%s has no passkey to pin", id)
	case len(list.Passkeys) == 1:
		return list.Passkeys[0].KID, nil
	}
	var choices []string
	for _, k := range list.Passkeys {
		choices = append(choices, fmt.Sprintf("%s (%q)", k.KID, k.Name))
	}
	return "", machine.Refuse(codeWhichPin, "ask "+id+" which one to pin, and write it in the file as {"+id+": PASSKEY}",
		"%s has %d passkeys: %s", id, len(choices), strings.Join(choices, ", "))
}

func (p pinner) onlyOrigin(id string) (string, error) {
	origins, err := p.origins(id)
	switch {
	case err != nil:
		return "", err
	case len(origins) == 0:
		return "", machine.Refuse(codeWhichPin, "have them sign in first, or give them a key with registry.rotate", "%s has no key to pin", id)
	case len(origins) == 1:
		return origins[0].Origin, nil
	}
	var choices []string
	for _, o := range origins {
		choices = append(choices, fmt.Sprintf("%s (installed by %s in entry %d)", o.Origin, o.InstalledBy, o.Seq))
	}
	return "", machine.Refuse(codeWhichPin, "ask "+id+" which one is theirs, and write it in the file as {"+id+": ORIGIN}",
		"the keys of %s have %d origins: %s", id, len(origins), strings.Join(choices, ", "))
}

func (p pinner) origins(id string) ([]registry.Origin, error) {
	v, err := client.Query(p.ctx, p.client, registry.QueryGet, registry.GetParams{ID: id})
	return v.Origins, err
}

// warnings names the pins of a record that the file has left to the node.
func (p pinner) warnings(r registry.DomainRecord) (out []string) {
	var looked, kept []string
	for _, pin := range r.Pins() {
		switch {
		case slices.Contains(p.stated, pin):
		case slices.Contains(p.current, pin):
			kept = append(kept, pin.ID)
		default:
			looked = append(looked, pin.ID)
		}
	}
	if len(looked) > 0 {
		out = append(out, "the pins of "+strings.Join(looked, ", ")+" are the node's word, because the file has none")
	}
	if len(kept) > 0 {
		out = append(out, "the pins of "+strings.Join(kept, ", ")+" are the node's word for the current record; "+
			"the cluster refuses the change if that is false")
	}
	return out
}
