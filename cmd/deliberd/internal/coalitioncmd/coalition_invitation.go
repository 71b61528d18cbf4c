package coalitioncmd

import (
	"encoding/json"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
)

// linkParts holds the flags of coalition join that stand in for parts of a link.
type linkParts struct{ code, card, hostKey string }

// bareInvitation is too long for a short code, and is no link.
var bareInvitation = lazyregexp.New(`^[^\s:#&]{20,}$`)

// uncheckedLink is another host's link, or one of ours that has lost its host key. Nothing
// tells them apart, so it is taken only with a key to pin.
var uncheckedLink = lazyregexp.New(`^https?://[^\s#]+#invitation=[^\s:#&%]+$`)

// linkOf makes one link of all the ways to name an invitation.
func (a *app) linkOf(cmd *cobra.Command, given []string, way linkParts) (string, error) {
	if (len(given) == 0) == (way.code == "") {
		return "", cli.Usage("join needs either LINK or --code")
	}
	i := member.Invitation{HostCard: way.card, Code: way.code, Short: !bareInvitation.MatchString(way.code)}
	if way.code == "" {
		text, err := invitationIn(given[0])
		switch {
		case err != nil:
			return "", err
		case !strings.Contains(text, "://") && (way.card != "" || cmd.Flags().Changed("node")):
			i.Code, i.Short = text, false
		case way.card != "":
			return "", cli.Usage("a link names its host: leave --card out")
		case way.hostKey != "" && uncheckedLink.MatchString(text):
			i.HostCard, i.Code, _ = strings.Cut(text, "#invitation=")
			i.Short = false
		case uncheckedLink.MatchString(text):
			return "", machine.Refuse(member.CodeBadInvitation, "copy the whole link again, and paste it in quotes; if it is another host's and ends so, add --host-key KEY, or give its parts: --card URL -- INVITATION",
				"the link is incomplete: it names no host key and has no checksum")
		default:
			if i, err = member.ParseInvitation(text); err != nil {
				return "", err
			}
		}
	}
	if i.HostCard == "" {
		card, err := url.JoinPath(a.Cfg.Node[0], ".well-known", "agent-card.json")
		if err != nil {
			return "", err
		}
		i.HostCard, i.Nodes = card, a.Cfg.Node[1:]
	}
	if way.hostKey != "" {
		key := coalition.OwnerKey{KTY: "OKP", CRV: "Ed25519", KID: "that of the card"}
		if json.Unmarshal([]byte(way.hostKey), &key) != nil {
			key.X = way.hostKey
		}
		if _, err := key.Public(); err != nil {
			return "", &cli.UsageError{Message: "--host-key is no Ed25519 public key", Fix: "give the host's JWK, or its x: 43 characters of base64url"}
		}
		switch {
		case i.HostKey == nil:
			i.HostKey = &coalition.OwnerKey{X: key.X} // checked against the card before the invitation is sent
		case i.HostKey.X != key.X:
			return "", cli.Usage("the link names another host key than --host-key")
		}
	}
	return i.String(), nil
}
