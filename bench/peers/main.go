// Command peers is `deliberd bench` with embedded etcd and CometBFT as further systems.
// It is a module of its own so that deliberd depends on neither. This renews the
// results in the documentation:
//
//	go run -C bench/peers . --out ../../docs/internals
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/bench"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "peers:", err)
		os.Exit(1)
	}
}

func run() error {
	var o bench.Options
	o.Flags(pflag.CommandLine)
	if pflag.Parse(); pflag.NArg() > 0 {
		return fmt.Errorf("unexpected argument %q; --help lists the flags", pflag.Arg(0))
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the process
	defer stop()
	report, err := bench.Compare(ctx, o, func(n int) { fmt.Fprintf(os.Stderr, "restart %d of %d\n", n, o.Restarts) },
		bench.Peers{Alternating: []bench.System{startEtcd}, Isolated: []bench.System{cometOver(nil)}, Delayed: []func(bench.Route) bench.System{cometOver}})
	if err != nil {
		return err
	}
	_, err = fmt.Print(report.Tables())
	return err
}
