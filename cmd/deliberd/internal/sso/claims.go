package sso

import (
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/machine"
)

// maxName is the registry's bound on a display name, in characters.
const maxName = 128

// claims are those of an ID token or of a UserInfo response.
type claims map[string]any

// find returns a claim, or nil. A name with dots may also be a path, such as Keycloak's realm_access.roles.
func (c claims) find(name string) any {
	if value, ok := c[name]; ok {
		return value
	}
	first, rest, _ := strings.Cut(name, ".")
	if inner, ok := c[first].(map[string]any); ok {
		return claims(inner).find(rest)
	}
	return nil
}

// checkOverage refuses a token from which Entra ID has left out the groups, because they are more than 200.
// It must not pass for a person without groups, who would lose their grants.
func (c claims) checkOverage(name string) error {
	elsewhere, _ := c["_claim_names"].(map[string]any)
	if c.find(name) != nil || elsewhere[name] == nil && (name != "groups" || c["hasgroups"] == nil) {
		return nil
	}
	return machine.Refuse(CodeGroups,
		"have the provider send only the groups that are assigned to this application, or map app roles with groups_claim: roles",
		"you are in more groups than the provider puts into a token")
}

// groups reads a list of strings, or one string such as Google's hd. Providers leave out an empty list.
func (c claims) groups(name string) ([]string, error) {
	if name == "email" && c["email_verified"] == nil {
		return nil, machine.Refuse(CodeGroups, "have groups_claim name groups or roles; Entra ID never sends email_verified",
			"the provider does not say whether it has verified your e-mail address")
	}
	if name == "email" && c["email_verified"] != true {
		return nil, machine.Refuse(CodeGroups, "verify it at the provider", "the provider has not verified your e-mail address")
	}
	items, isList := c.find(name).([]any)
	if value := c.find(name); !isList && value != nil {
		items = []any{value}
	}
	groups := make([]string, len(items))
	for i, item := range items {
		var isString bool
		if groups[i], isString = item.(string); !isString {
			return nil, machine.Refuse(CodeGroups, "have groups_claim name a list of strings",
				"the provider's claim %q holds something else than names", name)
		}
	}
	return groups, nil
}

// name is the display name as one line, without characters that change its direction. It may be empty.
func (c claims) name() string {
	printable := func(r rune) rune {
		if unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) {
			return ' '
		}
		return r
	}
	for _, claim := range []string{"name", "preferred_username", "email"} {
		text, _ := c[claim].(string)
		if name := []rune(strings.Join(strings.Fields(strings.Map(printable, text)), " ")); len(name) > 0 {
			return string(name[:min(len(name), maxName)])
		}
	}
	return ""
}
