package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// Base is the address of a node's root behind a proxy that strips a path prefix.
type Base struct {
	Origin string // such as https://example.org; empty: that of the request
	Prefix string // such as /deliberd; empty: there is none, or none is known
}

// plainPrefix matches a prefix that is safe in a header and in HTML, and names no other host.
var plainPrefix = lazyregexp.New(`^(/[A-Za-z0-9_~%@:+=,-][A-Za-z0-9._~%@:+=,-]*){1,16}$`)

// ParseBase splits a node's public URL. It is the zero Base if that has no usable prefix.
func ParseBase(publicURL string) Base {
	u, err := url.Parse(strings.TrimSuffix(publicURL, "/"))
	if err != nil || u.Host == "" || !plainPrefix.MatchString(u.EscapedPath()) {
		return Base{}
	}
	host := strings.TrimSuffix(strings.ToLower(u.Host), map[string]string{"http": ":80", "https": ":443"}[u.Scheme])
	return Base{u.Scheme + "://" + host, u.EscapedPath()}
}

type baseKey struct{}

// BaseOf is where the caller reached this node, as far as [Behind] could tell.
func BaseOf(r *http.Request) Base {
	base, _ := r.Context().Value(baseKey{}).(Base)
	return base
}

// Behind serves requests that may have come through a proxy with a path prefix, and keeps the
// prefix in Location headers. The prefix is the request's X-Forwarded-Prefix, or else the public
// one if the request names the public host. A caller that forges these misleads only itself.
func Behind(public Base, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var base Base
		if _, host, _ := strings.Cut(public.Origin, "://"); host != "" && strings.EqualFold(host, cmp.Or(r.Header.Get("X-Forwarded-Host"), r.Host)) {
			base = public
		}
		if prefix := strings.TrimSuffix(r.Header.Get("X-Forwarded-Prefix"), "/"); plainPrefix.MatchString(prefix) {
			base.Prefix = prefix
		}
		switch {
		case base.Prefix != "":
			w, r = relocating{w, base.Prefix}, r.WithContext(context.WithValue(r.Context(), baseKey{}, base))
		case public.Prefix != "": // a direct call, or a proxy that hides itself: a relative reference suits both
			w = relocating{w, "." + strings.Repeat("/..", max(strings.Count(r.URL.EscapedPath(), "/")-1, 0))}
		}
		next.ServeHTTP(w, r)
	})
}

// relocating puts root before a Location that is a path from the node's root.
type relocating struct {
	http.ResponseWriter
	root string
}

func (w relocating) WriteHeader(status int) {
	if to := w.Header().Get("Location"); strings.HasPrefix(to, "/") && !strings.HasPrefix(to, "//") {
		w.Header().Set("Location", w.root+to)
	}
	w.ResponseWriter.WriteHeader(status)
}

// Flush implements [http.Flusher], for libraries that do not use [http.ResponseController].
func (w relocating) Flush() { _ = w.FlushError() }

// FlushError lets [http.ResponseController] report that the client has gone.
func (w relocating) FlushError() error { return http.NewResponseController(w.ResponseWriter).Flush() }

// Unwrap lets [http.ResponseController] reach the connection.
func (w relocating) Unwrap() http.ResponseWriter { return w.ResponseWriter }
