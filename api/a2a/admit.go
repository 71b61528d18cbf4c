package a2a

import (
	"context"
	"net/http"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/machine"
)

// Admitter is a Host that lets people in whom nobody has invited by name (Coalition
// Protocol v0.1, "Admission by short code and knock"). It refuses with not_found
// where there is no such Coalition.
type Admitter interface {
	// Admit changes how people come into a Coalition of the operator's.
	Admit(ctx context.Context, coalitionID string, how Admittance) (Admitted, error)
	// Respond answers somebody who knocks at one, by the knock's key.
	Respond(ctx context.Context, coalitionID, knock string, yes bool) error
	// Listed are Coalitions behind an id that strangers may knock on.
	Listed(ctx context.Context, after string) (Listings, error)
	// Knock asks the opener to let a stranger in. Repeated it changes nothing.
	Knock(ctx context.Context, coalitionID string, k Knock) error
	// Answer is what the opener has said to a knock, for who holds its secret.
	Answer(ctx context.Context, coalitionID, secret string) (Answered, error)
}

// Admittance is what an operator changes; what is nil stays as it is.
type Admittance struct {
	Seats  *int     `json:"seats"`  // how many a new short code admits; 0 only stops the present one
	Listed *bool    `json:"listed"` // whether strangers see the Coalition's goal, and may knock
	Roles  []string `json:"roles"`  // the only ones that those who come in from now on may take
}

// Admitted is what an opener hands on.
type Admitted struct {
	Code        string             `json:"code,omitempty"` // the new short code
	HostCardURL string             `json:"host_card_url"`
	HostKey     coalition.OwnerKey `json:"host_key"` // for members to pin
}

// Listings is a page of Coalitions that strangers may knock on.
type Listings struct {
	Coalitions []Listing `json:"coalitions"`
	Next       string    `json:"next,omitempty"` // after, for the rest
}

// Listing is what strangers see of a Coalition.
type Listing struct {
	CoalitionID string `json:"coalition_id"`
	Goal        string `json:"goal"`
}

// Knock is a stranger who asks to be let in.
type Knock struct {
	// Key is x of the Ed25519 key whose seed is the knock's secret: 32 random
	// bytes that only the stranger has, in base64url. No node knows them yet.
	Key  string `json:"key"`
	Name string `json:"name"` // what the opener is shown
}

// Answered is what became of a knock.
type Answered struct {
	// Answer is "waiting", "yes", or "no": it admits nobody, or nobody any more.
	Answer string `json:"answer"`
	// Invitation comes with a yes, to be redeemed once. It is the same however
	// often it is asked for.
	Invitation string `json:"invitation,omitempty"`
}

// How often strangers at one address may try, in an hour.
const (
	codesAnHour  = 600
	knocksAnHour = 20
)

// smallBody is the most bytes of a body that holds a few short texts.
const smallBody = 4096

// stranger reads the body of a call that is open to anybody: they take turns. done
// ends the turn and may be called twice; it is nil where the call has been answered.
func (d *Door) stranger(w http.ResponseWriter, r *http.Request, most int64, ask any) (done func()) {
	body, err := d.http.ReadJSON(w, r, most)
	if err == nil {
		done, err = d.turns.Take(r.Context(), len(body))
	}
	if err == nil {
		if err = read(body, ask); err == nil {
			return done
		}
		done()
	}
	d.fail(w, r, err)
	return nil
}

func (d *Door) listed(w http.ResponseWriter, r *http.Request) {
	done, err := d.turns.Take(r.Context(), 0)
	if err != nil {
		d.fail(w, r, err)
		return
	}
	defer done()
	askHost(d, w, r, func(ctx context.Context, host Admitter) (any, error) {
		return host.Listed(ctx, r.URL.Query().Get("after"))
	})
}

type nothing struct{}

func (d *Door) knock(w http.ResponseWriter, r *http.Request) {
	var k Knock
	done := d.stranger(w, r, smallBody, &k)
	if done == nil {
		return
	}
	done()
	if err := d.callers.Charge(r, knocksAnHour); err != nil {
		d.fail(w, r, err)
		return
	}
	askHost(d, w, r, func(ctx context.Context, host Admitter) (any, error) {
		return nothing{}, host.Knock(ctx, r.PathValue("id"), k)
	})
}

func (d *Door) answered(w http.ResponseWriter, r *http.Request) {
	var ask struct {
		Secret string `json:"secret"`
	}
	done := d.stranger(w, r, smallBody, &ask)
	if done == nil {
		return
	}
	done()
	askHost(d, w, r, func(ctx context.Context, host Admitter) (any, error) {
		return host.Answer(ctx, r.PathValue("id"), ask.Secret)
	})
}

func admittance(ctx context.Context, host Admitter, r *http.Request, how Admittance) (any, error) {
	return host.Admit(ctx, r.PathValue("id"), how)
}

type knockAnswer struct {
	Yes *bool `json:"yes"`
}

func respond(ctx context.Context, host Admitter, r *http.Request, said knockAnswer) (any, error) {
	if said.Yes == nil {
		return nil, machine.Malformed("yes is missing: say true or false")
	}
	return nothing{}, host.Respond(ctx, r.PathValue("id"), r.PathValue("knock"), *said.Yes)
}
