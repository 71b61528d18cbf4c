package protocols

import (
	"bytes"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// What is signed is what the caller sent, but for the windows of a new round.
func FuzzArguments(f *testing.F) {
	f.Add([]byte(`{"title":"<a>","domain":"ops","windows":{"collect_ms":2e3}}`))
	f.Add([]byte(`{"roundId":"ada/1","choice":"yes"}`))
	f.Add([]byte(`{"roundId":"ada/1","wait_ms":5000}`))
	f.Fuzz(func(t *testing.T, arguments []byte) {
		sent, err := canon.Canonicalize(arguments)
		if err != nil || sent[0] != '{' {
			return // package mcp refuses it
		}
		if wait, _, err := cut[waiting](arguments, "wait_ms"); err == nil && (wait.WaitMS < 0 || wait.WaitMS > maxWaitMS) {
			t.Errorf("waits %v", wait)
		}
		for _, pr := range protocols {
			for _, k := range pr.Kinds() {
				body, err := action{kind: k}.body(arguments)
				if err != nil || body["windows"] != nil {
					continue
				}
				if signed, err := canon.Marshal(body); err == nil && !bytes.Equal(signed, sent) {
					t.Errorf("%s signs %s for %s", k.Name, signed, sent)
				}
			}
		}
	})
}
