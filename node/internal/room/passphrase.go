package room

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/machine"
)

// keyPassphrase has the owner's locked token in their vault. No model is given a key with this prefix.
const keyPassphrase = "room:passphrase"

// The size of a passphrase, in characters.
const (
	minPassphrase = 12
	maxPassphrase = 200
	minDistinct   = 6
)

// PassphraseRequest is the body of POST /v1/room/passphrase. An empty passphrase removes it.
type PassphraseRequest struct {
	Passphrase *string `json:"passphrase"`
}

// PassphraseState is the response of /v1/room/passphrase.
type PassphraseState struct {
	Set bool `json:"set"`
}

// ReturnRequest is the body of POST /v1/door/owner.
type ReturnRequest struct {
	Code       string `json:"code"`
	Passphrase string `json:"passphrase"`
}

// wayBack gives an owner their token for a passphrase. It is the same token, so their other browsers keep working.
type wayBack struct {
	routes  *routes
	guesses *guesses
	hashing chan struct{} // one key is derived at a time, which bounds the memory and the processors in use
}

func newWayBack(h *routes) *wayBack { return &wayBack{h, newGuesses(), make(chan struct{}, 1)} }

func (w *wayBack) inTurn(ctx context.Context, derive func() error) error {
	select {
	case w.hashing <- struct{}{}:
		defer func() { <-w.hashing }()
		return derive()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// asTyped removes what differs between keyboards: capitals, spacing and the encoding of accents.
func asTyped(passphrase string) string {
	return strings.Join(strings.Fields(strings.ToLower(norm.NFKC.String(passphrase))), " ")
}

// checkPassphrase refuses what a guest would try first. known is the text that guests can read.
func checkPassphrase(passphrase, known string) error {
	const fix = "use three or four unrelated words"
	const obvious = "password1234567890123456 passphrase123456 passwordpassword qwertyuiopasdfghjkl abcdefghijklmnopqrstuvwxyz"
	letters := slices.Sorted(slices.Values([]rune(passphrase)))
	switch {
	case len(letters) < minPassphrase || len(letters) > maxPassphrase:
		return machine.Refuse(machine.CodeMalformed, fix, "a passphrase has %d to %d characters", minPassphrase, maxPassphrase)
	case len(slices.Compact(letters)) < minDistinct || strings.Contains(asTyped(known)+obvious, passphrase):
		return machine.Refuse(machine.CodeMalformed, fix, "a guest could guess this passphrase")
	}
	return nil
}

func (c *caller) hasPassphrase(ctx context.Context) (any, error) {
	if err := c.checkOwner(); err != nil {
		return nil, err
	}
	vault, err := c.hosted.Vault(ctx)
	return PassphraseState{vault[keyPassphrase] != nil}, err
}

func (w *wayBack) setPassphrase(c *caller, ctx context.Context, in PassphraseRequest) (any, error) {
	switch err := c.checkOwner(); {
	case err != nil:
		return nil, err
	case in.Passphrase == nil:
		return nil, machine.Refuse(machine.CodeMalformed, `send one, or "" to remove it`, "the body has no passphrase")
	case *in.Passphrase == "":
		_, err := c.hosted.Store(ctx, seats.Values{keyPassphrase: json.RawMessage("null")})
		return PassphraseState{}, err
	}
	passphrase := asTyped(*in.Passphrase)
	if err := checkPassphrase(passphrase, c.title()+" "+c.charter.Goal+" "+c.me.label()); err != nil {
		return nil, err
	}
	var locked seats.LockedToken
	err := w.inTurn(ctx, func() (err error) {
		locked, err = seats.LockToken(httpapi.Bearer(c.request.Request), c.id, passphrase)
		return err
	})
	if err == nil {
		_, err = c.hosted.Store(ctx, seats.Values{keyPassphrase: canon.MustMarshal(locked)})
	}
	return PassphraseState{true}, err
}

func (w *wayBack) restore(ctx context.Context, r request) (any, error) {
	var in ReturnRequest
	if err := r.decode(&in); err != nil {
		return nil, err
	}
	code := secretOf(in.Code)
	if code == "" || in.Passphrase == "" {
		return nil, machine.Refuse(machine.CodeMalformed, "send both", "the body lacks the room's code or the passphrase")
	}
	found, err := w.routes.roomOfCode(ctx, r, code)
	if err != nil {
		return nil, err
	}
	vault, err := found.vault(ctx, found.owner())
	if err != nil {
		return nil, err
	}
	var locked seats.LockedToken
	if json.Unmarshal(vault[keyPassphrase], &locked) != nil {
		return nil, notOpen("open your own link, or set a passphrase in the browser in which you started the room",
			"the organizer has set no passphrase")
	}
	if err := w.guesses.charge(found.id, r.RemoteAddr); err != nil {
		return nil, err
	}
	var token string
	err = w.inTurn(ctx, func() error {
		var right bool
		if token, right = locked.Open(found.id, asTyped(in.Passphrase)); !right {
			return machine.Refuse("wrong_passphrase", "try again, or open your own link", "this is not the organizer's passphrase")
		}
		return nil
	})
	return Joined{found.id, found.owner(), token, found.hostKey()}, err
}
