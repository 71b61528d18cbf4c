// Package joining is a new node's side of a join, and the messages that it exchanges with the members. The
// invitation's key signs the node's keys and never travels.
package joining

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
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
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/epochfile"
	"github.com/deliberd/deliberd/node/internal/outage"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/proof"
)

// CodeNotWelcome says that no member responds to an invitation.
const CodeNotWelcome = "not_welcome"

// Config is the part of a node's settings that a join needs.
type Config struct {
	Dir      string
	Announce []string
	Dialer   p2p.Dialer
	Logger   *slog.Logger // required
}

// Request asks a member for the genesis, or hands it the signed join.
type Request struct {
	Action json.RawMessage `json:"action,omitempty"` // membership.join or membership.confirm; none: only tell the genesis
	// LinksFrom asks for the links to the present voters, without so many first ones.
	LinksFrom *uint64 `json:"links_from,omitempty"`
	// Node asks only whether this node has left the cluster, or would by the invitation.
	Node string `json:"node,omitempty"`
}

// Response tells what a newcomer needs before it has any state.
type Response struct {
	Genesis json.RawMessage `json:"genesis"`
	Peers   []datadir.Peer  `json:"peers"`
	// NeedsFirstVoters: the node can verify the cluster's state only with a copy of migrate.FirstVotersFile.
	NeedsFirstVoters bool `json:"needs_first_voters,omitempty"`
	// UnconfirmedFor is the operator that has yet to confirm the node.
	UnconfirmedFor string `json:"unconfirmed_for,omitempty"`
	// These answer LinksFrom.
	Links     []proof.Leaf `json:"links,omitempty"`
	MoreLinks bool         `json:"more_links,omitempty"`
}

// Redeem brings a data directory into the invitation's cluster, or finishes an interrupted join. It names the
// operator that has yet to [Confirm] the node, if there is one.
func Redeem(ctx context.Context, cfg Config, inv membership.Invitation) (unconfirmedFor string, err error) {
	keys, err := datadir.EnsureKeys(cfg.Dir, rand.Reader)
	if err != nil {
		return "", err
	}
	if g, err := datadir.LoadGenesis(cfg.Dir); err == nil {
		if err := inv.CheckGenesis(g.Hash()); err != nil {
			return "", err
		}
	}
	key, err := inv.Key()
	if err != nil {
		return "", err
	}
	before, err := datadir.LoadJoin(cfg.Dir)
	if err != nil {
		return "", err
	}
	if before.Invitation != "" && before.Invitation != key.Public().X() {
		return "", machine.Refuse(datadir.CodeFounded, "use a new data directory for a new node",
			"folder %s has joined its cluster by another invitation", cfg.Dir)
	}
	stranger, err := callerAs(key, cfg, inv)
	if err != nil {
		return "", err
	}
	defer stranger.Close()
	if before.Invitation != "" {
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second) // a node waits for this at every start
		defer cancel()
		return "", checkStillMember(ctx, stranger, inv, Request{})
	}
	g, answer, err := useInvitation(ctx, stranger, cfg, keys, inv)
	if r, ok := machine.IsRefusal(err); ok && (r.Code == membership.CodeAlreadyMember || r.Code == membership.CodeInvitationUsed && r.Data["node"] == keys.ID()) {
		g, answer, err = askAsMember(ctx, cfg, keys, inv)
	}
	if err != nil {
		return "", err
	}
	peers := withVoters(answer.Peers, inv, votersAfter(g, answer.Links))
	text, err := json.Marshal(datadir.JoinRecord{Invitation: key.Public().X(), Peers: peers})
	if err != nil {
		return "", err
	}
	if first, _ := migrate.FirstVoters(cfg.Dir); answer.NeedsFirstVoters && first == nil {
		cfg.Logger.Warn("this cluster's proofs do not begin at its genesis: before you run the node, copy "+migrate.FirstVotersFile+
			" and any epochs.json from the data directory of a member that you trust (`deliberd help upgrading#if-early-voters-were-removed`)", "to", cfg.Dir)
	}
	if err := epochfile.Write(cfg.Dir, answer.Links); err != nil {
		return "", err
	}
	return answer.UnconfirmedFor, errors.Join(datadir.SaveGenesis(cfg.Dir, g),
		disk.Replace(filepath.Join(cfg.Dir, datadir.PeersFile), append(text, '\n')))
}

// callerAs is a host that only calls the invitation's cluster.
func callerAs(key sign.Key, cfg Config, inv membership.Invitation) (*p2p.Host, error) {
	return p2p.New(p2p.Config{Key: key.Private(), Dialer: cfg.Dialer, Genesis: inv.Genesis, Admit: func(string) bool { return true }, Logger: cfg.Logger})
}

// useInvitation checks the genesis, and then uses the invitation.
func useInvitation(
	ctx context.Context, stranger *p2p.Host, cfg Config, keys datadir.Keys, inv membership.Invitation,
) (membership.Genesis, Response, error) {
	g, answer, err := askGenesis(ctx, stranger, cfg, inv)
	if err != nil {
		return g, answer, err
	}
	action, err := joinAction(cfg, keys, inv)
	if err == nil {
		links := answer.Links
		answer, err = askMembers(ctx, stranger, inv, Request{Action: action}, askRounds)
		answer.Links = links
	}
	return g, answer, err
}

// askAsMember is for a node whose join was ordered and whose answer was lost. The
// invitation admits nobody any more, but the node's own key does.
func askAsMember(
	ctx context.Context, cfg Config, keys datadir.Keys, inv membership.Invitation,
) (membership.Genesis, Response, error) {
	self, err := callerAs(keys.Identity, cfg, inv)
	if err != nil {
		return membership.Genesis{}, Response{}, err
	}
	defer self.Close()
	return askGenesis(ctx, self, cfg, inv)
}

func askGenesis(
	ctx context.Context, h *p2p.Host, cfg Config, inv membership.Invitation,
) (g membership.Genesis, answer Response, err error) {
	if answer, err = askMembers(ctx, h, inv, Request{}, askRounds); err != nil {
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

// CheckMember refuses a data directory whose node has been removed, or is what the invitation replaces. It calls
// under the invitation's key, because the node may be running under its own.
func CheckMember(ctx context.Context, cfg Config, inv membership.Invitation) error {
	keys, err := datadir.LoadKeys(cfg.Dir)
	if err != nil {
		return err
	}
	key, err := inv.Key()
	if err != nil {
		return err
	}
	stranger, err := callerAs(key, cfg, inv)
	if err != nil {
		return err
	}
	defer stranger.Close()
	return checkStillMember(ctx, stranger, inv, Request{Node: keys.ID()})
}

// checkStillMember passes on a member's refusal of a directory, or that it will say only after approvals. A cluster
// that cannot be asked is no reason to refuse: the node hears of its removal once it runs.
func checkStillMember(ctx context.Context, stranger *p2p.Host, inv membership.Invitation, req Request) error {
	_, err := askMembers(ctx, stranger, inv, req, 1)
	r, refused := machine.IsRefusal(err)
	if !refused {
		return nil
	}
	if r.Code == membership.CodeRemoved || req.Node != "" && (r.Code == datadir.CodeFounded || r.Code == membership.CodeInvitationPending) {
		return err
	}
	return nil
}

func joinAction(cfg Config, keys datadir.Keys, inv membership.Invitation) ([]byte, error) {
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
func askMembers(ctx context.Context, h *p2p.Host, inv membership.Invitation, req Request, rounds int) (Response, error) {
	text, err := json.Marshal(req)
	if err != nil {
		return Response{}, err
	}
	if err := checkAddrs(inv); err != nil {
		return Response{}, err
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
				return Response{}, err
			}
			raw, err := h.Call(ctx, id, p2p.Join, text)
			if err == nil {
				var resp Response
				return resp, canon.Decode(raw, &resp)
			}
			last = err
			r, ok := machine.IsRefusal(err)
			if ok && r.Code == membership.CodeInvitationPending {
				pending = err // a member that is behind may not know of the last approval
			} else if ok && r.Code != p2p.CodeUnreachable && !outage.Is(err) {
				return Response{}, err
			}
		}
		if err := sleep.For(ctx, 500*time.Millisecond); err != nil {
			break
		}
	}
	if pending != nil {
		return Response{}, pending
	}
	return Response{}, machine.Refuse(CodeNotWelcome,
		"check that a member runs at the invitation's addresses, and that this machine can reach them",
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
