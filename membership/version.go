package membership

import (
	"encoding/base64"
	"slices"
	"strconv"
	"strings"
)

// A genesis names its first state-machine version in its nonce. Released clients
// and verifiers refuse a genesis with an unknown field, and they must still be able
// to verify the proofs of a new cluster.
const versionedNonce = "fsm-version-"

// Nonce returns the nonce of a genesis whose cluster starts at the given
// state-machine version. random holds 16 to 32 random bytes.
func Nonce(version uint64, random []byte) string {
	return versionedNonce + strconv.FormatUint(version, 10) + "_" + base64.RawURLEncoding.EncodeToString(random)
}

// FSMVersion is the state-machine version at which the cluster starts: the one
// given to [Nonce], or [FSMVersion1] for any other nonce.
func (g Genesis) FSMVersion() uint64 {
	rest, marked := strings.CutPrefix(g.Nonce, versionedNonce)
	digits, _, ended := strings.Cut(rest, "_")
	version, err := strconv.ParseUint(digits, 10, 32)
	if !marked || !ended || err != nil {
		return FSMVersion1
	}
	return max(version, FSMVersion1)
}

// migratedVersion is the version to which a cluster at version 1 is raised without
// an operator's request. It is a rule of version 1, and does not follow later versions:
// those need [KindSwitch] or [KindUpgrade].
const migratedVersion = 2

// migrate raises a cluster from version 1 once every member has announced a build
// that supports the next version. Observers count too: a released build does not know
// this rule, and would compute another state for the entry.
func (s *step) migrate() error {
	version, err := FSMVersion(s.Tx)
	if err != nil || version != FSMVersion1 {
		return err
	}
	members, err := Members(s.Tx)
	if err != nil || slices.ContainsFunc(members, func(n Node) bool { return n.FSMVersion() < migratedVersion }) {
		return err
	}
	subject := strconv.Itoa(migratedVersion)
	pending, err := s.pendingUpgrades()
	if err != nil {
		return err
	}
	if len(pending) > 0 && pending[0].Subject == subject {
		if err := s.dropUpgrade(pending[0]); err != nil {
			return err
		}
	}
	s.Emit("membership.upgraded", subject, Upgraded{Version: migratedVersion})
	return s.putUint(keyVersion, migratedVersion)
}

// converted logs a migration from data format 1 in the first entry after it. The event
// holds the hash of the converted state, so the voters attest only a state that they share.
func (s *step) converted(sum string) {
	s.Emit("membership.upgraded", strconv.Itoa(migratedVersion), Upgraded{Version: migratedVersion, Converted: sum})
}
