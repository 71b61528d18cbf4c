package surface

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Program runs deliberd with arguments until it ends or ctx does.
type Program func(ctx context.Context, in io.Reader, out io.Writer, args ...string) error

// Binary is the program in a file.
func Binary(path string) Program {
	return func(ctx context.Context, in io.Reader, out io.Writer, args ...string) error {
		var errs bytes.Buffer
		cmd := exec.CommandContext(ctx, path, args...)
		cmd.Stdin, cmd.Stdout, cmd.Stderr = in, out, &errs
		if err := cmd.Run(); err != nil {
			return fmt.Errorf("%w: %s", err, &errs)
		}
		return nil
	}
}

func (p Program) output(ctx context.Context, in string, args ...string) (string, error) {
	var out strings.Builder
	if err := p(ctx, strings.NewReader(in), &out, args...); err != nil {
		return "", fmt.Errorf("deliberd %s: %w", strings.Join(args, " "), err)
	}
	return out.String(), nil
}

// with is the program with further flags on every command line.
func (p Program) with(flags ...string) Program {
	return func(ctx context.Context, in io.Reader, out io.Writer, args ...string) error {
		return p(ctx, in, out, slices.Concat(args, flags)...)
	}
}

// Read lists the surface of a program, as far as its help shows it. It runs a
// node on loopback in a temporary directory.
func Read(ctx context.Context, p Program) (Surface, error) {
	dir, err := os.MkdirTemp("", "deliberd-surface-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	s := Surface{}
	if err := s.addCommand(ctx, p, nil); err != nil {
		return nil, err
	}
	if _, err := p.output(ctx, "", "init", dir, "--http", "127.0.0.1:0", "--listen", "/ip4/127.0.0.1/tcp/0"); err != nil {
		return nil, err
	}
	p = p.with("--config", filepath.Join(dir, "deliberd.yaml"), "--json", "--timeout", "2m")
	if err := s.addSettings(ctx, p); err != nil {
		return nil, err
	}
	return s, withNode(ctx, p, func(url string) error { return s.addNode(ctx, p.with("--node", url), url) })
}

// withNode runs the program's node while use runs.
func withNode(ctx context.Context, p Program, use func(url string) error) error {
	ctx, stop := context.WithCancel(ctx)
	r, w := io.Pipe()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		w.CloseWithError(p(ctx, strings.NewReader(""), w, "run"))
	}()
	defer func() {
		stop()
		_, _ = io.Copy(io.Discard, r) // the error is that the node was stopped
		<-ended
	}()
	var started struct{ HTTP string }
	if err := json.NewDecoder(r).Decode(&started); err != nil {
		return fmt.Errorf("deliberd run: %w", err)
	}
	return use(started.HTTP)
}

// flagLine is a flag in a help text: its shorthand, its name, and its type or a
// placeholder such as NAME or strategy. A boolean has neither.
var flagLine = regexp.MustCompile(`(?m)^  (?:(-\w), |    )(--[\w-]+)(?: ((?:string|u?int|float|duration)\w*)| (\S.*?))?  `)

// forDevelopers are the commands that only the pages in docs/internals describe.
var forDevelopers = []string{"jepsen adversary", "jepsen attacks", "jepsen clean", "jepsen report", "jepsen shrink"}

// addCommand adds a command with its flags, and the commands below it.
func (s Surface) addCommand(ctx context.Context, p Program, path []string) error {
	if slices.Contains(forDevelopers, strings.Join(path, " ")) {
		return nil
	}
	help, err := p.output(ctx, "", append(slices.Clone(path), "--help")...)
	if err != nil {
		return err
	}
	if path == nil { // --help lists only the everyday flags
		if help, err = p.output(ctx, "", "help", "all"); err != nil {
			return err
		}
	}
	_, flags, ok := strings.Cut(help, "\nFlags:\n")
	if !ok {
		return fmt.Errorf("the help of %q lists no flags", path)
	}
	facts := s.item(strings.Join(append([]string{rootCommand}, path...), " "))
	for _, m := range flagLine.FindAllStringSubmatch(flags, -1) {
		shorthand, name, typ, placeholder := m[1], m[2], m[3], m[4]
		kind := "value"
		if typ+placeholder == "" {
			kind = "bool"
		}
		for _, holds := range []string{kind, typ, shorthand} {
			if holds != "" {
				facts[name+" "+holds] = true
			}
		}
	}
	if !strings.Contains(help, " [command]\n") {
		return nil
	}
	completions, err := p.output(ctx, "", slices.Concat([]string{"__complete"}, path, []string{""})...)
	if err != nil {
		return err
	}
	for line := range strings.Lines(completions) {
		if name, _, ok := strings.Cut(line, "\t"); ok {
			err = errors.Join(err, s.addCommand(ctx, p, append(slices.Clone(path), name)))
		}
	}
	return err
}

// addSettings adds the configuration keys with their types.
func (s Surface) addSettings(ctx context.Context, p Program) error {
	text, err := p.output(ctx, "", "config", "check")
	if err != nil {
		return err
	}
	var settings map[string]struct{ Value any }
	if err := json.Unmarshal([]byte(text), &settings); err != nil {
		return fmt.Errorf("deliberd config check: %w", err)
	}
	for key, setting := range settings {
		typ := fmt.Sprintf("%T", setting.Value)
		if _, ok := setting.Value.([]any); ok {
			typ = "list"
		}
		s.item("configuration")[key+" "+typ] = true
	}
	return nil
}
