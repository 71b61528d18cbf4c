package loss

// Some work is lost outside any file. These commands are not in the list of effects, because a policy without `git`
// keeps its meaning.

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
)

var deletingMutation = lazyregexp.New(`(?is)\bmutation\b.*(delete|destroy|remove|purge)\w*\s*\(`)

// beyondFiles is [effects.Destroy] for a command that ends containers or processes without naming them one by one, and
// for a request that deletes through GraphQL.
func beyondFiles(p agentcall.Part) effects.Set {
	about, last := agentcall.About(p), p.Words[len(p.Words)-1]
	var destroys bool
	switch name := filepath.Base(p.Words[0]); {
	case among(name, "docker podman nerdctl"):
		destroys = slices.Contains(about.Command.Action, "rm") && about.Unknown != nil
	case among(name, "pkill killall"):
		destroys = !strings.Contains(last, "/") && (agentcall.Interpreter(last) || last == "java")
	case among(name, "curl wget http https xh") && about.Command.Does&effects.Publish != 0:
		body := strings.Join(p.Words, " ") + about.Input
		for _, file := range about.Files {
			body += startOf(file, maxShownText)
		}
		destroys = deletingMutation.MatchString(body)
	}
	if destroys {
		return effects.Destroy
	}
	return 0
}
