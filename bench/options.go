package bench

import (
	"errors"
	"fmt"
	"os"
	"runtime/pprof"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/embedded"
)

// Options size a run. [Options.Flags] describes the fields and sets the defaults.
type Options struct {
	Restarts int           `json:"restarts"`
	Serial   int           `json:"serial"`
	Clients  int           `json:"clients"`
	Each     int           `json:"each"`
	Verdicts int           `json:"verdicts"`
	Delay    time.Duration `json:"delay_ns"`
	Scratch  string        `json:"-"`
	Out      string        `json:"-"`

	Rate       int    `json:"rate"`
	Envelopes  int    `json:"envelopes"`
	Decisions  int    `json:"decisions"`
	Voters     string `json:"voters"`
	CPUProfile string `json:"-"`

	Distance time.Duration `json:"distance_ns"`
}

// Flags sets the defaults and binds the options to flags.
func (o *Options) Flags(f *pflag.FlagSet) {
	f.IntVar(&o.Restarts, "restarts", 6, "number of times all clusters are started afresh; confidence intervals need at least 6")
	f.IntVar(&o.Serial, "serial", 48, "number of writes by the single client in each turn")
	f.IntVar(&o.Clients, "clients", 256, "number of concurrent clients")
	f.IntVar(&o.Each, "each", 12, "number of writes by each concurrent client in each turn")
	f.IntVar(&o.Rate, "rate", 500, "writes a second in the open-loop measurements; 0 skips them")
	f.DurationVar(&o.Distance, "distance", 40*time.Millisecond, "one-way delay between nodes while all take writes at --rate; 0 skips that")
	f.IntVar(&o.Verdicts, "verdicts", 5, "number of verdicts and writes of each kind that are timed under --delay per restart; 0 skips them")
	f.DurationVar(&o.Delay, "delay", 20*time.Millisecond, "one-way delay between nodes while verdicts and attested writes are timed")
	f.IntVar(&o.Envelopes, "envelopes", 8, "number of envelopes by each Coalition member in each turn; 0 skips them")
	f.IntVar(&o.Decisions, "decisions", 2000, "number of Agora decisions whose disk usage is measured; 0 skips them")
	f.StringVar(&o.Voters, "voters", "4,7,10,16,31", "comma-separated cluster sizes at which deliberd alone is measured; empty skips them")
	f.StringVar(&o.Scratch, "scratch", "", "directory on the disk to measure (default: the system's temporary directory)")
	f.StringVar(&o.Out, "out", "", "output directory for bench.md, bench.json and bench.svg")
	f.StringVar(&o.CPUProfile, "cpuprofile", "", "file for a CPU profile of the run, with the labels part and cluster")
	f.BoolFunc("quick", "short for --restarts 1 --rate 0 --verdicts 1 --voters ''; later flags override it", func(value string) error {
		quick, err := strconv.ParseBool(value)
		if err != nil {
			return errors.New("it is neither true nor false")
		}
		if quick {
			o.Restarts, o.Rate, o.Verdicts, o.Voters = 1, 0, 1, ""
		}
		return nil
	})
}

func (o Options) check() error {
	for _, f := range []struct {
		name            string
		is, least, most int
	}{
		{"restarts", o.Restarts, 1, 100}, {"serial", o.Serial, 1, 2000}, {"clients", o.Clients, 2, 1024}, {"each", o.Each, 1, 100},
		{"verdicts", o.Verdicts, 0, 100}, {"rate", o.Rate, 0, 20_000}, {"envelopes", o.Envelopes, 0, 100}, {"decisions", o.Decisions, 0, 100_000},
	} {
		if f.is < f.least || f.is > f.most {
			return machine.Refuse("usage", fmt.Sprintf("choose %d to %d", f.least, f.most), "--%s is %d", f.name, f.is)
		}
	}
	if o.Delay < time.Millisecond || o.Delay > 100*time.Millisecond {
		return machine.Refuse("usage", "choose 1ms to 100ms", "--delay is %s", o.Delay)
	}
	if o.Distance != 0 && (o.Distance < time.Millisecond || o.Distance > 100*time.Millisecond) {
		return machine.Refuse("usage", "choose 1ms to 100ms, or 0", "--distance is %s", o.Distance)
	}
	if _, err := o.sizes(); err != nil || o.Out == "" {
		return err
	}
	_, _, err := openPage(o.Out)
	return err
}

// sizes parses Voters.
func (o Options) sizes() (sizes []int, _ error) {
	if o.Voters == "" {
		return nil, nil
	}
	for text := range strings.SplitSeq(o.Voters, ",") {
		n, err := strconv.Atoi(strings.TrimSpace(text))
		if err != nil || n < 1 || n > embedded.MaxNodes || slices.Contains(sizes, n) {
			return nil, machine.Refuse("usage", fmt.Sprintf("list different numbers from 1 to %d, like 4,7,10", embedded.MaxNodes), "--voters is %q", o.Voters)
		}
		sizes = append(sizes, n)
	}
	return sizes, nil
}

// startProfile writes a CPU profile until stop is called, if a file is named.
func startProfile(name string) (stop func() error, _ error) {
	if name == "" {
		return func() error { return nil }, nil
	}
	file, err := os.Create(name)
	if err != nil {
		return nil, machine.Refuse("usage", "name a writable file with --cpuprofile", "%v", err)
	}
	if err := pprof.StartCPUProfile(file); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return func() error {
		pprof.StopCPUProfile()
		return file.Close()
	}, nil
}
