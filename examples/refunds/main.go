// Command refunds is the service of docs/guide/services.md. It pays every approved refund once, wherever it is killed.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/deliberd/deliberd/client"
)

const retry = 30 * time.Second // after which another worker repeats a payment that has no result

var errAmount = errors.New("cents must be a whole number above zero")

type refund struct {
	Order string `json:"order"`
	Cents int    `json:"cents"`
}

func (r refund) rule() client.Rule {
	rule := client.Rule{Approvers: []string{"kim", "lee"}, Approvals: 1, Timeout: 24 * time.Hour}
	if r.Cents > 100_000 {
		rule.Approvals = 2
	}
	return rule
}

func policy(call client.Call) (client.Rule, error) {
	var r refund
	err := call.Decode(&r)
	return r.rule(), err
}

func serve(c *client.Client, req *http.Request) (h *client.Handle, err error) {
	ctx, r := req.Context(), refund{Order: req.PathValue("order")}
	if req.Method == http.MethodDelete {
		if h, err = c.GetRequest(ctx, "refund-"+r.Order, policy); err != nil {
			return nil, err
		}
		return h, h.Withdraw(ctx, "the customer has cancelled")
	}
	if r.Cents, err = strconv.Atoi(req.FormValue("cents")); err != nil || r.Cents <= 0 {
		return nil, errAmount
	}
	return c.Request(ctx, "refund-"+r.Order, "refund", r, r.rule())
}

func pay(ctx context.Context, h *client.Handle) error {
	var body json.RawMessage
	if err := h.Call().Decode(&body); err != nil {
		return err
	}
	req := must(http.NewRequestWithContext(ctx, http.MethodPost, os.Getenv("PROVIDER"), bytes.NewReader(body)))
	req.Header = http.Header{"Content-Type": {"application/json"}, "Idempotency-Key": {h.IdempotencyKey()}}
	res, err := (&http.Client{Timeout: retry}).Do(req)
	if err == nil && (res.Body.Close() != nil || res.StatusCode >= 300) {
		return fmt.Errorf("the provider has responded with %s", res.Status)
	}
	return err
}

func main() {
	identity, nodes := os.Getenv("DELIBERD_AS"), strings.Split(os.Getenv("DELIBERD_NODE"), ",")
	if config := os.Getenv("DELIBERD_CONFIG"); config != "" && !strings.HasSuffix(identity, ".json") { // a local node
		var local struct{ Node []string }
		if err := yaml.Unmarshal(must(os.ReadFile(config)), &local); err != nil {
			log.Fatal(err)
		}
		identity, nodes = filepath.Join(filepath.Dir(config), "keys", identity+".json"), local.Node
	}
	me := must(client.ReadIdentity(identity))
	c := must(client.New(nodes, client.As(me), client.Proven()))
	http.HandleFunc("/refunds/{order}", func(w http.ResponseWriter, req *http.Request) {
		h, err := serve(c, req)
		if err != nil {
			w.WriteHeader(http.StatusConflict)
			_ = json.NewEncoder(w).Encode(map[string]any{"code": client.CodeOf(err), "message": err.Error()})
			return
		}
		_ = json.NewEncoder(w).Encode(map[string]any{"status": h.Status(), "result": h.Result()})
	})
	go func() { log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil)) }()
	for h, err := range c.Decided(context.Background(), policy, retry, "refund") {
		if err == nil {
			err = h.Run(context.Background(), retry, pay)
		}
		if err != nil && client.CodeOf(err) != "already_started" { // by another worker
			log.Print(err)
		}
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
