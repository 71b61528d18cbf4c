package passkey

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// KID is the hash of a key's canonical JSON, which for P-256 is its RFC 7638 thumbprint. The empty y of an
// Ed25519 key keeps it from having the kid of a device with the same key, which could then not be revoked.
func KID(jwk machine.PasskeyJWK) string {
	sum := canon.Hash(canon.MustMarshal(jwk))
	return encode(sum[:])
}

// New checks the parts of a passkey, and adds its thumbprint.
func New(jwk machine.PasskeyJWK, rpID string, origins []string) (machine.Passkey, error) {
	p := machine.Passkey{KID: KID(jwk), JWK: jwk, RPID: rpID, Origins: origins}
	if _, err := verifierOf(jwk); err != nil {
		return p, err
	}
	if !isDNSName(rpID) {
		return p, errors.New("the relying party ID is not a DNS name in lower case; on this machine, use localhost")
	}
	if len(origins) == 0 {
		return p, errors.New("the passkey has no origin")
	}
	if slices.ContainsFunc(origins, func(origin string) bool { return !isOriginOf(rpID, origin) }) {
		return p, errors.New("an origin is not https://HOST[:PORT] within the relying party ID; only localhost may have http")
	}
	return p, nil
}

// isDNSName refuses IP addresses, for which browsers make no passkeys.
func isDNSName(name string) bool {
	const digits = "0123456789"
	labels := strings.Split(name, ".")
	malformed := func(label string) bool {
		return label == "" || strings.Trim(label, "abcdefghijklmnopqrstuvwxyz_-"+digits) != ""
	}
	return len(name) <= 253 && !slices.ContainsFunc(labels, malformed) && strings.Trim(labels[len(labels)-1], digits) != ""
}

func within(domain, host string) bool { return host == domain || strings.HasSuffix(host, "."+domain) }

// isOriginOf reports whether a browser could write this origin into an assertion for the relying party.
func isOriginOf(rpID, origin string) bool {
	scheme, address, _ := strings.Cut(origin, "://")
	host, port, hasPort := strings.Cut(address, ":")
	if _, err := strconv.ParseUint(port, 10, 16); hasPort && (err != nil || port[0] == '0') {
		return false
	}
	secure := scheme == "https" && port != "443" || scheme == "http" && port != "80" && within("localhost", host)
	return secure && isDNSName(host) && within(rpID, host)
}
