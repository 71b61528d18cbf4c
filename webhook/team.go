package webhook

// A team's channel gets what a domain's rule keeps from other webhooks. Only those who could take any of the team's
// keys anyway may choose its address: the operator and its leads.

import (
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// Detail is how much a team's channel is told of a tool call.
type Detail string

// The details.
const (
	Changes  Detail = "changes"  // the project, the change, who is asked and who has answered
	Commands Detail = "commands" // and the command
)

// connectedEvent lets everybody see that calls leave the cluster. In an export of activity, release 0.5.0 accepts a new
// event only under the name of the registry or of membership, and with its type as the title.
const connectedEvent = "registry.chat_connected"

// connected is that event's data.
type connected struct {
	Webhook string `json:"webhook"`
	Team    Detail `json:"team"`
}

// connect makes way for a team's channel. It replaces the Slack webhooks to that URL which the actor may remove, so
// that no message comes twice, and commands stop when somebody chooses that.
func (s *step) connect(b AddSlack) error {
	if err := s.needLead(); err != nil {
		return err
	}
	earlier, err := s.list(Paging{Limit: new(MaxAll)})
	if err != nil {
		return err
	}
	for _, w := range earlier.Webhooks {
		if w.Form != Slack || w.URL != b.URL {
			continue
		}
		if _, err := s.remove(Named{w.ID}); err != nil {
			return err
		}
	}
	event := connectedEvent
	if b.Team == Commands {
		event += "_with_commands"
	}
	s.Emit(event, s.ID, connected{s.ID, b.Team})
	return nil
}

// needLead refuses unless an operator's primary key signs, or a person's device with the scope people.
func (s *step) needLead() error {
	p, _, err := s.World.Principal(s.Actor)
	if err != nil {
		return err
	}
	if keys := roster.KeyringOf(s.World); keys != nil && p.Kind != machine.Agent {
		if leads, err := keys.Deputy(s.KID, "registry.invite"); err != nil || leads != "" {
			return err
		}
		if primary, err := keys.Primary(s.Actor); err != nil || p.Kind == machine.Operator && primary == s.KID {
			return err
		}
	}
	return machine.Refuse(machine.CodeNotAuthorized, "ask the operator, or the team's lead, who does it under People in the console",
		"a team's channel needs an operator's primary key, or a person's device with the scope people")
}

func (w Webhook) ofLead() bool { return w.Team != "" && w.Owner != w.Operator }

// outlivesKey keeps a lead's channel when its key has only expired, as it does daily under single sign-on. The people
// whom that key has added stay too. Revoking a later key of the lead ends the channel, because that may be a demotion.
func (s *step) outlivesKey(keys roster.Keyring, w *Webhook, e machine.Event) (bool, error) {
	if !w.ofLead() || e.Subject == w.Owner && e.Type != secondaryEnded {
		return false, nil
	}
	if lead, _, err := s.World.Principal(w.Owner); err != nil || !lead.Active {
		return false, err
	}
	revoked, err := keys.RevokedSince(w.KID, s.Seq)
	return !revoked, err
}
