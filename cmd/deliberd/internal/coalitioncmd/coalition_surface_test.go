package coalitioncmd

import (
	"io"
	"runtime"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/conformance"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// Surfaces read these variables by the names in docs/reference/conformance.md.
func TestASurfaceFindsItsNodeAndTokenInTheEnvironment(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("the command is for a POSIX shell")
	}
	var shown strings.Builder
	a := &app{&cli.App{Err: io.Discard}}
	start := a.startSurface([]string{"sh", "-c", `echo "$COALITION_NODE,$COALITION_TOKEN"`})
	err := start(t.Context(), conformance.Screen{Node: "https://host.example", Token: "token", Shown: &shown})
	if want := "https://host.example,token\n"; err != nil || shown.String() != want {
		t.Errorf("the surface shows %q (%v), want %q", &shown, err, want)
	}
}
