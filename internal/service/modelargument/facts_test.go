package modelargument

import (
	"bytes"
	"testing"
)

var wanted = Facts{{Name: "consent.explicit"}, {Name: "cost"}}

func TestFactsAreReadFlatOrNested(t *testing.T) {
	for said, want := range map[string]string{
		`{"consent.explicit": false, "cost": 0, "other": 1}`: `{"consent":{"explicit":false},"cost":0}`,
		`{"consent": {"explicit": true}, "cost": [1]}`:       `{"consent":{"explicit":true}}`,
		`"none"`: "",
	} {
		if got := wanted.Read([]byte(said)); string(got) != want {
			t.Errorf("%s gives %s, want %s", said, got, want)
		}
	}
}

func FuzzFacts(f *testing.F) {
	f.Add([]byte(`{"consent.explicit": "\ud800", "cost": 1e999}`))
	f.Fuzz(func(t *testing.T, said []byte) {
		if once := wanted.Read(said); !bytes.Equal(once, wanted.Read(once)) {
			t.Errorf("%s changes when it is read again", once)
		}
	})
}
