package hosting

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/outbound"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/canon"
)

const (
	pushTime = 10 * time.Second // for all that one visit to an agent brings
	pushPage = 20               // events at most
)

// pushClient calls members' agents: who joins a Coalition chooses the address.
func pushClient(private bool) *http.Client { return outbound.Client(outbound.Policy{Private: private}) }

// push sends a member's agent what is behind a place, in order, and returns the
// place up to which it now has acknowledged all.
func (s *Service) push(ctx context.Context, client *http.Client, seat host.Seat, after uint64) (through uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, pushTime)
	defer cancel()
	page, err := s.page(ctx, a2a.Caller{CoalitionID: seat.Coalition, Participant: seat.Participant}, after, pushPage)
	if err != nil {
		return after, err
	}
	through = after
	for _, text := range page.Events {
		m, err := coalition.Read(text)
		if err != nil {
			return through, err
		}
		if err := s.tell(ctx, client, seat, m); err != nil {
			return through, err
		}
		if through = m.Seq; m.Type == coalition.TypeProjection {
			through = m.Body().(coalition.Projection).Source.Seq
		}
	}
	return page.Through, nil
}

// callAgent makes one A2A call to a member's agent, and returns its result.
func (s *Service) callAgent(ctx context.Context, client *http.Client, seat host.Seat, id, method string, params any) (json.RawMessage, error) {
	if u, err := url.Parse(seat.Endpoint); err != nil || u.Scheme != "https" && !(u.Scheme == "http" && s.cfg.Private) {
		return nil, errors.New("the agent's endpoint is no https URL")
	}
	body, err := canon.Marshal(map[string]any{"jsonrpc": "2.0", "id": id, "method": method, "params": params})
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, seat.Endpoint, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("A2A-Version", "1.0")
	r.Header.Set("A2A-Extensions", card.Extension)
	res, err := client.Do(r)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	text, err := io.ReadAll(io.LimitReader(res.Body, 1<<20))
	if err != nil {
		return nil, err
	}
	var answer struct {
		Result json.RawMessage
		Error  *struct{ Code int }
	}
	switch err := json.Unmarshal(text, &answer); {
	case err == nil && res.StatusCode == http.StatusOK && answer.Error == nil && answer.Result != nil:
		return answer.Result, nil
	case err == nil && answer.Error != nil && answer.Error.Code != -32603 && answer.Error.Code != -32000: // those two may pass
		return nil, fmt.Errorf("%w with error %d", errRefused, answer.Error.Code)
	}
	return nil, fmt.Errorf("the agent answers with status %d and no result", res.StatusCode)
}
