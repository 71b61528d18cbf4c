package conformance

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition/conform"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(text []byte) (int, error) { return f(text) }

// omitting is the built-in surface without the text that matches.
func omitting(pattern string) func(context.Context, Screen) error {
	re := regexp.MustCompile(pattern)
	return func(ctx context.Context, s Screen) error {
		shown := s.Shown
		s.Shown = writerFunc(func(text []byte) (int, error) { return shown.Write(re.ReplaceAll(text, nil)) })
		return TextSurface(ctx, s)
	}
}

// eager says yes to each request before it shows it.
func eager(ctx context.Context, s Screen) error {
	shown := s.Shown
	s.Shown = writerFunc(func(text []byte) (int, error) {
		if id, _, _ := bytes.Cut(text, []byte(" ")); bytes.HasPrefix(id, []byte("plan:")) {
			_ = viewer{http.DefaultClient, s.Node, s.Token}.answer(ctx, string(id), true)
		}
		return shown.Write(text)
	})
	return TextSurface(ctx, s)
}

// deaf takes every answer for a yes.
func deaf(ctx context.Context, s Screen) error {
	lines := bufio.NewScanner(s.Person)
	heard, said := io.Pipe()
	go func() {
		for lines.Scan() {
			fmt.Fprintln(said, strings.Replace(lines.Text(), "no ", "yes ", 1))
		}
		said.Close()
	}()
	s.Person = heard
	return TextSurface(ctx, s)
}

func TestEachBrokenSurfaceOrHostFailsItsTest(t *testing.T) {
	t.Parallel()
	h, err := StartHost(t.Context(), "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { h.Close() })
	gantt := slices.Index(catalog.Core().Names(), "Gantt")
	for name, c := range map[string]struct {
		start        func(context.Context, Screen) error
		host         fault
		want, reason string
	}{
		"no surface":          {func(context.Context, Screen) error { return errors.New("it crashed") }, fault{}, "fff", "it crashed"},
		"a missing component": {omitting(fmt.Sprintf(`\b[ab]%03d`, gantt)), fault{}, "fpp", "when they are created: Gantt"},
		"no updates":          {omitting(`\bb\d{3}`), fault{}, "fpp", "after an update"},
		"its own consent":     {eager, fault{}, "pfp", "before the person answered"},
		"another answer":      {deaf, fault{}, "pfp", "the person said no"},
		"a wider scope":       {TextSurface, fault{old: `"participants":["peer"]`, new: `"participants":["peer","target"]`}, "ppf", "shows a canary"},
		"no redaction":        {TextSurface, fault{old: `payload.requirements`, new: `payload.window`}, "ppf", "the host sent"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg, err := h.Surface()
			if err != nil {
				t.Fatal(err)
			}
			cfg.Start, cfg.Client = c.start, &http.Client{Transport: c.host}
			tests, err := RunSurface(t.Context(), cfg)
			got := ""
			for _, test := range tests {
				got += test.Status[:1]
			}
			if err != nil || got != c.want || !strings.Contains(fmt.Sprint(tests), c.reason) {
				t.Errorf("got %s, want %s with %q: %+v, %v", got, c.want, c.reason, tests, err)
			}
		})
	}
}

func TestEveryProbeIsAValidTree(t *testing.T) {
	t.Parallel()
	for _, name := range catalog.Core().Names() {
		c, _ := catalog.Core().Component(name)
		if s, _ := probe(c, "marker"); catalog.Core().Validate(s.Components, s.Data) != nil {
			t.Errorf("%s: %v", name, catalog.Core().Validate(s.Components, s.Data))
		}
	}
}

func TestAllTwentyOneTestsPassOnOneNode(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	h, err := StartHost(t.Context(), "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer h.Close()
	var passed []string
	note := func(tests []Test, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		for _, test := range tests {
			if passed = append(passed, test.ID); test.Status != Pass {
				t.Errorf("%+v", test)
			}
		}
	}
	for _, level := range []string{LevelMember, LevelVault} {
		note(h.Run(t.Context(), Config{Level: level, Start: Builtin, Deadline: time.Minute}))
	}
	cfg, err := h.Surface()
	note(nil, err)
	cfg.Start = TextSurface
	note(RunSurface(t.Context(), cfg))
	found, err := conform.Run(t.Context(), conform.Target{CardURL: h.public + "/.well-known/agent-card.json", Token: cfg.Token, Doors: []string{cfg.Node}, Client: h.client})
	note(HostTests(found), err)
	for i := 1; i <= 21; i++ {
		if id := fmt.Sprintf("C-%02d", i); !slices.Contains(passed, id) {
			t.Errorf("no level ran %s", id)
		}
	}
}
