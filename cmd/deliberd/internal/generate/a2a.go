package generate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/api/a2a/rounds"
	"github.com/deliberd/deliberd/api/a2a/tasks"
)

// messageTable lists the types of A2A message, as the agent lists them in its response to a message with only text.
func messageTable() (string, error) {
	message := &tasks.Message{ID: "usage", Parts: []tasks.Part{tasks.Text("help")}}
	var detail tasks.Detail
	event, _, err := rounds.New(rounds.Config{}).Send(context.Background(), tasks.Caller{}, message, detail)
	if err != nil {
		return "", fmt.Errorf("ask the A2A agent for its messages: %w", err)
	}
	data := slices.IndexFunc(event.Message.Parts, func(p tasks.Part) bool { return p.Data != nil })
	if data < 0 {
		return "", errors.New("the A2A agent's usage message has no data part")
	}
	var usage struct {
		Types map[string]struct{ Summary string }
	}
	if err := json.Unmarshal(event.Message.Parts[data].Data, &usage); err != nil {
		return "", fmt.Errorf("read the A2A agent's usage message: %w", err)
	}
	table := markdownHead("`type`", "action", "effect")
	for _, action := range slices.Sorted(maps.Keys(usage.Types)) {
		_, verb, _ := strings.Cut(action, ".")
		table += markdownRow(markdownCode(verb), markdownCode(action), markdownText(usage.Types[action].Summary))
	}
	return table, nil
}
