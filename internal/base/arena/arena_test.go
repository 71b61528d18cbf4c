package arena

import (
	"bytes"
	"testing"
)

func TestCopiesAreIndependentOfTheirSourceAndOfEachOther(t *testing.T) {
	var a Arena
	var copies [][]byte
	var texts []string
	for size := 0; size < lastChunk/4; size += 1 + size/16 {
		source := bytes.Repeat([]byte{byte(size)}, size)
		copies, texts = append(copies, a.Bytes(source)), append(texts, a.String(source))
		clear(source)
	}
	for _, c := range copies {
		_ = append(c, "overflow"...)
	}
	for i, c := range copies {
		if want := bytes.Repeat([]byte{byte(len(c))}, len(c)); c == nil || !bytes.Equal(c, want) || texts[i] != string(want) {
			t.Fatalf("the copy of %d bytes has changed", len(c))
		}
	}
}
