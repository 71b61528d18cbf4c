package sso

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"html"
	"net/http"
	"strings"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/visible"
	"github.com/deliberd/deliberd/machine"
)

const pageStyle = `:root{color-scheme:light dark;background:Canvas}` +
	`body{max-width:32rem;margin:12vh auto;padding:0 1rem;font:1rem/1.5 system-ui,sans-serif;overflow-wrap:anywhere}`

const page = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Not signed in · deliberd</title>
<style>` + pageStyle + `</style>
<main>
<h1>Not signed in</h1>
<p role="alert"><strong>%s.</strong><br>%s. <code>%s</code></p>
<p><a href="%s/">Back to the console</a></p>
</main>
</html>
`

// pagePolicy allows nothing but the page's own style.
func pagePolicy() string {
	sum := sha256.Sum256([]byte(pageStyle))
	return "default-src 'none'; frame-ancestors 'none'; style-src 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// describe logs an error, and returns what the browser may see of it, with an HTTP status.
func (s *Service) describe(err error) (*machine.Refusal, int) {
	refusal, ok := machine.IsRefusal(err)
	if remote, fromCluster := errors.AsType[*client.Error](err); fromCluster { // its fix addresses the service
		refusal = &machine.Refusal{Code: remote.Code, Message: remote.Message, Fix: tellAdmin}
	} else if !ok {
		s.log.Error("a sign-in has failed", "err", err)
		return machine.Refuse(api.CodeInternal, tellAdmin, "single sign-on has failed; its log says why"), http.StatusInternalServerError
	}
	if refusal.Code == CodeAttempt || refusal.Code == machine.CodeMalformed { // anybody can cause these
		s.log.Debug("a sign-in was refused", "err", err)
		return refusal, http.StatusBadRequest
	}
	s.log.Warn("a sign-in was refused", "err", err)
	if refusal.Code == api.CodeBusy {
		return refusal, http.StatusServiceUnavailable
	}
	return refusal, http.StatusForbidden
}

// showRefusal responds with a page that links to a console, by default the first. The console cannot show
// the refusal itself, since anybody could write such a link to it.
func (s *Service) showRefusal(w http.ResponseWriter, console string, err error) {
	refusal, status := s.describe(err)
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	fmt.Fprintf(w, page, sentence(refusal.Message), sentence(refusal.Fix), html.EscapeString(refusal.Code),
		html.EscapeString(cmp.Or(console, s.cfg.Consoles[0])))
}

// sentence is text as HTML, with a capital first letter and without a final stop.
func sentence(text string) string {
	if text != "" && text[0] >= 'a' && text[0] <= 'z' {
		text = strings.ToUpper(text[:1]) + text[1:]
	}
	return html.EscapeString(visible.Text(strings.TrimRight(text, ". ")))
}
