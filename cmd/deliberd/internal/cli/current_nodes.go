package cli

import (
	"context"
	"slices"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/service/knownvoters"
)

// epochWait is how long a command waits for a node to name its epoch.
var epochWait = time.Second

// currentNodes asks the configured nodes until one is up to date, and moves those to the end whose epoch is known to have ended.
// Queries carry no proofs, so a node on an old copy of its data would otherwise answer them unnoticed.
func (a *App) currentNodes() []string {
	nodes := a.Cfg.Node
	useless := len(nodes) == 1 && a.JSONErrors() // there is no other node, and no warning
	if useless || !knownvoters.Any() {
		return nodes
	}
	var silent, outdated []string
	for i, url := range nodes {
		status, err := a.quickStatus(url)
		switch {
		case err != nil: // it may only be slow, and the user has put it first
			silent = append(silent, url)
		case a.WarnIfOutdated(url, status):
			outdated = append(outdated, url)
		default:
			return slices.Concat(silent, nodes[i:], outdated)
		}
	}
	return slices.Concat(silent, outdated)
}

func (a *App) quickStatus(url string) (client.Status, error) {
	c, err := a.DialTo([]string{url}, true, client.WithPatience(0))
	if err != nil {
		return client.Status{}, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), epochWait)
	defer cancel()
	return c.Status(ctx)
}

// WarnIfOutdated reports whether a node's status names an epoch that the user's clients know to have ended.
func (a *App) WarnIfOutdated(url string, status client.Status) bool {
	outdated := knownvoters.Of(status.ClusterID).Outdates(status.Epoch)
	if outdated {
		a.Warn(url + " " + knownvoters.Outdated)
	}
	return outdated
}
