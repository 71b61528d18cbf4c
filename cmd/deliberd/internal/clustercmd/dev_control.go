package clustercmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/plainjson"
	"github.com/deliberd/deliberd/machine"
)

// devState is what kill and heal answer: the nodes that run.
type devState struct {
	Running []int `json:"running"`
	Killed  []int `json:"killed"`
}

func (a *app) devKillCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use: "kill N", Short: "Stop node N of a running development cluster", Example: "  deliberd dev kill 2",
		Args: cli.Args("N"),
		RunE: func(cmd *cobra.Command, given []string) error {
			n, err := strconv.Atoi(given[0])
			if err != nil || n < 1 {
				return cli.Usage("N is the number of a node, from 1; got %q", given[0])
			}
			return a.devOrder(cmd.Context(), dir, fmt.Sprintf("/kill/%d", n))
		},
	}
	cmd.Flags().StringVar(&dir, "dir", cli.DevDir, "data directory of the development cluster")
	return cmd
}

func (a *app) devHealCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use: "heal", Short: "Restart the stopped nodes of a development cluster", Example: "  deliberd dev heal",
		Args: cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error { return a.devOrder(cmd.Context(), dir, "/heal") },
	}
	cmd.Flags().StringVar(&dir, "dir", cli.DevDir, "data directory of the development cluster")
	return cmd
}

// devOrder sends kill or heal to the process that runs the cluster of a directory.
func (a *app) devOrder(ctx context.Context, dir, route string) error {
	ctx, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	var answer struct {
		devState
		Error *machine.Refusal `json:"error"`
	}
	if err := devRequest(ctx, dir, route, &answer); err != nil {
		return err
	}
	if answer.Error != nil {
		return answer.Error
	}
	return a.Show(answer.devState, func(w io.Writer) {
		cli.Facts(w, "running", fmt.Sprint(answer.Running), "killed", fmt.Sprint(answer.Killed))
	})
}

// devControl serves the requests of other dev commands until ctx ends or one asks it to stop.
func (a *app) devControl(ctx context.Context, l net.Listener, c *devCluster) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	mux := http.NewServeMux()
	mux.HandleFunc("POST /describe", func(w http.ResponseWriter, r *http.Request) {
		response := devDescription{Info: c.describe(r.Context(), a.Timeout), Story: c.story.String()}
		_, _ = w.Write(plainjson.MustMarshal(response)) // fails only if the caller has gone
	})
	mux.HandleFunc("POST /stop", func(w http.ResponseWriter, _ *http.Request) {
		devAnswer(w, c, nil)
		stop()
	})
	mux.HandleFunc("POST /kill/{n}", func(w http.ResponseWriter, r *http.Request) {
		n, err := strconv.Atoi(r.PathValue("n"))
		if err == nil {
			err = c.Kill(n - 1)
		}
		devAnswer(w, c, err)
	})
	mux.HandleFunc("POST /heal", func(w http.ResponseWriter, r *http.Request) {
		var errs []error
		for i := range c.Len() {
			errs = append(errs, c.Revive(r.Context(), i))
		}
		devAnswer(w, c, errors.Join(append(errs, c.WaitReady(r.Context()))...))
	})
	server := &http.Server{Handler: mux, ReadHeaderTimeout: 5 * time.Second}
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(l) }()
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
	}
	err := server.Close()
	<-failed
	return err
}

func devAnswer(w http.ResponseWriter, c *devCluster, err error) {
	state := devState{Running: []int{}, Killed: []int{}}
	for i := range c.Len() {
		if c.Node(i) != nil {
			state.Running = append(state.Running, i+1)
		} else {
			state.Killed = append(state.Killed, i+1)
		}
	}
	answer := map[string]any{"running": state.Running, "killed": state.Killed}
	if err != nil {
		refusal, ok := machine.IsRefusal(err)
		if !ok {
			refusal = machine.Refuse("internal", "see what the cluster's process printed", "%v", err)
		}
		answer["error"] = refusal
	}
	_ = json.NewEncoder(w).Encode(answer) // the asker is gone: nobody to tell
}
