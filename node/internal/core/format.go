// A data directory records its format, so that each release can migrate it or refuse it.

package core

import (
	"context"

	"github.com/deliberd/deliberd/internal/service/migrate"
	"github.com/deliberd/deliberd/p2p"
)

// migrate brings the data directory to the current format, before anything else opens it.
func (n *Core) migrate(ctx context.Context) error {
	return migrate.Run(ctx, migrate.Config{
		Dir: n.cfg.Dir, Node: n.keys.ID(), Genesis: n.genesis, Logger: n.log,
		Network: p2p.Config{Key: n.keys.Identity.Private(), Listen: n.cfg.Listen, Dialer: n.cfg.Dialer},
	})
}

// recordFormat adds the format file to a directory of a release that wrote none. A full
// disk is no reason not to start.
func (n *Core) recordFormat() {
	format, err := migrate.Recorded(n.cfg.Dir)
	if err == nil && format != migrate.Format {
		err = migrate.Record(n.cfg.Dir)
	}
	if err != nil {
		n.log.Warn("the data format could not be recorded; the next start tries again", "err", err)
	}
}
