package a2a

import (
	"context"
	"net/http"

	"github.com/deliberd/deliberd/coalition"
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
