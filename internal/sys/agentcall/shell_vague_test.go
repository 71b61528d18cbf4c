package agentcall

import "testing"

// Arithmetic on an unknown text can run any command, so nothing after it is followed.
func TestAllThatFollowsAnEvaluationIsOpaque(t *testing.T) {
	for _, text := range []string{
		"((A)); b > out", "while a; do b; SECONDS=0; done", "A=$((B)) a; b", "((A)); ssh host b", "a && ((A)); b",
	} {
		parts := shellParts(text, t.TempDir())
		for _, p := range parts {
			if (p.about.Kind != "" || p.Words[0] == "b") && !p.Opaque {
				t.Errorf("%q has the parts %s", text, summary(parts, "/W"))
			}
		}
	}
}

func TestAfterAnEvaluationNoCommonCommandIsTrusted(t *testing.T) {
	expectParts(t, map[string]string{
		"cd sub || { SECONDS=0; exit; }; b":     "cd sub; ?SECONDS=0; ?exit; ?b @W,W/sub",
		"SECONDS=0; b \"$(cat <<'E'\nx\nE\n)\"": "?SECONDS=0; ?cat <<x\n; ?b '$(cat <<'\\''E'\\''\nx\nE\n)'",
	})
	parts := shellParts(`T=$(mktemp); SECONDS=0; rm "$T"`, t.TempDir())
	if last := parts[len(parts)-1]; last.about.scratch != nil {
		t.Errorf("%q counts as a scratch file", last.about.scratch)
	}
}

func TestACommandWithAnUnknownHereDocumentIsNotLiteral(t *testing.T) {
	if p := shellParts("patch <<E\n$A\nE", t.TempDir())[0]; !p.Opaque || p.about.Literal {
		t.Errorf("opaque: %t, literal: %t", p.Opaque, p.about.Literal)
	}
}
