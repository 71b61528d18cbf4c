package p2p

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func sizeText(bytes int) string {
	switch {
	case bytes == 0:
		return "0"
	case bytes%mib == 0:
		return fmt.Sprint(bytes/mib, " MiB")
	}
	return fmt.Sprint(bytes/kib, " KiB")
}

func TestTheDocsGiveTheBoundsOfEveryProtocolAndRole(t *testing.T) {
	page, err := os.ReadFile("../docs/internals/peers.md")
	if err != nil {
		t.Fatal(err)
	}
	protocols, messages, _ := strings.Cut(string(page), "## Messages")
	row := func(cells ...any) {
		if want := fmt.Sprintf(strings.Repeat("| %v ", len(cells))+"|\n", cells...); !strings.Contains(string(page), want) {
			t.Errorf("the page lacks the row %s", want)
		}
	}
	protocolRow := func(name string, b bounds) {
		row(name, sizeText(b.request), sizeText(b.response), b.streams, sizeText(b.inFlight), b.framesPerSecond, sizeText(b.bytesPerSecond))
	}
	protocolRow("any other, in a Go program", defaultBounds)
	for name, b := range nodeBounds {
		protocolRow("`"+name+"`", b)
		if !strings.Contains(messages, "\n| `"+name+"` |") {
			t.Errorf("the page lists no message of %s", name)
		}
	}
	if rows := strings.Count(protocols, "\n| `"); rows != len(nodeBounds) {
		t.Errorf("the page has %d protocols, the code %d", rows, len(nodeBounds))
	}
	for role, a := range map[string]allowance{"voter": voterAllowance, "observer": observerAllowance, "removed node, holder of an invitation": guestAllowance, "any, in a Go program": defaultAllowance} {
		row(role, a.conns, a.streams, sizeText(a.windows), a.opensPerSecond)
	}
}

func TestTheLargestFrameOfEachProtocolFitsItsBudget(t *testing.T) {
	for name, b := range nodeBounds {
		if largest := max(b.request, b.response); largest > min(b.inFlight, inFlightOfOneNonVoter) {
			t.Errorf("%s: a frame of %d bytes would wait for ever", name, largest)
		}
		if b.streams < maxIdle {
			t.Errorf("%s: a caller's idle streams would take all %d", name, b.streams)
		}
	}
}
