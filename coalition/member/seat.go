package member

import (
	"cmp"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

// Invitation admits one participant to a Coalition, once, or with a short code
// several. As a text it is the URL of the host's card, with the rest in its
// fragment, which no browser sends. The text ends with a checksum, so that one that
// was cut or changed is noticed before anything is spent.
type Invitation struct {
	HostCard string
	Code     string
	Short    bool                // Code is a short code
	HostKey  *coalition.OwnerKey // to pin; nil: the key that signed the card; without a KID: that key, if it is this one
	Nodes    []string            // further nodes of the host's cluster, by base URL
}

// String is the link to hand over. Whoever has it can join.
func (i Invitation) String() string {
	values := url.Values{i.kind(): {i.Code}}
	if i.HostKey != nil {
		values.Set("key", i.HostKey.X)
		values.Set("kid", i.HostKey.KID)
	}
	if len(i.Nodes) > 0 {
		values["node"] = i.Nodes
	}
	text := i.HostCard + "#" + values.Encode()
	return text + checkMark + checksum(text)
}

const (
	checkMark     = "&check="
	roomPage      = "/join/" // begins the fragment of a room's link
	wellKnownCard = "/.well-known/agent-card.json"
)

// checksum is the start of a link's hash, in 8 hex digits. It is the same when a
// program on the way has written ":" for "%3A".
func checksum(link string) string {
	plain, err := url.PathUnescape(link)
	if err != nil {
		plain = link
	}
	sum := canon.Hash([]byte(plain))
	return hex.EncodeToString(sum[:4])
}

// kind is the name of the code, in a link as in a redemption.
func (i Invitation) kind() string {
	if i.Short {
		return "code"
	}
	return "invitation"
}

// ParseInvitation reads a link. It refuses what is none, or not whole, with
// bad_invitation, and does not repeat it. It also reads the links of rooms, and those of
// other hosts, whose whole fragment is the code; they have no checksum and name no key.
func ParseInvitation(link string) (i Invitation, err error) {
	link, check, checked := strings.Cut(strings.TrimSpace(link), checkMark)
	bad := machine.Refuse(CodeBadInvitation, "paste the whole link, in quotes; "+bareFix, "this is no invitation to a Coalition")
	u, err := url.Parse(link)
	if err != nil || u.Host == "" || u.User != nil || u.Scheme != "https" && u.Scheme != "http" {
		return i, bad
	}
	if code, ok := strings.CutPrefix(u.Fragment, roomPage); ok {
		if code == "" {
			return i, bad
		}
		base := url.URL{Scheme: u.Scheme, Host: u.Host, Path: strings.TrimSuffix(u.Path, "/") + wellKnownCard}
		return Invitation{HostCard: base.String(), Code: code, Short: len(code) <= len("XXXX-XXXX")}, nil
	}
	if !checked && isCode(u.Fragment) {
		return foreign(u), nil
	}
	if check != checksum(link) {
		return i, machine.Refuse(CodeBadInvitation, "copy the whole link again, and paste it in quotes; "+bareFix, "the link is incomplete, or was changed on the way")
	}
	values, err := url.ParseQuery(u.EscapedFragment())
	if err != nil || values.Has("invitation") == values.Has("code") {
		return i, bad
	}
	i.Short = values.Has("code")
	if i.Code = values.Get(i.kind()); i.Code == "" {
		return i, bad
	}
	u.Fragment, u.RawFragment = "", ""
	i.HostCard = u.String()
	if x := values.Get("key"); x != "" {
		i.HostKey = &coalition.OwnerKey{KTY: "OKP", CRV: "Ed25519", X: x, KID: values.Get("kid")}
		named := *i.HostKey
		named.KID = cmp.Or(named.KID, "that of the card")
		if _, err := named.Public(); err != nil {
			return i, bad
		}
	}
	i.Nodes = values["node"]
	if _, err := newDoor(i.HostCard, i.Nodes, nil); err != nil || len(i.Nodes) > maxNodes {
		return i, bad
	}
	return i, nil
}

const bareFix = "an invitation without a link goes with the host's card: deliberd coalition join --card URL -- INVITATION"

// isCode reports whether a fragment is a code, and not what is left of one of [Invitation.String].
func isCode(fragment string) bool {
	for _, start := range []string{"invitation=", "code="} {
		if strings.HasPrefix(start, fragment) || strings.HasPrefix(fragment, start) {
			return false
		}
	}
	return !strings.ContainsAny(strings.TrimRight(fragment, "="), "&= ")
}

// foreign reads another host's link. Unless it is a card's URL, the card is at the well-known path.
func foreign(u *url.URL) Invitation {
	i := Invitation{Code: u.Fragment}
	if u.Fragment, u.RawFragment = "", ""; !strings.HasSuffix(u.Path, ".json") {
		u = &url.URL{Scheme: u.Scheme, Host: u.Host, Path: wellKnownCard}
	}
	i.HostCard = u.String()
	return i
}

// maxNodes is how many nodes a link may name.
const maxNodes = 16

// secretKey is a private key in a file.
type secretKey struct {
	KID  string `json:"kid"`
	Seed []byte `json:"seed"`
}

func newSecretKey(kid string) secretKey {
	key, _ := sign.NewKey(rand.Reader) // never fails
	return secretKey{kid, key.Seed()}
}

// OwnerKey reads the key of an owner from a file that only its owner can read, and
// makes one where there is no such file. One key serves in many Coalitions, but
// for one participant in each.
func OwnerKey(path string) (coalition.Key, error) {
	var kept secretKey
	err := readFile(path, &kept)
	if errors.Is(err, fs.ErrNotExist) {
		kept = newSecretKey("owner")
		err = writeFile(path, kept)
	}
	if err != nil {
		return coalition.Key{}, err
	}
	return coalition.NewKey(kept.Seed, kept.KID)
}

// seat is what a member keeps about itself and its host: member.json.
type seat struct {
	Invitation  string             `json:"invitation,omitempty"` // by which it began
	Attempt     string             `json:"attempt,omitempty"`    // idempotency key of its redemption
	HostCard    string             `json:"host_card_url"`
	HostKey     coalition.OwnerKey `json:"host_key"`        // pinned
	Endpoint    string             `json:"endpoint"`        // where the host takes messages
	Nodes       []string           `json:"nodes,omitempty"` // further ones, as named when joining
	CardURL     string             `json:"card_url"`
	Kind        string             `json:"kind,omitempty"`
	Agent       secretKey          `json:"agent"`
	Coalition   string             `json:"coalition_id,omitempty"`
	Participant string             `json:"participant,omitempty"`
	Token       string             `json:"token,omitempty"`

	hosted bool
}

// vault is where the member's private values are, as its card and its join say.
func (s seat) vault() string {
	if s.hosted {
		return "hosted"
	}
	return "local"
}

const (
	seatFile    = "member.json"
	journalFile = "journal.jsonl"
)

// newSeat begins a membership with a key of its own, so that nobody can tell from
// its keys in how many Coalitions an agent is.
func newSeat(i Invitation, host *card.Card, key coalition.PublicKey, cfg Config) seat {
	s := seat{Invitation: i.Code, HostCard: i.HostCard, HostKey: key.JWK(), Endpoint: host.Endpoint(), Nodes: cfg.Nodes, CardURL: cfg.CardURL, Kind: cfg.Kind, Agent: newSecretKey("agent"), Attempt: rand.Text() + rand.Text()}
	if i.HostKey != nil && i.HostKey.KID != "" {
		s.HostKey = *i.HostKey
	}
	if s.CardURL == "" { // an agent that serves no card: the address leads nowhere
		s.CardURL = "https://agent.invalid/" + rand.Text() + "/agent-card.json"
	}
	return s
}

// card is the agent's signed card. It says nothing about the owner.
func (s seat) card(key coalition.Key) ([]byte, error) {
	type obj = map[string]any
	text, err := canon.Marshal(obj{
		"name":                "deliberd " + cmp.Or(s.Kind, "member"),
		"description":         "Takes part in Coalitions on behalf of its owner",
		"version":             "1.0.0",
		"supportedInterfaces": []obj{{"url": s.CardURL, "protocolBinding": "JSONRPC", "protocolVersion": "1.0"}},
		"capabilities": obj{"extensions": []obj{{
			"uri":    card.Extension,
			"params": obj{"roles": []string{"member"}, "vault": s.vault(), "keys": []coalition.OwnerKey{key.Public().JWK()}},
		}}},
		"defaultInputModes":  []string{card.MediaType},
		"defaultOutputModes": []string{card.MediaType},
		"skills":             []obj{{"id": "coalition-member", "name": "Coalition member", "description": "Offers, decides and commits for its owner", "tags": []string{"coalition"}}},
	})
	if err != nil {
		return nil, err
	}
	return card.Sign(text, key)
}

func readFile(path string, v any) error {
	f, err := input.Read(path, 64<<20)
	if err != nil {
		return input.Refusal(machine.CodeMalformed, err)
	}
	if err := canon.Decode(f.Text, v); err != nil {
		return machine.Refuse(machine.CodeMalformed, "restore the file from a backup", "%s is damaged: %s", path, canon.Detail(err))
	}
	return nil
}

// writeFile replaces a file that only its owner can read, in one step.
func writeFile(path string, v any) error {
	text, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return disk.WriteFile(path, append(text, '\n'), 0o600)
}
