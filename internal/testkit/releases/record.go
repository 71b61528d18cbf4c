package releases

import (
	"encoding/json"
	"os"
	"path/filepath"
	"time"
)

// Files of a cluster's archive.
const (
	RecordFile   = "record.json"
	RaftLogFile  = "raft.log"
	BackupFile   = "files/cluster.backup"
	DocumentFile = "files/report.txt" // from which the participants of merit rounds quote
	TrustFile    = "files/proofs/trust.json"
	PolicyFile   = "gate/gate.yaml"
	AuditFile    = "gate/gate.audit.jsonl"
)

// PassphraseFile is in the archive [Hook], and decrypts its identity files.
const PassphraseFile = "passphrase"

// Files of the archive [Team].
const (
	ActivityFile        = "files/activity.csv" // its proofs are beside it, in activity.jsonl
	PasskeyProofFile    = "files/passkey.proof"
	PasskeyKeysFile     = "files/passkey.keys"
	AlgorithmsProofFile = "files/algorithms.proof"          // of an approval by an EdDSA and an RS256 passkey
	JoinedFile          = "share/deliberd/team/joined.json" // names the laptop's configuration, under HookHome
	SSOFile             = "sso/sso.yaml"
)

// Record describes a frozen cluster, and what its release answered before it stopped.
type Record struct {
	Cluster  string `json:"cluster"`   // genesis hash
	FrozenMS int64  `json:"frozen_ms"` // when the last node stopped
	Nodes    []Node `json:"nodes"`
	// Head is the decision log on which all nodes agreed when Queries were answered.
	// Nodes that were killed later hold more.
	Head Head `json:"head"`
	// Finished and Open give the ids of decisions by names such as "agora/vetoed".
	Finished map[string]string `json:"finished"`
	Open     map[string]string `json:"open"`
	// Actions were acknowledged, in this order; those sent by commands are not listed.
	Actions []Acknowledged    `json:"actions"`
	Queries []Query           `json:"queries"`
	Events  []json.RawMessage `json:"events"` // GET /events from the start, as "operator"
	// Token is a hosted token of the agent "ada" at the first node, if the release has them.
	Token string `json:"token,omitempty"`

	// The fields below are empty up to the release [Second].

	// Calls are the tool calls of the identity "gate", by the state in which it left
	// them: "consumed", "approved" or "waiting".
	Calls map[string]Call `json:"calls,omitempty"`
	Grant *Grant          `json:"grant,omitempty"` // by "kim"
	Room  *Room           `json:"room,omitempty"`
	// Erased lists texts that the cluster has erased.
	Erased []string `json:"erased,omitempty"`

	// The fields below are empty up to the release [Third].

	// Standing is the decision that gave "gate" a standing approval for notes named *.daily.
	// It has been used once.
	Standing string `json:"standing,omitempty"`
	Push     *Push  `json:"push,omitempty"`

	// The fields below are empty up to the release [Fourth].

	// Requests lists the ids of requests. Each says in which state its request was left, such as "started".
	Requests []string `json:"requests,omitempty"`
	// Change is a body of registry.set_domain that lacks only the agreement of "ben".
	Change json.RawMessage `json:"change,omitempty"`
	// Quarantine is a running Coalition that has quarantined the member in members/fair-tom.
	Quarantine string `json:"quarantine,omitempty"`
	// Potluck has an agreed plan, for which Ann answered in time. Lea and Max joined after the plan: Lea took the
	// open place, and Max cannot come.
	Potluck *Event `json:"potluck,omitempty"`

	// The fields below are empty up to the release [Fifth].

	// Party has a limit of three people. Anne, who has renamed herself, brings a companion, so Max waits for a place.
	Party *Event `json:"party,omitempty"`
	// Pushes are the rounds that have approved a push, by the state of that approval: "open", "used" or "ended".
	Pushes map[string]string `json:"pushes,omitempty"`
	// Recovery is the hash of the cluster's recovery.
	Recovery string `json:"recovery,omitempty"`
	// Lost are the voters that stopped before the others, and that Nodes leaves out.
	Lost []Node `json:"lost,omitempty"`
}

// Event is a room whose people have answered once. Mia owns it.
type Event struct {
	ID         string `json:"id"`
	Code       string `json:"code"`
	Passphrase string `json:"passphrase,omitempty"` // with which Mia returns to the potluck
	// Tokens and Overviews have each person's viewer token, and the last overview that they saw.
	Tokens    map[string]string          `json:"tokens"`
	Overviews map[string]json.RawMessage `json:"overviews"`
	Grant     *Grant                     `json:"grant,omitempty"` // of an MCP client for Lea's seat at the potluck
}

// Push is what a browser of "kim" keeps of its push subscription.
type Push struct {
	Address string `json:"address"` // host:port of the push service, on loopback
	Path    string `json:"path"`
	Key     []byte `json:"key"`   // the browser's private P-256 key
	Auth    []byte `json:"auth"`  // its authentication secret
	VAPID   []byte `json:"vapid"` // the public key that must sign each message
}

// Call is a tool call that a gate has put to a decision.
type Call struct {
	Tool      string          `json:"tool"`
	Arguments json.RawMessage `json:"arguments"`
	ID        string          `json:"id"`      // of its first attempt
	Subject   string          `json:"subject"` // the round or proposal
}

// Grant is what an MCP client keeps of an OAuth grant at the first node. The client has
// refreshed its tokens once.
type Grant struct {
	ClientID string `json:"client_id"`
	Access   string `json:"access_token"`
	Refresh  string `json:"refresh_token"`
}

// Room is a room in the phase "brief", bound to a pack. Its owner has finished the brief,
// and its guest has answered only the questions about times.
type Room struct {
	ID     string `json:"id"`
	Pack   string `json:"pack"`
	Owner  string `json:"owner"`  // a viewer token
	Guest  string `json:"guest"`  // a viewer token
	Device string `json:"device"` // the id of a seated device of the owner
}

// Node is one node of a frozen cluster.
type Node struct {
	Dir     string `json:"dir"` // the data directory, relative to the archive's root
	ID      string `json:"id"`
	Port    int    `json:"port"`    // on 127.0.0.1, where the other nodes call it
	HTTP    string `json:"http"`    // host:port
	Applied uint64 `json:"applied"` // the Raft index that it last reported as applied
	Stored  uint64 `json:"stored"`  // the last index in its Raft log, up to the release Second
}

// Head is the size and root of a decision log.
type Head struct {
	Size uint64 `json:"size"`
	Root string `json:"root"`
}

// Acknowledged is a signed action and the answer to it.
type Acknowledged struct {
	Action json.RawMessage `json:"action"`
	Seq    uint64          `json:"seq"`
	Result json.RawMessage `json:"result"`
}

// Query is a read, and its result or the code of its refusal.
type Query struct {
	As      string          `json:"as"`
	Method  string          `json:"method"`
	Params  json.RawMessage `json:"params"`
	Result  json.RawMessage `json:"result,omitempty"`
	Refusal string          `json:"refusal,omitempty"`
}

// ReadRecord reads the record of a cluster that was unpacked into dir.
func ReadRecord(dir string) (*Record, error) {
	text, err := os.ReadFile(filepath.Join(dir, RecordFile))
	if err != nil {
		return nil, err
	}
	r := new(Record)
	return r, json.Unmarshal(text, r)
}

// Clock returns a running clock that starts one second after the cluster was frozen.
func (r *Record) Clock() func() time.Time {
	behind := time.Since(time.UnixMilli(r.FrozenMS).Add(time.Second))
	return func() time.Time { return time.Now().Add(-behind) }
}
