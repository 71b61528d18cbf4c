package checked

import (
	"bytes"
	"encoding/json"
	"testing"
)

func TestNoChangedByteOfASealedObjectChangesItsFields(t *testing.T) {
	t.Parallel()
	read := func(text []byte) (url string, ok bool) {
		var object struct{ URL string }
		ok = VerifyJSON("file", text) == nil && json.Unmarshal(text, &object) == nil
		return object.URL, ok
	}
	plain := []byte(`{"url":"a"}`)
	sealed := SealJSON(plain)
	for _, text := range [][]byte{plain, sealed} {
		if url, ok := read(text); !ok || url != "a" {
			t.Errorf("%s: got %q, %v", text, url, ok)
		}
	}
	for at := range sealed {
		for b := range 256 {
			changed := bytes.Clone(sealed)
			changed[at] = byte(b)
			if url, ok := read(changed); ok && url != "a" {
				t.Errorf("%s passes", changed)
			}
		}
		if _, ok := read(sealed[:at]); ok {
			t.Errorf("%s passes", sealed[:at])
		}
	}
}
