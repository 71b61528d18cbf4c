package keyrequest

import (
	"encoding/json"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// FuzzParse checks that nothing but a refusal comes of a changed request, unless it says the same.
func FuzzParse(f *testing.F) {
	key, err := sign.KeyFromSeed(make([]byte, 32))
	if err != nil {
		f.Fatal(err)
	}
	me := client.IdentityOf("", "ada", key)
	signed, err := Of(me, "", "ops")
	if err != nil {
		f.Fatal(err)
	}
	widened := signed
	widened.Operator = "*"
	for _, seed := range []any{signed, widened, nil, struct{}{}} {
		text, _ := json.Marshal(seed)
		f.Add(text)
	}
	secret, _ := me.Encode()
	f.Add(secret)
	f.Fuzz(func(t *testing.T, text []byte) {
		r, err := Parse(text)
		if _, refused := machine.IsRefusal(err); !refused && r != signed {
			t.Errorf("read %+v, %v", r, err)
		}
	})
}
