package machine

// Passkey is the public part of a person's WebAuthn credential: all that is needed to check its assertions.
type Passkey struct {
	KID     string     `json:"kid" doc:"SHA-256 of the canonical JSON of jwk, in base64url."`
	JWK     PasskeyJWK `json:"jwk"`
	RPID    string     `json:"rp_id" doc:"The relying party ID, a DNS name."`
	Origins []string   `json:"origins" doc:"The web origins of the pages that may use it."`
}

// PasskeyJWK is a P-256, RSA (RFC 7518) or Ed25519 (RFC 8037) public key. Released programs rely on crv, x and y,
// so these are empty, and not absent, where a key has none.
type PasskeyJWK struct {
	Crv string `json:"crv" enum:"P-256,Ed25519,EMPTY" enumSince:"Ed25519=5,EMPTY=5"`
	Kty string `json:"kty" enum:"EC,OKP,RSA" enumSince:"OKP=5,RSA=5"`
	X   string `json:"x" pattern:"^([A-Za-z0-9_-]{43})?$" patternBefore:"5:" isBefore:"5:key"`
	Y   string `json:"y" pattern:"^([A-Za-z0-9_-]{43})?$" patternBefore:"5:" isBefore:"5:key"`
	N   string `json:"n,omitempty" since:"5" minLength:"1" maxLength:"683"`
	E   string `json:"e,omitempty" since:"5" minLength:"1" maxLength:"6"`
}

// Assertion is a passkey's signature over the action whose body contains it.
type Assertion struct {
	KID               string `json:"kid" is:"key" doc:"The passkey's thumbprint."`
	AuthenticatorData string `json:"authenticator_data" minLength:"1" maxLength:"1024" doc:"As the browser gives it, in base64url without padding."`
	ClientData        string `json:"client_data" minLength:"1" maxLength:"2048" doc:"clientDataJSON, likewise."`
	Signature         string `json:"signature" minLength:"1" maxLength:"683" maxLengthBefore:"5:96" doc:"Likewise." docBefore:"5:The DER signature, likewise."`
}
