package clientconfig

import (
	"context"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strings"
)

// Status is what a client's settings say about its hook in one directory.
type Status struct {
	Hook      Hook     // nil if none is installed
	Skipped   []string // why the client would not run it, and what to do
	Unchecked []string // the sources of settings that have not been read
	Notes     []string // what else a user should know
}

// Hook reads the installed hook, and each source of settings that can turn it off in a directory.
func (c Client) Hook(ctx context.Context, dir string) (s Status, _ error) {
	f, err := c.openHooks()
	if err != nil {
		return s, err
	}
	if s.Hook = c.installed(f, hookEvents[c][0], math.MaxInt); s.Hook == nil {
		s.skip("%s has no hook of deliberd; run `deliberd hook install %s`", f.Path, c)
		return s, nil
	}
	s.checkEntries(c, f)
	if backstop, _ := c.Backstop(); backstop.Raised(s.Hook.Flag("--policy")) { // it fails as openHooks does
		if fix := c.lacksBackstop(f, s.Hook); fix != "" {
			s.skip("a script could push without approval, because its shells lack the backstop; %s", fix)
		}
	}
	switch c {
	case ClaudeCode:
		s.checkClaude(ctx, dir, managedOfClaude())
		s.checkEditors(dir)
	case Codex:
		s.checkCodex(ctx, f.Path, dir)
	default:
		s.checkGemini(f, dir)
	}
	return s, nil
}

func (s *Status) skip(format string, args ...any) {
	if reason := fmt.Sprintf(format, args...); !slices.Contains(s.Skipped, reason) {
		s.Skipped = append(s.Skipped, reason)
	}
}

func (s *Status) checkEntries(c Client, f *File) {
	again := fmt.Sprintf("run `deliberd hook install %s` again", c)
	for _, event := range hookEvents[c] {
		if intact, short := c.intact(f, event, s.Hook); !intact {
			s.skip("the hook's entry in %s has been changed; %s", f.Path, again)
		} else if short {
			s.skip("its timeout in %s is so short that Gemini CLI runs a held call after the machine has slept; %s",
				f.Path, again)
		}
	}
	if slices.ContainsFunc(c.clearEvents(), func(event string) bool { return c.installed(f, event, math.MaxInt) == nil }) {
		s.Notes = append(s.Notes, "/clear ends the approvals for a run; to keep them, "+again)
	}
}

// systemDirectory is where administrators put a client's settings.
func systemDirectory(linux, mac string) string {
	if runtime.GOOS == "darwin" {
		return "/Library/Application Support/" + mac
	}
	return "/etc/" + linux
}

// read opens the settings files that exist, and names those that it cannot read.
func (s *Status) read(paths ...string) (files []*File) {
	for i, path := range paths {
		if path == "" || slices.Contains(paths[:i], path) {
			continue
		}
		if f, err := Open(path); err != nil {
			s.Unchecked = append(s.Unchecked, path+", which cannot be read")
		} else {
			files = append(files, f)
		}
	}
	return files
}

// offBy names each file in which a setting, such as "a.b", has a value that turns the hook off.
func (s *Status) offBy(files []*File, key string, isOff func(value any) bool) {
	for _, f := range files {
		if isOff(f.Get(strings.Split(key, ".")...)) {
			s.skip("%s in %s turns it off; remove that setting", key, f.Path)
		}
	}
}

func is(want any) func(any) bool { return func(value any) bool { return same(value, want) } }

func has(items ...any) func(any) bool {
	return func(value any) bool {
		list, _ := value.([]any)
		return value == true || slices.ContainsFunc(items, func(item any) bool { return slices.ContainsFunc(list, is(item)) })
	}
}
