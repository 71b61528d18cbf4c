package toolcmd

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

const (
	codeNeedsBrowser = "needs_browser"
	confirmationTime = 15 * time.Minute // for which a terminal waits for the browser
)

// addInBrowser has a signed-in browser add the person, and grant them the domain unless that is "".
// It serves a local node whose keys are only there: nothing in this account may add an approver.
// A terminal waits for the browser, and a script fails with the link.
func (s *setup) addInBrowser(cmd *cobra.Command, domain string) error {
	if there, err := s.hasPerson(cmd, domain); there || err != nil {
		return err
	}
	form := url.Values{"person": {s.person}}
	if domain != "" {
		form.Set("domains", domain)
	}
	link := s.LocalDevicesPage() + "?" + form.Encode()
	missing := &client.Error{
		Code:    codeNeedsBrowser,
		Message: "only your signed-in browser can add " + s.person + " to the local node, so that no agent can add an approver",
		Fix:     "open " + link + " there, confirm, and run the command again",
		Data:    map[string]any{"url": link},
	}
	if !s.Attended() {
		return missing
	}
	fmt.Fprintf(s.Err, "Open this link in your signed-in browser, and confirm. If %s is new, the page then shows "+
		"their sign-in link.\n\n%s\n\nWaiting for the browser.\n", s.person, link)
	for end := time.Now().Add(confirmationTime); time.Now().Before(end); {
		if err := sleep.For(cmd.Context(), time.Second); err != nil {
			return err
		}
		if there, err := s.hasPerson(cmd, domain); there || err != nil {
			return err
		}
	}
	return missing
}

// hasPerson reports whether the person can approve in the domain. It fails if no browser could change that.
func (s *setup) hasPerson(cmd *cobra.Command, domain string) (there bool, _ error) {
	covers := func(grant machine.Grant) bool { return registry.Covers(grant.Pattern, domain) }
	err := s.Call(cmd, func(ctx context.Context, c *client.Client) error {
		who, err := client.Query(ctx, c, registry.QueryGet, registry.GetParams{ID: s.person})
		switch {
		case client.CodeOf(err) == machine.CodeNotFound:
		case err != nil:
			return err
		case who.Kind != machine.Human || !who.Active:
			return notAnActive(s.person, machine.Human)
		case domain == "" || slices.ContainsFunc(who.Grants, covers):
			there = true
			return nil
		}
		if lacksScope, err := clustercmd.PredatesScope(ctx, c, clustercmd.ScopePeople); !lacksScope {
			return err
		}
		return &client.Error{
			Code: client.CodeNoIdentity,
			Message: "the local node cannot register " + s.person +
				": its keys are only in a browser that was signed in without the power to add people",
			Fix: "leave out --person, or start a new cluster with `deliberd hook install AGENT --reset`",
		}
	})
	return there, err
}

func notAnActive(name string, kind machine.PrincipalKind) error {
	return cli.Usage("%s is registered, but not as an active %s; choose another name", name, kind)
}
