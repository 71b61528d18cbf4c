package agentcall

import (
	"cmp"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/effects"
)

// Summary names what some parts of a call do, in a few words that similar calls share. A risky part
// comes first. It is empty for parts that are neither risky nor from a shell line.
func Summary(c Call, parts []Part) (summary string) {
	for _, p := range parts {
		command := p.about.Command
		action := strings.Join(command.Action, " ")
		switch risky := command.Does & effects.Risky; {
		case risky != 0:
			return strings.TrimPrefix(action+": "+risky.String(), ": ")
		case summary != "", c.Tool != Shell, p.about.Wrapper:
		case p.Opaque:
			summary = "cannot be parsed"
		case p.about.Kind != "":
			summary = p.about.Kind
		case command.Does == effects.Read:
			summary = Read
		case len(p.Words) > 0:
			summary = cmp.Or(action, p.Words[0])
		}
	}
	return summary
}
