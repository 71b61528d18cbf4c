package toolcmd

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/transcript"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/machine"
)

const codeNoTranscripts = "no_transcripts"

// replayOptions are the flags of hook replay besides the policy's.
type replayOptions struct {
	days  int
	calls bool
}

func (a *app) hookReplay() *cobra.Command {
	o, r := &GateOptions{dryRun: true}, &replayOptions{}
	cmd := &cobra.Command{
		Use:   "replay [TRANSCRIPT...]",
		Short: "Show how often a policy would have asked in recorded sessions, and why",
		Long: `Judge the tool calls in recorded sessions of Claude Code, Codex and Gemini CLI with a
policy, and show how often it would have asked, and why. Nothing is executed, proposed
or recorded, and neither a node nor an installed hook is needed.

A TRANSCRIPT is a file, or a directory of them. Without one, your own transcripts of
the last 30 days are read. The policy is the one that --policy or --hold names, or else
the installed one, or else the starting policy risky.

Git is not asked, so the target of a push is estimated from the transcript. Links and
globs are resolved as they are on this machine now. The count with standing approvals
assumes that you answer "allow calls like this", for the run, whenever it is offered.`,
		Example: "  deliberd hook replay --hold risky\n  deliberd hook replay --policy team.yaml --days 7 --calls\n" +
			"  deliberd hook replay ~/.codex/sessions",
		Args:              cobra.ArbitraryArgs,
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error { return a.loadGuard(cmd, o) },
		RunE: func(cmd *cobra.Command, given []string) error {
			if len(given) > 0 && !cmd.Flags().Changed("days") {
				r.days = 0
			}
			files, err := r.files(given)
			if err != nil {
				return err
			}
			name, err := a.choosePolicy(cmd, o)
			if err != nil {
				return err
			}
			report, err := a.replay(cmd.Context(), o, files)
			if err != nil {
				return err
			}
			if report.Policy = name; !r.calls {
				report.Stopped = nil
			}
			return a.Show(report, report.print)
		},
	}
	o.guardFlags(cmd)
	o.holdFlag(cmd, "use this starting policy instead of the file: risky, all or team", holdTeam)
	cmd.Flags().IntVar(&r.days, "days", 30, "read only transcripts that have changed in this many days; 0 reads all")
	cmd.Flags().BoolVar(&r.calls, "calls", false, "list every call that would have been held or denied")
	return cmd
}

// choosePolicy settles the policy of a replay, and returns its name.
func (a *app) choosePolicy(cmd *cobra.Command, o *GateOptions) (name string, err error) {
	if err := o.tryStarting(cmd); err != nil {
		return "", err
	}
	a.warnOfOtherPolicy(cmd, o)
	if o.hold == "" && !cmd.Flags().Changed("policy") && !o.inCluster() && !cli.Exists(o.Policy) {
		o.hold = holdRisky
		err = o.parseStarting()
	}
	if o.hold != "" {
		return "--hold " + o.hold, err
	}
	return o.Policy, a.refreshPolicy(cmd.Context(), o)
}

// files lists the transcripts in some places, or else the user's own.
func (r *replayOptions) files(places []string) (files []string, _ error) {
	if r.days < 0 {
		return nil, cli.Usage("--days is %d; give a number of days, or 0 for all", r.days)
	}
	if len(places) == 0 {
		places = transcript.Directories()
	}
	since := time.Now().AddDate(0, 0, -r.days)
	for _, place := range places {
		found, err := transcript.Files(place)
		if err != nil {
			return nil, unreadTranscript(place, err)
		}
		for _, file := range found {
			if info, err := os.Stat(file); err == nil && (r.days == 0 || info.ModTime().After(since)) {
				files = append(files, file)
			}
		}
	}
	if len(files) == 0 {
		return nil, machine.Refuse(codeNoTranscripts, "name a transcript or a directory of them, or add --days 0",
			"no transcript was found%s", cli.Yes(r.days > 0, " that has changed within "+cli.Counted(r.days, "day")))
	}
	return files, nil
}

func unreadTranscript(path string, err error) error {
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		path, err = failed.Path, failed.Err
	}
	return machine.Refuse(codeNoTranscripts, "name a transcript or a directory of them that you can read",
		"%s cannot be read: %v", path, err)
}

// replay judges the calls of some transcripts in a dry run.
func (a *app) replay(ctx context.Context, o *GateOptions, files []string) (*Replay, error) {
	counts := newTally()
	judged := map[[sha256.Size]byte]bool{} // a resumed session repeats the calls of an earlier file
	err := a.withGuard(ctx, o, func(g *gate.Gate) error {
		forbidden := a.forbiddenOffers(ctx, o)
		for _, file := range files {
			t, err := transcript.ReadFile(file)
			if err != nil {
				return unreadTranscript(file, err)
			}
			counts.addFile(t)
			for _, c := range t.Calls {
				text, _ := json.Marshal([]any{c.ID, c.Payload.Tool, c.Payload.Input}) // it was read as JSON
				key := sha256.Sum256(text)
				if c.ID != "" && judged[key] {
					continue
				}
				judged[key] = true
				call, err := recordedCall(c, o.parsed)
				if err == nil {
					err = g.Guard(ctx, call, nil, nil)
				}
				rulings, err := rulingsOf(err)
				forbidden.withdraw(rulings)
				if ctx.Err() != nil {
					return ctx.Err()
				}
				if err != nil { // the hook blocks a call that it cannot judge
					rulings = []Ruling{{Rule: fmt.Sprintf("error (%s)", cli.Describe(err).Code), Then: "deny"}}
				}
				counts.add(StoppedCall{File: file, ID: c.ID}, cmp.Or(c.Payload.Session, file), call, rulings)
			}
		}
		return nil
	})
	if err == nil && counts.Calls == 0 {
		err = machine.Refuse(codeNoTranscripts, "name transcripts of Claude Code, Codex or Gemini CLI",
			"no tool call was found in %s", cli.Counted(len(files), "file"))
	}
	return counts.report(), err
}
