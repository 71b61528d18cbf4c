package main

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/webhook"
)

func TestAWebhookIsTestedUntilItsReceiverAnswersOrFails(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newStage(t)
	s.reaches = true
	w := webhook.Webhook{ID: r1, Owner: "ada", URL: "https://a.example/x", Form: webhook.Log, Place: webhook.Place{Last: 8}}
	set := func() { s.answers[string(webhook.QueryList)] = webhook.List{Webhooks: []webhook.Webhook{w}} }
	set()
	s.answers[string(webhook.KindTest)] = webhook.Tested{Webhook: r1, After: 7}
	if out := s.ok("webhook", "test", r1); out != "taken\n" {
		t.Error(out)
	}
	s.answers[string(webhook.KindTest)] = webhook.Tested{Webhook: r1, After: 8}
	s.fails(cli.ExitRefused, "not_taken", "webhook", "test", r1, "--timeout", "2s")
	w.Problem, w.Failing = "private_address", 1
	set()
	if out := s.fails(cli.ExitRefused, "not_taken", "webhook", "test", r1); !strings.Contains(out, "webhook_networks") {
		t.Error(out)
	}
	s.fails(cli.ExitRefused, "not_found", "webhook", "test", a1)
	if out := s.ok("webhook", "list"); !strings.Contains(out, "failing since 1970-01-01 00:00:00Z: private_address") {
		t.Error(out)
	}
	s.answers[string(webhook.QueryKeys)] = webhook.Keys{Keys: []webhook.NodeKey{{Node: n1, Public: "whpk_AAAA"}}}
	if out := s.ok("webhook", "keys"); !strings.Contains(out, "whpk_AAAA") {
		t.Error(out)
	}
}
