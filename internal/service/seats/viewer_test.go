package seats

import (
	"crypto/sha256"
	"fmt"
	"testing"

	"github.com/deliberd/deliberd/coalition/host"
)

func TestASeatThatWasLinkedWithoutTheTokenIsIgnored(t *testing.T) {
	l := newLab(t)
	v := l.nodes["a"].Viewer([]byte("secret"))
	l.set("viewer/"+v.id+"/"+room, "")
	for token, want := range map[string]int{v.token(room, "x"): 1, "a voter's own": 0} {
		hash := sha256.Sum256([]byte(token))
		l.set("seat/"+room+"/mia", fmt.Sprintf(`{"token":"%x"}`, hash))
		l.set("hosted/"+room+"/"+v.id, fmt.Sprintf(`{"coalition":%q,"participant":"mia","invitation":"x","token":"%x"}`, room, hash))
		if all, err := v.Seats(t.Context()); len(all) != want || err != nil {
			t.Errorf("%d seats, want %d: %v", len(all), want, err)
		}
	}
}

func TestAVaultOpensOnlyAtItsOwnSeatAndRevision(t *testing.T) {
	l := newLab(t)
	name, key := l.shared()
	seat := func(viewer string, revision uint64, vault string) *Seat {
		x := &Seat{s: l.nodes["a"], link: host.HostedSeat{Viewer: viewer}, secrets: &host.SeatSecrets{SeatKey: name.Hash, Revision: revision, Vault: vault}}
		x.Coalition = room
		return x
	}
	vault, err := encrypt(key, seat("mia", 0, "").vaultLabel("mia", 1), Values{"a": []byte("1")})
	if got, unread := seat("mia", 1, vault).Vault(t.Context()); err != nil || unread != nil || string(got["a"]) != "1" {
		t.Fatal(got, err, unread)
	}
	for _, other := range []*Seat{seat("tom", 1, vault), seat("mia", 2, vault)} {
		if _, err := other.Vault(t.Context()); !refusedWith(err, CodeDamaged) {
			t.Errorf("a copied vault: %v", err)
		}
	}
}
