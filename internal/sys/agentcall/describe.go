package agentcall

import (
	"slices"

	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// describe adds to each part what it does, and which files it opens.
func (c *Call) describe() {
	for i := range c.Parts {
		p := &c.Parts[i]
		p.about.Files = p.Paths
		switch {
		case c.Tool == Read, p.about.Kind == Read:
			p.about.Command.Does = effects.Read
		case c.Tool == Shell && p.about.Kind == "" && len(p.Words) > 0:
			c.describeCommand(p)
		case c.Tool != Shell:
			p.about.Command.Does = effects.OfTool(c.Tool, c.Arguments)
		}
	}
}

func (c *Call) describeCommand(p *Part) {
	p.about.Command = effects.Describe(effects.Command{Words: p.Words, Input: p.about.Input, Piped: p.about.Piped})
	p.about.Files = slices.Clone(p.about.Dirs)
	for _, file := range p.about.Command.Files {
		for _, dir := range p.about.Dirs {
			p.about.Files = append(p.about.Files, protect.Resolve(dir, file)...)
		}
	}
}
