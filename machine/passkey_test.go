package machine_test

import (
	"reflect"
	"testing"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

// A schema's refusals are part of the log.
func TestVersion4KeepsItsSchemasOfPasskeys(t *testing.T) {
	type jwk struct {
		Crv string `json:"crv" enum:"P-256"`
		Kty string `json:"kty" enum:"EC"`
		X   string `json:"x" is:"key"`
		Y   string `json:"y" is:"key"`
	}
	type assertion struct {
		KID               string `json:"kid" is:"key" doc:"The passkey's thumbprint."`
		AuthenticatorData string `json:"authenticator_data" minLength:"1" maxLength:"1024" doc:"As the browser gives it, in base64url without padding."`
		ClientData        string `json:"client_data" minLength:"1" maxLength:"2048" doc:"clientDataJSON, likewise."`
		Signature         string `json:"signature" minLength:"1" maxLength:"96" doc:"The DER signature, likewise."`
	}
	at4 := func(v any) string {
		s, err := schema.InVersion(reflect.TypeOf(v), 4)
		if err != nil {
			t.Fatal(err)
		}
		return string(s.Text())
	}
	for today, released := range map[any]any{machine.PasskeyJWK{}: jwk{}, machine.Assertion{}: assertion{}} {
		if at4(today) != at4(released) {
			t.Errorf("got %s, want %s", at4(today), at4(released))
		}
	}
}
