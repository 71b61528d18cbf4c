package node

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/service/migrate"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/peeraddr"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/epochfile"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/proof"
)

// joinRequest asks a member for the genesis, or hands it the signed join.
type joinRequest struct {
	Action json.RawMessage `json:"action,omitempty"` // membership.join or membership.confirm; none: only tell the genesis
	// LinksFrom asks for the links to the present voters, without so many first ones.
	LinksFrom *uint64 `json:"links_from,omitempty"`
}

// joinResponse tells what a newcomer needs before it has any state.
type joinResponse struct {
	Genesis json.RawMessage `json:"genesis"`
	Peers   []knownPeer     `json:"peers"`
	// NeedsFirstVoters: the node can verify the cluster's state only with a copy of migrate.FirstVotersFile.
	NeedsFirstVoters bool `json:"needs_first_voters,omitempty"`
	// UnconfirmedFor is the operator that has yet to confirm the node; from state-machine version 4.
	UnconfirmedFor string `json:"unconfirmed_for,omitempty"`
	// These are sent only on request, because earlier releases refuse unknown fields.
	Links     []proof.Leaf `json:"links,omitempty"`
	MoreLinks bool         `json:"more_links,omitempty"`
}

// knownPeer is a member and where to find it.
type knownPeer struct {
	ID    string   `json:"id"`
	Addrs []string `json:"addrs"`
}

// Join brings a data folder into the cluster that an invitation names. The
// invitation's key signs the node's keys and never travels. Join again with
// the same invitation it finishes what an interrupted Join began.
func Join(ctx context.Context, cfg Config, inv membership.Invitation) error {
	_, err := Redeem(ctx, cfg, inv)
	return err
}

// Redeem is [Join]. If the node joins now, by an invitation that one operator has made for another,
// it names that other operator, which should [Confirm] the node.
func Redeem(ctx context.Context, cfg Config, inv membership.Invitation) (unconfirmedFor string, err error) {
	cfg = cfg.withDefaults()
	keys, err := EnsureKeys(cfg.Dir, rand.Reader)
	if err != nil {
		return "", err
	}
	if g, err := LoadGenesis(cfg.Dir); err == nil {
		if err := inv.CheckGenesis(g.Hash()); err != nil {
			return "", err
		}
	}
	key, err := inv.Key()
	if err != nil {
		return "", err
	}
	before, err := loadJoin(cfg)
	if err != nil {
		return "", err
	}
	if before.Invitation != "" && before.Invitation != key.Public().X() {
		return "", machine.Refuse(CodeFounded, "use a new data directory for a new node", "folder %s has joined its cluster by another invitation", cfg.Dir)
	}
	stranger, err := callerAs(key, cfg, inv)
	if err != nil {
		return "", err
	}
	defer stranger.Close()
	if before.Invitation != "" {
		return "", checkStillMember(ctx, stranger, inv)
	}
	g, answer, err := useInvitation(ctx, stranger, cfg, keys, inv)
	if r, ok := machine.IsRefusal(err); ok && (r.Code == membership.CodeAlreadyMember || r.Code == membership.CodeInvitationUsed && r.Data["node"] == keys.ID()) {
		g, answer, err = askAsMember(ctx, cfg, keys, inv)
	}
	if err != nil {
		return "", err
	}
	peers := withVoters(answer.Peers, inv, votersAfter(g, answer.Links))
	text, err := json.Marshal(joinRecord{Invitation: key.Public().X(), Peers: peers})
	if err != nil {
		return "", err
	}
	if first, _ := migrate.FirstVoters(cfg.Dir); answer.NeedsFirstVoters && first == nil {
		cfg.Logger.Warn("this cluster's proofs do not begin at its genesis: before you run the node, copy "+migrate.FirstVotersFile+
			" and any epochs.json from the data directory of a member that you trust (`deliberd help older-releases`)", "to", cfg.Dir)
	}
	if err := epochfile.Write(cfg.Dir, answer.Links); err != nil {
		return "", err
	}
	return answer.UnconfirmedFor, errors.Join(saveGenesis(cfg.Dir, g), disk.Replace(cfg.path(peersFile), append(text, '\n')))
}

// callerAs is a host that only calls the invitation's cluster.
func callerAs(key sign.Key, cfg Config, inv membership.Invitation) (*p2p.Host, error) {
	return p2p.New(p2p.Config{Key: key.Private(), Dialer: cfg.Dialer, Genesis: inv.Genesis, Admit: func(string) bool { return true }, Logger: cfg.Logger})
}

// useInvitation checks the genesis, and then uses the invitation.
func useInvitation(ctx context.Context, stranger *p2p.Host, cfg Config, keys Keys, inv membership.Invitation) (membership.Genesis, joinResponse, error) {
	g, answer, err := askGenesis(ctx, stranger, cfg, inv)
	if err != nil {
		return g, answer, err
	}
	action, err := joinAction(cfg, keys, inv)
	if err == nil {
		links := answer.Links
		answer, err = askMembers(ctx, stranger, inv, joinRequest{Action: action}, askRounds)
		answer.Links = links
	}
	return g, answer, err
}

// askAsMember is for a node whose join was ordered and whose answer was lost. The
// invitation admits nobody any more, but the node's own key does.
func askAsMember(ctx context.Context, cfg Config, keys Keys, inv membership.Invitation) (membership.Genesis, joinResponse, error) {
	self, err := callerAs(keys.Identity, cfg, inv)
	if err != nil {
		return membership.Genesis{}, joinResponse{}, err
	}
	defer self.Close()
	return askGenesis(ctx, self, cfg, inv)
}

func askGenesis(ctx context.Context, h *p2p.Host, cfg Config, inv membership.Invitation) (g membership.Genesis, answer joinResponse, err error) {
	if answer, err = askMembers(ctx, h, inv, joinRequest{}, askRounds); err != nil {
		return g, answer, err
	}
	if g, err = membership.ParseGenesis(answer.Genesis); err == nil {
		err = errors.Join(g.Check(), inv.CheckGenesis(g.Hash()))
	}
	if err == nil {
		answer.Links, err = askLinks(ctx, h, cfg.Logger, inv, g)
	}
	return g, answer, err
}

// checkStillMember refuses a folder that joined by the invitation when a member
// says that its node has been removed. A cluster that cannot be asked is no
// reason to refuse: the node hears it once it runs.
func checkStillMember(ctx context.Context, stranger *p2p.Host, inv membership.Invitation) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	_, err := askMembers(ctx, stranger, inv, joinRequest{}, 1)
	if r, ok := machine.IsRefusal(err); ok && r.Code == membership.CodeRemoved {
		return err
	}
	return nil
}

func joinAction(cfg Config, keys Keys, inv membership.Invitation) ([]byte, error) {
	body, err := inv.Join(keys.Identity.Public(), keys.PBFT.Public(), keys.Attest, cfg.Announce)
	if err != nil {
		return nil, err
	}
	a, err := keys.Identity.Sign(inv.Genesis, ulid.Make().String(), "membership.join", keys.ID(), body)
	if err != nil {
		return nil, err
	}
	return a.Encode()
}

// askRounds is how often every address is tried before giving up: a member
// that does not know the invitation yet closes the connection, which looks like
// a network in trouble.
const askRounds = 6

// askMembers asks the invitation's members in turn until one answers. A refusal by
// a member is the answer; only trouble on the way goes on to the next.
func askMembers(ctx context.Context, h *p2p.Host, inv membership.Invitation, req joinRequest, rounds int) (joinResponse, error) {
	text, err := json.Marshal(req)
	if err != nil {
		return joinResponse{}, err
	}
	if err := checkAddrs(inv); err != nil {
		return joinResponse{}, err
	}
	var last, pending error
	for round := 0; round < rounds && ctx.Err() == nil; round++ {
		for _, addr := range inv.Addrs {
			id, _ := peeraddr.Peer(addr)
			if id == "" { // one member's bad address must not prevent a join
				last = cmp.Or(last, fmt.Errorf("address %s names no peer", addr))
				continue
			}
			if err := h.SetAddrs(id, []string{addr}); err != nil {
				return joinResponse{}, err
			}
			raw, err := h.Call(ctx, id, p2p.Join, text)
			if err == nil {
				var resp joinResponse
				return resp, canon.Decode(raw, &resp)
			}
			last = err
			r, ok := machine.IsRefusal(err)
			if ok && r.Code == membership.CodeInvitationPending {
				pending = err // a member that is behind may not know of the last approval
			} else if ok && r.Code != p2p.CodeUnreachable && !unavailable(err) {
				return joinResponse{}, err
			}
		}
		if err := pause(ctx, 500*time.Millisecond); err != nil {
			break
		}
	}
	if pending != nil {
		return joinResponse{}, pending
	}
	return joinResponse{}, machine.Refuse(CodeNotWelcome, "check that a member runs at the invitation's addresses, and that this machine can reach them",
		"no member answers this invitation: %v", last)
}

// checkAddrs refuses a malformed address, unless another one leads to a member.
func checkAddrs(inv membership.Invitation) error {
	bad := slices.IndexFunc(inv.Addrs, func(addr string) bool {
		_, ok := peeraddr.Peer(addr)
		return !ok
	})
	if bad < 0 || len(invitedBy(inv)) > 0 {
		return nil
	}
	return machine.Refuse(p2p.CodeBadAddress, "ask for an invitation with an address like /ip4/10.0.0.1/tcp/7701/p2p/ID",
		"not a multiaddr: %q", inv.Addrs[bad])
}

func pause(ctx context.Context, d time.Duration) error {
	return sleep.For(ctx, d)
}

// serveJoin answers a stranger that holds an open invitation, or a node that has just joined.
func (n *Node) serveJoin(ctx context.Context, from string, request []byte) ([]byte, error) {
	if r := n.shutInvitation(from); r != nil && r.Code == membership.CodeRemoved {
		return nil, r
	}
	if c := n.peers.Load(); c != nil && c.invited[from] { // its own requests do not prolong the grace of a used invitation
		n.joining.add(from)
	}
	var req joinRequest
	if err := canon.Decode(request, &req); err != nil {
		return nil, machine.Refuse(machine.CodeMalformed, "use a deliberd of the cluster's version", "%v", err)
	}
	newcomer := from
	if len(req.Action) > 0 {
		switch a, err := sign.Decode(req.Action); {
		case err == nil && a.Kind == string(membership.KindJoin):
			newcomer = a.Actor
		case err != nil || a.Kind != string(membership.KindConfirm) || !n.peers.Load().admit[from]:
			return nil, machine.Refuse(machine.CodeNotAuthorized, "join first", "a stranger may only send membership.join")
		}
		if _, err := n.Submit(ctx, req.Action); err != nil {
			return nil, err
		}
	}
	first, err := migrate.FirstVoters(n.cfg.Dir)
	if err != nil {
		return nil, err
	}
	resp := joinResponse{Genesis: n.genesis.Encode(), NeedsFirstVoters: first != nil}
	if resp.UnconfirmedFor, err = n.unconfirmedFor(newcomer); err != nil {
		return nil, err
	}
	if req.LinksFrom != nil {
		links, err := n.finality.Links(0)
		if err = cmp.Or(n.whole(), err); err != nil {
			return nil, err
		}
		resp.Links, resp.MoreLinks = linkPage(links, *req.LinksFrom)
	}
	peers, err := n.Peers(ctx)
	if err != nil {
		return nil, err
	}
	for _, p := range peers {
		addrs := p.Addresses
		if p.Self && len(addrs) == 0 {
			addrs = n.announced()
		}
		if p.Role == string(membership.RoleVoter) {
			resp.Peers = append(resp.Peers, knownPeer{p.NodeID, addrs})
		}
	}
	return json.Marshal(resp)
}

// joinRecord is what a joined node remembers: by which invitation
// it came, and whom it may call before it has the state.
type joinRecord struct {
	Invitation string      `json:"invitation"` // x of the invitation's public key
	Peers      []knownPeer `json:"peers"`
}

// loadJoin reads it; it is empty for a founder and before a join.
func loadJoin(cfg Config) (w joinRecord, err error) {
	raw, err := os.ReadFile(cfg.path(peersFile))
	if errors.Is(err, fs.ErrNotExist) {
		return w, nil
	}
	if err != nil {
		return w, err
	}
	if err := canon.Decode(raw, &w); err != nil {
		return w, fmt.Errorf("%s: %w", peersFile, err)
	}
	return w, nil
}
