package gate_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/service/outbox"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

const laptopPolicy = `server: coding-agents
secrets: [token]
protect: [gate]
otherwise: defer
rules:
  - {name: looks, tools: [shell], commands: [ls], then: allow}
  - {name: never, tools: [shell], commands: [dd], then: deny}
  - {name: push, tools: [shell], commands: [git push], agora: {voters: [ada], approvals: 1}}
  - {name: publish, tools: [shell], commands: [npm publish], agora: {voters: [ben], approvals: 1}}
`

// laptop makes calls as the hooks of one machine do: each with a gate of its own.
type laptop struct {
	*testing.T
	cluster *cluster
	policy  string
	queue   outbox.Queue
}

func newLaptop(t *testing.T, c *cluster) *laptop {
	return (&laptop{T: t, policy: laptopPolicy, queue: outbox.Queue{Audit: filepath.Join(t.TempDir(), "audit.jsonl")}}).as(c, "eve")
}

// as is the same machine with another cluster or identity.
func (l laptop) as(c *cluster, actor string) *laptop {
	l.cluster, l.queue.Cluster, l.queue.Actor = c, c.members[actor].Cluster, actor
	l.check(l.queue.Create())
	return &l
}

func (l *laptop) check(err error) {
	if l.Helper(); err != nil {
		l.Fatal(err)
	}
}

func (l *laptop) guard(ctx context.Context, tool string, input map[string]any, waiting func(subject string)) error {
	audit := must(gate.OpenAudit(l.queue.Audit))
	defer audit.Close()
	me := l.cluster.as(l.queue.Actor, client.Proven())
	g := must(gate.New(gate.Config{Policy: must(policy.Parse([]byte(l.policy))), Client: me, Audit: audit}))
	call := agentcall.Payload{Session: "one", Dir: "/nowhere/shop", Tool: tool, Input: input}.Call("codex", "")
	last := ""
	return g.Guard(ctx, call, func(message string) {
		if subject, _, _ := strings.Cut(message, ":"); subject != last {
			last = subject
			waiting(subject)
		}
	}, func([]*gate.Decision) gate.Ending { return takeover.Unknown })
}

// shell makes a call, and casts one of votes on each decision that it waits for.
func (l *laptop) shell(command string, votes ...string) {
	ctx, cancel := context.WithCancel(l.Context())
	defer cancel()
	_ = l.guard(ctx, "Bash", map[string]any{"command": command}, func(subject string) {
		if len(votes) == 0 {
			cancel()
			return
		}
		l.cluster.vote(l.T, subject, votes[0])
		votes = votes[1:]
	})
}

// numbered makes deferred calls of the tools mcp:n:FROM to mcp:n:TO.
func (l *laptop) numbered(from, to int) {
	for n := from; n <= to; n++ {
		_ = l.guard(l.Context(), fmt.Sprint("mcp__n__", n), map[string]any{}, nil)
	}
}

func (l *laptop) sender(options ...client.Option) outbox.Sender {
	return outbox.Sender{Queue: l.queue, Client: l.cluster.as(l.queue.Actor, append(options, client.Proven())...)}
}

// sent sends the queue, and returns the actor's calls and gaps in the cluster, oldest first.
func (l *laptop) sent() (items []activity.Item) {
	l.Helper()
	l.check(l.sender().Flush(l.Context()))
	if status := must(l.queue.Status()); status.Unsent > 0 {
		l.Errorf("after sending: %+v", status)
	}
	params := activity.Params{Filter: activity.Filter{Actor: l.queue.Actor}}
	for more := true; more; {
		page := must(client.Query(l.Context(), l.cluster.as(l.queue.Actor), activity.QueryActivity, params))
		items, params.Cursor, more = append(items, page.Items...), page.Next, page.Next != ""
	}
	slices.Reverse(items)
	return slices.DeleteFunc(items, func(it activity.Item) bool { return it.Kind != activity.KindCall && it.Kind != activity.KindGap })
}

// want compares the numbered calls in the cluster with a text such as "1 2 gap:1 4".
func (l *laptop) want(want string) {
	l.Helper()
	var got []string
	for _, it := range l.sent() {
		if it.Call == nil {
			got = append(got, fmt.Sprint("gap:", it.Missing))
		} else {
			got = append(got, strings.TrimPrefix(it.Call.Tool, "mcp:n:"))
		}
	}
	if strings.Join(got, " ") != want {
		l.Fatalf("the cluster has %q, want %q", strings.Join(got, " "), want)
	}
}

func TestEachCallBecomesOneRowWithItsResult(t *testing.T) {
	l := newLaptop(t, newCluster(t, 1))
	l.shell("ls private")
	l.shell("make private")
	l.shell("dd if=private")
	l.shell("rm -r " + outbox.Dir(l.queue.Audit))
	l.shell("git push private && npm publish", "ada:yes", "ben:yes")
	l.shell("git push private && npm publish", "ada:yes", "ben:no")
	l.shell("git push private")
	var got []string
	for _, it := range l.sent() {
		row := it.Call
		got = append(got, fmt.Sprintf("%s: %s by %s, %t", row.Program, row.Result, row.Rule, row.Subject != ""))
		if row.Project != "shop" || row.Agent != "codex" || row.Run != (agentcall.Payload{Session: "one"}).Run("codex") ||
			strings.Contains(fmt.Sprintf("%s %+v", row.Arguments, it), "private") {
			t.Errorf("%+v", row)
		}
	}
	want := []string{
		"ls: allowed by looks, false", "make: deferred by otherwise, false", "dd: denied by never, false", "rm: denied by protect, false",
		"git push, npm publish: approved by publish, true", "git push, npm publish: rejected by publish, true",
		"git push: timed-out by push, true",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s", strings.Join(got, "\n"))
	}
}

func TestThePolicySaysWhichArgumentsLeaveTheMachine(t *testing.T) {
	l := newLaptop(t, newCluster(t, 1))
	call := func(policy, tool string, input map[string]any) {
		l.policy = laptopPolicy + policy
		_ = l.guard(t.Context(), tool, input, nil)
	}
	const arguments = "activity: arguments\n"
	call("activity: off\n", "mcp__db__unseen", map[string]any{})
	call(arguments, "mcp__db__query", map[string]any{"sql": "select 1", "token": "hunter2"})
	call("  - {tools: ['mcp:db:*'], then: allow, audit_arguments: false}\n"+arguments, "mcp__db__query", map[string]any{"sql": "hunter2"})
	call(arguments, "mcp__db__\n\xff"+strings.Repeat("é", 300), map[string]any{"text": strings.Repeat("x\x00", 4000), "big": 1e300})
	items := l.sent()
	if len(items) != 3 {
		t.Fatalf("%+v", items)
	}
	for i, want := range []string{`"sql":"select 1"`, "", `…"`} {
		if got := string(items[i].Call.Arguments); !strings.Contains(got, want) || (got == "") != (want == "") || strings.Contains(got, "hunter2") {
			t.Errorf("call %d has the arguments %s", i, got)
		}
	}
	if items[0].Policy.SHA256 == items[1].Policy.SHA256 || *items[0].Policy != *items[2].Policy {
		t.Error("a batch does not name the policy of its calls")
	}
}

func TestParallelCallsAndSendersSendEachCallOnce(t *testing.T) {
	l := newLaptop(t, newCluster(t, 1))
	var all sync.WaitGroup
	for part := range 5 {
		all.Go(func() {
			l.numbered(part*100, part*100+79)
			if err := l.sender().Flush(t.Context()); err != nil {
				t.Error(err)
			}
			l.numbered(part*100+80, part*100+99)
		})
	}
	all.Wait()
	items, tools := l.sent(), map[string]bool{}
	for _, it := range items {
		if it.Result == activity.Deferred {
			tools[it.Call.Tool] = true
		}
	}
	if len(items) != 500 || len(tools) != 500 {
		t.Errorf("%d items for %d calls", len(items), len(tools))
	}
}

// lossy loses the responses to batches, and then ends the sender.
type lossy struct{ end func() }

func (l lossy) RoundTrip(r *http.Request) (*http.Response, error) {
	body := must(io.ReadAll(must(r.GetBody())))
	response, err := http.DefaultTransport.RoundTrip(r)
	if err != nil || !bytes.Contains(body, []byte(activity.KindLog)) {
		return response, err
	}
	l.end()
	return nil, errors.Join(response.Body.Close(), io.ErrUnexpectedEOF)
}

func TestNoAccidentRepeatsACallOrLosesOneInSilence(t *testing.T) {
	l := newLaptop(t, newCluster(t, 1))
	audit := l.queue.Audit
	l.numbered(1, 2)
	ctx, cancel := context.WithCancel(t.Context())
	if l.sender(client.WithHTTP(&http.Client{Transport: lossy{cancel}})).Flush(ctx) == nil || must(l.queue.Status()).Unsent != 2 {
		t.Fatal("a batch without a response counts as sent")
	}
	l.numbered(3, 3)
	l.want("1 2 3")

	t.Log("the machine returns to a snapshot of the sender's state")
	states := must(filepath.Glob(filepath.Join(outbox.Dir(audit), "*.[01]")))
	earlier := [][]byte{must(os.ReadFile(states[0])), must(os.ReadFile(states[1]))}
	l.numbered(4, 4)
	l.want("1 2 3 4")
	l.check(errors.Join(os.WriteFile(states[0], earlier[0], 0o600), os.WriteFile(states[1], earlier[1], 0o600)))
	l.numbered(5, 5)
	l.want("1 2 3 4 5")

	t.Log("an editor removes the first line, and the last call")
	text := must(os.ReadFile(audit))
	l.numbered(6, 6)
	l.check(os.WriteFile(audit, text[bytes.IndexByte(text, '\n')+1:], 0o600))
	l.numbered(7, 7)
	l.want("1 2 3 4 5 gap:1 7")

	t.Log("a rotation loses nothing, and a deletion two calls")
	l.check(os.Rename(audit, audit+".1"))
	l.numbered(8, 8)
	l.want("1 2 3 4 5 gap:1 7 8")
	l.numbered(9, 10)
	l.check(os.Remove(audit))
	l.numbered(11, 11)
	l.want("1 2 3 4 5 gap:1 7 8 gap:2 11")

	t.Log("a crash leaves half a line, and half a state")
	l.check(errors.Join(os.WriteFile(audit, append(must(os.ReadFile(audit)), `{"time":"20`...), 0o600), os.Truncate(states[0], 9)))
	l.numbered(12, 12)
	l.want("1 2 3 4 5 gap:1 7 8 gap:2 11 12")

	t.Log("a line is edited")
	l.numbered(99, 99)
	text = must(os.ReadFile(audit))
	at := bytes.LastIndex(text, []byte(`"sha256":"`)) + len(`"sha256":"`)
	l.check(os.WriteFile(audit, slices.Insert(text, at, 'x'), 0o600))
	l.numbered(13, 13)
	l.want("1 2 3 4 5 gap:1 7 8 gap:2 11 12 gap:1 13")

	t.Log("the queue is deleted")
	l.check(os.RemoveAll(outbox.Dir(audit)))
	l = l.as(l.cluster, "eve")
	l.numbered(14, 14)
	l.want("1 2 3 4 5 gap:1 7 8 gap:2 11 12 gap:1 13 gap:0 14")
}

func TestCallsGoOnlyToTheirClusterOrToItsRestoredSuccessor(t *testing.T) {
	old := newCluster(t, 1)
	l := newLaptop(t, old)
	l.check(os.RemoveAll(outbox.Dir(l.queue.Audit)))
	l.numbered(0, 0) // before there is a queue
	l = l.as(old, "eve")
	l.numbered(1, 1)
	l.want("1")
	file := old.backup(t)
	l.numbered(2, 2)
	l.want("1 2")
	l.numbered(3, 3)

	other := l.as(old, "dee")
	other.numbered(4, 4)
	other.want("4")
	t.Run("in an unrelated cluster", func(t *testing.T) {
		stranger := laptop{T: t, policy: l.policy, queue: outbox.Queue{Audit: filepath.Join(t.TempDir(), "audit.jsonl")}}
		stranger.as(old, "eve").numbered(5, 5)
		moved := stranger.as(newCluster(t, 1), "eve")
		moved.numbered(6, 6)
		moved.want("6")
	})

	after := l.as(old.restored(t, file), "eve")
	after.numbered(7, 7)
	after.want("1 gap:1 3 gap:0 7")
}

func TestABackgroundSenderWaitsForItsMinuteAndEndsWithItsDirectory(t *testing.T) {
	l := newLaptop(t, newCluster(t, 1))
	l.numbered(1, 1)
	l.sender().Run(t.Context())
	if l.queue.Due() || must(l.queue.Status()).Unsent != 0 {
		t.Fatal("the first call is not sent at once")
	}
	l.numbered(2, 2)
	var sender sync.WaitGroup
	sender.Go(func() { l.sender().Run(t.Context()) })
	eventually(t, "the sender has its lock", func() bool { return !l.queue.Due() })
	l.sender().Run(t.Context()) // a second one does not stay
	l.check(os.RemoveAll(filepath.Dir(l.queue.Audit)))
	sender.Wait()
	if _, err := os.Stat(filepath.Dir(l.queue.Audit)); err == nil {
		t.Error("the sender has created files")
	}
}
