package approval

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Keys are the approvers' public keys, as a verifier has got them from the approvers themselves.
type Keys struct{ lines []keyLine }

type keyLine struct {
	principal string
	key       sign.PublicKey
	operator  string
	emergency bool // the key counts for emergencies, and only for them
}

// keyPrefix tells a public key from its thumbprint, which has the same length.
const keyPrefix = "ed25519:"

// KeyLine is a principal's line in a keys file. The operator may be empty.
func KeyLine(principal string, key sign.PublicKey, operator string) string {
	line := principal + " " + keyPrefix + key.X()
	if operator != "" {
		line += " operator=" + operator
	}
	return line
}

// ParseKeys reads a keys file. Apart from empty lines and lines that begin with #, each line is
//
//	PRINCIPAL ed25519:KEY [operator=NAME] [emergency]
//
// A principal may have several keys. A key has one principal, so that it cannot count twice.
func ParseKeys(text []byte) (*Keys, error) {
	const fix = "write lines of the form PRINCIPAL ed25519:KEY [operator=NAME] [emergency]; `deliberd proof key` prints one"
	keys := &Keys{}
	holders, operators := map[string]string{}, map[string]string{}
	for i, written := range strings.Split(strings.TrimPrefix(string(text), "\ufeff"), "\n") {
		words := strings.FieldsFunc(written, func(r rune) bool { return r == ' ' || r == '\t' || r == '\r' })
		if len(words) == 0 || words[0][0] == '#' {
			continue
		}
		line, problem := parseKeyLine(words)
		holder, operator := holders[line.key.KID()], operators[line.principal]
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
		if holders[line.key.KID()] = line.principal; line.operator != "" {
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
	if len(words) < 2 || !strings.HasPrefix(words[1], keyPrefix) {
		return line, "the second word must begin with " + keyPrefix
	}
	key, err := sign.ParseX(words[1][len(keyPrefix):])
	if err != nil {
		return line, "the key is not an Ed25519 public key of 43 characters"
	}
	line = keyLine{principal: words[0], key: key}
	for _, word := range words[2:] {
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
