package hosting

import (
	"context"
	"encoding/json"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine"
)

// HostedCard is the signed agent card of a hosted seat. It refuses with not_found if there is none.
func (s *Service) HostedCard(ctx context.Context, id, participant string) (card json.RawMessage, err error) {
	none := machine.Refuse(machine.CodeNotFound, "take the card_url of its coalition.join; the host has only the cards of seats whose keys it keeps", "there is no such hosted seat")
	if _, err := ulid.ParseStrict(id); err != nil {
		return nil, none
	}
	err = s.judge(ctx, func(r host.Reader) (err error) {
		if card, err = r.HostedCard(id, participant); err == nil && card == nil {
			return none
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return card, s.cfg.Settled(ctx)
}
