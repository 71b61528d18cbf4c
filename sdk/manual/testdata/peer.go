// Command peer makes the requests that it reads, or without any collects those for the tool go. See ../test_go.py.
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"strings"

	"github.com/deliberd/deliberd/client"
)

func main() {
	ctx := context.Background()
	me, err := client.ReadIdentity(os.Getenv("DELIBERD_AS"))
	check(err)
	c, err := client.New(strings.Split(os.Getenv("DELIBERD_NODE"), ","), client.As(me), client.Proven())
	check(err)
	var calls []struct {
		ID, Tool  string
		Arguments map[string]any
	}
	check(json.Unmarshal([]byte(os.Args[1]), &calls))
	rule := client.Rule{Approvers: []string{"kim"}, Vetoers: []string{"lee"}, Secrets: []string{"pin"}}
	rule.Proof.Operators, rule.Proof.Standing = 1, true
	for _, call := range calls {
		_, err := c.Request(ctx, call.ID, call.Tool, call.Arguments, rule)
		check(err)
	}
	if len(calls) > 0 {
		return
	}
	for h, err := range c.Decided(ctx, func(client.Call) (client.Rule, error) { return rule, nil }, 0, "go") {
		check(err)
		check(h.Supply(map[string]string{"pin": "é<\u2028"}))
		check(h.Run(ctx, 0, func(_ context.Context, h *client.Handle) error {
			var arguments map[string]any
			check(h.Call().Decode(&arguments))
			return json.NewEncoder(os.Stdout).Encode([]any{h.ID(), arguments["$self"]})
		}))
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
