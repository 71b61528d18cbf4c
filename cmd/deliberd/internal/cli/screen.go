package cli

import (
	"io"
	"os"
	"sync"
	"unicode/utf8"

	"github.com/mattn/go-isatty"
	"golang.org/x/term"

	"github.com/deliberd/deliberd/internal/base/visible"
)

// screen escapes all that is written to a stream, so that no command can pass on text that
// steers a terminal or hides from its reader.
type screen struct {
	to io.Writer

	mu      sync.Mutex
	partial []byte // the first bytes of a character that the next write completes
}

// Screen wraps standard output or standard error with [visible.Text]. JSON keeps its value.
func Screen(to io.Writer) io.Writer { return &screen{to: to} }

func (s *screen) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	text := string(s.partial) + string(p)
	whole := len(text)
	for i := max(0, len(text)-utf8.UTFMax+1); i < len(text); i++ {
		if !utf8.FullRuneInString(text[i:]) {
			whole = i
			break
		}
	}
	s.partial = []byte(text[whole:])
	if _, err := io.WriteString(s.to, visible.Text(text[:whole])); err != nil {
		return 0, err
	}
	return len(p), nil
}

// Unescaped is the stream under a [Screen], for a protocol or for the user's own program.
func Unescaped(w io.Writer) io.Writer {
	if s, ok := w.(*screen); ok {
		return s.to
	}
	return w
}

// Export is standard output for a file whose bytes must stay exact. A terminal still gets them escaped.
func (a *App) Export() io.Writer {
	if IsTerminal(a.Out) {
		return a.Out
	}
	return Unescaped(a.Out)
}

// IsTerminal reports whether a reader or a writer is a terminal.
func IsTerminal(stream any) bool {
	if s, ok := stream.(*screen); ok {
		stream = s.to
	}
	f, ok := stream.(*os.File)
	return ok && isatty.IsTerminal(f.Fd())
}

// TextWidth is the number of columns at which prose is wrapped: those of a terminal, within what is easy to read.
func TextWidth(w io.Writer) int {
	const narrowest, widest = 40, 100
	if f, ok := Unescaped(w).(*os.File); ok {
		if width, _, err := term.GetSize(int(f.Fd())); err == nil && width > 0 {
			return min(max(width, narrowest), widest)
		}
	}
	return widest
}
