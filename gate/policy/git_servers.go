package policy

import (
	"fmt"
	"slices"

	formats "github.com/deliberd/deliberd/machine/schema"
)

// GitServer is a repository whose server demands approvals. A held push to it names the server, which uses the approval.
type GitServer struct {
	// ID is the principal as which the server's hook acts.
	ID string `yaml:"id"`
	// Repository is the server's setting deliberd.repository.
	Repository string `yaml:"repository"`
	// URLs are the addresses under which it is pushed to, unless Repository is their host and path.
	URLs []string `yaml:"urls"`
}

func (s GitServer) check() error {
	if !formats.Principal.Match(s.ID) || s.Repository == "" || slices.Contains(s.URLs, "") {
		return fmt.Errorf("`git.servers` has the id %+q, the repository %+q and the urls %+q; "+
			"write an entry such as {id: git-server, repository: git.example/shop}", s.ID, s.Repository, s.URLs)
	}
	return nil
}
