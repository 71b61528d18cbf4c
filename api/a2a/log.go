package a2a

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/machine"
)

// CodeNotServed is the code of what this node does not offer.
const CodeNotServed = "not_served"

// partialExporter is an [Exporter] that can leave out the entries that a viewer has.
type partialExporter interface {
	ExportAfter(ctx context.Context, viewer Caller, after uint64, out io.Writer) error
}

// provingExporter is an [Exporter] that can add proofs from the cluster's signed log.
type provingExporter interface {
	ExportProven(ctx context.Context, viewer Caller, after uint64, out io.Writer) error
}

// stubExporter is a [Host] that keeps the stubs of archived and erased Coalitions.
type stubExporter interface {
	FormerCoalition(token string) (id string, err error)
	ExportStubs(ctx context.Context, id string, proven bool, out io.Writer) error
}

// log serves a viewer's whole log. It takes the place of a feed, since both read
// all there is. What breaks off lacks its last entries, which the reader notices.
func (d *Door) log(w http.ResponseWriter, r *http.Request) {
	if host, ok := d.cfg.Host.(stubExporter); ok {
		if id, _ := host.FormerCoalition(httpapi.Bearer(r)); id != "" { // authentication meets the same error
			d.sendStubs(w, r, Caller{CoalitionID: id})
			return
		}
	}
	viewer, ok := d.caller(w, r)
	if !ok {
		return
	}
	host, ok := d.cfg.Host.(Exporter)
	if !ok {
		d.fail(w, r, machine.Refuse(CodeNotServed, "read GET /v1/feed", "this node hands out no logs"))
		return
	}
	after, err := strconv.ParseUint(cmp.Or(r.URL.Query().Get("after"), "0"), 10, 63)
	if err != nil {
		d.fail(w, r, machine.Refuse(machine.CodeMalformed, "give the seq of the last entry that you have, or leave it out", "the parameter after is %.40q", r.URL.Query().Get("after")))
		return
	}
	d.sendLog(w, r, viewer, func(ctx context.Context, out io.Writer) error {
		if proving, ok := host.(provingExporter); ok && r.URL.Query().Get("proofs") == "true" {
			return proving.ExportProven(ctx, viewer, after, out)
		} else if partial, ok := host.(partialExporter); ok {
			return partial.ExportAfter(ctx, viewer, after, out)
		}
		return host.Export(ctx, viewer, out)
	})
}

// stubs serves the operator what is left of an archived or erased Coalition's log.
func (d *Door) stubs(w http.ResponseWriter, r *http.Request) {
	d.sendStubs(w, r, Caller{CoalitionID: r.PathValue("id"), Participant: "host"})
}

func (d *Door) sendStubs(w http.ResponseWriter, r *http.Request, viewer Caller) {
	d.sendLog(w, r, viewer, func(ctx context.Context, out io.Writer) error {
		if host, ok := d.cfg.Host.(stubExporter); ok {
			return host.ExportStubs(ctx, viewer.CoalitionID, r.URL.Query().Get("proofs") == "true", out)
		}
		return machine.Refuse(CodeNotServed, "ask a member for the log", "this node keeps no stubs")
	})
}

func (d *Door) sendLog(w http.ResponseWriter, r *http.Request, viewer Caller, export func(context.Context, io.Writer) error) {
	leave, err := d.feeds.Enter(viewer.CoalitionID+"/"+viewer.Participant, viewer.CoalitionID)
	if err != nil {
		d.fail(w, r, err)
		return
	}
	defer leave()
	ctx, cancel := context.WithTimeout(r.Context(), d.cfg.Rotation)
	defer cancel()
	out := &lines{w: w, patience: d.cfg.Patience}
	err = export(ctx, out)
	if err != nil && !out.begun {
		d.fail(w, r, err)
		return
	}
	if err != nil {
		d.cfg.OnCall(r.Pattern, d.shown(err).Code)
		panic(http.ErrAbortHandler) // the reader must not take this for the whole log
	}
	d.cfg.OnCall(r.Pattern, "")
}

// lines writes a log to a reader who keeps up.
type lines struct {
	w        http.ResponseWriter
	patience time.Duration
	begun    bool
}

func (l *lines) Write(text []byte) (int, error) {
	if !l.begun {
		l.begun = true
		l.w.Header().Set("Content-Type", "application/jsonl")
		l.w.Header().Set("Cache-Control", "no-store")
		l.w.Header().Set("X-Content-Type-Options", "nosniff")
	}
	writeWithin(l.w, l.patience)
	n, err := l.w.Write(text)
	if err != nil {
		return n, machine.Refuse(api.CodeSlowReader, "read faster, and ask again", "the reader took too long, or is gone")
	}
	return n, nil
}
