package mint

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/machine"
)

// Measurement is the value of a field as a Coalition is told it.
type Measurement struct {
	Field     string   `json:"field"`
	Value     float64  `json:"value"`
	Unit      string   `json:"unit"`
	Threshold *float64 `json:"threshold"`
	Over      bool     `json:"over"` // beyond either threshold
	Lower     *float64 `json:"lower_threshold,omitempty"`
	Under     bool     `json:"under,omitempty"` // beyond the lower one
}

// Measure compares a value with its field's thresholds.
func Measure(f mintconfig.Field, value float64) Measurement {
	return Measurement{f.ID, value, f.Unit, f.Threshold, f.Over(value), f.Lower, f.Under(value)}
}

// Crossed reports whether m is beyond a threshold that the measurement before it was not.
func (m Measurement) Crossed(before Measurement) bool {
	return m.Over && (!before.Over || m.Under != before.Under)
}

// Alarm says which of the field's thresholds a value is beyond.
func (m Measurement) Alarm(value float64) string {
	text := strings.TrimSpace(fmt.Sprintf("%s is %g %s", m.Field, value, m.Unit))
	switch {
	case m.Lower != nil && value < *m.Lower:
		return fmt.Sprintf("%s, below its threshold of %g", text, *m.Lower)
	case m.Threshold != nil:
		return fmt.Sprintf("%s, above its threshold of %g", text, *m.Threshold)
	}
	return text
}

// Reading is the latest measurement of a field.
type Reading struct {
	Measurement
	At    time.Time `json:"at"`
	Count int       `json:"count"` // of the field's readings so far
	// Alarms counts how often the field has crossed a threshold, and Peak is the value
	// with which it last did. A reader that polls would otherwise miss a short excursion.
	Alarms int     `json:"alarms"`
	Peak   float64 `json:"alarm_value"`
}

// Status is the result of the tools status and alarm. That of alarm lists only the fields beyond their thresholds.
type Status struct {
	Device   string    `json:"device"`
	Alarm    bool      `json:"alarm"`
	Readings []Reading `json:"readings"`
}

func (t *Thing) checkDevice() error {
	if t.Config.Template != mintconfig.Device {
		return machine.Refuse(machine.CodeMalformed, "record readings for a device", "%q is a resource, which has no readings", t.Config.Name)
	}
	return nil
}

// Record stores new values of a device's fields: all of them, or none. No tool can do this.
func (t *Thing) Record(values map[string]float64) error {
	if err := t.checkDevice(); err != nil {
		return err
	}
	var known []string
	for _, f := range t.Config.Fields {
		known = append(known, f.ID)
	}
	for _, id := range slices.Sorted(maps.Keys(values)) {
		if !slices.Contains(known, id) {
			return machine.Refuse(machine.CodeNotFound, "use one of: "+strings.Join(known, ", "), "the device has no field %.64q", id)
		}
		if !(math.Abs(values[id]) <= 1e15) {
			return machine.Refuse(machine.CodeOutOfRange, "give a number from -1e15 to 1e15", "%s cannot be %v", id, values[id])
		}
	}
	return t.store.update(func(s *State) error {
		if s.Readings == nil {
			s.Readings = map[string]Reading{}
		}
		for _, f := range t.Config.Fields {
			if value, given := values[f.ID]; given {
				s.Readings[f.ID] = s.Readings[f.ID].next(f, value, t.now())
			}
		}
		return nil
	})
}

func (r Reading) next(f mintconfig.Field, value float64, at time.Time) Reading {
	m := Measure(f, value)
	if m.Crossed(r.Measurement) {
		r.Alarms, r.Peak = r.Alarms+1, value
	}
	r.Measurement, r.At, r.Count = m, at.UTC(), r.Count+1
	return r
}

func (t *Thing) deviceTools() []tool {
	tools := []tool{
		newTool("status", "Show the latest reading of every field.", true, func(s *State, _ struct{}) (Status, error) { return t.status(s), nil }),
		newTool("alarm", "Show the fields that are beyond their thresholds.", true, func(s *State, _ struct{}) (Status, error) {
			status := t.status(s)
			status.Readings = slices.DeleteFunc(status.Readings, func(r Reading) bool { return !r.Over })
			return status, nil
		}),
	}
	for _, f := range t.Config.Fields {
		tools = append(tools, newTool("read_"+f.ID, "Show the latest reading of one field.", true, func(s *State, _ struct{}) (Reading, error) {
			r, ok := s.Readings[f.ID]
			if !ok {
				return r, machine.Refuse(CodeNoReading, "ask again after the device has been read", "%s has no reading yet", f.ID)
			}
			return r, nil
		}))
	}
	return tools
}

func (t *Thing) status(s *State) Status {
	out := Status{Device: t.Config.Name, Readings: []Reading{}}
	for _, f := range t.Config.Fields {
		if r, ok := s.Readings[f.ID]; ok {
			out.Readings, out.Alarm = append(out.Readings, r), out.Alarm || r.Over
		}
	}
	return out
}
