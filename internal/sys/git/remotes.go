package git

import (
	"context"
	"strings"
)

// RemoteURL is one address of a remote.
type RemoteURL struct {
	Name, URL string
	Push      bool // false: git fetches from it
}

// RemoteURLs lists the addresses of all remotes as git uses them, after its rewriting by insteadOf.
func (r *Repository) RemoteURLs(ctx context.Context) (found []RemoteURL, _ error) {
	out, err := r.Run(ctx, "remote", "--verbose")
	for line := range strings.SplitSeq(out, "\n") {
		name, rest, _ := strings.Cut(line, "\t")
		if end := strings.LastIndex(rest, " ("); end >= 0 {
			found = append(found, RemoteURL{Name: name, URL: rest[:end], Push: rest[end:] == " (push)"})
		}
	}
	return found, err
}
