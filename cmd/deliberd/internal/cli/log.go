package cli

import "log/slog"

var LogLevels = map[string]slog.Level{"debug": slog.LevelDebug, "info": slog.LevelInfo, "warn": slog.LevelWarn, "error": slog.LevelError}

// Logger writes to standard error, as configured.
func (a *App) Logger() *slog.Logger {
	a.Level.Set(LogLevels[a.Cfg.LogLevel])
	options := &slog.HandlerOptions{Level: &a.Level}
	if a.Cfg.LogFormat == "json" {
		return slog.New(slog.NewJSONHandler(a.Err, options))
	}
	return slog.New(slog.NewTextHandler(a.Err, options))
}
