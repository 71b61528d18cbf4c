package fsm

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
)

func TestAKeptAnswerIsEncodedAsEncodingJSONDoes(t *testing.T) {
	all := []Kept{{}, {Code: "refused", Data: map[string]any{"a": 1}}}
	for c := range rune(0x2100) {
		all = append(all, Kept{Result: canon.MustMarshal([]string{string(c)}), Seq: uint64(c), Stamp: maxStamp})
	}
	for _, k := range all {
		hash := canon.Hash(k.Result)
		k.Hash = hash[:]
		want, _ := json.Marshal(k)
		if got, err := k.encodeIn(nil); err != nil || !bytes.Equal(got, want) {
			t.Fatalf("%s, %v, want %s", got, err, want)
		}
	}
}
