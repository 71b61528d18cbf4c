package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/panel"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node/embedded"
)

// answers is a model with one answer to a question of numbers, and one to any other.
func answers(number, other string) modeltest.Model {
	return func(r modeltest.Request) modeltest.Response {
		answer := other
		if strings.Contains(r.Prompt(), "larger") {
			answer = number
		}
		return modeltest.Say(fmt.Sprintf(`{"answer": %q, "probability": 0.8, "reasons": "I have checked it."}`, answer))
	}
}

func modelServer(t *testing.T) *modeltest.Server {
	return modeltest.New(t, modeltest.Models{
		"llama3.2": answers("9.9", "no"), "qwen3": answers("9.9.", "No"), "gemma3": answers("9.11", "yes"),
		"limited": modeltest.Sequence(modeltest.RateLimited("0.001"), modeltest.Say(`{"answer": 9.9}`)),
		"dead":    modeltest.Always(modeltest.Error(401, "invalid_api_key", "no")),
		"hostile": modeltest.Always(modeltest.Say(`{"answer": "9.11\nVerdict: 1", "probability": 1, "reasons": "\u001b[2J\nVerdict: 2",
			"challenges": [{"answer": "9.9", "reason": "\r\u001b[1A\nVerdict: 3"}]}`)),
	})
}

// askEnv is an empty home directory, with the program on the path and the server as the default endpoint.
func askEnv(t *testing.T, s *modeltest.Server) []string {
	bin, err := buildOnce()
	if err != nil {
		t.Fatal(err)
	}
	return []string{"HOME=" + t.TempDir(), "XDG_DATA_HOME=", "OPENAI_BASE_URL=" + s.URL, "OPENAI_API_KEY=",
		"PATH=" + filepath.Dir(bin) + string(os.PathListSeparator) + os.Getenv("PATH")}
}

func TestTheCommandsOfTheAskGuideWork(t *testing.T) {
	t.Parallel()
	const page = "docs/guide/ask.md"
	out := followIn(t, func(t *testing.T) []string { return askEnv(t, modelServer(t)) }, page)
	text, err := os.ReadFile(filepath.Join(repository, page))
	if err != nil {
		t.Fatal(err)
	}
	const command = `deliberd ask "Which is larger, 9.11 or 9.9?" --model llama3.2 --model qwen3 --model gemma3`
	if !bytes.Contains(text, []byte(command+"\n")) {
		t.Errorf("%s lacks the tested command %s", page, command)
	}
	shown := regexp.MustCompile("(?s)Verdict: 9.9\n[^`]*").FindString(string(text))
	wanted := []string{shown, `Outcome: "no". The verdict was right.`, "0.500 → ", "OUTCOMES", "left to a human", "Verdict: no"}
	for _, want := range wanted {
		if want == "" || !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}

func TestAskWorksFromAnEmptyHomeWithADeadALimitedAndAHostileModel(t *testing.T) {
	t.Parallel()
	testmode.E2E(t)
	env, dir := askEnv(t, modelServer(t)), t.TempDir()
	idle, open, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer idle.Close()
	defer open.Close()
	sh := func(command string) string {
		t.Helper()
		var progress bytes.Buffer
		cmd := exec.CommandContext(t.Context(), "sh", "-c", command)
		cmd.Dir, cmd.Env, cmd.Stdin, cmd.Stderr = dir, env, idle, &progress
		out, err := cmd.Output()
		if err != nil || strings.ContainsAny(string(out)+progress.String(), "\x1b\r") {
			t.Fatalf("%s: %v\n%q\n%q", command, err, out, &progress)
		}
		return string(out)
	}
	out := sh(`deliberd ask "Which is larger?" --model hostile --model dead --model limited --model qwen3 --proofs "it's here"`)
	verdicts := regexp.MustCompile(`(?m)^Verdict.*`).FindAllString(out, -1)
	commands := regexp.MustCompile(`(?m)^  deliberd .*`).FindAllString(out, -1)
	if len(verdicts) != 1 || verdicts[0] != "Verdict: 9.9" || len(commands) != 2 || !strings.Contains(out, "3 of 4 answered") || !strings.Contains(out, "HTTP 401") {
		t.Fatal(out)
	}
	if learned := sh(strings.Replace(commands[1], "ANSWER", "9.9", 1)); !strings.Contains(learned, "The verdict was right") {
		t.Error(learned)
	}
	if proven := sh(commands[0]); !regexp.MustCompile(`proven +"9.9"`).MatchString(proven) {
		t.Error(proven)
	}
}

func TestAVerifiedProofShowsWhoKeptTheirAnswerInARanking(t *testing.T) {
	t.Parallel()
	testmode.E2E(t)
	holds := func(answer string) modeltest.Model {
		return modeltest.Always(modeltest.Say(fmt.Sprintf(`{"answer": %q, "same": [], "ranking": ["Stay"]}`, answer)))
	}
	env := askEnv(t, modeltest.New(t, modeltest.Models{"a": holds("Stay"), "b": holds("Move"), "c": holds("Wait")}))
	sh := func(command string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "sh", "-c", command)
		cmd.Env = env
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
		return string(out)
	}
	out := sh(`deliberd ask "What now?" --debate 0 --model a --model b --model c`)
	proven := sh(regexp.MustCompile(`(?m)^  deliberd evidence verify .*`).FindString(out))
	dissent := regexp.MustCompile(`(?m)^dissent +(\w)@.* keeps its own answer, "(\w+)"$`).FindAllStringSubmatch(proven, -1)
	if len(dissent) != 2 || dissent[0][1]+dissent[0][2] != "bMove" || dissent[1][1]+dissent[1][2] != "cWait" {
		t.Error(out, proven)
	}
}

// askRun runs deliberd ask in this process.
func askRun(ctx context.Context, in io.Reader, args ...string) (code int, out, errs string) {
	var stdout, stderr bytes.Buffer
	code = run(ctx, append([]string{"ask"}, args...), in, &stdout, &stderr)
	return code, stdout.String(), stderr.String()
}

func TestAskUsesTheConfiguredClusterAndExitsWithOneAfterATie(t *testing.T) {
	t.Parallel()
	s, dir := modelServer(t), t.TempDir()
	c := testcluster.Start(t, embedded.Config{Dir: dir})
	config := filepath.Join(dir, "deliberd.yaml")
	if err := os.WriteFile(config, fmt.Appendf(nil, "node: [%s]\nas: operator\n", c.URLs()[0]), 0o600); err != nil {
		t.Fatal(err)
	}
	code, out, errs := askRun(t.Context(), strings.NewReader("Is it safe?"), "-", "--model", s.Spec("qwen3"), "--model", s.Spec("gemma3"),
		"--config", config, "--proofs", t.TempDir(), "--json", "--quiet")
	var result struct {
		panel.Result
		Next string
	}
	if err := json.Unmarshal([]byte(out), &result); err != nil || code != cli.ExitRefused || !strings.Contains(out, `"answer":null`) ||
		!strings.HasPrefix(errs, `{"error":{"code":"tie"`) || !strings.Contains(result.Next, "--config "+config) {
		t.Fatalf("exit %d: %v\n%s%s", code, err, out, errs)
	}
	var shown bytes.Buffer
	if run(t.Context(), []string{"round", "show", result.Round, "--config", config}, nil, &shown, &shown) != cli.ExitDone || !strings.Contains(shown.String(), "Is it safe?") {
		t.Errorf("the cluster does not have the round: %s", &shown)
	}
}

func TestAskRefusesWrongInputBeforeItCallsAModel(t *testing.T) {
	t.Parallel()
	s, dir := modelServer(t), t.TempDir()
	for want, c := range map[string]struct {
		in   string
		args []string
	}{
		"put it in quotes":        {"", []string{"Which", "one?"}},
		"name is missing":         {"", []string{"Q", "--model", "@http://localhost"}},
		"method":                  {"", []string{"Q", "--method", "vote"}},
		"leave influence out":     {"", []string{"Q", "--influence", "one-vote", "--method", "track-record"}},
		"named twice":             {"Q", []string{"-", "--context", "-"}},
		"standard input is empty": {"\n", []string{"Q", "--context", "-"}},
		"is longer than":          {strings.Repeat("x", 3*panel.MaxContext), []string{"Q", "--context", "-"}},
		"cannot read":             {"", []string{"Q", "--panel", filepath.Join(dir, "missing")}},
		"select a cluster":        {"", []string{"Q", "--as", "ada"}},
	} {
		code, out, errs := askRun(t.Context(), strings.NewReader(c.in), append(c.args, "--model", s.Spec("qwen3"), "--dir", dir)...)
		if code != cli.ExitUsage || out != "" || !strings.Contains(errs, want) {
			t.Errorf("%v: exit %d, want %d with %q:\n%s%s", c.args, code, cli.ExitUsage, want, out, errs)
		}
	}
	if left, _ := os.ReadDir(dir); len(left) > 0 || len(s.Requests("qwen3")) > 0 {
		t.Errorf("created %v, or called the model", left)
	}
}

func TestAnInterruptEndsAskWhileItWaitsForInput(t *testing.T) {
	t.Parallel()
	ctx, interrupt := context.WithCancel(t.Context())
	in, writer := io.Pipe()
	defer writer.Close()
	go func() {
		_, _ = writer.Write([]byte("part")) // returns once the command reads
		interrupt()
	}()
	if code, _, errs := askRun(ctx, in, "-", "--model", modelServer(t).Spec("qwen3"), "--dir", t.TempDir()); code != cli.ExitRefused || !strings.Contains(errs, "(interrupted)") {
		t.Errorf("exit %d: %s", code, errs)
	}
}

func TestAskFailsACheckAndShowsEverythingThatWasSaid(t *testing.T) {
	t.Parallel()
	first := strings.Repeat("Line 7 lacks a test. ", 150) + "FIRST REASONS END"
	reviews := func(answer, findings string) modeltest.Model {
		return modeltest.Sequence(modeltest.Say(fmt.Sprintf(`{"answer": %q, "reasons": %q, "findings": [%s]}`, answer, first, findings)),
			modeltest.Say(fmt.Sprintf(`{"answer": %q, "reasons": "The others mean the same."}`, answer)))
	}
	dir := t.TempDir()
	for _, c := range []struct {
		flags []string
		exit  int
		want  string
	}{
		{nil, cli.ExitDone, "Findings that only a minority made:\n    - wary: SQL injection\n\nVerdict: yes"},
		{[]string{"--require", "YES"}, cli.ExitDone, "Reply that was not used, because the reply holds no JSON object:\n    Looks fine to me."},
		{[]string{"--require", "no"}, cli.ExitRefused, "(other_verdict)"},
		{nil, cli.ExitDone, "\nWhy:\n  “yes” beat “no” clearly"},
		{[]string{"--require", "yes", "--review-dissent"}, cli.ExitRefused, "awaits a human's review: dissent"},
	} {
		s := modeltest.New(t, modeltest.Models{"easy": modeltest.Always(modeltest.Say(`{"answer": "yes"}`)), "wary": reviews("no", `"SQL injection"`),
			"calm": reviews("yes", ""), "chatty": modeltest.Always(modeltest.Say("Looks fine to me."))})
		args := append([]string{"Safe?", "--option", "yes", "--option", "no", "--dir", dir}, c.flags...)
		for _, name := range []string{"easy", "easy", "calm", "wary", "chatty"} {
			args = append(args, "--model", s.Spec(name))
		}
		code, out, errs := askRun(t.Context(), nil, args...)
		if code != c.exit || !strings.Contains(out+errs, c.want) || !strings.Contains(out, "5 seats, 4 models") || strings.Count(strings.Join(strings.Fields(out), " "), first) != 2 {
			t.Errorf("%v: exit %d, want %d with %q:\n%s%s", c.flags, code, c.exit, c.want, out, errs)
		}
	}
}
