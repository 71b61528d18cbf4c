package main

import (
	"encoding/base64"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// tab sends what a signed-in browser sends. Its key is in no file.
type tab struct {
	*testing.T
	*client.Client
	node string
}

func signIn(t *testing.T, link string) tab {
	t.Helper()
	node, token, _ := strings.Cut(strings.TrimSpace(link), "/#/enrol/")
	raw := must(base64.RawURLEncoding.DecodeString(token))
	cluster, person := must(must(client.New([]string{node})).Cluster(t.Context())), string(raw[36:])
	as := func(key sign.Key) tab {
		return tab{t, must(client.New([]string{node}, client.As(client.IdentityOf(cluster, person, key)))), node}
	}
	key := must(client.NewIdentity(person)).Key()
	as(must(sign.KeyFromSeed(raw[:32]))).
		send("registry.enrol", registry.Enrol{HeldKey: must(registry.NewHeldKey(cluster, person, key)), Name: "browser"})
	return as(key)
}

func (b tab) send(kind string, body any) {
	b.Helper()
	if _, err := b.Do(b.Context(), kind, body); err != nil {
		b.Fatalf("%s: %v", kind, err)
	}
}

var addLink = regexp.MustCompile(`/#/devices\?(\S+)`)

// add presses "Add a person" on the page that a command has printed, and signs that person in.
func (b tab) add(printed string) tab {
	b.Helper()
	found := addLink.FindStringSubmatch(printed)
	if found == nil {
		b.Fatal("there is no link in: ", printed)
	}
	form, one := must(url.ParseQuery(found[1])), registry.NewDecimal("1")
	person := form.Get("person")
	b.send("registry.register", registry.Register{ID: person, Kind: machine.Human})
	if form.Has("domains") {
		b.send("registry.grant", registry.Grant{Principal: person, Pattern: form.Get("domains"), Authority: one, Trust: one})
	}
	return b.invite(person)
}

func (b tab) invite(person string) tab {
	return signIn(b.T, must(clustercmd.ConsoleLink(b.Context(), b.Client, b.node, person, clustercmd.LinkLife)).URL)
}

// approve answers the next request of the inbox.
func (b tab) approve() {
	b.Helper()
	var asks []client.Ask
	waitUntil(b.T, b.Me().ID+" is asked", func() bool {
		asks, _, _ = b.Inbox(b.Context(), time.Second, "") // the node may be restarting
		return len(asks) > 0
	})
	if ask := asks[0]; strings.HasPrefix(ask.Kind, "acp.") {
		b.send("acp.resolve", map[string]string{"proposal_id": ask.Subject, "outcome": "approved"})
	} else {
		b.send("agora.vote", map[string]string{"roundId": ask.Subject, "choice": "yes"})
	}
}

// passes has the people approve a call that waits, and wants it to succeed with this output.
func (h *hooked) passes(ended <-chan ending, want string, people ...tab) {
	h.Helper()
	for _, person := range people {
		if len(ended) > 0 {
			h.Fatalf("it has ended without %s: %+v", person.Me().ID, <-ended)
		}
		person.approve()
	}
	if e := <-ended; e.code != 0 || !strings.Contains(e.out, want) {
		h.Fatalf("want %q: %+v", want, e)
	}
}

// command starts the program in the project, with further variables.
func (h *hooked) command(env map[string]string, args ...string) <-chan ending {
	return h.start(withEnv(exec.Command(h.bin, args...), env))
}

func withEnv(cmd *exec.Cmd, env map[string]string) *exec.Cmd {
	for name, value := range env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	return cmd
}

// unhooked is a desk with a project that has a script, and nothing else.
func unhooked(t *testing.T) *hooked {
	d := newDesk(t)
	h := &hooked{desk: d, project: filepath.Join(d.dir, "project"), config: filepath.Join(d.dir, ".local/share/deliberd/gate/deliberd.yaml")}
	os.MkdirAll(filepath.Join(h.project, ".git"), 0o700)
	os.WriteFile(filepath.Join(h.project, ".git", "HEAD"), []byte("ref: refs/heads/main\n"), 0o600)
	os.WriteFile(filepath.Join(h.project, "deploy.sh"), []byte("#!/bin/sh\necho deployed\n"), 0o700)
	return h
}

// wantOnlyAgentsKeys fails if a file of the account holds the key of anybody but these agents.
func (h *hooked) wantOnlyAgentsKeys(agents string) {
	filepath.WalkDir(h.dir, func(path string, _ fs.DirEntry, _ error) error {
		if id, err := client.ReadIdentity(path); err == nil && !strings.Contains(agents, id.ID) {
			h.Errorf("%s has the key of %s", path, id.ID)
		}
		return nil
	})
}

const guardedProgram = `from deliberd import Client
client = Client()

@client.guard(approvers=["kim", "lee"], approvals=2)
def pay(cents: int) -> None:
    print("paid", cents)

pay(5)
`

const twoPersonPushes = `
rules:
  - name: two people
    tools: [shell]
    commands: [git push]
    agora: {voters: [kim, lee], approvals: 2}
    standing: false
`

func TestAResetCanMoveTheLocalNodeToAnotherPort(t *testing.T) {
	h := unhooked(t)
	h.install("claude-code", "--hold", "risky")
	address := fmt.Sprint("127.0.0.1:", freeport.Find(t))
	if h.install("claude-code", "--reset", "--http", address); !strings.Contains(h.setup.Console.URL, address[len("127.0.0.1"):]) {
		t.Errorf("the console is at %s, want the port of %s", h.setup.Console.URL, address)
	}
}

func TestANewLocalNodeServesAllExamplesOfTheREADME(t *testing.T) {
	h := unhooked(t)
	h.install("claude-code", "--hold", "risky")
	kim := signIn(t, h.setup.Console.URL)
	h.passes(h.hook(h.bash("git push origin main")), `"allow"`, kim)
	h.passes(h.command(nil, "exec", "--", "./deploy.sh"), "deployed", kim)

	written := h.write(h.init(), "plan", "ship it")
	if kim.approve(); !strings.Contains(<-written, "plan") {
		t.Error("the approved note was not written")
	}

	h.sdkInit("billing", "--person", "kim")
	refusal, err := h.try("sdk", "init", "billing", "--person", "lee")
	if err == nil || !strings.Contains(refusal, "(needs_browser)") {
		t.Fatal("a command has added an approver: ", refusal)
	}
	lee := kim.add(refusal)
	program := h.sdkInit("billing", "--person", "lee")
	t.Run("guard", func(t *testing.T) {
		if err := exec.Command("python3", "-c", "import cryptography, httpx").Run(); err != nil {
			t.Skipf("the SDK needs Python with the packages cryptography and httpx: %v", err)
		}
		python, in := exec.Command("python3", "-B", "-c", guardedProgram), *h
		python.Env, in.desk = []string{"PYTHONPATH=" + must(filepath.Abs("../../sdk/python/src"))}, &desk{T: t, dir: h.dir}
		in.passes(in.start(withEnv(python, program.Env)), "paid 5", tab{t, kim.Client, kim.node}, tab{t, lee.Client, lee.node})
	})

	policy := strings.Replace(string(must(os.ReadFile(h.setup.Policy))), "\nrules:\n", twoPersonPushes, 1)
	os.WriteFile(h.setup.Policy, []byte(policy), 0o600)
	h.do("hook", "check")
	h.passes(h.hook(h.bash("git push origin next")), `"allow"`, kim, lee)

	refusal, _ = h.try("hook", "install", "claude-code", "--person", "ada")
	ada := kim.add(refusal)
	h.install("claude-code", "--person", "ada")
	h.passes(h.command(program.Env, "exec", "--", "./deploy.sh", "again"), "deployed", ada)

	pid := filepath.Join(filepath.Dir(h.config), "node.pid")
	before := string(must(os.ReadFile(pid)))
	waiting := h.hook(h.bash("git push origin last"))
	h.proposed("origin last")
	if out := h.do("upgrade"); !strings.Contains(out, "runs this program") || string(must(os.ReadFile(pid))) == before {
		t.Error("the node was not restarted: ", out)
	}
	h.passes(waiting, `"allow"`, kim, lee)

	elsewhere := map[string]string{"DELIBERD_NODE": "http://127.0.0.1:1"}
	h.fails("needs VERSION", "upgrade", "--config", h.config, "--node", elsewhere["DELIBERD_NODE"])
	h.fails("--without", "upgrade", "--without", "n1")
	h.passes(h.command(elsewhere, "gate", "stop"), "stopped")
	wantWords(t, h.do("hook", "stop"), "the local node is not running")
	h.wantOnlyAgentsKeys("gate")
	if files := must(os.ReadDir(h.project)); len(files) != 2 {
		t.Errorf("the project has %v", files)
	}
}

func TestTheHookCanComeAfterTheOtherExamples(t *testing.T) {
	h := unhooked(t)
	h.fails("there is no local node", "exec", "--", h.bin)
	h.sdkInit("billing", "--person", "kim")
	program := h.sdkInit("billing", "--person", "lee")
	kim := signIn(t, h.init().Console.URL)
	h.passes(h.command(nil, "exec", "--", "./deploy.sh"), "deployed", kim)

	h.fails("lee.json", "hook", "install", "codex", "--approver-key", "browser")
	if err := os.Remove(filepath.Join(filepath.Dir(h.config), "keys", "lee.json")); err != nil {
		t.Fatal("a script has deleted another person's key: ", err)
	}
	installed := <-h.command(program.Env, "hook", "install", "codex", "--approver-key", "browser")
	link := regexp.MustCompile(`\S+/#/enrol/\S+`).FindString(installed.out)
	if link == "" {
		t.Fatalf("%+v", installed)
	}
	h.wantOnlyAgentsKeys("gate billing")
	kim = signIn(t, link)
	kim.invite("lee")
	h.passes(h.command(program.Env, "exec", "--", "./deploy.sh", "again"), "deployed", kim)

	os.Remove(filepath.Join(filepath.Dir(h.config), "policies", "hook.yaml"))
	h.fails("hook.yaml", "exec", "--", h.bin) // and not a weaker policy
}

func TestExecTakesNoWeakerPolicyThanThatOfAnInstalledHook(t *testing.T) {
	h := unhooked(t)
	os.WriteFile(filepath.Join(h.project, "team.yaml"), []byte("server: team\notherwise: deny"+twoPersonPushes), 0o600)
	h.install("codex", "--policy", "project/team.yaml")
	h.fails("the hook of codex", "exec", "--", h.bin)
}

func TestUpgradeFindsARequesterOfAnotherName(t *testing.T) {
	h := unhooked(t)
	h.install("codex", "--key", "mine")
	wantWords(t, h.do("upgrade"), "runs this program")
}

func TestTheAuditLogOfAPolicyInARepositoryStaysOutOfIt(t *testing.T) {
	h := unhooked(t)
	h.install("codex")
	const allow = "{server: team, rules: [{tools: ['*'], then: allow}], otherwise: deny}"
	os.Mkdir(filepath.Join(h.project, "ops"), 0o700)
	for _, name := range []string{"team", "ops/team", "old", "tools"} {
		os.WriteFile(filepath.Join(h.project, name+".yaml"), []byte(allow), 0o600)
	}
	os.WriteFile(filepath.Join(h.project, "old.audit.jsonl"), nil, 0o600)
	os.Symlink(os.DevNull, filepath.Join(h.project, "team.audit.jsonl"))
	projects := filepath.Join(filepath.Dir(h.config), "policies/projects")
	h.do("hook", "check", "--policy", "project/team.yaml", "shell", "ls")
	if _, err := os.Stat(projects); err == nil {
		t.Error("a check has made a directory for a log")
	}
	for _, name := range []string{"team", "ops/team", "old"} {
		h.passes(h.command(nil, "exec", "--policy", name+".yaml", "--", "echo", "by-exec"), "by-exec")
	}
	os.Remove(filepath.Join(h.project, "team.audit.jsonl"))
	os.WriteFile(filepath.Join(h.project, "team.audit.jsonl"), nil, 0o600) // as a commit may
	h.passes(h.command(nil, "gate", "call", "write_note", `{"name":"by-gate","text":""}`,
		"--policy", "team.yaml", "--workdir", h.dir, "--", h.server), "")
	byHand := exec.Command(h.bin, "hook", "run", "codex", "--policy", "team.yaml")
	byHand.Stdin = strings.NewReader(h.bash("echo by-hand"))
	h.passes(h.start(byHand), "")
	h.install("codex", "--policy", "project/team.yaml")
	h.passes(h.hook(h.bash("echo by-hook")), "")

	log := string(must(os.ReadFile(h.setup.Audit)))
	wantWords(t, log, "by-exec", "by-gate", "by-hand", "by-hook")
	wantWords(t, string(must(os.ReadFile(filepath.Join(h.project, "old.audit.jsonl")))), "by-exec")
	if logs := must(filepath.Glob(filepath.Join(filepath.Dir(h.config), "policies/projects/*/team.audit.jsonl"))); len(logs) != 2 {
		t.Errorf("two policies of one name have the logs %q", logs)
	}

	homeless := exec.Command(h.bin, "exec", "--policy", "tools.yaml", "--node", "http://"+h.address,
		"--as", filepath.Join(filepath.Dir(h.config), "keys/gate.json"), "--", "./deploy.sh")
	homeless.Dir, homeless.Env = h.project, []string{}
	if out, err := homeless.CombinedOutput(); err != nil {
		t.Fatalf("without a home directory: %v\n%s", err, out)
	}
	for pattern, want := range map[string]int{"*.jsonl": 2, "ops/*": 1, ".git/deliberd/*/tools.audit.jsonl": 1} {
		if got := must(filepath.Glob(filepath.Join(h.project, pattern))); len(got) != want {
			t.Errorf("%s matches %q", pattern, got)
		}
	}
}
