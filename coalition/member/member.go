package member

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
)

// Config is what a membership needs beside its invitation.
type Config struct {
	Dir     string       // folder of this one membership; made when joining
	Storage Storage      // takes the place of Dir, if there is one
	Owner   Owner        // whom the agent speaks for
	Vault   *Vault       // nil: every query stays without an answer
	Nodes   []string     // further nodes of the host's cluster, such as https://node-2.example:7700; those named when joining are remembered
	CardURL string       // where the agent's card can be found, if anywhere
	Kind    string       // what the agent's card calls it, such as "device"; "" is "member"
	HTTP    *http.Client // nil: one with the usual settings
	Cache   *LogCache    // for members that are opened again and again; nil: each has one of its own
	Hosted  *Hosted      // a seat that the host itself keeps; it needs a Storage, and no [Redeem]
}

// Member takes part in one Coalition. It is safe for concurrent use, and several
// processes can share one folder.
type Member struct {
	cfg      Config
	seat     seat
	key      coalition.Key
	host     coalition.PublicKey
	endpoint *url.URL
	door     *door
	book     *journal
	cache    *LogCache
	lag      time.Duration // how far a node may be behind another

	mu      sync.Mutex
	matches map[string]*match // by id
	resent  []Resent
}

// Join redeems an invitation and joins its Coalition in the roles, which the
// opener names. Interrupted, it goes on where it was when it is called again.
func Join(ctx context.Context, cfg Config, invitation string, roles ...string) (*Member, error) {
	m, err := Redeem(ctx, cfg, invitation)
	if err != nil {
		return nil, err
	}
	if err := m.Join(ctx, roles...); err != nil {
		return nil, errors.Join(err, m.Close())
	}
	return m, nil
}

// Redeem is the first half of [Join]: it takes the seat that an invitation is for.
// The member sees and says nothing before [Member.Join].
func Redeem(ctx context.Context, cfg Config, invitation string) (*Member, error) {
	i, err := ParseInvitation(invitation)
	if err != nil {
		return nil, err
	}
	cfg.Nodes = slices.Concat(cfg.Nodes, i.Nodes)
	var s seat
	switch err := cfg.load(seatFile, &s); {
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return nil, err
	case s.Invitation == i.Code: // go on
	case s.Token == "": // nothing here, or an invitation that admitted nobody
		if s, err = meet(ctx, cfg, i); err != nil {
			return nil, err
		}
	default:
		return nil, machine.Refuse(machine.CodeAlreadyExists, "choose another directory", "the directory %s holds another membership", cfg.Dir)
	}
	if s.Token == "" {
		if err := redeem(ctx, cfg, i, &s); err != nil {
			return nil, err
		}
	}
	return Open(cfg)
}

// meet pins the host's key and makes the agent's.
func meet(ctx context.Context, cfg Config, i Invitation) (seat, error) {
	d, err := newDoor(i.HostCard, cfg.Nodes, cfg.HTTP)
	if err != nil {
		return seat{}, err
	}
	at, err := url.Parse(i.HostCard)
	if err != nil {
		return seat{}, err
	}
	var text []byte
	err = d.try(ctx, func(ctx context.Context, node *url.URL) error {
		text, err = d.call(ctx, http.MethodGet, d.on(node, at), nil)
		return err
	})
	if err != nil {
		return seat{}, err
	}
	host, err := card.Parse(text)
	if err != nil {
		return seat{}, err
	}
	key, err := host.Verify(host.Keys(), time.Now())
	if err != nil {
		return seat{}, err
	}
	if host.Endpoint() == "" {
		return seat{}, machine.Refuse(CodeNotServed, "ask the opener for the host's address", "the host's card names no endpoint for JSON-RPC 1.0")
	}
	if i.HostKey != nil && i.HostKey.KID == "" && i.HostKey.X != key.JWK().X {
		return seat{}, machine.Refuse(CodeBadInvitation, "check the address and the key with the opener; the invitation was not sent", "the host's card is signed by another key than the one that you named")
	}
	s := newSeat(i, host, key.PublicKey, cfg)
	return s, cfg.save(seatFile, s)
}

var id26 = lazyregexp.New(`^[0-9A-HJKMNP-TV-Z]{26}$`)

// redeem trades the invitation for a token. It works once, but the same request has
// the same answer again: at this project's hosts an answer can be lost.
func redeem(ctx context.Context, cfg Config, i Invitation, s *seat) error {
	key, err := coalition.NewKey(s.Agent.Seed, s.Agent.KID)
	if err != nil {
		return err
	}
	text, err := s.card(key)
	if err != nil {
		return err
	}
	d, err := newDoor(s.HostCard, cfg.Nodes, cfg.HTTP)
	if err != nil {
		return err
	}
	body := map[string]any{i.kind(): i.Code, "card_url": s.CardURL, "card": json.RawMessage(text)}
	var admission struct {
		Coalition   string `json:"coalition_id"`
		HostCard    string `json:"host_card_url"`
		Participant string `json:"participant"`
		Token       string `json:"token"`
	}
	if err := d.post(ctx, body, &admission, []string{"Idempotency-Key", s.Attempt}, "invitations", "redeem"); err != nil {
		return err
	}
	if (i.HostKey == nil || i.HostKey.KID == "") && admission.HostCard != "" && admission.HostCard != s.HostCard { // it began at some node of the host's
		s.Nodes = append(s.Nodes, d.nodes[0].String())
		s.HostCard = admission.HostCard
	}
	s.Coalition, s.Participant, s.Token = admission.Coalition, admission.Participant, admission.Token
	if n := len(s.Participant); !id26.MatchString(s.Coalition) || n == 0 || n > 128*4 || s.Participant == coalition.HostParticipant || s.Token == "" {
		return &Breach{Reason: BadAnswer, Detail: "the host admits to no Coalition, or as nobody"}
	}
	return cfg.save(seatFile, s)
}

// Open takes up a membership that [Join] has begun.
func Open(cfg Config) (*Member, error) {
	m := &Member{cfg: cfg, lag: 10 * time.Second, matches: map[string]*match{}}
	if m.cache = cfg.Cache; m.cache == nil {
		m.cache = NewLogCache(64 << 20)
	}
	err := cfg.loadSeat(&m.seat)
	if errors.Is(err, fs.ErrNotExist) || err == nil && m.seat.Token == "" {
		return nil, machine.Refuse(machine.CodeNotFound, "join with an invitation first", "the directory %s holds no membership", cfg.Dir)
	}
	if err != nil {
		return nil, err
	}
	if m.key, err = coalition.NewKey(m.seat.Agent.Seed, m.seat.Agent.KID); err != nil {
		return nil, err
	}
	if m.host, err = m.seat.HostKey.Public(); err != nil {
		return nil, err
	}
	if m.endpoint, err = url.Parse(m.seat.Endpoint); err != nil {
		return nil, err
	}
	if m.door, err = newDoor(m.seat.HostCard, append(cfg.Nodes[:len(cfg.Nodes):len(cfg.Nodes)], m.seat.Nodes...), cfg.HTTP); err != nil {
		return nil, err
	}
	m.door.token = m.seat.Token
	m.book, err = openJournal(cfg)
	return m, err
}

// CoalitionOf is the id of the Coalition that [Open] would take up, at less cost;
// "" where no invitation has been redeemed.
func CoalitionOf(cfg Config) (string, error) {
	s, err := cfg.redeemed()
	return s.Coalition, err
}

// TokenOf is the bearer token that [Open] would use; "" where no invitation has been redeemed.
func TokenOf(cfg Config) (string, error) {
	s, err := cfg.redeemed()
	return s.Token, err
}

func (cfg Config) redeemed() (s seat, err error) {
	if err := cfg.loadSeat(&s); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return seat{}, err
	}
	return s, nil
}

// Close lets go of the folder.
func (m *Member) Close() error { return m.book.file.Close() }

// Coalition is the Coalition's id.
func (m *Member) Coalition() string { return m.seat.Coalition }

// Participant is whom the member speaks for.
func (m *Member) Participant() string { return m.seat.Participant }

// Key is the agent's public key. Peers need it to compare sets with this member:
// they should get it from you, not from the host.
func (m *Member) Key() coalition.OwnerKey { return m.key.Public().JWK() }

// Host is the host's key as it was pinned, with the URL of its card.
func (m *Member) Host() (key coalition.PublicKey, cardURL string) { return m.host, m.seat.HostCard }

// Format names the member, whatever the verb: it holds secrets.
func (m *Member) Format(f fmt.State, _ rune) {
	_, _ = fmt.Fprintf(f, "member %s of Coalition %s", m.seat.Participant, m.seat.Coalition) // as fmt does
}

// Join sends the coalition.join, unless it was sent before.
func (m *Member) Join(ctx context.Context, roles ...string) error {
	if err := m.Resume(ctx); err != nil {
		return err
	}
	joined := m.cfg.Hosted != nil && m.cfg.Hosted.Joined
	err := m.book.state(func(j *journal) {
		for _, a := range j.accepted { // order: any will do
			joined = joined || a.typ == coalition.TypeJoin
		}
	})
	if err != nil || joined {
		return m.blame(err)
	}
	j, err := m.cfg.Owner.Bind(ctx, m.seat.Coalition, m.seat.Participant, coalition.Join{CardURL: m.seat.CardURL, RolesRequested: append([]string{}, roles...), Surfaces: []string{}, Vault: m.seat.vault()})
	if err != nil {
		return err
	}
	if _, err := j.Verify(m.seat.Coalition, m.seat.Participant, m.key.Public()); err != nil {
		return err
	}
	_, err = m.Send(ctx, j)
	return err
}

// newID is an id for something that the member makes.
func newID() string { return ulid.Make().String() }

// Leave withdraws from the Coalition, for good. The reason is nobody's business.
func (m *Member) Leave(ctx context.Context) error {
	_, err := m.Send(ctx, coalition.Leave{})
	return err
}
