package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"gopkg.in/yaml.v3"

	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine/schema"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
)

// Settings are all that can be configured. One entry of knobs each says how
// it is called in the file, in the environment and on the command line.
type Settings struct {
	Data          string   `yaml:"data"`
	Listen        []string `yaml:"listen"`
	Announce      []string `yaml:"announce"`
	Peers         []string `yaml:"peers"`
	HTTP          string   `yaml:"http"`
	TLSCert       string   `yaml:"tls_cert"`
	TLSKey        string   `yaml:"tls_key"`
	InsecureHTTP  bool     `yaml:"insecure_http"`
	PublicURL     string   `yaml:"public_url"`
	SSOURL        string   `yaml:"sso_url"`
	PrivateAgents bool     `yaml:"private_agents"`
	StewardURL    string   `yaml:"steward_url"`
	ToolActivity  bool     `yaml:"tool_activity"`
	GoalAccess    string   `yaml:"coalition_start"`
	SearchURL     string   `yaml:"search_url"`
	RoomModel     string   `yaml:"room_model"`
	RoomBudget    string   `yaml:"room_budget"`
	RoomPrice     string   `yaml:"room_model_price"`
	RoomInputs    []string `yaml:"room_model_inputs"`
	VoiceModel    string   `yaml:"room_voice_model"`
	ImageModel    string   `yaml:"room_image_model"`
	ImagePrice    string   `yaml:"room_image_price"`
	StandingGoal  string   `yaml:"standing_goal"`
	StandingPack  string   `yaml:"standing_pack"`
	StandingLife  string   `yaml:"standing_life"`
	StandingWait  string   `yaml:"standing_gathering"`
	StandingSeats string   `yaml:"standing_seats"`
	WebhookNets   []string `yaml:"webhook_networks"`
	HTTPNames     []string `yaml:"http_names"`
	PublicMetrics bool     `yaml:"public_metrics"`
	Election      string   `yaml:"election_timeout"`
	Snapshots     string   `yaml:"snapshot_entries"`
	LogLevel      string   `yaml:"log_level"`
	LogFormat     string   `yaml:"log_format"`
	Autostart     bool     `yaml:"autostart"`
	Node          []string `yaml:"node"`
	CACert        string   `yaml:"cacert"`
	Keys          string   `yaml:"keys"`
	As            string   `yaml:"as"`
	Recoveries    []string `yaml:"accept_recovery"`

	Source map[string]string `yaml:"-"` // of each key: default, file, environment, flag
}

func Defaults() Settings {
	return Settings{
		Data: "data", Listen: []string{"/ip4/127.0.0.1/tcp/7701"}, HTTP: "127.0.0.1:7700", LogLevel: "info", LogFormat: "text", GoalAccess: coalitionstart.Off,
		RoomBudget: "1", RoomPrice: "10", ImagePrice: "0.1", StandingLife: "15m", StandingWait: "5m", StandingSeats: "12",
		Election: raftpath.DefaultTiming.Election.String(), Snapshots: Number(raftpath.DefaultTiming.SnapshotThreshold),
		Node: []string{"http://127.0.0.1:7700"}, Keys: "keys", Source: map[string]string{},
	}
}

// Knob is one setting.
type Knob struct {
	Key   string
	About string
	At    func(*Settings) any // *string, *[]string or *bool
	Path  bool                // relative to the configuration file
}

func (k Knob) Flag() string { return strings.ReplaceAll(k.Key, "_", "-") }
func (k Knob) env() string  { return "DELIBERD_" + strings.ToUpper(k.Key) }

// listsFiles reports whether the setting is a list that is written like PATH.
func (k Knob) listsFiles() bool { return k.Key == "cacert" }

// startAt lets the setting's relative paths start at dir.
func (k Knob) startAt(s *Settings, dir string) {
	resolve := func(path string) string {
		if path == "" || filepath.IsAbs(path) {
			return path
		}
		return filepath.Join(dir, path)
	}
	switch at, ok := k.At(s).(*string); {
	case !ok || !k.Path:
	case k.listsFiles() && !Exists(resolve(*at)):
		*at = input.MapPaths(*at, resolve)
	default:
		*at = resolve(*at)
	}
}

var Knobs = []Knob{
	{"data", "data directory, which holds the node's keys, genesis, state and logs", func(s *Settings) any { return &s.Data }, true},
	{"listen", "listen addresses for connections from other nodes (multiaddrs)", func(s *Settings) any { return &s.Listen }, false},
	{"announce", "addresses advertised to other nodes (multiaddrs), if different from the listen addresses", func(s *Settings) any { return &s.Announce }, false},
	{"peers", "addresses at which to look for members that have moved (multiaddrs); a DNS name may resolve to several", func(s *Settings) any { return &s.Peers }, false},
	{"http", "HTTP listen address (host:port); empty disables the HTTP API", func(s *Settings) any { return &s.HTTP }, false},
	{"tls_cert", "TLS certificate file (PEM) for the HTTP API", func(s *Settings) any { return &s.TLSCert }, true},
	{"tls_key", "TLS private key file (PEM) for the HTTP API", func(s *Settings) any { return &s.TLSKey }, true},
	{"insecure_http", "allow the HTTP API to listen on a non-loopback address without TLS", func(s *Settings) any { return &s.InsecureHTTP }, false},
	{"public_url", "external URL at which Coalition members reach the cluster, such as https://deliberd.example; set the same value on every voter", func(s *Settings) any { return &s.PublicURL }, false},
	{"sso_url", "URL of the single sign-on service (deliberd sso) that this node's console offers; empty: none",
		func(s *Settings) any { return &s.SSOURL }, false},
	{"private_agents", "allow the Coalition Host to call members' agents at private and loopback addresses, with or without TLS", func(s *Settings) any { return &s.PrivateAgents }, false},
	{"steward_url", "URL of a Steward service that checks each Coalition message, in addition to the core policies; set the same value on every node", func(s *Settings) any { return &s.StewardURL }, false},
	{"tool_activity", "record agents' activity as coalition.tool events in every Coalition, not only in those with hosted members", func(s *Settings) any { return &s.ToolActivity }, false},
	{"coalition_start", "who may start Coalitions from a goal at /v1/genesis: off, local (clients on this machine) or admin (the admin token or a start code)", func(s *Settings) any { return &s.GoalAccess }, false},
	{"search_url", "URL of a SearXNG-compatible JSON search API for rooms and the MCP tool web_search; empty disables search", func(s *Settings) any { return &s.SearchURL }, false},
	{"room_model", "language model for rooms, as NAME[@BASE_URL]; empty: rooms work by rules alone; set the same value on every voter", func(s *Settings) any { return &s.RoomModel }, false},
	{"room_budget", "US dollars that the model calls of one room may cost", func(s *Settings) any { return &s.RoomBudget }, false},
	{"room_model_price", "US dollars that a million tokens of room_model cost", func(s *Settings) any { return &s.RoomPrice }, false},
	{"room_model_inputs", "what room_model reads, of text, images and audio, so that rooms offer photos and voice; empty: ask Ollama or llama.cpp, and assume text elsewhere", func(s *Settings) any { return &s.RoomInputs }, false},
	{"room_voice_model", "speech-to-text model for rooms, as NAME[@BASE_URL] of a server with /audio/transcriptions; empty: recordings go to room_model", func(s *Settings) any { return &s.VoiceModel }, false},
	{"room_image_model", "image model for rooms' pictures, as NAME[@BASE_URL]; empty: no pictures are drawn", func(s *Settings) any { return &s.ImageModel }, false},
	{"room_image_price", "US dollars that one picture of room_image_model costs", func(s *Settings) any { return &s.ImagePrice }, false},
	{"standing_goal", "goal of a public room that the cluster keeps open; empty disables it; set the same value on every voter", func(s *Settings) any { return &s.StandingGoal }, false},
	{"standing_pack", "installed pack that the standing room is bound to", func(s *Settings) any { return &s.StandingPack }, false},
	{"standing_life", "how long one standing room lasts, 1m to 24h", func(s *Settings) any { return &s.StandingLife }, false},
	{"standing_gathering", "how long the standing room waits for visitors before it begins", func(s *Settings) any { return &s.StandingWait }, false},
	{"standing_seats", "visitors that the standing room seats, 1 to 63", func(s *Settings) any { return &s.StandingSeats }, false},
	{"webhook_networks", "non-public networks (CIDR, such as 10.1.0.0/16) that webhooks, Web Push and A2A push notifications may target, with or without TLS; set the same value on every voter", func(s *Settings) any { return &s.WebhookNets }, false},
	{"http_names", "host names that the HTTP API accepts, in addition to IP addresses, localhost and the names in its certificate", func(s *Settings) any { return &s.HTTPNames }, false},
	{"public_metrics", "serve /metrics without a token; otherwise a token is required unless the HTTP API listens on loopback", func(s *Settings) any { return &s.PublicMetrics }, false},
	{"election_timeout", "time without contact from the leader before the voters replace it, 50ms to 1m; set the same value on every voter", func(s *Settings) any { return &s.Election }, false},
	{"snapshot_entries", "entries between Raft log compactions, at least 16; a node that lags by half this number may have to fetch the whole state", func(s *Settings) any { return &s.Snapshots }, false},
	{"log_level", "log level: debug, info, warn or error", func(s *Settings) any { return &s.LogLevel }, false},
	{"log_format", "log format: text or json", func(s *Settings) any { return &s.LogFormat }, false},
	{"autostart", "start this node in the background when a client command cannot connect to it; set by gate init", func(s *Settings) any { return &s.Autostart }, false},
	{"node", "base URLs of the nodes that client commands connect to", func(s *Settings) any { return &s.Node }, false},
	{"cacert", "PEM file with CA certificates to trust for HTTPS, in addition to the system's; repeat the flag, or separate files as in PATH",
		func(s *Settings) any { return &s.CACert }, true},
	{"keys", "keys directory, which holds identity files", func(s *Settings) any { return &s.Keys }, true},
	{"as", "identity to act as: an identity file, or a name in the keys directory", func(s *Settings) any { return &s.As }, false},
	{"accept_recovery", "hashes of the recoveries from a lost quorum that proofs may lead through", func(s *Settings) any { return &s.Recoveries }, false},
}

var (
	ClientKnobs = []string{"node", "cacert", "keys", "as", "accept_recovery"}
	NodeKnobs   = []string{"data", "listen", "announce", "peers", "http", "tls_cert", "tls_key", "insecure_http", "http_names", "public_metrics", "log_level", "log_format"}
)

// serviceOrigin matches an origin that the console's Content-Security-Policy can name.
var serviceOrigin = lazyregexp.New(`^https?://[A-Za-z0-9.-]+(:[0-9]{1,5})?/?$`)

var goalAccesses = []string{coalitionstart.Off, coalitionstart.Local, coalitionstart.Admin}

func (a *App) ClientFlags(f *pflag.FlagSet) { a.AddFlags(f, ClientKnobs) }
func (a *App) NodeFlags(f *pflag.FlagSet)   { a.AddFlags(f, NodeKnobs) }

func (a *App) AddFlags(f *pflag.FlagSet, keys []string) {
	for _, k := range Knobs {
		for _, key := range keys {
			if k.Key != key {
				continue
			}
			switch at := k.At(&a.Flags).(type) {
			case *string:
				f.StringVar(at, k.Flag(), "", k.About)
				if k.listsFiles() {
					flags.PathList(f, k.Flag())
				}
			case *[]string:
				f.StringSliceVar(at, k.Flag(), nil, k.About)
			case *bool:
				f.BoolVar(at, k.Flag(), false, k.About)
			}
		}
	}
}

// Load settles the settings: flags over environment over file over defaults.
func (a *App) Load(cmd *cobra.Command) error {
	path, required := a.configFile()
	a.Cfg = Defaults()
	a.Cfg.StartAt(filepath.Dir(path))
	if err := a.Cfg.ReadFile(path, required); err != nil {
		return err
	}
	if err := a.Cfg.readEnv(os.LookupEnv); err != nil {
		return err
	}
	for _, k := range Knobs {
		if f := cmd.Flags().Lookup(k.Flag()); f != nil && f.Changed {
			k.copy(&a.Cfg, &a.Flags)
			a.Cfg.Source[k.Key] = "flag --" + k.Flag()
		}
	}
	a.Cfg.foldCase()
	if misspelled, _ := UnknownVariables(os.Environ()); cmd.Annotations[OwnWarnings] == "" && !strings.HasPrefix(cmd.Name(), cobra.ShellCompRequestCmd) {
		a.Warn(misspelled...)
	}
	return a.Cfg.Check()
}

// foldCase lets keywords and hashes be written in any case.
func (s *Settings) foldCase() {
	s.LogLevel, s.LogFormat = input.Fold(s.LogLevel, slices.Sorted(maps.Keys(LogLevels))...), input.Fold(s.LogFormat, "text", "json")
	for i, hash := range s.Recoveries {
		s.Recoveries[i] = strings.ToLower(hash)
	}
}

// StartAt lets relative paths start at the configuration file's folder.
func (s *Settings) StartAt(dir string) {
	for _, k := range Knobs {
		k.startAt(s, dir)
	}
}

// LoadIn is load for a command whose argument at an index may name a folder:
// its configuration is deliberd.yaml in there, which need not exist yet.
func (a *App) LoadIn(index int) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, given []string) error {
		if len(given) > index {
			a.Config, a.ConfigMayLack = filepath.Join(given[index], "deliberd.yaml"), true
		}
		return a.Load(cmd)
	}
}

// configFile is where the file is, and whether it must be there.
func (a *App) configFile() (path string, required bool) {
	if a.Config != "" {
		return a.Config, !a.ConfigMayLack
	}
	if path := os.Getenv("DELIBERD_CONFIG"); path != "" {
		return path, true
	}
	return "deliberd.yaml", false
}

func (s *Settings) ReadFile(path string, required bool) error {
	f, err := input.Read(path, input.MaxValue)
	switch {
	case errors.Is(err, fs.ErrNotExist) && !required:
		return nil
	case errors.Is(err, fs.ErrNotExist):
		return &UsageError{"there is no configuration file " + path, "name another with --config (or DELIBERD_CONFIG); `deliberd init` makes one"}
	case err != nil:
		return err
	}
	return s.Parse(path, f.Text)
}

// Parse reads the file's text over what is set. Unknown keys are errors.
func (s *Settings) Parse(path string, text []byte) error {
	f, err := input.Decode(path, text)
	if err != nil {
		return err
	}
	root, err := f.YAMLNode()
	if err != nil || root == nil {
		return err
	}
	var present map[string]any
	if err := cmp.Or(misplacedQuorum(f, root), f.DecodeYAML(root, s), f.DecodeYAML(root, &present)); err != nil {
		return err
	}
	for _, k := range Knobs {
		if _, ok := present[k.Key]; !ok {
			continue
		}
		s.Source[k.Key] = path
		k.startAt(s, filepath.Dir(path))
	}
	return nil
}

// misplacedQuorum says where a quorum block belongs. Every node must apply the same one.
func misplacedQuorum(f input.File, root *yaml.Node) error {
	for i := 0; root.Kind == yaml.MappingNode && i < len(root.Content); i += 2 {
		if key := root.Content[i]; key.Value == "quorum" || key.Value == "electorate" {
			return f.AtNode(key, "put it into a constitution, and validate that with `deliberd constitution check FILE`",
				key.Value+" belongs to the cluster's constitution, not to one node's configuration")
		}
	}
	return nil
}

func (s *Settings) readEnv(lookup func(string) (string, bool)) error {
	for _, k := range Knobs {
		text, ok := lookup(k.env())
		if !ok {
			continue
		}
		var err error
		switch at := k.At(s).(type) {
		case *string:
			*at = strings.TrimSpace(text)
		case *[]string:
			*at, err = input.List(text)
		case *bool:
			*at, err = input.Bool(text)
		}
		if err != nil {
			return Usage("%s is %q, %v", k.env(), text, err)
		}
		s.Source[k.Key] = "environment " + k.env()
	}
	return nil
}

func (k Knob) copy(to, from *Settings) {
	switch at := k.At(to).(type) {
	case *string:
		*at = *k.At(from).(*string)
	case *[]string:
		*at = *k.At(from).(*[]string)
	case *bool:
		*at = *k.At(from).(*bool)
	}
}

// Check finds what no command could use, and says where it was set.
func (s *Settings) Check() error {
	bad := func(key, format string, args ...any) error {
		where := s.Source[key]
		if where == "" {
			where = "the default"
		}
		return Usage("%s (%s): %s", key, where, fmt.Sprintf(format, args...))
	}
	if _, err := coalitions.NewProvider(s.SearchURL); err != nil {
		return bad("search_url", "this is no http or https URL")
	}
	if s.SSOURL != "" && !serviceOrigin.MatchString(s.SSOURL) {
		return bad("sso_url", "%q is no URL without a path, such as https://sso.example.com", s.SSOURL)
	}
	if s.GoalAccess = input.Fold(s.GoalAccess, goalAccesses...); !slices.Contains(goalAccesses, s.GoalAccess) {
		return bad("coalition_start", "%q is not off, local or admin", s.GoalAccess)
	}
	if _, err := s.rooms(bad); err != nil {
		return err
	}
	for _, text := range s.Listen {
		if err := p2p.CheckListen(text); err != nil {
			return bad("listen", "%s", Describe(err).Message)
		}
	}
	for i, text := range s.Announce {
		if err := p2p.CheckDial(text); err != nil {
			return bad("announce", "%s", Describe(err).Message)
		}
		if slices.Contains(s.Announce[:i], text) {
			return bad("announce", "%q is there twice", text)
		}
	}
	for _, text := range s.Peers {
		if err := p2p.CheckDial(text); err != nil {
			return bad("peers", "%s", Describe(err).Message)
		}
	}
	if len(s.Announce) > membership.MaxAddrs {
		return bad("announce", "%d addresses; a node has at most %d", len(s.Announce), membership.MaxAddrs)
	}
	for _, text := range s.Node {
		if u, err := url.Parse(text); err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
			return bad("node", "%q is no URL such as http://127.0.0.1:7700", text)
		}
	}
	if i := slices.IndexFunc(s.Recoveries, func(hash string) bool { return !schema.SHA256.Match(hash) }); i >= 0 {
		return bad("accept_recovery", "%q is not a hash of 64 hexadecimal digits", s.Recoveries[i])
	}
	if s.HTTP != "" {
		_, port, err := net.SplitHostPort(s.HTTP)
		if err != nil {
			return bad("http", "%q is not host:port", s.HTTP)
		}
		if _, err := net.LookupPort("tcp", port); err != nil {
			return bad("http", "%q names no port from 0 to 65535", s.HTTP)
		}
	}
	for _, text := range s.WebhookNets {
		if _, err := netip.ParsePrefix(text); err != nil {
			return bad("webhook_networks", "%q is no network such as 10.1.0.0/16", text)
		}
	}
	if d, err := input.Duration(s.Election); err != nil || d < 50*time.Millisecond || d > time.Minute {
		return bad("election_timeout", "%q is no duration from 50ms to 1m", s.Election)
	}
	if n, err := input.Uint(s.Snapshots, 32); err != nil || n < 16 {
		return bad("snapshot_entries", "%q is no whole number from 16 to four billion", s.Snapshots)
	}
	if (s.TLSCert == "") != (s.TLSKey == "") {
		return bad("tls_cert", "tls_cert and tls_key go together")
	}
	if _, ok := LogLevels[s.LogLevel]; !ok {
		return bad("log_level", "%q is none of debug, info, warn, error", s.LogLevel)
	}
	if s.LogFormat != "text" && s.LogFormat != "json" {
		return bad("log_format", "%q is neither text nor json", s.LogFormat)
	}
	return nil
}

// Timing is Raft's, from settings that have been checked. The fewer entries lie between
// two cuts of the log, the more often a node looks whether one is due.
func (s *Settings) Timing() raftpath.Timing {
	t := raftpath.DefaultTiming
	t.Election, _ = input.Duration(s.Election)
	t.Heartbeat, t.Lease = t.Election, t.Election
	entries, _ := input.Uint(s.Snapshots, 32)
	t.SnapshotInterval = t.SnapshotInterval * time.Duration(min(entries, t.SnapshotThreshold)) / time.Duration(t.SnapshotThreshold)
	t.SnapshotThreshold, t.TrailingLogs = entries, entries/2
	return t
}

// CheckNode finds what keeps a node from running, on whatever machine. What
// depends on the machine, such as a port that is taken, shows at the start.
func (s *Settings) CheckNode() error {
	if s.HTTP == "" {
		return nil
	}
	return door.Config{Addr: s.HTTP, CertFile: s.TLSCert, KeyFile: s.TLSKey, Insecure: s.InsecureHTTP}.Check()
}

func (a *App) ConfigPath() string {
	path, _ := a.configFile()
	return path
}
