package decidecmd

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// recordedCall says where the value of --call comes from.
const recordedCall = "--call takes the call as it was recorded: for a command or a tool call, that is tool_call " +
	"in the audit log (docs/guide/tool-calls.md#show-which-command-was-approved)"

// expectation is the flags with which proof verify requires an approval.
type expectation struct {
	approval.Expected
	call string
}

func (e *expectation) declare(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&e.call, "call", "", "require an approval of this call or action: a JSON object or @FILE")
	f.StringVar(&e.SHA256, "call-sha256", "", "require an approval of the call with this hash, instead of --call")
	f.Uint64Var(&e.Approvals, "approvals", 0, "require at least this many approvals")
	f.StringSliceVar(&e.Approvers, "approvers", nil, "count only the approvals of these principals")
	f.BoolVar(&e.Standing, "standing", false, "require an approval, and accept the use of a standing approval as one")
}

// expected reads the flags, and returns nil if none is given. An empty value is an error: a
// script's unset variable must not turn a check off.
func (a *app) expected(cmd *cobra.Command, e expectation) (*approval.Expected, error) {
	given := cmd.Flags().Changed
	e.SHA256 = strings.ToLower(e.SHA256)
	switch sum, err := hex.DecodeString(e.SHA256); {
	case !slices.ContainsFunc([]string{"call", "call-sha256", "approvals", "approvers", "standing"}, given):
		return nil, nil
	case given("call") && (e.call == "" || given("call-sha256")):
		return nil, cli.Usage("give either --call with a JSON object or @FILE, or --call-sha256")
	case given("call-sha256") && (err != nil || len(sum) != 32):
		return nil, cli.Usage("--call-sha256 is %q; give 64 hex digits", e.SHA256)
	case given("approvals") && e.Approvals == 0:
		return nil, cli.Usage("--approvals is 0; give 1 or more")
	case given("approvers") && (len(e.Approvers) == 0 || slices.Contains(e.Approvers, "")):
		return nil, cli.Usage("--approvers has an empty name; give IDs such as ada,ben")
	case !given("call"):
		return &e.Expected, nil
	}
	call, err := a.JSONValue("--call", e.call, false)
	if err == nil {
		e.SHA256, err = approval.HashOf(call)
	}
	if err != nil && !strings.HasPrefix(e.call, "@") {
		err = withRecordedCall(err)
	}
	return &e.Expected, err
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
	}
	return "not approved" + cli.Yes(len(a.By) > 0, ", despite yes from "+strings.Join(a.By, ", "))
}

// counted is an outcome for a list, where "approved" must not stand for a call that may not run.
func counted(outcome string, a *machine.Approval) string {
	if a != nil && !a.Approved && strings.Contains(outcome, "approved") {
		return "not-approved"
	}
	return outcome
}
