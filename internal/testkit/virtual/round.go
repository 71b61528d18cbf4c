//go:build byzantine

package virtual

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/deliberd/deliberd/deliberatic"
)

// Round opens a round whose windows end by themselves. A contested one must get a verdict through PBFT.
type Round struct {
	Window    time.Duration
	Contested bool
}

func (d Round) strike(r *run) {
	via, sides, window := r.gateway(), r.honest()[:2], d.Window.Milliseconds()
	open := r.sign(via.operator, "deliberatic.open", object{
		"title": "Up or down?", "domain": domain, "participants": []string{sides[0].agent.id, sides[1].agent.id, r.honest()[2].agent.id},
		"windows": object{"collect_ms": window, "evidence_ms": window, "confirm_ms": window},
	})
	r.after(0, func() {
		ctx, cancel := context.WithTimeout(r.ctx, requestTimeout)
		defer cancel()
		err := r.do(ctx, via, open, nil)
		for i := 0; i < len(sides) && d.Contested && err == nil; i++ {
			evidence := object{"type": "performance", "value": 0.85 - 0.05*float64(i), "confidence": 0.1, "timestamp": "2026-01-15T10:00:00Z"}
			position := object{"round": open.ID, "answer": fmt.Sprint("side ", i), "evidence": []object{evidence}}
			err = r.do(ctx, via, r.sign(sides[i].agent, "deliberatic.position", position), nil)
		}
		if err != nil { // a fault may outlast the window
			r.trace.notef("the round did not come about: %v", err)
		} else if d.Contested {
			r.until(func() bool { return r.hasVerdict(open.ID, sides[0].agent) })
			r.trace.reach("verdict")
		}
	})
}

func (r *run) hasVerdict(round string, reader *principal) bool {
	p := r.gateway().running.Load()
	if p == nil {
		return false
	}
	var view deliberatic.View
	text, err := p.Query(p.ctx, "deliberatic.get", reader.id, fmt.Appendf(nil, `{"round":%q}`, round), true)
	return err == nil && json.Unmarshal(text, &view) == nil && view.Verdict != nil
}
