package gate_test

import (
	"context"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/machine"
)

// changing is a policy that a test replaces; nil is none.
type changing struct{ atomic.Pointer[policy.Policy] }

func (c *changing) Latest(context.Context) (*policy.Policy, error) {
	if p := c.Load(); p != nil {
		return p, nil
	}
	return nil, machine.Refuse("no_policy", "set one", "there is no policy")
}

func (c *changing) set(origin, fields string) {
	c.Store(must(policy.ParseShared(origin, []byte("{server: files, otherwise: deny, "+fields+"}"))))
}

func TestARunningGateFollowsItsPolicy(t *testing.T) {
	var updates changing
	updates.set("first", "rules: [{tools: [read], then: allow}]")
	l := newLab(t, gate.Config{Policy: updates.Load(), Updates: &updates, Client: offline()}).connect(nil)
	call := func(name, path string) outcome { return l.call(t.Context(), tool(name, `{"path":"`+path+`"}`)) }
	call("read", "a").want(t, "", "done")
	call("write", "a").want(t, gate.CodeDenied)
	call("read", l.audit).want(t, gate.CodeDenied, "is protected")

	updates.set("second", "secrets: [path], rules: [{tools: [write], then: allow}]")
	call("read", "a").want(t, gate.CodeDenied)
	call("write", "hunter2").want(t, "", "done")

	updates.Store(nil)
	call("write", "hunter2").want(t, "no_policy")

	updates.set("third", "rules: [{tools: [wipe_all], then: deny}, {tools: ['*'], then: allow}]")
	call("wipe", "a").want(t, "rpc", "no such tool")
	updates.set("fourth", "rules: [{tools: [write], agora: {voters: [eve]}}]")
	call("write", "a").want(t, policy.CodeBadPolicy, "the gate acts as eve")

	l.wantCalls(2)
	if audit := string(must(os.ReadFile(l.audit))); !strings.Contains(audit, `"policy":"second"`) || strings.Contains(audit, "hunter2") {
		t.Errorf("the audit lacks the second policy, or has its secret:\n%s", audit)
	}
}
