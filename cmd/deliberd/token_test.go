package main

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/registry"
)

func TestTheOperatorIssuesListsAndRevokesTokens(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	c := operatorsNode(t, s)
	s.fails(cli.ExitRefused, "no_identity", "token", "issue", "ada")
	s.ok("agent", "new", "ada")
	s.fails(cli.ExitRefused, "bad_signature", "token", "issue", "ada")
	s.ok("agent", "register", "ada")
	s.fails(cli.ExitRefused, "not_authorized", "token", "issue", "operator")
	s.fails(cli.ExitUsage, "usage", "token", "issue", "ada", "--for", "0s")
	s.fails(cli.ExitUsage, "usage", "token", "issue", "ben", "--key", "ada")

	token := strings.TrimSpace(s.ok("token", "issue", "ada", "--for", "2h"))
	ada, err := c.Node(0).Tokens().Unseal(ctx, token)
	if err != nil || ada.ExpiresAt.Sub(ada.IssuedAt) != 2*time.Hour {
		t.Fatalf("%+v, %v", ada, err)
	}
	for _, command := range []string{"issue ada", "list", "revoke " + ada.ID} {
		s.fails(cli.ExitRefused, "unauthenticated", strings.Fields("token "+command+" --admin-token-file "+s.write("not-admin", token))...)
	}
	var mia clustercmd.IssuedAt
	s.json(&mia, "token", "issue", "mia", "--coalitions-only")
	if out := s.ok("token", "list"); !strings.Contains(out, ada.ID) || !strings.Contains(out, "(Coalitions only)") || strings.Contains(out, token) {
		t.Error(out)
	}
	s.ok("token", "revoke", mia.Token)
	s.fails(cli.ExitRefused, "not_found", "token", "revoke", mia.ID)

	asAda, err := ada.Client()
	if err == nil {
		_, err = client.Query(ctx, asAda, registry.QueryGet, registry.GetParams{ID: "ada"})
	}
	if err != nil {
		t.Fatal(err)
	}
	s.ok("agent", "rotate", "ada")
	if _, err := asAda.Peers(ctx); client.CodeOf(err) != hosted.CodeUnauthenticated {
		t.Errorf("after the key was replaced: %v", err)
	}
}

// operatorsNode starts one node in the shell's directory, and has the shell act there as its operator.
func operatorsNode(t *testing.T, s *shell) *embedded.Cluster {
	t.Helper()
	c := testcluster.Start(t, embedded.Config{Dir: s.dir})
	s.write("deliberd.yaml", "node: ["+c.URLs()[0]+"]\ndata: .\nkeys: keys\nas: operator\n")
	return c
}
