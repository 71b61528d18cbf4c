package main

import (
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func TestManPagesShowCommandsFlagsAndExamplesAsTheyAreTyped(t *testing.T) {
	t.Parallel()
	pages := manPages((&app{&cli.App{}}).root(), time.Unix(0, 0).UTC())
	for name, wants := range map[string][]string{
		"deliberd":             {".TH DELIBERD 1 1970-01-01", `.BR deliberd\-doctor (1)`},
		"deliberd-agent-grant": {`\fB\-\-authority\fR`, `\fB\-\-json\fR`, `deliberd agent grant ada "risk.*" \-\-authority 0.9`, `.BR deliberd\-agent (1)`},
		"deliberd-peers":       {".nf\n  NODE "},
	} {
		for _, want := range wants {
			if !strings.Contains(pages[name], want) {
				t.Errorf("%s lacks %q:\n%s", name, want, pages[name])
			}
		}
	}
	if got, want := roff(".so a\n.b 'c' \\n τ"), `\&.so a`+"\n"+`\&.b \(aqc\(aq \en \[u03C4]`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestCompletionScriptsNeedNoValidConfiguration(t *testing.T) {
	s := newShell(t)
	s.write("deliberd.yaml", "nonsense: 1\n")
	for _, shell := range []string{"bash", "zsh", "fish", "powershell"} {
		if out := s.ok("completion", shell); !strings.Contains(out, shell+" completion") {
			t.Errorf("%s: %.200s", shell, out)
		}
		if out := s.ok("completion", shell, "--no-descriptions"); !strings.Contains(out, "__completeNoDesc") {
			t.Errorf("%s asks for descriptions", shell)
		}
	}
}
