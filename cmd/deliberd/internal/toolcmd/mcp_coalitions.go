package toolcmd

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/coalition/member"
)

// seatOptions are the flags of "deliberd mcp" that concern Coalitions.
type seatOptions struct{ dir, vault string }

func (a *app) seatFlags(f *pflag.FlagSet, o *seatOptions) {
	f.StringVar(&o.dir, "coalitions", "", "directory for Coalition keys and receipts; if set, --key is optional (default: NAME.coalitions next to the identity file)")
	f.StringVar(&o.vault, "vault", "", "vault file whose private values the web_search tool refuses to send")
	a.AddFlags(f, []string{"search_url"})
}

// mcpParticipant is the owner of the key, or somebody who takes part in Coalitions only.
func (a *app) mcpParticipant(o seatOptions) (*mcp.Participant, error) {
	if a.Cfg.As == "" && o.dir != "" {
		return &mcp.Participant{Credential: "local"}, nil
	}
	c, err := a.Dial(false)
	if err != nil {
		return nil, err
	}
	return &mcp.Participant{Credential: c.Me().Key().KID(), Client: c}, nil
}

// coalitionTools are the Coalition tools with keys on this machine.
func (a *app) coalitionTools(o seatOptions, p *mcp.Participant) (set mcp.Toolset, err error) {
	dir, err := filepath.Abs(cmp.Or(o.dir, strings.TrimSuffix(a.IdentityPath(a.Cfg.As), ".json")+".coalitions"))
	if err != nil {
		return set, err
	}
	name := filepath.Base(dir)
	if p.Client != nil {
		name = p.Client.Me().ID
	}
	client, err := a.HTTP()
	if err != nil {
		return set, err
	}
	cfg := coalitions.Config{Account: func(*mcp.Participant) coalitions.Account { return coalitions.Local(dir, name, a.Cfg.Node, client) }}
	if cfg.Search, err = coalitions.NewProvider(a.Cfg.SearchURL); err == nil && o.vault != "" {
		cfg.Private, err = vaultValues(o.vault)
	}
	return coalitions.Toolset(cfg), err
}

// vaultValues are the texts that a vault holds.
func vaultValues(path string) ([]string, error) {
	v, err := member.ReadVault(path)
	if err != nil {
		return nil, err
	}
	values := slices.AppendSeq(v.Can, maps.Keys(v.Costs))
	for _, set := range v.Sets {
		values = append(values, set.Elements...)
	}
	for _, w := range v.Free {
		values = append(values, w.Start, w.End)
	}
	return values, nil
}
