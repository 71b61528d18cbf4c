package seats

import (
	"context"
	"encoding/json"
	"maps"
	"strconv"
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine"
)

// Bounds of one vault.
const (
	MaxVaultBytes = 32 << 10 // as JSON
	MaxVaultKeys  = 256
	maxKeyBytes   = 128
)

// Values are a vault's content: JSON values by key.
type Values map[string]json.RawMessage

// Merge returns the values with changes applied; a null removes its key. Refusals name no value.
func (v Values) Merge(changes Values) (Values, error) {
	out := Values{}
	maps.Copy(out, v)
	for key, value := range changes {
		if key == "" || len(key) > maxKeyBytes || strings.ContainsFunc(key, unicode.IsControl) {
			return nil, machine.Refuse(string(coalition.SchemaInvalid), "use a shorter, printable key", "a vault key has 1 to %d bytes and no control characters", maxKeyBytes)
		}
		delete(out, inherited+key)
		if out[key] = value; string(value) == "null" {
			delete(out, key)
		}
	}
	text, err := encode(out)
	if err == nil && (len(text) > MaxVaultBytes || len(out) > MaxVaultKeys) {
		err = machine.Refuse("too_large", "store less, or remove keys by setting them to null", "a vault holds at most %d keys and %d bytes of JSON; nothing was changed", MaxVaultKeys, MaxVaultBytes)
	}
	return out, err
}

// JSON is the values as they are stored.
func (v Values) JSON() ([]byte, error) { return encode(v) }

// Private lists the strings at any depth of the values. Keys that begin with "public:" are left out.
func (v Values) Private() (texts []string) {
	var walk func(any)
	walk = func(value any) {
		switch value := value.(type) {
		case string:
			texts = append(texts, value)
		case []any:
			for _, item := range value {
				walk(item)
			}
		case map[string]any:
			for _, item := range value {
				walk(item)
			}
		}
	}
	for key, text := range v {
		var value any
		if !strings.HasPrefix(key, "public:") && json.Unmarshal(text, &value) == nil {
			walk(value)
		}
	}
	return texts
}

func (x *Seat) vaultLabel(viewer string, revision uint64) string {
	return x.s.label("vault "+strconv.FormatUint(revision, 10), x.Coalition, viewer)
}

// Vault decrypts the seat's vault. It is empty once the Coalition has ended. A seat that was
// read with its holder's token lacks the values of earlier holders; see [Seat.Reissue].
func (x *Seat) Vault(ctx context.Context) (Values, error) {
	values, err := x.stored(ctx)
	return values.view(x.Token == ""), err
}

func (x *Seat) stored(ctx context.Context) (Values, error) {
	values := Values{}
	if x.Ended() || x.secrets.Vault == "" {
		return values, nil
	}
	key, err := x.seatKey(ctx)
	if err != nil {
		return nil, err
	}
	return values, decrypt(key, x.vaultLabel(x.link.Viewer, x.secrets.Revision), x.secrets.Vault, &values)
}

// Store merges changes into the vault and returns the result. Concurrent changes at other nodes are kept.
func (x *Seat) Store(ctx context.Context, changes Values) (Values, error) {
	for {
		values, err := x.store(ctx, changes)
		if !refusedWith(err, string(coalition.StaleSubject)) && !refusedWith(err, machine.CodeNotFound) {
			return values, err
		}
		if err := x.s.cfg.CatchUp(ctx); err != nil {
			return nil, err
		}
		err = x.s.cfg.Read(func(r host.Reader) (err error) {
			x.secrets, err = r.SeatSecrets(x.Coalition, x.link.Viewer)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
}

func (x *Seat) store(ctx context.Context, changes Values) (Values, error) {
	key, err := x.seatKey(ctx)
	if err != nil {
		return nil, err
	}
	values, err := x.stored(ctx)
	if err == nil {
		values, err = values.Merge(changes)
	}
	if err != nil {
		return nil, err
	}
	body := host.StoreVault{Coalition: x.Coalition, Viewer: x.link.Viewer, Revision: x.secrets.Revision + 1}
	if body.Vault, err = encrypt(key, x.vaultLabel(body.Viewer, body.Revision), values); err != nil {
		return nil, err
	}
	err = x.s.cfg.Read(func(r host.Reader) error { // a refusal should cost the node's quota nothing
		_, err := r.WithVault(body)
		return err
	})
	if err != nil {
		return nil, err
	}
	return values.view(false), x.s.act(ctx, string(host.KindStoreVault), body)
}

// Private lists the private strings in all hosted vaults of a Coalition.
func (s *Service) Private(ctx context.Context, id string) (texts []string, err error) {
	all, err := s.All(id)
	for i := 0; i < len(all) && err == nil; i++ {
		var values Values
		if values, err = all[i].Vault(ctx); refusedWith(err, CodeDamaged) {
			err = nil // nobody can read it, so nobody can leak it
		}
		texts = append(texts, values.Private()...)
	}
	return texts, err
}
