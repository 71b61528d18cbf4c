package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/coalitioncmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/decidecmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/shortid"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/webhook"
)

// idKinds says which arguments and flags are IDs, below each command at the top.
var idKinds = map[string]map[string]cli.IDKind{
	"acp":   {"PROPOSAL": proposalID, "ID": decisionID, "--derived-from": proposalID, "--requires": decisionID},
	"agora": {"ROUND": agoraID, "--round": agoraID},
	"round": {
		"ROUND": roundID, "TARGET": argumentID, "FROM": argumentID, "TO": argumentID, "ARGUMENT": argumentID,
		"--winner": argumentID, "--standing": argumentID, "--result": cli.IDBefore("=", argumentID),
	},
	"evidence": {"ROUND": roundID},
	"bounce":   {"RUN": runID},
	"webhook":  {"WEBHOOK": webhookID},
	"approve":  {"CHANGE": changeID}, // the command completes ID itself
	"remove":   {"NODE": memberID},
	"renew":    {"NODE": memberID},
	"upgrade":  {"--without": nodeID},
	"invite":   {"INVITATION": invitationKey, "--replace": memberID},
	"token":    {"TOKEN": tokenID},
	"agent":    {"--kid": keyID},
	"console":  {"KEY": keyID},
	"pack":     {"--coalition": coalitioncmd.CoalitionID},
	"coalition": {
		"COALITION": coalitioncmd.CoalitionID, "KNOCK": coalitioncmd.KnockID, "--task": coalitioncmd.HostedTaskID,
		"TASK": coalitioncmd.MemberTaskID, "ID": coalitioncmd.QuestionID, "COMMITMENT": coalitioncmd.CommitmentID, "--withdraw": coalitioncmd.CommitmentID, "--compare": cli.IDBefore(":", coalitioncmd.MemberTaskID),
	},
}

var roundID = cli.IDAmong(shortid.OfULID, roundsWith)

var argumentID = cli.IDAmong(shortid.OfULID, func(l cli.IDLookup, _ string) ([]string, error) {
	v, err := cli.QueryFor(l, deliberatic.QueryGet, deliberatic.RoundParams{Round: l.Given[0]})
	return cli.IDsOf(v.Arguments, func(a deliberatic.ArgumentRecord) string { return a.ID }), err
})

var proposalID = cli.IDAmong(shortid.OfULID, proposalsWith)

func proposalsWith(l cli.IDLookup, part string) ([]string, error) {
	return shortid.Pages(func(after string) ([]acp.Row, string, error) {
		page, err := cli.QueryFor(l, acp.QueryList, acp.ListParams{Text: part, After: after})
		return page.Proposals, page.Next, err
	}, func(p acp.Row) string { return p.ProposalID })
}

// agoraID completes only the IDs that the cluster gave: a name that a proposer chose
// has to be exact, or another's round could be taken for one that is yet to come.
var agoraID = cli.IDAmong(func(text string) bool { return shortid.OfULID(localID(text)) }, func(l cli.IDLookup, part string) ([]string, error) {
	if _, err := cli.QueryFor(l, agora.QueryGet, agora.GetParams{RoundID: part}); err == nil {
		return nil, nil
	}
	return votesWith(l, part)
})

func votesWith(l cli.IDLookup, part string) ([]string, error) {
	return shortid.Pages(func(after string) ([]agora.Row, string, error) {
		page, err := cli.QueryFor(l, agora.QueryList, agora.ListParams{Text: localID(part), After: after})
		return page.Rounds, page.Next, err
	}, func(r agora.Row) string { return cli.Yes(shortid.IsULID(localID(r.RoundID)), r.RoundID) })
}

// localID is an Agora round's name without its proposer.
func localID(name string) string { return name[strings.LastIndexByte(name, '/')+1:] }

var runID = cli.IDAmong(shortid.OfULID, func(l cli.IDLookup, part string) ([]string, error) {
	return shortid.Pages(func(after string) ([]bounce.Status, string, error) {
		page, err := cli.QueryFor(l, bounce.QueryList, bounce.ListParams{Text: part, After: after})
		return page.Runs, page.Next, err
	}, func(s bounce.Status) string { return s.Run })
})

// decisionID completes what [decidecmd.ProtocolAndID] reads.
func decisionID(l cli.IDLookup, text string) (string, error) {
	protocol, rest := decidecmd.ProtocolAndID(text)
	kind := map[acp.Protocol]cli.IDKind{acp.ACP: proposalID, acp.Agora: agoraID, acp.Deliberatic: cli.IDBefore("=", roundID), acp.Bounce: cli.IDBefore("=", runID)}[protocol]
	if kind == nil {
		return text, nil
	}
	id, err := kind(l, rest)
	return strings.TrimSuffix(text, rest) + id, err
}

var webhookID = cli.IDAmong(shortid.OfULID, func(l cli.IDLookup, _ string) ([]string, error) {
	return shortid.Pages(func(after string) ([]webhook.Webhook, string, error) {
		page, err := cli.QueryFor(l, webhook.QueryList, webhook.Paging{After: after})
		return page.Webhooks, page.Next, err
	}, func(w webhook.Webhook) string { return w.ID })
})

var changeID = cli.IDAmong(shortid.OfULID, pendingChanges)

func pendingChanges(l cli.IDLookup, _ string) ([]string, error) {
	list, err := cli.QueryFor(l, membership.QueryChanges, struct{}{})
	return cli.IDsOf(list.Changes, func(c membership.Change) string { return c.Change }), err
}

// requestID completes what approve and reject take. Decisions that have ended are candidates too, so that
// the short ID of a call which has just timed out never comes to mean another call, or a change of the cluster.
func requestID(l cli.IDLookup, text string) (string, error) {
	switch whole := strings.ToUpper(text); {
	case strings.Contains(text, "/"):
		return agoraID(l, text)
	case shortid.IsULID(whole):
		return whole, nil
	}
	return cli.IDAmong(shortid.OfULID, requestsWith)(l, text)
}

func requestsWith(l cli.IDLookup, part string) (ids []string, _ error) {
	for _, list := range []func(cli.IDLookup, string) ([]string, error){
		pendingChanges, askedSubjects, proposalsWith, votesWith, roundsWith,
	} {
		found, err := list(l, part)
		if err != nil {
			return nil, err
		}
		ids = append(ids, found...)
	}
	return ids, nil
}

// askedSubjects leaves out the names that proposers have chosen, for the reason that [agoraID] gives.
func askedSubjects(l cli.IDLookup, _ string) (ids []string, err error) {
	err = l.Call(l.Cmd, func(ctx context.Context, c *client.Client) error {
		asks, _, err := c.Inbox(ctx, 0, "", cli.Stale(l.Cmd)...)
		for _, ask := range asks {
			if shortid.IsULID(localID(ask.Subject)) || ask.Kind == string(registry.KindSetDomain) {
				ids = append(ids, ask.Subject)
			}
		}
		return err
	})
	return ids, err
}

func roundsWith(l cli.IDLookup, part string) (ids []string, err error) {
	err = l.Call(l.Cmd, func(ctx context.Context, c *client.Client) error {
		ids, err = shortid.RoundsWith(ctx, c, part, cli.Stale(l.Cmd)...)
		return err
	})
	return ids, err
}

var (
	partOfNodeID = cli.ShapedLike(`^[0-9A-Za-z]{4,51}$`)
	partOfKey    = cli.ShapedLike(`^[0-9A-Za-z_-]{4,42}$`) // 32 bytes in base64url
)

var nodeID = cli.IDAmong(partOfNodeID, func(l cli.IDLookup, _ string) (ids []string, err error) {
	err = l.Call(l.Cmd, func(ctx context.Context, c *client.Client) error {
		peers, err := c.Peers(ctx)
		for _, p := range peers {
			ids = append(ids, p.NodeID)
		}
		return err
	})
	return ids, err
})

// memberID is [nodeID] that refuses an unknown ID of the length that peers prints.
func memberID(l cli.IDLookup, text string) (string, error) {
	id, err := nodeID(l, text)
	if err == nil && id == cli.ShortID(id) {
		err = &cli.UsageError{Message: fmt.Sprintf("0 members have an id that ends in %q", text), Fix: "name one as `deliberd peers` shows it"}
	}
	return id, err
}

var invitationKey = cli.IDAmong(partOfKey, func(l cli.IDLookup, _ string) ([]string, error) {
	list, err := cli.QueryFor(l, membership.QueryInvitations, membership.InvitationsParams{})
	return cli.IDsOf(list.Invitations, func(i membership.InvitationView) string { return i.Key }), err
})

// keyID completes a key of the principal that agent revoke or console revoke is about.
var keyID = cli.IDAmong(partOfKey, func(l cli.IDLookup, _ string) (ids []string, err error) {
	owner := l.Given[0]
	if person := l.Cmd.Flags().Lookup("person"); person != nil {
		owner, err = l.PersonOrMe(person.Value.String())
	} else if v, err := cli.QueryFor(l, registry.QueryGet, registry.GetParams{ID: owner}); err == nil && v.JWK != nil {
		ids = append(ids, v.JWK.KID)
	}
	if err != nil {
		return nil, err
	}
	list, _ := cli.QueryFor(l, registry.QueryKeys, registry.GetParams{ID: owner}) // the command itself reports an unknown principal
	for _, k := range list.Keys {
		ids = append(ids, k.KID)
	}
	return ids, nil
})

var tokenID = cli.IDAmong(cli.ShapedLike(`^[0-9a-fA-F]{4,15}$`), func(l cli.IDLookup, _ string) (ids []string, err error) {
	err = l.TokenAdmin(l.Cmd, func(ctx context.Context, admin hosted.Admin) error {
		all, err := admin.List(ctx)
		ids = cli.IDsOf(all, func(i hosted.Info) string { return i.ID })
		return err
	})
	return ids, err
})
