//go:build unix

package agentcall

import (
	"testing"

	"github.com/deliberd/deliberd/internal/sys/effects"
)

func TestDeletingWhatFindSelectsGoesByItsNames(t *testing.T) {
	h := projectWithSecrets(t)
	for line, want := range map[string]bool{
		"find . -name '*.pyc' -delete":                             false,
		"find . -name __pycache__ -type d -exec rm -rf {} +":       false,
		"find . -name '*.go' -exec rm {} +":                        true,
		"find . -name build -exec rm -rf {} +":                     true,
		"find . -name __pycache__ -exec rm -rf {} src ';'":         true,
		"find . -name __pycache__ -exec rm -rf {}/.. ';'":          true,
		"find . -name __pycache__ -o -exec rm -rf {} +":            true,
		"find . -name __pycache__; ls | xargs rm -rf":              true,
		"find ~ -name '*.log' -delete":                             true,
		"find /tmp/$X -name '*.go' -delete":                        true,
		`PowerShell {"command":"Remove-Item -Recurse -Force src"}`: true,
	} {
		if callDoes(callIn(t, h.Path("app"), line), effects.Destroy) != want {
			t.Errorf("%s: want %v", line, want)
		}
	}
}
