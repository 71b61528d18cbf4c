package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/decidecmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/toolcmd"
	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// desk is a user with an empty home directory, and the notes server.
type desk struct {
	*testing.T
	bin, server, dir, address string
}

func newDesk(t *testing.T) *desk {
	testmode.E2E(t)
	t.Parallel()
	bin, err := buildOnce()
	if err != nil {
		t.Fatal(err)
	}
	server, err := buildNotes()
	if err != nil {
		t.Fatal(err)
	}
	d := &desk{t, bin, server, t.TempDir(), fmt.Sprint("127.0.0.1:", freeport.Find(t))}
	t.Cleanup(func() { d.try("gate", "stop") })
	return d
}

func (d *desk) try(args ...string) (string, error) {
	cmd := exec.Command(d.bin, append([]string{"--timeout", "2m"}, args...)...)
	cmd.Dir, cmd.Env = d.dir, []string{"HOME=" + d.dir, "USER=Kim"}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (d *desk) do(args ...string) string {
	d.Helper()
	out, err := d.try(args...)
	if err != nil {
		d.Fatalf("%q: %v\n%s", args, err, out)
	}
	return out
}

func (d *desk) fails(want string, args ...string) {
	d.Helper()
	if out, err := d.try(args...); err == nil || !strings.Contains(out, want) {
		d.Errorf("%q: %v, want %q\n%s", args, err, want, out)
	}
}

func (d *desk) init(server ...string) (setup toolcmd.GateSetup) {
	d.Helper()
	out := d.do(append([]string{"gate", "init", "--json", "--http", d.address, "--", d.server}, server...)...)
	if err := json.Unmarshal([]byte(out[strings.Index(out, "{"):]), &setup); err != nil { // after the warnings
		d.Fatalf("%v\n%s", err, out)
	}
	return setup
}

// write calls write_note as an MCP client does: from elsewhere, and without an environment.
func (d *desk) write(setup toolcmd.GateSetup, name, text string) <-chan string {
	entry, result := setup.ClientConfig["mcpServers"]["notes"], make(chan string, 1)
	cmd := exec.Command(entry.Command, entry.Args...)
	cmd.Dir, cmd.Env = "/", []string{}
	go func() {
		s, err := mcp.NewClient(&mcp.Implementation{Name: "agent"}, nil).Connect(d.Context(), &mcp.CommandTransport{Command: cmd}, nil)
		if err != nil {
			result <- err.Error()
			return
		}
		r, err := s.CallTool(d.Context(), &mcp.CallToolParams{Name: "write_note", Arguments: map[string]string{"name": name, "text": text}})
		if s.Close(); err != nil {
			result <- err.Error()
			return
		}
		result <- r.Content[0].(*mcp.TextContent).Text
	}()
	return result
}

// terminal is a person in front of deliberd inbox.
type terminal struct {
	*testing.T
	keys   io.Writer
	mu     sync.Mutex
	screen bytes.Buffer
}

func (term *terminal) Write(text []byte) (int, error) {
	term.mu.Lock()
	defer term.mu.Unlock()
	return term.screen.Write(text)
}

// until returns what appears up to a text, and then types an answer.
func (term *terminal) until(text, answer string) string {
	term.Helper()
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(5 * time.Millisecond) {
		term.mu.Lock()
		screen := term.screen.String()
		at := strings.Index(screen, text)
		if at >= 0 {
			term.screen.Next(at + len(text))
		}
		term.mu.Unlock()
		if at >= 0 {
			if answer != "" {
				io.WriteString(term.keys, answer)
			}
			return screen[:at]
		}
		if time.Now().After(end) {
			term.Fatalf("%q never appears:\n%s", text, screen)
		}
	}
}

func (d *desk) inbox(config string) *terminal {
	in, keys := io.Pipe()
	term := &terminal{T: d.T, keys: keys}
	a := &app{&cli.App{In: in, Out: term, Err: term, Timeout: 2 * time.Minute, Cfg: cli.Defaults()}}
	a.Cfg.StartAt(filepath.Dir(config))
	if err := a.Cfg.ReadFile(config, true); err != nil {
		d.Fatal(err)
	}
	a.Cfg.Autostart = false // this process is no deliberd
	ended := make(chan error, 1)
	go func() { ended <- decidecmd.AnswerInbox(context.Background(), a.App) }()
	d.Cleanup(func() {
		if keys.Close(); <-ended != nil {
			d.Error("the inbox ended with an error")
		}
	})
	return term
}

func TestTwoCommandsLeadFromNothingToAnApprovedCall(t *testing.T) {
	d := newDesk(t)
	setup := d.init()
	if !setup.Written || !strings.HasPrefix(setup.Console.URL, cli.ConsoleAddress("http://"+d.address)+"/#/enrol/") || setup.Console.Principal != "kim" || !slices.Contains(setup.Tools, toolcmd.GatedTool{Tool: "read_note", Rule: "read-only", When: "", Then: "allow"}) {
		t.Fatalf("%+v", setup)
	}
	d.do("gate", "stop")
	long := strings.Repeat("x", 20_000) + "\n\x1b[2K\u202eend"
	results := []<-chan string{d.write(setup, "a", long), d.write(setup, "b", long)} // both start the node
	for strings.Count(d.do("inbox", "--wait", "1s"), `notes: write_note name="`) < 2 {
		if len(results[0])+len(results[1]) > 0 {
			t.Fatal("a call has ended before its decision")
		}
	}

	term := d.inbox(setup.Config)
	shown := term.until("[q] quit: ", "y\n")
	if !strings.HasPrefix(shown, "\nnotes: write_note\n  name: ") || !strings.Contains(shown, `| \u001b[2K\u202eend`) || strings.ContainsAny(shown, "\x1b\u202e") {
		t.Errorf("%.100q…%q", shown, shown[max(0, len(shown)-700):])
	}
	term.until("The gate has taken the approval", "")
	term.until("[q] quit: ", "yes please\n")
	term.until("[q] quit: ", "n\n")
	term.until("Reason", "not now\n")
	term.until("Waiting for requests", "y\n") // for nothing on the screen
	texts := <-results[0] + <-results[1]
	if notes, _ := os.ReadDir(filepath.Join(d.dir, "notes")); len(notes) != 1 || !strings.Contains(texts, "wrote "+notes[0].Name()) || !strings.Contains(texts, `kim (reject): "not now"`) {
		t.Errorf("%v: %s", notes, texts)
	}
	third := d.write(setup, "c", "")
	term.until("[q] quit: ", "n\n")
	term.until("Reason", "\n")
	if text := <-third; !strings.Contains(text, "not_approved") {
		t.Error(text)
	}
}

func TestCommandsThatChooseTheirNodeStartALocalOne(t *testing.T) {
	d := newDesk(t)
	config := d.init().Config
	d.do("gate", "stop")
	d.do("proof", "trust")
	d.do("gate", "stop")
	d.fails("not_authorized", "invite", "--config", config) // the node's response to a person who is no operator
}

func TestRepeatingGateInitKeepsEverythingAndCheckFindsRulesThatNobodyCanApprove(t *testing.T) {
	d := newDesk(t)
	d.fails("cannot start", "gate", "init", "--", "./none")
	d.fails("two different names", "gate", "init", "--person", "gate", "--", d.server)
	if files, _ := filepath.Glob(filepath.Join(d.dir, ".local/*")); len(files) > 0 {
		t.Errorf("a failed run leaves %q", files)
	}
	first := d.init()
	edited := []byte("{server: notes, otherwise: deny, rules: [{tools: [write_note], acp: {domain: tools.notes, human: true}}]}")
	os.WriteFile(first.Policy, edited, 0o600)
	again, other := d.init(), d.init("other")
	if text, _ := os.ReadFile(first.Policy); again.Written || again.Policy != first.Policy || !bytes.Equal(text, edited) || again.Console.URL == first.Console.URL {
		t.Errorf("%+v", again)
	}
	if _, ok := other.ClientConfig["mcpServers"]["notes-2"]; !ok || !other.Written {
		t.Errorf("a second server of the same name: %+v", other)
	}
	if out := d.do("gate", "check", "--", d.server); strings.Contains(out, "warning") {
		t.Error(out)
	}

	rules := []string{
		"agora: {voters: [kim, kmi]}", "agora: {domain: tools.notes, approvals: 2}", "acp: {domain: tools.notes, quorum: 2}", "acp: {domain: other, human: true}", "deliberatic: {domain: tools.notes, reviewers: [gate]}",
	}
	text := "server: notes\notherwise: deny\nrules:\n"
	for i, rule := range rules {
		text += fmt.Sprintf("- {tools: [write_note], when: args.name == '%d', %s}\n", i, rule)
	}
	os.WriteFile(first.Policy, []byte(text), 0o600)
	d.fails("rule 1: kmi is not registered, or revoked; rule 2: it needs 2 approvals, and 1 can vote in tools.notes; rule 3: it needs 2 responses, and 1 can respond in tools.notes; "+
		"rule 4: no human holds a grant with authority in other; rule 4: the gate gate holds no grant in other; rule 5: gate is the gate itself; rule 5: the reviewer gate is an agent; "+
		"rule 5: a round needs 3 participants, and 1 can take part in tools.notes (no_approver)", "gate", "check", "--", d.server)

	d.do("gate", "stop")
	taken, err := net.Listen("tcp", d.address)
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	d.fails("(port_in_use) (autostart_failed)", "gate", "init", "--", d.server, "other")
}

// .ci/extended installs the packages and sets NPM_PREFIX, and for the long form DELIBERD_BROWSER.
func TestTheJavaScriptClientRetriesUntilAPersonApprovesAndWritesOnce(t *testing.T) {
	testmode.E2E(t)
	if os.Getenv("NPM_PREFIX") == "" {
		t.Skip("NPM_PREFIX names no directory with the MCP SDK and the filesystem server in it")
	}
	t.Parallel()
	bin, err := buildOnce()
	if err != nil {
		t.Fatal(err)
	}
	args := []string{filepath.Join(home, "testdata/approval.mjs"), bin, t.TempDir(), strconv.Itoa(freeport.Find(t))}
	if os.Getenv("DELIBERD_BROWSER") != "" {
		args = append(args, "browser")
	}
	ctx, cancel := context.WithTimeout(t.Context(), 6*time.Minute)
	defer cancel()
	out, err := exec.CommandContext(ctx, "node", args...).CombinedOutput()
	if t.Logf("%s", out); err != nil || !bytes.Contains(out, []byte("one row, one write")) {
		t.Error(err)
	}
}
