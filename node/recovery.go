// Only the node's operator may close its epoch. Anybody may deliver a recovery's record, because that is signed.

package node

import (
	"net/http"

	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/recovery"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/node/internal/core"
)

func mountRecovery(m mount, routes door.Routes, survivor *core.Survivor, admin adminOnly) {
	x := httpapi.New(httpapi.Node, m.log)
	routes["POST "+recovery.ClosePath] = admin(func(w http.ResponseWriter, r *http.Request) {
		report, err := survivor.CloseEpoch(r.Context(), r.URL.Query().Get(recovery.DropMissing) == "true")
		x.Respond(w, report, err)
	})
	routes["POST "+recovery.ApplyPath] = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := survivor.CheckReported(); err != nil {
			x.Respond(w, nil, err) // unauthenticated requests cost a healthy node nothing
			return
		}
		text, err := x.ReadBody(w, r, canon.MaxBytes)
		if err != nil {
			x.Refuse(w, err)
			return
		}
		x.Respond(w, recovery.Applied{Node: m.self}, survivor.ApplyRecord(r.Context(), text))
	})
}
