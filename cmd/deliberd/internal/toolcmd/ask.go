package toolcmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/panel"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

const askHelp = `Ask several language models one question. They answer independently. While they
disagree, they read and challenge each other and may change their minds. If their answers
to an open question differ, they say which mean the same, and without a majority they
rank each other's. With --synthesize, a tie can end with a text that combines them.
The result is a verdict with each model's own words, and a proof that can be verified
offline.

A model is NAME@BASE_URL of any OpenAI-compatible chat API. NAME alone means
OPENAI_BASE_URL, else OpenAI if OPENAI_API_KEY is set, else Ollama. API keys come
from OPENAI_API_KEY, OPENROUTER_API_KEY or DELIBERD_API_KEYS (BASE_URL=KEY,...), and
each is sent only to its own endpoint. A command can take a seat too: it reads the
prompt on standard input, and prints its reply.

Each model has one voice, weighted by how often it has been right and by evidence that
is checked: its quotations from the context, and the answer that --measure prints.
Weights overrule the head count only on a limited credit. Report what turned out right
with "deliberd ask outcome", and later verdicts learn from it.

If node or as is configured, the round is recorded in that cluster. Otherwise, or
with --dir, an embedded node records it in your data directory.

A panel file is YAML. All keys but models are optional, and flags override them:

  models:
    - llama3.2@http://localhost:11434
    - {model: "large@https://llm.example/v1", key_env: EXAMPLE_API_KEY, id: large}
    - {model: qwen3, request: {max_tokens: 4096, temperature: 0.2}}
    - command: cd "$DELIBERD_EMPTY_DIR" && claude -p --tools ""
  measure: go test ./... >&2 || echo no
  domain: code.review
  debate: 2
  min_answers: 4
  model_timeout: 2m
  review_below: 0.8
  review_overruled: true
  review_dissent: true

The other keys are synthesize, stop_early, method and influence.

The exit code is 1 without a verdict: after a tie, when no majority of the models
answered, or when the round awaits a review. With --require it is also 1 for any
other verdict.`

// askFlags are the flags of deliberd ask.
type askFlags struct {
	venueFlags
	rules                     panel.Rules
	file, answerType, task    string
	models, commands          []string
	options, context, require []string
	quiet                     bool
}

func (a *app) askCommand() *cobra.Command {
	f := &askFlags{rules: panel.DefaultRules()}
	cmd := &cobra.Command{
		Use:   "ask QUESTION",
		Short: "Ask a panel of language models, and get a verdict with reasons and a proof",
		Long:  askHelp,
		Example: `  deliberd ask "Which is larger, 9.11 or 9.9?" --model llama3.2 --model qwen3 --model gemma3
  git diff | deliberd ask "Is this safe to merge?" --context - --option yes --option no --require yes --review-dissent --panel panel.yaml
  deliberd ask outcome 01JD0000000000000000000000 yes`,
		Args: func(cmd *cobra.Command, given []string) error {
			if len(given) > 1 {
				return &cli.UsageError{Message: fmt.Sprintf("the question is %d arguments", len(given)), Fix: `put it in quotes: deliberd ask "Which region?" …`}
			}
			return cli.Args("QUESTION")(cmd, given)
		},
		RunE: func(cmd *cobra.Command, given []string) error { return a.askPanel(cmd, f, given[0]) },
	}
	fl := cmd.Flags()
	fl.StringArrayVar(&f.models, "model", nil, "a model, as NAME or NAME@BASE_URL (repeatable)")
	fl.StringArrayVar(&f.commands, "command", nil, "a command line that takes a seat: it reads the prompt, and prints its reply (repeatable)")
	fl.StringVar(&f.file, "panel", "", "YAML file with the models and their settings")
	fl.StringArrayVar(&f.options, "option", nil, "an allowed answer (repeatable; default: any text)")
	fl.StringVar(&f.answerType, "answer-type", "text", "the form of the answers: text, number (compared by value) or set (a list in any order)")
	flags.Lower(fl, "answer-type")
	fl.StringArrayVar(&f.require, "require", nil, "exit with 1 unless this is the verdict (repeatable)")
	fl.StringArrayVar(&f.context, "context", nil, "a text file for the models to read, or - for standard input (repeatable; 512 KiB in all)")
	fl.StringVar(&f.task, "task", "", "facts of the task, for the models and the constitution's rules: a JSON object or @FILE")
	fl.StringVar(&f.rules.Measure, "measure", "", "a command line, such as a test run, that prints an answer; it is signed as a measurement")
	fl.BoolVar(&f.rules.StopEarly, "stop-early", false, "decide as soon as the models that agree cannot be outvoted, without waiting or debating")
	fl.IntVar(&f.rules.Debate, "debate", f.rules.Debate, "most times that the models read each other's answers, 0 to 5")
	fl.IntVar(&f.rules.MinAnswers, "min-answers", 0, "fewest models that must answer for a verdict (default: a majority)")
	fl.DurationVar(&f.rules.Timeout, "model-timeout", f.rules.Timeout, "time limit for one reply of a model, retries included; --timeout sets it too")
	fl.StringVar(&f.rules.Method, "method", f.rules.Method, "a method of round open (default: merit, or else the best that the cluster permits)")
	flags.Lower(fl, "method")
	fl.StringVar((*string)(&f.rules.Influence), "influence", "",
		"one-vote, under which no member counts more than the next strongest, per-author or per-argument (implies --method fixed-point)")
	flags.Lower(fl, "influence")
	fl.BoolVar(&f.rules.Synthesize, "synthesize", false,
		"if no answer to an open question wins, end with a synthesis that one model writes and a majority accepts")
	fl.StringVar(&f.rules.Domain, "domain", "", "subject area with its own track records, such as code.review")
	flags.Share(fl, &f.rules.ReviewBelow, "review-below", 0, "leave the decision to a human if its probability of being right is below this, 0 to 1")
	fl.BoolVar(&f.rules.ReviewOverruled, "review-overruled", false, "leave the decision to a human if more models hold another answer, or held it at first")
	fl.BoolVar(&f.rules.ReviewDissent, "review-dissent", false, "leave the decision to a human if any model gave another answer, even at first, or a reply that does not count")
	fl.BoolVar(&f.quiet, "quiet", false, "print no progress")
	f.register(cmd.PersistentFlags())
	cmd.AddCommand(a.askOutcome(&f.venueFlags), a.askReview(&f.venueFlags), a.askStanding(&f.venueFlags))
	return cmd
}

func (a *app) askPanel(cmd *cobra.Command, f *askFlags, text string) error {
	progress := a.Err
	if f.quiet {
		progress = io.Discard
	}
	config, err := a.panelConfig(f, cmd.Flags())
	if err != nil {
		return wrongInput(err)
	}
	p, err := panel.New(config, os.Getenv, progress)
	if err != nil {
		return wrongInput(err)
	}
	at, proofs, err := a.venue(cmd, &f.venueFlags)
	if err != nil {
		return err
	}
	q, err := a.question(cmd.Context(), f, text, progress)
	if err != nil {
		return wrongInput(err)
	}
	result, err := p.Ask(cmd.Context(), q, at, proofs)
	if result == nil {
		return a.orLocally(wrongInput(err))
	}
	shown := struct {
		*panel.Result
		Next string `json:"next,omitempty"`
	}{result, nextCommand(cmd, result.Decision)}
	unshown := a.Show(shown, func(w io.Writer) { printResult(w, result, shown.Next) })
	return cmp.Or(err, unshown, result.Err())
}

// wrongInput gives errors in the command line and the panel file the exit code of usage errors.
func wrongInput(err error) error {
	if r, ok := machine.IsRefusal(err); ok && (r.Code == panel.CodeBadPanel || r.Code == panel.CodeBadQuestion || r.Code == llm.CodeBadModel) {
		return &cli.UsageError{Message: r.Message, Fix: r.Fix}
	}
	return err
}

// panelConfig is the panel file with the flags that were given on top.
func (a *app) panelConfig(f *askFlags, flags *pflag.FlagSet) (panel.Config, error) {
	c, err := readPanel(f.file)
	if err != nil {
		return c, err
	}
	if flags.Changed("influence") {
		c.Rules = c.WithInfluence(f.rules.Influence)
	}
	override(flags, "method", &c.Method, f.rules.Method)
	override(flags, "synthesize", &c.Synthesize, f.rules.Synthesize)
	override(flags, "measure", &c.Measure, f.rules.Measure)
	override(flags, "stop-early", &c.StopEarly, f.rules.StopEarly)
	override(flags, "domain", &c.Domain, f.rules.Domain)
	override(flags, "debate", &c.Debate, f.rules.Debate)
	override(flags, "min-answers", &c.MinAnswers, f.rules.MinAnswers)
	override(flags, "timeout", &c.Timeout, a.Timeout)
	override(flags, "model-timeout", &c.Timeout, f.rules.Timeout)
	override(flags, "review-below", &c.ReviewBelow, f.rules.ReviewBelow)
	override(flags, "review-overruled", &c.ReviewOverruled, f.rules.ReviewOverruled)
	override(flags, "review-dissent", &c.ReviewDissent, f.rules.ReviewDissent)
	override(flags, "model", &c.Seats, nil)
	override(flags, "command", &c.Seats, nil)
	for _, text := range f.models {
		spec, err := llm.ParseSpec(text)
		if err != nil {
			return c, err
		}
		c.Seats = append(c.Seats, panel.Seat{Spec: spec})
	}
	for _, line := range f.commands {
		if strings.TrimSpace(line) == "" {
			return c, cli.Usage("--command is empty")
		}
		c.Seats = append(c.Seats, panel.Seat{Command: strings.TrimSpace(line)})
	}
	return c, nil
}

// readPanel reads a panel file. Without a path, the panel has the default rules and no seats.
func readPanel(path string) (panel.Config, error) {
	if path == "" {
		return panel.Config{Rules: panel.DefaultRules()}, nil
	}
	file, err := input.Read(path, input.MaxValue)
	if err != nil {
		return panel.Config{}, err
	}
	return panel.Parse(path, file.Text)
}

func override[T any](flags *pflag.FlagSet, name string, setting *T, value T) {
	if flags.Changed(name) {
		*setting = value
	}
}

// question reads the documents. Standard input is read only where "-" asks for it: it may
// be an idle pipe, or belong to a shell loop around the command.
func (a *app) question(ctx context.Context, f *askFlags, text string, progress io.Writer) (q panel.Question, err error) {
	q = panel.Question{Text: text, Options: f.options, Type: panel.AnswerType(f.answerType), Require: f.require}
	if f.task != "" {
		q.Task, err = a.JSONValue("--task", f.task, false)
		if err != nil {
			return q, err
		}
	}
	piped := f.task == "@-"
	read := func(name string) (panel.Document, error) {
		if name == "-" && piped {
			return panel.Document{}, cli.Usage("standard input is named twice")
		}
		piped = piped || name == "-"
		return a.readDocument(ctx, name, progress)
	}
	if text == "-" {
		d, err := read(text)
		if err != nil {
			return q, err
		}
		q.Text = d.Text
	}
	for _, name := range f.context {
		d, err := read(name)
		if err != nil {
			return q, err
		}
		if name == "-" {
			d.Name = "standard input"
		}
		if strings.TrimSpace(d.Text) == "" {
			return q, &cli.UsageError{Message: d.Name + " is empty", Fix: "check the command or file that gives the context, or leave it out"}
		}
		q.Context = append(q.Context, d)
	}
	if mode := modeOf(a.In); !piped && mode&os.ModeNamedPipe != 0 {
		fmt.Fprintln(progress, "Standard input is not read; add --context - to give it to the models.")
	}
	return q, nil
}

func modeOf(in io.Reader) os.FileMode {
	if file, ok := in.(*os.File); ok {
		if info, err := file.Stat(); err == nil {
			return info.Mode()
		}
	}
	return 0
}

// readWithBytes also copies the undecoded bytes to raw. It reads only once, because the file may be a pipe.
func (a *app) readWithBytes(name string, raw io.Writer) (input.File, error) {
	const limit = 2 * panel.MaxContext
	if name == "-" {
		return input.ReadFrom("standard input", io.TeeReader(a.In, raw), limit)
	}
	file, err := os.Open(name)
	if err != nil {
		return input.Read(name, limit) // for its error
	}
	defer file.Close()
	return input.ReadFrom(name, io.TeeReader(file, raw), limit)
}

// readDocument reads a file or standard input. Either may block, so it also ends with ctx.
func (a *app) readDocument(ctx context.Context, name string, progress io.Writer) (panel.Document, error) {
	if name == "-" && modeOf(a.In)&os.ModeCharDevice != 0 {
		fmt.Fprintln(progress, "Reading standard input; end it with Ctrl-D.")
	}
	var f input.File
	var raw bytes.Buffer
	done := make(chan error, 1)
	go func() {
		var err error
		f, err = a.readWithBytes(name, &raw)
		if errors.Is(err, input.ErrTooLong) {
			err = &cli.UsageError{Message: cmp.Or(cli.Yes(name == "-", "standard input"), name) + " is longer than " + cli.Size(panel.MaxContext), Fix: "give only the parts that matter"}
		}
		done <- input.Refusal(machine.CodeMalformed, err)
	}()
	select {
	case <-ctx.Done():
		return panel.Document{}, ctx.Err()
	case err := <-done:
		return panel.Document{Name: filepath.Base(name), Text: string(f.Text), Raw: raw.Bytes()}, err
	}
}
