package freeport

import (
	"net"
	"testing"
)

func TestAPortThatIsReservedOrInUseIsNotTaken(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for what, port := range map[string]int{"reserved": Find(t), "in use": l.Addr().(*net.TCPAddr).Port} {
		if _, err := hold(port); err == nil {
			t.Errorf("took a port that is %s", what)
		}
	}
}
