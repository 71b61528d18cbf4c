package generate

import (
	"encoding/json"
	"fmt"

	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/eventdata"
	typeschema "github.com/deliberd/deliberd/machine/schema"
)

// event is an event whose data have a type in the SDKs.
type event struct {
	name string
	data *schema
}

func (e event) dataType() string { return pascal(e.name) + "Data" }

func sdkEvents() ([]event, error) {
	var events []event
	for _, name := range eventdata.Events() {
		described, err := typeschema.Out(eventdata.Of(name))
		if err != nil {
			return nil, fmt.Errorf("describe the event %s: %w", name, err)
		}
		e := event{name: name}
		if err := json.Unmarshal(described.Text(), &e.data); err != nil {
			return nil, fmt.Errorf("read the schema of the event %s: %w", name, err)
		}
		events = append(events, e)
	}
	return events, nil
}

// untypedMachines lists the machines that do not declare the data of their events.
func untypedMachines() (names []string) {
	for _, m := range standard.Machines() {
		if !eventdata.Covers(m.Name()) {
			names = append(names, m.Name())
		}
	}
	return names
}
