package sso

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/oauth2"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

const (
	callbackPath = "/callback"
	maxBodyBytes = 8 << 10
	startAgain   = "start again in the console"
)

func (s *Service) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /start", s.start)
	mux.HandleFunc("GET "+callbackPath, s.callback)
	mux.HandleFunc("POST /finish", s.finish)
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusOK) })
	mux.Handle("GET /{$}", http.RedirectHandler(s.cfg.Consoles[0]+"/", http.StatusSeeOther))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Cache-Control", "no-store")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Content-Security-Policy", pagePolicy())
		mux.ServeHTTP(w, r)
	})
}

// cookie holds an attempt. Under HTTPS its prefix keeps other hosts of the same site from setting it.
func (s *Service) cookie(value string, seconds int) *http.Cookie {
	c := &http.Cookie{Name: "deliberd-sso", Value: value, Path: "/", MaxAge: seconds, HttpOnly: true, SameSite: http.SameSiteLaxMode}
	if strings.HasPrefix(s.cfg.URL, "https:") {
		c.Name, c.Secure = "__Host-"+c.Name, true
	}
	return c
}

// start sends the browser to the provider.
func (s *Service) start(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	asked := request{Key: query.Get("key"), Console: query.Get("console"), Purpose: purpose(query.Get("for"))}
	if !slices.Contains(s.cfg.Consoles, asked.Console) {
		s.showRefusal(w, "", machine.Refuse(CodeAttempt, "use the link below, or have the address added to consoles",
			"single sign-on does not serve the console at %.200q", asked.Console))
		return
	}
	// Another site could otherwise have a person vouch for a key that is not their browser's.
	if !strings.HasPrefix(r.Referer(), originOf(asked.Console)+"/") {
		s.showRefusal(w, asked.Console, machine.Refuse(CodeAttempt, startAgain+", and let the browser send its Referer header",
			"this sign-in was not started by the console"))
		return
	}
	if _, err := sign.ParseX(asked.Key); err != nil || asked.Purpose != forBrowser && asked.Purpose != forLaptop {
		s.showRefusal(w, asked.Console, machine.Refuse(CodeAttempt, startAgain, "this address is incomplete"))
		return
	}
	a := attempt{request: asked, State: rand.Text(), Verifier: oauth2.GenerateVerifier()}
	http.SetCookie(w, s.cookie(s.sealer.seal(kindAttempt, a, s.now().Add(attemptLife)), int(attemptLife.Seconds())))
	http.Redirect(w, r, s.provider.signInURL(a), http.StatusSeeOther)
}

// callback takes the provider's response, and sends the browser back to the console with a ticket.
func (s *Service) callback(w http.ResponseWriter, r *http.Request) {
	a, err := s.attemptOf(r)
	if err != nil {
		s.showRefusal(w, "", err)
		return
	}
	http.SetCookie(w, s.cookie("", -1))
	var t ticket
	err = s.work(r, func(ctx context.Context) (err error) {
		t, err = s.vouch(ctx, a, r.URL.Query())
		return err
	})
	if err != nil {
		s.showRefusal(w, a.Console, err)
		return
	}
	back := url.Values{"id": {t.ID}, "ticket": {s.sealer.seal(kindTicket, t, t.Vouched.Add(ticketLife))}}
	w.Header().Set("Location", a.Console+"/#/sso?"+back.Encode()) // a browser never sends the fragment
	w.WriteHeader(http.StatusSeeOther)
}

// attemptOf is the attempt that this browser has started, if the response is for it.
func (s *Service) attemptOf(r *http.Request) (a attempt, _ error) {
	cookie, err := r.Cookie(s.cookie("", 0).Name)
	if err != nil || !s.sealer.open(kindAttempt, cookie.Value, s.now(), &a) ||
		subtle.ConstantTimeCompare([]byte(a.State), []byte(r.URL.Query().Get("state"))) != 1 {
		return a, machine.Refuse(CodeAttempt, startAgain, "this sign-in has ended, or was not started in this browser")
	}
	return a, nil
}

// vouch checks the provider's response, and admits the person whom it names.
func (s *Service) vouch(ctx context.Context, a attempt, response url.Values) (ticket, error) {
	if response.Get("code") == "" {
		fix := tellAdmin
		if response.Get("error") == "invalid_scope" {
			fix = "have whoever runs single sign-on create the scope at the provider, or remove it from scopes"
		}
		return ticket{}, machine.Refuse(CodeProvider, fix, "the provider has not signed you in: %.60s %.300s",
			cmp.Or(response.Get("error"), "it sent no code"), response.Get("error_description"))
	}
	t := ticket{request: a.request, Vouched: s.now()}
	p, err := s.provider.identify(ctx, a, response.Get("code"))
	if err != nil {
		return t, err
	}
	t.ID = s.ids.personID(s.operator, s.cfg.Issuer, p.subject)
	access, err := s.admit(ctx, t.ID, p)
	t.People = access.People
	s.log.Info("the provider has named a person", "id", t.ID, "name", p.name, "for", t.Purpose, "admitted", err == nil)
	return t, err
}

// proven is the body of POST /finish.
type proven struct {
	Ticket string `json:"ticket"`
	registry.HeldKey
}

// finish gives the holder of a ticket's key what the ticket is for.
func (s *Service) finish(w http.ResponseWriter, r *http.Request) {
	origin := r.Header.Get("Origin")
	if slices.ContainsFunc(s.cfg.Consoles, func(console string) bool { return originOf(console) == origin }) {
		w.Header().Set("Access-Control-Allow-Origin", origin)
	}
	var result any = struct{}{}
	t, held, err := s.ticketOf(w, r)
	if err == nil {
		err = s.work(r, func(ctx context.Context) (err error) {
			if t.Purpose == forBrowser {
				return s.inviteBrowser(ctx, t, held)
			}
			result, err = s.inviteLaptop(ctx, t)
			return err
		})
	}
	if err != nil {
		refusal, status := s.describe(err)
		api.WriteJSON(w, status, map[string]any{"error": refusal})
		return
	}
	api.WriteJSON(w, http.StatusOK, result)
}

// ticketOf is a request's ticket, if the request proves possession of the ticket's key.
func (s *Service) ticketOf(w http.ResponseWriter, r *http.Request) (t ticket, held registry.HeldKey, _ error) {
	var body proven
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxBodyBytes)).Decode(&body); err != nil {
		return t, held, machine.Refuse(machine.CodeMalformed, startAgain, "the request is not {ticket, jwk, proof}")
	}
	if !s.sealer.open(kindTicket, body.Ticket, s.now(), &t) {
		return t, held, machine.Refuse(CodeAttempt, startAgain, "this sign-in has ended")
	}
	key, err := body.JWK.Public()
	if err != nil || key.X() != t.Key {
		return t, held, machine.Refuse(CodeAttempt, startAgain, "this sign-in was not started in this browser")
	}
	if key.VerifyDetached(sign.TypProof, registry.ProofPayload(s.clusterID, "", t.ID, body.JWK), body.Proof) != nil {
		return t, held, machine.Refuse(registry.CodeBadProof, "check that the node's sso_url names this cluster's service",
			"the browser has not proven its key for this person and cluster")
	}
	return t, body.HeldKey, nil
}

// work runs what waits for the provider or the cluster. A browser that leaves does not interrupt it, so
// nobody keeps a grant by closing the page.
func (s *Service) work(r *http.Request, task func(context.Context) error) error {
	select {
	case s.working <- struct{}{}:
		defer func() { <-s.working }()
	default:
		return machine.Refuse(api.CodeBusy, "try again in a minute", "too many people are signing in")
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), workTimeout)
	defer cancel()
	return task(ctx)
}
