package gate

import (
	"testing"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

func TestAPushNamesItsServerUnderAnyProtocol(t *testing.T) {
	servers := []policy.GitServer{{ID: "git", Repository: "git.example/shop", URLs: []string{"/srv/shop.git", "git@work:shop"}}}
	for address, want := range map[string]string{
		"git.example:shop.git": "git", "https://Git.example/shop.git/": "git", "ssh://git.example:2222/shop": "git",
		"file:///srv/shop.git": "git", "work:shop.git": "git",
		"git.example:shop2.git": "", "https://other.example/git.example/shop": "", "/git.example/shop": "", "": "",
	} {
		pushes := []toolcall.Push{{URL: address}}
		if nameServers(pushes, servers); pushes[0].Server != want {
			t.Errorf("%q names %q, want %q", address, pushes[0].Server, want)
		}
	}
}
