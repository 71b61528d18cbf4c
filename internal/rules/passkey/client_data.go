package passkey

// Client data is the browser's statement of what was asked for, and by which page.

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
)

var (
	errOtherAction = errors.New("it was made for another action")
	errFramed      = errors.New("it was made in a frame of another page")
)

func otherOrigin(origins []string) error {
	return errors.New("it was made on a page that is not at " + strings.Join(origins, " or "))
}

// checkClientData follows WebAuthn §7.2, but refuses JSON that parsers could read in two ways.
func checkClientData(text, challenge string, origins []string) error {
	data := []byte(strings.TrimPrefix(text, "\ufeff"))
	var fields map[string]any
	if canon.Check(data) != nil || json.Unmarshal(data, &fields) != nil {
		return errors.New("its client data is not a JSON object in UTF-8 that has each field once")
	}
	crossOrigin, hasCrossOrigin := fields["crossOrigin"]
	_, hasTopOrigin := fields["topOrigin"]
	switch {
	case fields["type"] != "webauthn.get":
		return errors.New("its client data does not have the type webauthn.get")
	case fields["challenge"] != challenge:
		return errOtherAction
	case !slices.ContainsFunc(origins, func(origin string) bool { return fields["origin"] == origin }):
		return otherOrigin(origins)
	case hasCrossOrigin && crossOrigin != false || hasTopOrigin:
		return errFramed
	}
	return nil
}

// checkClientBytes is the rule of state-machine version 4: the limited verification algorithm (WebAuthn §5.8.1.2).
// Like clients in use, and unlike that algorithm, it lets crossOrigin be absent and the origin's slashes be escaped.
func checkClientBytes(text, challenge string, origins []string) error {
	rest, ok := strings.CutPrefix(text, `{"type":"webauthn.get","challenge":"`)
	if !ok {
		return errors.New("its client data does not begin with the type webauthn.get and the challenge")
	}
	if rest, ok = strings.CutPrefix(rest, challenge+`","origin":"`); !ok {
		return errOtherAction
	}
	origin, rest, _ := strings.Cut(rest, `"`) // without a quote, the empty rest is refused below
	if !slices.Contains(origins, strings.ReplaceAll(origin, `\/`, "/")) {
		return otherOrigin(origins)
	}
	rest = strings.TrimPrefix(rest, `,"crossOrigin":false`)
	if rest != "}" && !strings.HasPrefix(rest, ",") {
		return errors.New("its client data is not a JSON object")
	}
	if strings.Contains(rest, `"crossOrigin"`) || strings.Contains(rest, `"topOrigin"`) {
		return errFramed
	}
	return nil
}
