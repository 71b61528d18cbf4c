package mcp

import (
	"reflect"
	"testing"
)

func FuzzEnvelope(f *testing.F) {
	f.Add([]byte(`{"method":"a","params":{"id":1,"b":["}\\\""]},"jsonrpc":"2.0","id":"\\"}`), 30)
	f.Fuzz(func(t *testing.T, message []byte, split int) {
		var e envelope
		split = max(0, min(split, len(message)))
		e.write(message[:split])
		e.write(message[split:])
		m, _ := readMessage(message)
		if want, got := callOf(m), e.call(); want != nil && len(message) < maxEnvelope && (got == nil || !reflect.DeepEqual(got.ID, want.ID)) {
			t.Errorf("%s gives %s", message, e.kept)
		}
	})
}
