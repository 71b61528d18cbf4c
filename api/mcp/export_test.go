package mcp

import (
	"net/http"
	"time"
)

// LimitSessions leaves a new handler room for so many sessions in all.
func LimitSessions(h http.Handler, room int) { h.(*handler).sessions.room = room }

// HurryProgress has a new server report progress every millisecond.
func HurryProgress(s *Server) { s.progressEvery = time.Millisecond }
