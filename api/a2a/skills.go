package a2a

import (
	"context"
	"net/http"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/machine"
)

// skilled is a [Host] that offers skills and lessons to members.
type skilled interface {
	Skills(ctx context.Context, viewer Caller) ([]coalition.Skill, error)
}

func (d *Door) skills(w http.ResponseWriter, r *http.Request) {
	viewer, ok := d.caller(w, r)
	if !ok {
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), d.cfg.Timeout)
	defer cancel()
	var err error
	all := []coalition.Skill{}
	if host, ok := d.cfg.Host.(skilled); ok {
		all, err = host.Skills(ctx, viewer)
	}
	d.answer(w, r, map[string]any{"skills": all}, err)
}

// remembering is a [Host] that finds lessons by the tokens of earlier seats.
type remembering interface {
	SkillsWith(ctx context.Context, viewer Caller, earlier []string) ([]coalition.Skill, error)
}

const (
	maxEarlier     = 64 // tokens in one request
	maxEarlierBody = 16 << 10
)

func (d *Door) skillsWith(w http.ResponseWriter, r *http.Request) {
	viewer, ok := d.caller(w, r)
	if !ok {
		return
	}
	text, err := d.http.For(viewer.CoalitionID, viewer.Participant).ReadJSON(w, r, maxEarlierBody)
	if err != nil {
		d.fail(w, r, err)
		return
	}
	var body struct {
		Earlier []string `json:"earlier"`
	}
	if read(text, &body) != nil || len(body.Earlier) > maxEarlier { // the decoder's error could quote a token
		d.fail(w, r, machine.Refuse(machine.CodeMalformed, `send {"earlier": [TOKEN, …]}`,
			"the body must list at most %d tokens", maxEarlier))
		return
	}
	askHost(d, w, r, func(ctx context.Context, host remembering) (any, error) {
		all, err := host.SkillsWith(ctx, viewer, body.Earlier)
		return map[string]any{"skills": all}, err
	})
}
