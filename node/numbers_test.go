package node

import (
	"maps"
	"testing"
)

func TestWhatIsOpenIsCountedByProtocol(t *testing.T) {
	t.Parallel()
	y := newFixture(t)
	y.Node.monitor.TakeSample()
	want := map[string]int{"acp": 1, "agora": 0, "bounce": 0, "deliberatic": 2} // of these one collects and one is frozen
	if open := y.Node.reading().Open; !maps.Equal(open, want) {
		t.Errorf("open are %v, want %v", open, want)
	}
}
