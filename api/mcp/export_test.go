package mcp

import "net/http"

// LimitSessions leaves a new handler room for so many sessions in all.
func LimitSessions(h http.Handler, room int) { h.(*handler).sessions.room = room }
