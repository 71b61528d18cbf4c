package member

import (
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
	"github.com/deliberd/deliberd/internal/canon"
	"github.com/deliberd/deliberd/internal/disk"
	"github.com/deliberd/deliberd/internal/sign"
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
	HostKey  *coalition.OwnerKey // to pin; nil: the key that signed the card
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

const checkMark = "&check="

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
// bad_invitation, and does not repeat it.
func ParseInvitation(link string) (i Invitation, err error) {
	link, check, _ := strings.Cut(strings.TrimSpace(link), checkMark)
	bad := machine.Refuse(CodeBadInvitation, "paste the whole link, in quotes: https://HOST/.well-known/agent-card.json#invitation=…", "this is no invitation to a Coalition")
	u, err := url.Parse(link)
	if err != nil || u.Host == "" || u.User != nil || u.Scheme != "https" && u.Scheme != "http" {
		return i, bad
	}
	if check != checksum(link) {
		return i, machine.Refuse(CodeBadInvitation, "copy the whole link again, and paste it in quotes", "the link is incomplete, or was changed on the way")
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
		if _, err := i.HostKey.Public(); err != nil {
			return i, bad
		}
	}
	i.Nodes = values["node"]
	if _, err := newDoor(i.HostCard, i.Nodes, nil); err != nil || len(i.Nodes) > maxNodes {
		return i, bad
	}
	return i, nil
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
	Agent       secretKey          `json:"agent"`
	Coalition   string             `json:"coalition_id,omitempty"`
	Participant string             `json:"participant,omitempty"`
	Token       string             `json:"token,omitempty"`
}

const (
	seatFile    = "member.json"
	journalFile = "journal.jsonl"
)

// newSeat begins a membership with a key of its own, so that nobody can tell from
// its keys in how many Coalitions an agent is.
func newSeat(i Invitation, host *card.Card, key coalition.PublicKey, cfg Config) seat {
	s := seat{Invitation: i.Code, HostCard: i.HostCard, HostKey: key.JWK(), Endpoint: host.Endpoint(), Nodes: cfg.Nodes, CardURL: cfg.CardURL, Agent: newSecretKey("agent"), Attempt: rand.Text() + rand.Text()}
	if i.HostKey != nil {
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
		"name":                "deliberd member",
		"description":         "Takes part in Coalitions on behalf of its owner",
		"version":             "1.0.0",
		"supportedInterfaces": []obj{{"url": s.CardURL, "protocolBinding": "JSONRPC", "protocolVersion": "1.0"}},
		"capabilities": obj{"extensions": []obj{{
			"uri":    card.Extension,
			"params": obj{"roles": []string{"member"}, "vault": "local", "keys": []coalition.OwnerKey{key.Public().JWK()}},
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
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if err := canon.Decode(text, v); err != nil {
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
	f, err := os.CreateTemp(filepath.Dir(path), ".member-*") // made with mode 0600
	if err != nil {
		return err
	}
	_, err = f.Write(append(text, '\n'))
	if err = errors.Join(err, f.Sync(), f.Close()); err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err == nil {
		return disk.SyncDir(filepath.Dir(path))
	}
	return errors.Join(err, os.Remove(f.Name()))
}
