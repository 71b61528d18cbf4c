package decidecmd

import (
	"encoding/hex"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// recordedCall says where the value of --call comes from.
const recordedCall = "--call takes the call as it was recorded: for a command or a tool call, that is tool_call " +
	"in the audit log (`deliberd help tool-calls#show-which-command-was-approved`)"

// expectation is the flags with which proof verify requires an approval.
type expectation struct {
	approval.Expected
	call, rule string
}

// declare adds the flags. keys is the variable of the global --keys, whose name this command takes over.
func (e *expectation) declare(cmd *cobra.Command, keys *string) {
	f := cmd.Flags()
	f.StringVar(&e.call, "call", "", "require an approval of this call or action: a JSON object or @FILE")
	f.StringVar(&e.SHA256, "call-sha256", "", "require an approval of the call with this hash, instead of --call")
	f.Uint64Var(&e.Approvals, "approvals", 0, "require at least this many approvals")
	f.StringSliceVar(&e.Approvers, "approvers", nil, "count only the approvals of these principals")
	f.BoolVar(&e.Standing, "standing", false, "require an approval, and accept the use of a standing approval as one")
	f.StringVar(&e.rule, "rule", "", "require the rule of this domain's record, as DOMAIN or DOMAIN@VERSION, without a reset since that version (default: 1)")
	f.Uint64Var(&e.Operators, "operators", 0, "require approvers of at least this many different operators")
	f.StringVar(keys, "keys", "", "count only approvals that are signed with a key in this file, from \"deliberd proof key\"")
	f.BoolVar(&e.Passkeys, "passkeys", false, "count only approvals that are confirmed with a passkey; with --keys, a listed one")
	f.BoolVar(&e.Emergency, "emergency", false, "require an approval, and accept one member's emergency as one")
}

// expected reads the flags, and returns nil if none is given. An empty value is an error: a
// script's unset variable must not turn a check off.
func (a *app) expected(cmd *cobra.Command, e expectation) (*approval.Expected, error) {
	given := cmd.Flags().Changed
	if info, err := os.Stat(a.Flags.Keys); given("keys") && err == nil && info.IsDir() {
		// Elsewhere --keys names the directory of identities, which a script may pass to every command.
		if i := slices.IndexFunc(flagsWithKeysFile, given); i >= 0 {
			return nil, &cli.UsageError{
				Message: fmt.Sprintf("--keys names the directory %q; with --%s it must name a file", a.Flags.Keys, flagsWithKeysFile[i]),
				Fix:     `name a file with the lines of "deliberd proof key", or leave out --keys to trust the voters`,
			}
		}
		a.Warn("--keys names a directory of identities, so no approver's signature is verified; for that, name a file with the lines of \"deliberd proof key\"")
		given = func(flag string) bool { return flag != "keys" && cmd.Flags().Changed(flag) }
	}
	if !slices.ContainsFunc(expectationFlags, given) {
		return nil, nil
	}
	e.SHA256 = strings.ToLower(e.SHA256)
	err := e.checkUsage(given)
	if err == nil && given("rule") {
		if e.Rule, e.RuleVersion, err = approval.ParseRule(e.rule); err != nil {
			err = cli.Usage("--rule is %q; give DOMAIN or DOMAIN@VERSION, such as acme.deploy@2", e.rule)
		}
	}
	if err == nil && given("call") {
		e.SHA256, err = a.callHash(e.call)
	}
	if err == nil && given("keys") {
		e.Keys, err = a.readKeys(a.Flags.Keys)
	}
	if err != nil {
		return nil, err
	}
	if r, refused := machine.IsRefusal(e.Validate()); refused {
		return nil, &cli.UsageError{Message: r.Message, Fix: r.Fix}
	}
	return &e.Expected, nil
}

var expectationFlags = []string{
	"call", "call-sha256", "approvals", "approvers", "standing", "rule", "operators", "keys", "emergency", "passkeys",
}

// flagsWithKeysFile came with the file for --keys, so a script that uses one of them means no directory.
var flagsWithKeysFile = []string{"rule", "operators", "emergency", "passkeys"}

func (e *expectation) checkUsage(given func(flag string) bool) error {
	switch {
	case given("call") && (e.call == "" || given("call-sha256")):
		return cli.Usage("give either --call with a JSON object or @FILE, or --call-sha256")
	case given("call-sha256") && !isSHA256(e.SHA256):
		return cli.Usage("--call-sha256 is %q; give 64 hex digits", e.SHA256)
	case given("approvals") && e.Approvals == 0:
		return cli.Usage("--approvals is 0; give 1 or more")
	case given("operators") && e.Operators == 0:
		return cli.Usage("--operators is 0; give 1 or more")
	case given("approvers") && (len(e.Approvers) == 0 || slices.Contains(e.Approvers, "")):
		return cli.Usage("--approvers has an empty name; give IDs such as ada,ben")
	}
	return nil
}

func isSHA256(text string) bool {
	sum, err := hex.DecodeString(text)
	return err == nil && len(sum) == 32
}

func (a *app) readKeys(path string) (*approval.Keys, error) {
	if path == "" {
		return nil, cli.Usage("--keys is empty; give a file with the lines that \"deliberd proof key\" prints")
	}
	f, err := a.ReadInput(path)
	if err != nil {
		return nil, err
	}
	keys, err := approval.ParseKeys(f.Text)
	if err != nil {
		return nil, cli.InFile(f.Name, err)
	}
	return keys, nil
}

// callHash is the hash that a value of --call requires.
func (a *app) callHash(value string) (sum string, err error) {
	call, err := a.JSONValue("--call", value, false)
	if err == nil {
		sum, err = approval.HashOf(call)
	}
	if err != nil && !strings.HasPrefix(value, "@") && !cli.Exists(value) {
		err = withRecordedCall(err)
	}
	return sum, err
}

func withRecordedCall(err error) error {
	return cli.Advise(err, "%s", strings.TrimPrefix(cli.Describe(err).Fix+"; "+recordedCall, "; "))
}

// approvalText says in one line what a record of approval shows; it is empty for none.
func approvalText(a *machine.Approval) string {
	switch {
	case a == nil:
		return ""
	case a.Approved && a.Standing != nil:
		return fmt.Sprintf("covered for %s by the standing approval %s of %s, who have not seen this call", a.Requester, strings.Join(a.Standing, ", "), strings.Join(a.By, ", "))
	case a.Approved:
		return "approved by " + strings.Join(a.By, ", ") + " for " + a.Requester
	case a.Emergency != nil:
		return "EMERGENCY: allowed by " + a.Emergency.ID + " alone for " + a.Requester + ", without the approvals that the rule asks for"
	}
	return "not approved" + cli.Yes(len(a.By) > 0, ", despite yes from "+strings.Join(a.By, ", "))
}

// approvalFacts are the lines about a record of approval, for [cli.Facts]. verified are the
// approvers whose own signatures have been checked.
func approvalFacts(a *machine.Approval, verified []string) []string {
	if a == nil {
		return nil
	}
	facts := []string{"approval", approvalText(a)}
	if r := a.Rule; r != nil {
		reset := cli.Yes(r.Reset > 0, fmt.Sprintf(", reset at version %d", r.Reset))
		facts = append(facts, "rule", fmt.Sprintf("%s@%d%s", r.Domain, r.Version, reset))
	}
	describe := func(who machine.Approver) string {
		text := fmt.Sprintf("%s of %s, key %s%s", who.ID, who.Operator, who.KID,
			cli.Yes(who.InstalledBy != "", ", installed by "+who.InstalledBy))
		if who.Passkey != nil {
			text += ", with the passkey " + who.Passkey.KID
		}
		return text
	}
	for _, who := range a.Approvers {
		facts = append(facts, "approver", describe(who))
	}
	if a.Emergency != nil {
		facts = append(facts, "emergency", describe(*a.Emergency))
	}
	if verified != nil {
		facts = append(facts, "verified", "the signatures of "+strings.Join(verified, ", ")+", checked with your keys; all else is the voters' word")
	}
	return facts
}

// counted is an outcome for a list, where "approved" must not stand for a call that may not run.
func counted(outcome string, a *machine.Approval) string {
	if a != nil && !a.Approved && strings.Contains(outcome, "approved") {
		return "not-approved"
	}
	return outcome
}
