package toolcmd

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// stateFlags declares where the files go that belong to a policy.
func (o *GateOptions) stateFlags(f *pflag.FlagSet) {
	f.StringVar(&o.audit, "audit", "",
		"audit log of all calls (default: NAME.audit.jsonl in --state-dir, or else next to the policy file)")
	f.StringVar(&o.stateDir, "state-dir", "",
		"directory for the audit log, and for the cache of a policy from the cluster (default for such a policy, "+
			"and for one in a repository: in deliberd/gate/policies in your data directory)")
}

// keepOutOfRepository gives a policy file in a repository a --state-dir outside the working tree,
// where no commit picks up its audit log. It creates nothing. A log that already exists continues, and
// one outside comes first, because a commit can put a file beside the policy.
func (a *app) keepOutOfRepository(o *GateOptions) {
	if o.stateDir != "" || o.inCluster() || o.audit == os.DevNull {
		return
	}
	dir, err := filepath.Abs(filepath.Dir(o.Policy))
	standard, homeless := a.hookPolicyPath(a.Cfg.Autostart)
	if err != nil || homeless == nil && dir == filepath.Dir(standard) { // --dir can be in a repository
		return
	}
	dir = protect.Resolve("", dir)[0]
	root := places.Of(dir).RootOf(dir)
	if root == "" {
		return
	}
	// Policies of the same name in two projects have a log each.
	name := fmt.Sprintf("%s-%.4x", label(filepath.Base(root)), canon.Hash([]byte(dir)))
	candidates := []string{filepath.Join(filepath.Dir(standard), "projects", name), filepath.Join(root, ".git", "deliberd", name)}
	if homeless != nil {
		candidates = candidates[1:]
	}
	o.logPlaces = append(candidates, "")
	at := slices.IndexFunc(o.logPlaces, func(place string) bool {
		info, err := os.Lstat(o.logIn(place))
		return o.audit == "" && err == nil && info.Mode().IsRegular()
	})
	if at < 0 {
		at = max(0, slices.IndexFunc(candidates, cli.Exists))
	}
	o.stateDir = o.logPlaces[at]
}

// logIn is the default audit log in a state directory, or with "" beside the policy.
func (o *GateOptions) logIn(place string) string {
	return logBeside(filepath.Join(cmp.Or(place, filepath.Dir(o.Policy)), filepath.Base(o.Policy)))
}

// unusedLogs are the names under which a new file could divert the audit log at the next start.
func (o *GateOptions) unusedLogs() (paths []string) {
	for _, place := range o.logPlaces {
		if place != o.stateDir && o.audit == "" {
			paths = append(paths, o.logIn(place))
		}
	}
	return paths
}

// settleStateDir gives --state-dir its default, which is the directory of the hook's own policy.
func (a *app) settleStateDir(o *GateOptions) error {
	if o.stateDir != "" {
		return nil
	}
	path, err := a.hookPolicyPath(a.Cfg.Autostart)
	if err != nil {
		return cli.Advise(err, "set HOME or XDG_DATA_HOME, or name a directory with --state-dir")
	}
	o.stateDir = filepath.Dir(path)
	return nil
}

// statePath is the policy's file, or what stands for it in the names of its audit log and receipts.
func (o *GateOptions) statePath() string {
	switch {
	case o.source != nil:
		return o.cached + ".yaml"
	case o.stateDir != "":
		return filepath.Join(o.stateDir, filepath.Base(o.Policy))
	}
	return o.Policy
}

func (o *GateOptions) receiptsDir() string { return o.statePath() + ".receipts" }

// auditPath is --audit or its default.
func (o *GateOptions) auditPath() string { return cmp.Or(o.audit, logBeside(o.statePath())) }

func logBeside(policy string) string {
	return strings.TrimSuffix(policy, filepath.Ext(policy)) + ".audit.jsonl"
}

// makeStateDir creates --state-dir, if there is one. A default that cannot be made gives way to the
// next, since a container's home directory is often read-only.
func (o *GateOptions) makeStateDir() error {
	if o.stateDir == "" || o.dryRun && o.audit == os.DevNull {
		return nil
	}
	err := os.MkdirAll(o.stateDir, 0o700)
	if at := slices.Index(o.logPlaces, o.stateDir); err != nil && at >= 0 {
		o.stateDir = o.logPlaces[at+1] // the last is ""
		return o.makeStateDir()
	}
	return err
}
