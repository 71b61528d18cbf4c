package room

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/steward"
)

// page is a hit of a web search.
type page struct {
	Title   string `json:"title"`
	URL     string `json:"url"`
	Snippet string `json:"snippet"`
}

const (
	toolSearch = "web:search"
	maxQuery   = 200 // characters
	maxQueries = 6   // for one need
	maxPages   = 12
)

// queries are built from public facts only: the need with each published answer that a pack
// marks for searches, or else with the goal.
func (r *room) queries(m *member, n *need) (all []Search) {
	for _, other := range r.people() {
		query := n.Description
		for i := 0; r.pack != nil && i < len(r.pack.Public); i++ {
			p := r.pack.Public[i]
			if e := r.logged[r.idOf("public", p.ID, other.id)]; e != nil && p.Search && e.public() {
				if o, ok := e.body.(coalition.Observe); ok {
					query += " " + strings.TrimPrefix(o.Content, p.Label+": ")
				}
			}
		}
		if query != n.Description && len(all) < maxQueries && !slices.ContainsFunc(all, func(s Search) bool { return strings.EqualFold(s.Query, query) }) {
			all = append(all, Search{other.id, query})
		}
	}
	if all == nil {
		all = []Search{{m.id, n.Description + " " + r.charter.Goal}}
	}
	return all
}

// searchFor finds pages for a need. A query that is held sends nothing, and leaves a stop.
func (r *room) searchFor(ctx context.Context, m *member, n *need) (pages []page, err error) {
	if r.cfg.Search == nil || !n.public() {
		return nil, nil
	}
	private, err := r.cfg.Seats.Private(ctx, r.id)
	if err != nil {
		return nil, err
	}
	private = r.unpublished(private)
	queries := r.queries(m, n)
	for _, q := range queries {
		id := r.idOf("search", n.commitment, q.Seat)
		var found []page
		if v := steward.Core().ReviewQuery(q.Query, private); v.Action != steward.Allow {
			err = r.stop(ctx, q.Seat, id, "search", v.PolicyID)
		} else {
			found, err = r.search(ctx, id, Search{q.Seat, clip(q.Query, maxQuery)})
		}
		if err != nil {
			return nil, err
		}
		for _, p := range found[:min(len(found), maxPages/len(queries))] {
			if !slices.ContainsFunc(pages, func(old page) bool { return old.URL == p.URL }) {
				pages = append(pages, p)
			}
		}
	}
	return pages, nil
}

// search sends a screened query. If the provider fails, the room goes on without it.
func (r *room) search(ctx context.Context, id string, q Search) (pages []page, _ error) {
	activity := coalition.Tool{Seat: q.Seat, Agent: "hosted", Tool: toolSearch, Args: q.Query, Status: "done", Refs: []string{}}
	text, err := r.cfg.Search(ctx, q.Query)
	if err == nil {
		err = json.Unmarshal(text, &pages)
	}
	if activity.Result = fmt.Sprint("results: ", len(pages)); err != nil {
		activity.Status, activity.Result = "failed", codeOf(err)
	}
	// Pages about places often have a phone number, for which the whole result would be held.
	held := func(text string) bool { return steward.Core().ReviewQuery(text, nil).Action != steward.Allow }
	pages = slices.DeleteFunc(pages, func(p page) bool { return held(p.Title) || held(p.URL) || plain(p.URL) != p.URL })
	for i := range pages {
		if held(pages[i].Snippet) {
			pages[i].Snippet = ""
		}
	}
	return pages, r.originate(ctx, "search/"+id, coalition.TypeTool, everybody, activity)
}
