package oauth

import "time"

// SetClock replaces the clock of access tokens and refresh rotation.
func (s *Server) SetClock(now func() time.Time) { s.now = now }
