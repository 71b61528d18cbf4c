package network

import (
	"fmt"
	"io"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// wire is a host that sends what it is given and notes what arrives.
type wire struct {
	out   chan []byte
	began time.Time

	mu      sync.Mutex
	numbers []byte
	times   []time.Duration
}

func (w *wire) Read(b []byte) (int, error) {
	if packet, ok := <-w.out; ok {
		return copy(b, packet), nil
	}
	return 0, io.EOF
}

func (w *wire) Write(packet []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.numbers, w.times = append(w.numbers, packet[len(packet)-1]), append(w.times, time.Since(w.began))
	return len(packet), nil
}

func (w *wire) Close() error { close(w.out); return nil }

// packet is a TCP segment of 100 bytes that ends with a number.
func packet(to int, number byte) []byte {
	p := make([]byte, 100)
	p[0], p[9], p[ipHeader+13], p[99] = plainIPv4, tcp, flagACK, number
	copy(p[16:], Address(to).AsSlice())
	return p
}

func TestEachRuleDoesWhatItSaysOnItsLinksUntilItIsLifted(t *testing.T) {
	const sent = 200
	for name, c := range map[string]struct {
		rule  Rule
		holds func(got *wire, hits int) bool
	}{
		"none":      {Rule{}, func(w *wire, hits int) bool { return len(w.numbers) == sent && hits == 0 && w.times[sent-1] == 0 }},
		"cut":       {Rule{Loss: 1}, func(w *wire, hits int) bool { return len(w.numbers) == 0 && hits == sent }},
		"loss":      {Rule{Loss: 0.25}, func(w *wire, hits int) bool { return len(w.numbers) == sent-hits && hits > 30 && hits < 70 }},
		"duplicate": {Rule{Duplicate: 0.25}, func(w *wire, hits int) bool { return len(w.numbers) == sent+hits && hits > 30 }},
		"reorder":   {Rule{Reorder: 0.25}, func(w *wire, _ int) bool { return len(w.numbers) == sent && !slices.IsSorted(w.numbers) }},
		"reset":     {Rule{Reset: 1}, func(w *wire, hits int) bool { return len(w.numbers) == 0 && hits == sent }},
		"delay": {Rule{Delay: time.Second}, func(w *wire, hits int) bool {
			return w.times[0] == time.Second && w.times[sent-1] == time.Second && hits == sent
		}},
		"jitter": {Rule{Jitter: time.Second}, func(w *wire, _ int) bool {
			return slices.IsSorted(w.numbers) && w.times[0] < w.times[sent-1] && w.times[sent-1] <= time.Second
		}},
		"rate": {Rule{Rate: 1000}, func(w *wire, _ int) bool { return w.times[sent-1] == 20*time.Second }},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, wires := NewSwitch(1), map[int]*wire{}
			for port := 1; port <= 4; port++ {
				wires[port] = &wire{out: make(chan []byte), began: time.Now()}
				s.Attach(port, wires[port])
			}
			c.rule.Links = func(from, to int) bool { return from == 1 && to != 3 }
			lift := s.Impose(c.rule)
			for n := range byte(sent) {
				wires[1].out <- packet(2, n)
				wires[1].out <- packet(3, n)
				wires[1].out <- packet(9, n) // nobody is there
			}
			time.Sleep(time.Minute)
			hits := lift()
			wires[1].out <- packet(4, 0)
			synctest.Wait()
			s.Close()
			if !c.holds(wires[2], hits) {
				t.Errorf("%s: %d hits, and %v arrived at %v", name, hits, wires[2].numbers, wires[2].times)
			}
			if len(wires[3].times) != sent || wires[3].times[sent-1] != 0 || len(wires[4].times) != 1 {
				t.Errorf("%s acts on another link, or after it was lifted", name)
			}
		})
	}
}

func FuzzPacket(f *testing.F) {
	f.Add(packet(2, 0))
	f.Fuzz(func(t *testing.T, p []byte) {
		if destination(p) != 0 && resettable(p) {
			if reset := resetFor(p); checksum(reset[:ipHeader]) != 0 || resettable(reset) {
				t.Errorf("the reset is %x", reset)
			}
		}
	})
}

func TestRulesAddUpAndALinkKeepsItsOrderAndItsBound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, got := NewSwitch(1), &wire{out: make(chan []byte), began: time.Now()}
		s.Attach(2, got)
		slow := Rule{Links: func(int, int) bool { return true }, Delay: time.Second}
		first, second := s.Impose(slow), s.Impose(slow)
		s.forward(1, packet(2, 0))
		time.Sleep(time.Minute)
		first()
		s.forward(1, packet(2, 1))
		second()
		for range 2 * backlog {
			s.forward(1, packet(2, 2))
		}
		time.Sleep(time.Minute)
		s.Close()
		if got.times[0] != 2*time.Second || got.times[1] != 61*time.Second || len(got.numbers) != 1+backlog || !slices.IsSorted(got.numbers) {
			t.Errorf("%d packets arrived, the first at %v", len(got.numbers), got.times[:3])
		}
	})
}

func changed(at int, to byte) []byte {
	p := packet(2, 0)
	p[at] = to
	return p
}

func TestOnlyPacketsOfThisNetworkPassAndOnlyAcknowledgementsAreReset(t *testing.T) {
	for name, c := range map[string]struct {
		packet         []byte
		passed, resets int
	}{
		"too short":       {packet(2, 0)[:ipHeader-1], 0, 0},
		"IPv6":            {changed(0, 0x60), 0, 0},
		"another network": {changed(17, 78), 0, 0},
		"no segment":      {packet(2, 0)[:ipHeader], 1, 0},
		"UDP":             {changed(9, 17), 1, 0},
		"SYN":             {changed(ipHeader+13, 0x02), 1, 0},
		"RST":             {changed(ipHeader+13, flagACK|flagRST), 1, 0},
		"a bare ACK":      {packet(2, 0)[:ipHeader+tcpHeader], 0, 1},
	} {
		s, from, to := NewSwitch(1), &wire{out: make(chan []byte)}, &wire{out: make(chan []byte)}
		s.Attach(1, from)
		s.Attach(2, to)
		s.Impose(Rule{Links: func(int, int) bool { return true }, Reset: 1})
		s.forward(1, c.packet)
		if s.Close(); len(to.numbers) != c.passed || len(from.numbers) != c.resets {
			t.Errorf("%s: %d passed, %d resets", name, len(to.numbers), len(from.numbers))
		}
	}
}

func TestAResetGoesBackWithTheSequenceNumberThatIsExpected(t *testing.T) {
	p := packet(2, 0)
	copy(p[12:], Address(1).AsSlice())
	copy(p[ipHeader:], []byte{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
	if got := fmt.Sprintf("%x", resetFor(p)); got != "4500002800000000400666340a4d00020a4d0001"+"03040102090a0b0c000000005004000083280000" {
		t.Error(got)
	}
}

func TestALaterRuleDoesNotUndoAReordering(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, got := NewSwitch(1), &wire{out: make(chan []byte)}
		defer s.Close()
		s.Attach(2, got)
		s.Impose(Rule{Links: func(int, int) bool { return true }, Reorder: 1})
		s.Impose(Rule{Links: func(int, int) bool { return true }})
		s.forward(1, packet(2, 0))
		if synctest.Wait(); len(got.numbers) != 0 {
			t.Error("the packet is not held back")
		}
	})
}

func TestAClosedSwitchDropsWhatWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, got := NewSwitch(1), &wire{out: make(chan []byte), began: time.Now()}
		s.Attach(2, got)
		s.Impose(Rule{Links: func(int, int) bool { return true }, Rate: 100})
		s.forward(1, packet(2, 0))
		s.forward(1, packet(2, 1))
		synctest.Wait()
		if s.Close(); len(got.numbers) != 0 || time.Since(got.began) > time.Second {
			t.Errorf("%v arrived, closed after %v", got.numbers, time.Since(got.began))
		}
	})
}

func TestTheChecksumOfTheExampleInRFC1071FoldsItsCarries(t *testing.T) {
	if got := checksum([]byte{0x00, 0x01, 0xf2, 0x03, 0xf4, 0xf5, 0xf6, 0xf7}); ^got != 0xddf2 {
		t.Errorf("%x", got)
	}
}
