package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
)

func TestARefusalOverQuotaSaysHowLongToWait(t *testing.T) {
	for _, ms := range []any{int64(35_100), 35_100.0} { // as made, and as read from JSON
		err := machine.Refuse(machine.CodeOverQuota, "send the same action again after data.wait_ms; an operator can raise it with registry.quota", "used up").With("wait_ms", ms)
		if got := Timed(Describe(err)).Fix; !strings.HasPrefix(got, "send the same action again after 36s; ") {
			t.Error(got)
		}
	}
}

func TestAPrintedErrorAdvisesCommandsInsteadOfMethods(t *testing.T) {
	root := &cobra.Command{Use: "deliberd"}
	root.AddCommand(Calls("agora.vote", "vote", "", nil))
	const fix = "use agora.vote or agora.get"
	for _, err := range []error{machine.Refuse("wrong", fix, "no"), &client.Error{Code: "wrong", Message: "no", Fix: fix}} {
		var printed strings.Builder
		a := &App{Err: &printed}
		a.Adopt(root, nil)
		want := "error: no (wrong)\ntry: use `deliberd vote` or `deliberd call agora.get`\n"
		if code := a.Fail(err); code != ExitRefused || printed.String() != want {
			t.Errorf("%T: exit %d with %q, want %q", err, code, &printed, want)
		}
	}
}

func TestAFileThatCannotBeCreatedIsNamedWithAdvice(t *testing.T) {
	path := filepath.Join(t.TempDir(), "missing", "invitation")
	if e := Describe(WriteSecret(path, "text")); e.Code != "failed" || !strings.Contains(e.Message, path) || !strings.Contains(e.Fix, "directory exists") {
		t.Errorf("%+v", e)
	}
}

func TestACommandWithAnUnknownOutcomeIsNotToldToSendItAgain(t *testing.T) {
	e := &client.Error{Code: "timeout", Fix: "send the same action again: it runs once"}
	if got := Describe(e).Fix; got != e.Fix {
		t.Errorf("a read: %s", got)
	}
	e.Data = map[string]any{"action_id": "01"}
	if got := Describe(e).Fix; got != outcomeUnknown {
		t.Errorf("a write: %s", got)
	}
}
