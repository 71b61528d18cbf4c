package a2a

import (
	"net/url"
	"strings"
)

// unwrapped reads an invitation that is a link's whole fragment, as connectors send it, or
// the whole link. The link's checksum is not verified: a changed secret admits nobody anyway.
func (r Redemption) unwrapped() Redemption {
	if r.Code != "" {
		return r
	}
	if _, fragment, ok := strings.Cut(r.Invitation, "#"); ok {
		r.Invitation = fragment
	}
	values, _ := url.ParseQuery(strings.TrimSpace(r.Invitation)) // the fields that can be read
	if values.Has("invitation") || values.Has("code") {
		r.Invitation, r.Code = values.Get("invitation"), values.Get("code")
	}
	return r
}
