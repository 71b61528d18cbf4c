package main

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/shortid"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/webhook"
)

// idKind completes one kind of ID. It asks the cluster only about what may be a short one.
type idKind func(l idLookup, text string) (string, error)

// idKinds says which arguments and flags are IDs, below each command at the top.
var idKinds = map[string]map[string]idKind{
	"acp":   {"PROPOSAL": proposalID, "ID": decisionID, "--derived-from": proposalID, "--requires": decisionID},
	"agora": {"ROUND": agoraID, "--round": agoraID},
	"round": {
		"ROUND": roundID, "TARGET": argumentID, "FROM": argumentID, "TO": argumentID, "ARGUMENT": argumentID,
		"--winner": argumentID, "--standing": argumentID, "--result": idBefore("=", argumentID),
	},
	"evidence": {"ROUND": roundID},
	"bounce":   {"RUN": runID},
	"webhook":  {"WEBHOOK": webhookID},
	"approve":  {"CHANGE": changeID},
	"remove":   {"NODE": memberID},
	"upgrade":  {"--without": nodeID},
	"invite":   {"INVITATION": invitationKey},
	"token":    {"TOKEN": tokenID},
	"agent":    {"--kid": keyID},
	"console":  {"KEY": keyID},
	"pack":     {"--coalition": coalitionID},
	"coalition": {
		"COALITION": coalitionID, "KNOCK": knockID, "--task": hostedTaskID,
		"TASK": memberTaskID, "ID": questionID, "COMMITMENT": commitmentID, "--withdraw": commitmentID, "--compare": idBefore(":", memberTaskID),
	},
}

// idLookup is a command line whose IDs are being completed, from left to right.
type idLookup struct {
	*app
	cmd   *cobra.Command
	given []string
}

// completeIDs replaces the short IDs in a command's arguments and flags.
func (a *app) completeIDs(cmd *cobra.Command, given []string) (err error) {
	top := cmd
	for top.HasParent() && top.Parent().HasParent() {
		top = top.Parent()
	}
	kinds, l := idKinds[top.Name()], idLookup{a, cmd, given}
	complete := func(name string, text *string) {
		if kind := kinds[name]; kind != nil && err == nil {
			*text, err = kind(l, *text)
		}
	}
	for i, name := range argumentNames(cmd, len(given)) {
		complete(name, &given[i])
	}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if list, ok := f.Value.(pflag.SliceValue); ok && kinds["--"+f.Name] != nil {
			items := list.GetSlice()
			for i := range items {
				complete("--"+f.Name, &items[i])
			}
			_ = list.Replace(items) // strings take any value
		} else if text := f.Value.String(); kinds["--"+f.Name] != nil {
			complete("--"+f.Name, &text)
			_ = f.Value.Set(text)
		}
	})
	return err
}

// idBefore is a kind of ID with which a longer value begins.
func idBefore(separator string, kind idKind) idKind {
	return func(l idLookup, text string) (string, error) {
		short, _, _ := strings.Cut(text, separator)
		id, err := kind(l, short)
		return id + text[len(short):], err
	}
}

// idAmong is a kind whose IDs list finds. isShort tells what is worth looking for.
func idAmong(isShort func(string) bool, list func(l idLookup, part string) ([]string, error)) idKind {
	return func(l idLookup, text string) (string, error) {
		if !isShort(text) {
			return text, nil
		}
		ids, err := list(l, shortid.Bare(text))
		if err != nil {
			return "", err
		}
		return shortid.Complete(text, ids)
	}
}

func shapedLike(pattern string) func(string) bool {
	re := regexp.MustCompile(pattern)
	return func(text string) bool { return re.MatchString(shortid.Bare(text)) }
}

// queryFor runs a query as the command's identity.
func queryFor[P, R any](l idLookup, query machine.QueryOf[P, R], params P) (result R, err error) {
	options := stale(l.cmd)
	err = l.call(l.cmd, func(ctx context.Context, c *client.Client) error {
		result, err = client.Query(ctx, c, query, params, options...)
		return orStale(err, options)
	})
	return result, err
}

func idsOf[T any](items []T, id func(T) string) (ids []string) {
	for _, item := range items {
		ids = append(ids, id(item))
	}
	return ids
}

func roundID(l idLookup, text string) (id string, err error) {
	if !shortid.OfULID(text) {
		return text, nil
	}
	err = l.call(l.cmd, func(ctx context.Context, c *client.Client) error {
		id, err = shortid.Round(ctx, c, text, stale(l.cmd)...)
		return err
	})
	return id, err
}

var argumentID = idAmong(shortid.OfULID, func(l idLookup, _ string) ([]string, error) {
	v, err := queryFor(l, deliberatic.QueryGet, deliberatic.RoundParams{Round: l.given[0]})
	return idsOf(v.Arguments, func(a deliberatic.ArgumentRecord) string { return a.ID }), err
})

var proposalID = idAmong(shortid.OfULID, func(l idLookup, part string) ([]string, error) {
	return shortid.Pages(func(after string) ([]acp.Row, string, error) {
		page, err := queryFor(l, acp.QueryList, acp.ListParams{Text: part, After: after})
		return page.Proposals, page.Next, err
	}, func(p acp.Row) string { return p.ProposalID })
})

// agoraID completes only the IDs that the cluster gave: a name that a proposer chose
// has to be exact, or another's round could be taken for one that is yet to come.
var agoraID = idAmong(func(text string) bool { return shortid.OfULID(localID(text)) }, func(l idLookup, part string) ([]string, error) {
	if _, err := queryFor(l, agora.QueryGet, agora.GetParams{RoundID: part}); err == nil {
		return nil, nil
	}
	return shortid.Pages(func(after string) ([]agora.Row, string, error) {
		page, err := queryFor(l, agora.QueryList, agora.ListParams{Text: localID(part), After: after})
		return page.Rounds, page.Next, err
	}, func(r agora.Row) string { return yes(shortid.IsULID(localID(r.RoundID)), r.RoundID) })
})

// localID is an Agora round's name without its proposer.
func localID(name string) string { return name[strings.LastIndexByte(name, '/')+1:] }

var runID = idAmong(shortid.OfULID, func(l idLookup, part string) ([]string, error) {
	return shortid.Pages(func(after string) ([]bounce.Status, string, error) {
		page, err := queryFor(l, bounce.QueryList, bounce.ListParams{Text: part, After: after})
		return page.Runs, page.Next, err
	}, func(s bounce.Status) string { return s.Run })
})

// decisionID completes what [protocolAndID] reads.
func decisionID(l idLookup, text string) (string, error) {
	protocol, rest := protocolAndID(text)
	kind := map[acp.Protocol]idKind{acp.ACP: proposalID, acp.Agora: agoraID, acp.Deliberatic: idBefore("=", roundID), acp.Bounce: idBefore("=", runID)}[protocol]
	if kind == nil {
		return text, nil
	}
	id, err := kind(l, rest)
	return strings.TrimSuffix(text, rest) + id, err
}

var webhookID = idAmong(shortid.OfULID, func(l idLookup, _ string) ([]string, error) {
	return shortid.Pages(func(after string) ([]webhook.Webhook, string, error) {
		page, err := queryFor(l, webhook.QueryList, webhook.Paging{After: after})
		return page.Webhooks, page.Next, err
	}, func(w webhook.Webhook) string { return w.ID })
})

var changeID = idAmong(shortid.OfULID, func(l idLookup, _ string) ([]string, error) {
	list, err := queryFor(l, membership.QueryChanges, struct{}{})
	return idsOf(list.Changes, func(c membership.Change) string { return c.Change }), err
})

var (
	partOfNodeID = shapedLike(`^[0-9A-Za-z]{4,51}$`)
	partOfKey    = shapedLike(`^[0-9A-Za-z_-]{4,42}$`) // 32 bytes in base64url
)

var nodeID = idAmong(partOfNodeID, func(l idLookup, _ string) (ids []string, err error) {
	err = l.call(l.cmd, func(ctx context.Context, c *client.Client) error {
		peers, err := c.Peers(ctx)
		for _, p := range peers {
			ids = append(ids, p.NodeID)
		}
		return err
	})
	return ids, err
})

// memberID is [nodeID] that refuses an unknown ID of the length that peers prints.
func memberID(l idLookup, text string) (string, error) {
	id, err := nodeID(l, text)
	if err == nil && id == shortID(id) {
		err = &usageError{fmt.Sprintf("0 members have an id that ends in %q", text), "name one as `deliberd peers` shows it"}
	}
	return id, err
}

var invitationKey = idAmong(partOfKey, func(l idLookup, _ string) ([]string, error) {
	list, err := queryFor(l, membership.QueryInvitations, membership.InvitationsParams{})
	return idsOf(list.Invitations, func(i membership.InvitationView) string { return i.Key }), err
})

// keyID completes a key of the principal that agent revoke or console revoke is about.
var keyID = idAmong(partOfKey, func(l idLookup, _ string) (ids []string, err error) {
	owner := l.given[0]
	if person := l.cmd.Flags().Lookup("person"); person != nil {
		owner, err = l.personOrMe(person.Value.String())
	} else if v, err := queryFor(l, registry.QueryGet, registry.GetParams{ID: owner}); err == nil && v.JWK != nil {
		ids = append(ids, v.JWK.KID)
	}
	if err != nil {
		return nil, err
	}
	list, _ := queryFor(l, registry.QueryKeys, registry.GetParams{ID: owner}) // state-machine version 1 has no such keys
	for _, k := range list.Keys {
		ids = append(ids, k.KID)
	}
	return ids, nil
})

var tokenID = idAmong(shapedLike(`^[0-9a-fA-F]{4,15}$`), func(l idLookup, _ string) (ids []string, err error) {
	err = l.tokenAdmin(l.cmd, func(ctx context.Context, admin hosted.Admin) error {
		all, err := admin.List(ctx)
		ids = idsOf(all, func(i hosted.Info) string { return i.ID })
		return err
	})
	return ids, err
})

// hostedView reads the node's list of Coalitions, or one of them.
func hostedView[T any](l idLookup, id string) (view T, err error) {
	err = l.operator(l.cmd, func(ctx context.Context, o *member.Operator) error {
		raw, err := o.Coalitions(ctx, id)
		if err != nil {
			return err
		}
		return json.Unmarshal(raw, &view)
	})
	return view, err
}
