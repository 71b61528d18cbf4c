package main

import (
	"encoding/json"
	"os"
	"strings"

	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

const pinnedRecord = `domain: ` + session.Pinned + `
claim: acme.*
rule:
  groups:
    - {need: 2, members: [ada, ben, kim]}
  emergency: [dee]
`

const passkeyedRecord = `domain: ` + session.Passkeyed + `
rule:
  groups:
    - {need: 1, members: [kim]}
  passkey: true
`

const otherPasskeysRecord = `domain: ` + session.OtherPasskeys + `
rule:
  groups:
    - {need: 2, members: [` + session.EdDSAHolder + `, ` + session.RSAHolder + `]}
  passkey: true
`

const formerRecord = `domain: former.*
rule:
  groups:
    - {need: 1, members: [cyd]}
`

// claimDomains sets records with pins, and leaves a change of one and the reset of another pending.
// kim gets a passkey, a recovery code, and the device "kim-installed" from the operator, which no pin covers.
func (c *cluster) claimDomains() {
	c.AddPasskey("kim")
	for _, record := range []string{pinnedRecord, passkeyedRecord, formerRecord} {
		c.setRecord(record)
	}
	c.inviteDevice("kim", "kim-recovery", true)
	c.inviteDevice("operator", "kim-installed-link", false)
	c.Enrol("kim-installed-link", "kim-installed")

	c.cli("agent", "new", session.Shop)
	c.cli("agent", "register", session.Shop, "--as", "operator")
	c.Do("operator", "registry.own", object{"id": session.Shop, "owner": "kim"})
	c.Do("operator", "registry.grant", object{"principal": session.Shop, "pattern": "acme.*", "authority": "0", "trust": "0"})

	c.proposeRecord(func(record object) { record["rule"].(object)["veto"] = true })
	c.Do("operator", "registry.withdraw_domain", object{"change": c.pendingChange()})
	change := c.proposeRecord(func(record object) { record["readers"] = "members" })
	c.Do("ada", "registry.set_domain", change)
	c.record.Change = must(json.Marshal(change))

	c.cli("domain", "claim", "former.*", "--reset", "--yes", "--as", "operator")
}

// setRecord has the operator set a domain's record.
func (c *cluster) setRecord(record string) {
	check(os.WriteFile(c.path("domain.yaml"), []byte(record), 0o600))
	c.cli("domain", "set", "domain.yaml", "--yes", "--as", "operator")
	check(os.Remove(c.path("domain.yaml")))
}

// proposeRecord has the operator propose an edit of the record of session.Pinned, and returns the action's body.
func (c *cluster) proposeRecord(edit func(record object)) object {
	var shown struct{ Record object }
	check(json.Unmarshal(c.Read("operator", "registry.domain", object{"domain": session.Pinned}), &shown))
	edit(shown.Record)
	body := object{"record": shown.Record, "previous": 1}
	c.Do("operator", "registry.set_domain", body)
	return body
}

func (c *cluster) pendingChange() string {
	return session.Field(c.Read("operator", "registry.domain", object{"domain": session.Pinned}), "pending", 0, "sha256")
}

// approveWithPasskey has kim approve one request with the passkey, and leaves a second one to kim.
// The release's commands write the approval's proof, and the passkey's line for a keys file.
func (c *cluster) approveWithPasskey() {
	terms := object{"domain": session.Passkeyed}
	r := c.request(session.Shop, "passkey-approved", terms)
	c.DoWithPasskey("kim", "agora.vote", r.Ballot("yes"))
	c.cli("proof", "get", "--decision", r.Get("subject"), "--out", releases.PasskeyProofFile, "--as", session.Shop)
	_, line, _ := strings.Cut(c.cli("agent", "show", "kim", "--as", "kim"), "kim p256:")
	line, _, _ = strings.Cut(line, "\n")
	check(os.WriteFile(c.path(releases.PasskeyKeysFile), []byte("kim p256:"+line+"\n"), 0o600))
	c.request(session.Shop, "passkey-pending", terms)
}

// approveWithOtherPasskeys has the people whose passkeys are not ES256 approve one request, and leaves a second one
// to them. The release's command writes the approval's proof.
func (c *cluster) approveWithOtherPasskeys() {
	for _, who := range []string{session.EdDSAHolder, session.RSAHolder} {
		c.cli("agent", "new", who)
		c.cli("agent", "register", who, "--kind", "human", "--as", "operator")
		c.AddPasskey(who)
	}
	c.setRecord(otherPasskeysRecord)
	terms := object{"domain": session.OtherPasskeys}
	r := c.request(session.Shop, "algorithms-approved", terms)
	c.DoWithPasskey(session.EdDSAHolder, "agora.vote", r.Ballot("yes"))
	c.DoWithPasskey(session.RSAHolder, "agora.vote", r.Ballot("yes"))
	c.cli("proof", "get", "--decision", r.Get("subject"), "--out", releases.AlgorithmsProofFile, "--as", session.Shop)
	c.request(session.Shop, "algorithms-pending", terms)
}
