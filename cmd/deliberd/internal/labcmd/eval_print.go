package labcmd

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/eval"
)

// evalProgress redraws one line on a terminal. Elsewhere it prints a line every few seconds.
type evalProgress struct {
	w           io.Writer
	terminal    bool
	start, last time.Time
}

func newEvalProgress(w io.Writer) *evalProgress {
	return &evalProgress{w: cli.Unescaped(w), terminal: cli.IsTerminal(w), start: time.Now(), last: time.Now()}
}

func (p *evalProgress) update(done, total int) {
	pause, format := 2*time.Second, "%s\n"
	if p.terminal {
		pause, format = 100*time.Millisecond, "\r%-70s"
	}
	if done < total && time.Since(p.last) < pause {
		return
	}
	p.last = time.Now()
	rate := float64(done) / max(time.Since(p.start), time.Millisecond).Seconds()
	fmt.Fprintf(p.w, format, fmt.Sprintf("replayed %d of %d rounds (%d%%), %.0f a second", done, total, 100*done/total, rate))
}

func (p *evalProgress) finish() {
	if p.terminal {
		fmt.Fprintln(p.w)
	}
}

func printEval(w io.Writer, name string, r *eval.Report) {
	fmt.Fprintf(w, "%s: %s\n\n", cli.Visible(name), r.Summary())
	var rows [][]string
	for _, name := range r.Names() {
		interval, gain := r.Intervals[name], ""
		if g, ok := r.Gain[name]; ok {
			gain = fmt.Sprintf("%+.1f points (%+.1f to %+.1f)", 100*g.Mean, 100*g.Interval[0], 100*g.Interval[1])
		}
		rows = append(rows, []string{eval.Label(name), percentage(r.Accuracy[name]), fmt.Sprintf("%.1f to %.1f", 100*interval[0], 100*interval[1]), gain})
	}
	cli.Table(w, "", []string{"METHOD", "ACCURACY", "95% INTERVAL", "GAIN OVER PLURALITY"}, rows)
	printEvalSubset(w, "Tasks in which the adversary lied", r, r.Lies)
	printEvalSubset(w, "Tasks in which track-record overruled the head count", r, r.Overruled)
	printEvalCalibration(w, eval.TrackRecord, r.Calibration)
	printEvalSubset(w, "Tasks in which merit overruled the head count or its lot", r, r.Merit.Overruled)
	printEvalSubset(w, "Tasks in which merit lacked the credit to overrule", r, r.Merit.NoCredit)
	printEvalCalibration(w, eval.Merit, r.Merit.Calibration)
	printEvalMembers(w, r)
	for _, note := range r.Notes {
		fmt.Fprintf(w, "note: %s\n", cli.Visible(note))
	}
}

func printEvalSubset(w io.Writer, title string, r *eval.Report, s *eval.Subset) {
	if s == nil {
		return
	}
	var parts []string
	for _, name := range r.Names() {
		parts = append(parts, eval.Label(name)+" "+percentage(s.Accuracy[name]))
	}
	fmt.Fprintf(w, "\n%s: %d\n  %s\n", title, s.Tasks, strings.Join(parts, ", "))
}

func printEvalCalibration(w io.Writer, method string, c *eval.Calibration) {
	if c == nil {
		return
	}
	fmt.Fprintf(w, "\nCalibration error of %s: %.1f points (Brier score %.3f)\n", method, 100*c.Error, c.Brier)
	var rows [][]string
	for _, b := range c.Bins {
		rows = append(rows, []string{fmt.Sprintf("%.0f to %.0f%%", 100*b.From, 100*b.To), cli.Number(b.Tasks), percentage(b.Probability), percentage(b.Accuracy)})
	}
	cli.Table(w, "", []string{"PROBABILITY", "TASKS", "MEAN", "RIGHT"}, rows)
}

func printEvalMembers(w io.Writer, r *eval.Report) {
	var rows [][]string
	for _, m := range r.Members {
		rows = append(rows, []string{cli.Line(m.Name, 60), cli.Number(m.Answered), cli.Yes(m.Answered > 0, percentage(m.Accuracy)),
			fmt.Sprintf("%.0f", m.Rating[eval.Default]), fmt.Sprintf("%.2f", m.Rho[eval.Default])})
	}
	fmt.Fprintln(w, "\nMembers, with their final reputation under the default method")
	cli.Table(w, "", []string{"MEMBER", "ANSWERED", "ACCURACY", "RATING", "RHO"}, rows)
}

func percentage(fraction float64) string { return fmt.Sprintf("%.1f%%", 100*fraction) }
