package toolcmd

import (
	"cmp"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/panel"
	"github.com/deliberd/deliberd/deliberatic"
)

// venueFlags say where deliberd ask and its subcommands keep their data.
type venueFlags struct{ dir, proofs string }

func (f *venueFlags) register(flags *pflag.FlagSet) {
	flags.StringVar(&f.dir, "dir", "", "use an embedded node in this directory, even if a cluster is configured (default: deliberd/ask in your data directory)")
	flags.StringVar(&f.proofs, "proofs", "", "directory in which proofs are saved (default: proofs in the embedded node's directory)")
}

// venue is the configured cluster, or else the embedded node, and the directory for proofs.
func (a *app) venue(cmd *cobra.Command, f *venueFlags) (_ panel.Venue, proofs string, err error) {
	if f.dir != "" && (cmd.Flags().Changed("node") || cmd.Flags().Changed("as")) {
		return nil, "", &cli.UsageError{Message: "--dir selects an embedded node, and --node and --as select a cluster", Fix: "use one or the other; --proofs says where proofs are saved"}
	}
	return a.venueOf(f)
}

// venueOf is [app.venue] for a command in which --node and --as also serve something else.
func (a *app) venueOf(f *venueFlags) (_ panel.Venue, proofs string, err error) {
	dir, clustered := f.dir, f.dir == "" && (a.Cfg.Source["node"] != "" || a.Cfg.As != "")
	if dir == "" && (!clustered || f.proofs == "") {
		if dir, err = panel.DefaultDir(); err != nil {
			return nil, "", err
		}
	}
	if proofs, err = filepath.Abs(cmp.Or(f.proofs, filepath.Join(dir, "proofs"))); err != nil {
		return nil, "", err
	}
	if !clustered {
		// A short --timeout is meant for the models, not for a busy disk.
		return panel.Local{Dir: dir, Patience: max(a.Timeout, 30*time.Second)}, proofs, nil
	}
	me, err := a.Me()
	if err != nil {
		return nil, "", a.orLocally(err)
	}
	return &panel.Cluster{Asker: me, Keys: a.Cfg.Keys, Patience: a.Timeout, Recoveries: a.Cfg.Recoveries,
		Dial: func(as *client.Identity) (*client.Client, error) { return a.DialTo(a.Cfg.Node, true, client.As(as)) }}, proofs, nil
}

// orLocally adds, to the errors of a cluster that cannot be used, how to do without it.
func (a *app) orLocally(err error) error {
	if code := client.CodeOf(err); code == client.CodeUnreachable || code == client.CodeNoIdentity {
		return cli.Advise(err, "%s; or add --dir DIR to use an embedded node instead of the configured cluster", a.DescribeTyped(err).Fix)
	}
	return err
}

// nextCommand is what follows a round: its review, or the report of its outcome. It repeats
// the flags that chose the cluster and the directories.
func nextCommand(cmd *cobra.Command, d panel.Decision) string {
	words := nextWords(d)
	if words == nil {
		return ""
	}
	for _, name := range []string{"dir", "proofs", "config", "node", "cacert", "keys", "as", "accept-recovery"} {
		if name == "as" && d.AwaitsAnother && !cmd.Flags().Changed("dir") {
			words = append(words, "--as", "REVIEWER")
			continue
		}
		f := cmd.Flags().Lookup(name)
		if !f.Changed {
			continue
		}
		values := []string{f.Value.String()}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		for _, value := range values {
			words = append(words, "--"+name, value)
		}
	}
	return panel.Command(words...)
}

// nextWords begin the command that follows a round; nil if the round is unfinished.
func nextWords(d panel.Decision) []string {
	switch {
	case d.Status == deliberatic.PhaseReview:
		return []string{"ask", "review", d.Round, "ANSWER"}
	case d.Status.Ended():
		return []string{"ask", "outcome", d.Round, "ANSWER"}
	}
	return nil
}
