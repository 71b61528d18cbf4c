package a2a

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/machine"
)

func (d *Door) redeem(w http.ResponseWriter, r *http.Request) {
	var ask Redemption
	done := d.stranger(w, r, 2*card.MaxBytes, &ask)
	if done == nil {
		return
	}
	defer done()
	ask = ask.unwrapped()
	ask.Key = r.Header.Get("Idempotency-Key")
	err := ask.check(time.Now())
	if err == nil && ask.Code != "" { // short enough to be guessed
		err = d.callers.Charge(r, codesAnHour)
	}
	if err != nil {
		d.fail(w, r, err)
		return
	}
	done() // what is dear is over: the host may wait for the others
	ctx, cancel := context.WithTimeout(r.Context(), d.cfg.Timeout)
	defer cancel()
	redeem := d.cfg.Host.Redeem
	if len(ask.Card) == 0 && d.cfg.Cardless != nil {
		redeem = d.cfg.Cardless
	}
	admission, err := redeem(ctx, ask)
	d.answer(w, r, admission, err)
}

// check verifies the card that comes with a redemption: by the key that it names
// itself, since its agent is met for the first time. Nothing is fetched.
func (r Redemption) check(at time.Time) error {
	if (r.Invitation == "") == (r.Code == "") || len(r.Invitation) > 256 || len(r.Code) > 64 || len(r.CardURL) > 2048 {
		return machine.Refuse(machine.CodeMalformed, "send the invitation or the code as you got it", "the body has no invitation, or a text in it is too long")
	}
	if n := len(r.Key); n != 0 && (n < 32 || n > 256) {
		return machine.Refuse(machine.CodeMalformed, "make a random one, such as a UUID, for each redemption", "Idempotency-Key has %d characters, not 32 to 256", n)
	}
	if (r.CardURL == "") != (len(r.Card) == 0) {
		return machine.Refuse(machine.CodeMalformed, "send both card_url and card, or neither to have the host keep your keys", "the body has only one of card_url and card")
	}
	if len(r.Card) == 0 {
		return nil
	}
	c, err := card.Parse(r.Card)
	if err == nil {
		_, err = c.Verify(c.Keys(), at)
	}
	return err
}

func create(ctx context.Context, host Host, _ *http.Request, charter json.RawMessage) (any, error) {
	if err := read(charter, new(map[string]json.RawMessage)); err != nil {
		return nil, err
	}
	return host.Create(ctx, charter)
}

func coalitions(ctx context.Context, host Director, r *http.Request, _ nothing) (any, error) {
	return host.Coalitions(ctx, r.PathValue("id"))
}

func plan(ctx context.Context, host Director, r *http.Request, how json.RawMessage) (any, error) {
	return host.Plan(ctx, r.PathValue("id"), how)
}

type invitee struct {
	Participant string `json:"participant"`
}

// invite answers as create does, with the code once more by itself.
func invite(ctx context.Context, host Inviter, r *http.Request, who invitee) (any, error) {
	created, err := host.Invite(ctx, r.PathValue("id"), []string{who.Participant})
	if err != nil {
		return nil, err
	}
	return struct {
		Created
		Invitation string `json:"invitation"`
	}{created, created.Invitations[0].Invitation}, nil
}

// hostEvent is the body of host-events. Its type lacks the prefix "coalition.".
type hostEvent struct {
	Type    string           `json:"type"`
	Payload json.RawMessage  `json:"payload"`
	Scope   *coalition.Scope `json:"scope"`
	Sources []string         `json:"sources"`
}

// originate answers 200 with {accepted, receipt}, and as well with the signed
// coalition.error that the host gives itself.
func originate(ctx context.Context, host Host, r *http.Request, e hostEvent) (any, error) {
	a, err := host.Originate(ctx, r.PathValue("id"), Event{Type: coalition.Type("coalition." + e.Type), Payload: e.Payload, Scope: e.Scope, Sources: e.Sources})
	if a.Error != nil {
		return a.Error, err
	}
	return map[string]json.RawMessage{"accepted": a.Event, "receipt": a.Receipt}, err
}
