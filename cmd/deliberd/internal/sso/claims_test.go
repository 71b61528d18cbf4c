package sso

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/deliberd/deliberd/machine/schema"
)

func groupsIn(c claims, name string) ([]string, error) {
	if err := c.checkOverage(name); err != nil {
		return nil, err
	}
	return c.groups(name)
}

var claimCases = []struct {
	provider, token, claim string
	groups                 []string
	refusal                string
}{
	{"Keycloak's paths", `{"groups":["/eng/web"]}`, "groups", []string{"/eng/web"}, ""},
	{"Keycloak's roles", `{"realm_access":{"roles":["dev"]}}`, "realm_access.roles", []string{"dev"}, ""},
	{"a URL as the name", `{"https://acme.example/groups":["a","b"]}`, "https://acme.example/groups", []string{"a", "b"}, ""},
	{"Entra ID's overage", `{"_claim_names":{"groups":"src1"}}`, "groups", nil, "more groups"},
	{"Entra ID's short overage", `{"hasgroups":true}`, "groups", nil, "more groups"},
	{"Entra ID's roles", `{"_claim_names":{"groups":"src1"},"roles":["Dev"]}`, "roles", []string{"Dev"}, ""},
	{"Google Workspace", `{"hd":"acme.example"}`, "hd", []string{"acme.example"}, ""},
	{"a private Google account", `{"email":"eve@acme.example"}`, "hd", nil, ""},
	{"a verified address", `{"email":"a@b.example","email_verified":true}`, "email", []string{"a@b.example"}, ""},
	{"an unverified address", `{"email":"a@b.example","email_verified":false}`, "email", nil, "not verified"},
	{"Entra ID's address", `{"email":"a@b.example"}`, "email", nil, "does not say"},
	{"objects", `{"groups":[{"name":"dev"}]}`, "groups", nil, "something else"},
}

func TestGroupsAreReadAsProvidersSendThem(t *testing.T) {
	for _, c := range claimCases {
		var said claims
		if err := json.Unmarshal([]byte(c.token), &said); err != nil {
			t.Fatal(err)
		}
		got, err := groupsIn(said, c.claim)
		if !slices.Equal(got, c.groups) || (err == nil) != (c.refusal == "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
			t.Errorf("%s: got %q and %v, want %q and %q", c.provider, got, err, c.groups, c.refusal)
		}
	}
}

func TestANameIsOneLine(t *testing.T) {
	for want, said := range map[string]claims{
		"Ada Lovelace":               {"name": " Ada\n\u202eLovelace\x00"},
		"ada":                        {"name": " ", "preferred_username": "ada"},
		"":                           {"name": 7},
		strings.Repeat("é", maxName): {"name": strings.Repeat("é", 200)},
	} {
		if got := said.name(); got != want {
			t.Errorf("%q gives the name %q, want %q", said, got, want)
		}
	}
}

func FuzzClaims(f *testing.F) {
	for _, c := range claimCases {
		f.Add(c.token, c.claim)
	}
	f.Fuzz(func(t *testing.T, token, claim string) {
		var said claims
		if json.Unmarshal([]byte(token), &said) != nil {
			return
		}
		if groups, err := groupsIn(said, claim); err != nil && groups != nil {
			t.Errorf("the refusal %v comes with the groups %q", err, groups)
		}
		if name := said.name(); !schema.Line.Match(name) || utf8.RuneCountInString(name) > maxName {
			t.Errorf("the registry would refuse the name %q", name)
		}
	})
}
