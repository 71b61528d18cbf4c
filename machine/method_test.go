package machine_test

import (
	"bytes"
	"encoding/json"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/machine"
)

func TestUsingOneMethodBuildsNoOtherSchema(t *testing.T) {
	table := machine.NewTable[*desk]("desk")
	// Building either of the schemas of chan int would panic.
	machine.DeclareAction(table, "write", agents, "Write a note.", func(*desk, note) (chan int, error) { return nil, nil })
	machine.DeclareQuery(table, "read", "Show the note.", func(*desk, chan int) (note, error) { return note{}, nil })
	methods := machine.NewBase(table, nil).Methods()
	if len(methods) != 2 {
		t.Fatalf("methods: %+v", methods)
	}
	write, read := methods[0], methods[1]
	if write.Name != "desk.write" || !write.Action || read.Name != "desk.read" || read.Action || read.Summary != "Show the note." {
		t.Errorf("methods: %+v", methods)
	}
	if body, err := write.Decode(json.RawMessage(`{"text":"hi"}`)); err != nil || body != (note{"hi"}) {
		t.Errorf("decoded %v, %v", body, err)
	}
	if _, err := write.Decode(json.RawMessage(`{"text":"too long"}`)); err == nil {
		t.Error("a body beyond maxLength was accepted")
	}
}

func TestAnOptionRunsOnceAndSeesTheSchemas(t *testing.T) {
	table := machine.NewTable[*desk]("desk")
	var seen []machine.Kind
	machine.DeclareAction(table, "write", agents, "", (*desk).write, func(k *machine.Kind) { seen = append(seen, *k) })
	base := machine.NewBase(table, nil)
	var readers sync.WaitGroup
	for range 8 {
		readers.Go(func() { base.Kinds() })
	}
	readers.Wait()
	if len(seen) != 1 || len(seen[0].Schema) == 0 || len(seen[0].Result) == 0 {
		t.Fatalf("the option saw %+v", seen)
	}
	if got := base.Methods()[0].Schema(); !bytes.Equal(got, seen[0].Schema) {
		t.Errorf("the method has the schema %s, the kind %s", got, seen[0].Schema)
	}
}
