package approval

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/passkey"
	"github.com/deliberd/deliberd/machine"
)

// Keys are the approvers' public keys, as a verifier has got them from the approvers themselves.
type Keys struct{ lines []keyLine }

type keyLine struct {
	principal string
	key       sign.PublicKey
	passkey   *machine.Passkey // instead of key
	operator  string
	emergency bool // the key counts for emergencies, and only for them
}

func (l keyLine) kid() string {
	if l.passkey != nil {
		return l.passkey.KID
	}
	return l.key.KID()
}

// keyPrefix tells a device's key from a passkey, and from a thumbprint.
const keyPrefix = "ed25519:"

// KeyLine is a principal's line in a keys file. The operator may be empty.
func KeyLine(principal string, key sign.PublicKey, operator string) string {
	line := principal + " " + keyPrefix + key.X()
	if operator != "" {
		line += " operator=" + operator
	}
	return line
}

// PasskeyLine is the line of a principal's passkey in a keys file.
func PasskeyLine(principal string, p machine.Passkey) string {
	return principal + " " + passkey.FormatKey(p.JWK) + " rp=" + p.RPID + " origin=" + strings.Join(p.Origins, " origin=")
}

// ParseKeys reads a keys file. A word that begins with # starts a comment. Each line that has other words is one of
//
//	PRINCIPAL ed25519:KEY [operator=NAME] [emergency]
//	PRINCIPAL p256:POINT|eddsa:KEY|rsa:N.E rp=RP_ID origin=URL... [operator=NAME] [emergency]
//
// A principal may have several keys. A key has one principal, so that it cannot count twice.
func ParseKeys(text []byte) (*Keys, error) {
	const fix = "write lines of the form PRINCIPAL ed25519:KEY [operator=NAME] [emergency]; `deliberd proof key` prints one, " +
		"and `deliberd agent show` those of passkeys"
	keys := &Keys{}
	holders, operators := map[string]string{}, map[string]string{}
	for i, written := range strings.Split(strings.TrimPrefix(string(text), "\ufeff"), "\n") {
		words := strings.FieldsFunc(written, func(r rune) bool { return r == ' ' || r == '\t' || r == '\r' })
		if comment := slices.IndexFunc(words, func(word string) bool { return word[0] == '#' }); comment >= 0 {
			words = words[:comment]
		}
		if len(words) == 0 {
			continue
		}
		line, problem := parseKeyLine(words)
		holder, operator := holders[line.kid()], operators[line.principal]
		switch {
		case problem != "":
		case holder != "" && holder != line.principal:
			problem = "the key is also listed for " + holder
		case operator != "" && line.operator != "" && operator != line.operator:
			problem = line.principal + " is also listed with the operator " + operator
		}
		if problem != "" {
			return nil, machine.Refuse(machine.CodeMalformed, fix, "line %d: %s", i+1, problem)
		}
		if holders[line.kid()] = line.principal; line.operator != "" {
			operators[line.principal] = line.operator
		}
		keys.lines = append(keys.lines, line)
	}
	if len(keys.lines) == 0 {
		return nil, machine.Refuse(machine.CodeMalformed, fix, "no key is listed")
	}
	return keys, nil
}

// parseKeyLine never quotes a line, because the file may be an identity that was named by mistake.
func parseKeyLine(words []string) (line keyLine, problem string) {
	unprintable := func(word string) bool {
		return strings.ContainsFunc(word, func(r rune) bool { return r < '!' || r > '~' })
	}
	if slices.ContainsFunc(words, unprintable) {
		return line, "it has a character that is not printable ASCII"
	}
	line.principal = words[0]
	var key string
	if len(words) > 1 {
		key = words[1]
	}
	jwk, isPasskey := passkey.ParseKey(key)
	var err error
	switch {
	case strings.HasPrefix(key, keyPrefix):
		if line.key, err = sign.ParseX(key[len(keyPrefix):]); err != nil {
			return line, "the key is not an Ed25519 public key of 43 characters"
		}
		words = words[2:]
	case isPasskey:
		if line.passkey, words, err = parsePasskey(jwk, words[2:]); err != nil {
			return line, err.Error()
		}
	default:
		return line, "the second word must begin with ed25519:, p256:, eddsa: or rsa:"
	}
	for _, word := range words {
		switch name, ok := strings.CutPrefix(word, "operator="); {
		case ok && name != "" && line.operator == "":
			line.operator = name
		case word == "emergency" && !line.emergency:
			line.emergency = true
		default:
			return line, "only operator=NAME and emergency may follow the key, each once"
		}
	}
	return line, ""
}

// parsePasskey takes one rp= and every origin= from the words after a key, and returns the rest.
func parsePasskey(jwk machine.PasskeyJWK, words []string) (_ *machine.Passkey, rest []string, _ error) {
	var rpID string
	var origins []string
	for _, word := range words {
		switch name, value, _ := strings.Cut(word, "="); {
		case name == "rp" && rpID == "" && value != "":
			rpID = value
		case name == "origin":
			origins = append(origins, value)
		default:
			rest = append(rest, word)
		}
	}
	p, err := passkey.New(jwk, rpID, origins)
	return &p, rest, err
}
