// The addresses in an old state must not displace newer ones.

package peers

import (
	"reflect"
	"testing"

	"github.com/deliberd/deliberd/membership"
)

func TestANewcomerKeepsTheAddressesThatItWasGiven(t *testing.T) {
	at := func(id string, addrs ...string) membership.Node { return membership.Node{Node: id, Addrs: addrs} }
	c := &Set{Admit: map[string]bool{"a": true}, Members: []membership.Node{at("a", "old")}}
	c.Introduce(at("a", "new"))
	c.Introduce(at("b", "only"))
	if !c.Admit["b"] || !reflect.DeepEqual(c.Members, []membership.Node{at("a", "old", "new"), at("b", "only")}) {
		t.Errorf("%+v", c)
	}
}
