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

// currentNodes begins with the first configured node that responds, and is not in an epoch that is known to have ended.
// Queries carry no proofs, so a node on an old copy of its data would otherwise answer them unnoticed.
func (a *App) currentNodes() []string {
	nodes := a.Cfg.Node
	if !knownvoters.Any() {
		return nodes
	}
	for i, url := range nodes {
		if status, err := a.quickStatus(url); err == nil && !a.WarnIfOutdated(url, status) {
			return slices.Concat(nodes[i:], nodes[:i])
		}
	}
	return nodes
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
