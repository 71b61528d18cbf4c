package conformance

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/internal/sys/sse"
)

// Screen is what a surface under test is given.
type Screen struct {
	Node, Token string    // where its viewer's sessions are
	Shown       io.Writer // takes all text that it shows, and the id of each consent request; safe for concurrent use
	Person      io.Reader // lines "yes ID" and "no ID"
}

// frame is what the tests read of an AG-UI event.
type frame struct {
	Type     string
	Snapshot struct {
		Events map[string]struct {
			Type    string
			From    string `json:"on_behalf_of"`
			Payload json.RawMessage
		}
	}
	Content struct{ Messages []catalog.Message }
	Outcome struct {
		Interrupts []struct{ ID, Message string }
	}
}

// viewer calls a host with a viewer token.
type viewer struct {
	client      *http.Client
	node, token string
}

func (v viewer) request(ctx context.Context, method, path string, body []byte) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, v.node+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header = http.Header{"Content-Type": {"application/json"}, "Accept": {"application/json, text/event-stream"}}
	if v.token != "" {
		req.Header.Set("Authorization", "Bearer "+v.token)
	}
	res, err := v.client.Do(req)
	if err != nil || res.StatusCode == http.StatusOK {
		return res, err
	}
	defer res.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(res.Body, 300)) // the status says enough
	return nil, fmt.Errorf("%s %s: status %d: %s", method, path, res.StatusCode, text)
}

func (v viewer) post(ctx context.Context, path string, body obj) ([]byte, error) {
	res, err := v.request(ctx, http.MethodPost, path, canon.MustMarshal(body))
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	return io.ReadAll(io.LimitReader(res.Body, maxBody))
}

func (v viewer) answer(ctx context.Context, interrupt string, consent bool) error {
	_, err := v.post(ctx, "/v1/agent/answers", obj{"interrupt_id": interrupt, "consent": consent})
	return err
}

// follow hands a session's frames to visit until that returns false.
func (v viewer) follow(ctx context.Context, path string, visit func(frame) bool) error {
	res, err := v.request(ctx, http.MethodGet, path, nil)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	for in := sse.NewReader(res.Body, maxRecorded); ; {
		e, err := in.Next()
		if err != nil {
			return fmt.Errorf("GET %s: %w", path, err)
		}
		var f frame
		if json.Unmarshal(e.Data, &f) == nil && !visit(f) {
			return nil
		}
	}
}

// surfaces are the trees that a feed has sent so far, by their ids.
type surfaces map[string]catalog.Surface

// apply returns the surface that a frame has changed, if any.
func (all surfaces) apply(f frame) (s catalog.Surface, changed bool) {
	for _, m := range f.Content.Messages {
		if op := m.UpdateComponents; op != nil {
			s, changed = catalog.Surface{Components: op.Components, Data: all[op.SurfaceID].Data}, true
			all[op.SurfaceID] = s
		} else if op := m.UpdateDataModel; op != nil && (op.Path == "/" || op.Path == "") {
			s, changed = catalog.Surface{Components: all[op.SurfaceID].Components, Data: op.Value}, true
			all[op.SurfaceID] = s
		}
	}
	return s, changed
}

// TextSurface is the built-in target: the renderer of the door "message", on both sessions.
func TextSurface(ctx context.Context, s Screen) error {
	v := viewer{&http.Client{Transport: &http.Transport{}}, s.Node, s.Token}
	defer v.client.CloseIdleConnections()
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error {
		all := surfaces{}
		return v.follow(ctx, "/v1/feed", func(f frame) bool {
			if tree, changed := all.apply(f); changed {
				words, _ := catalog.Core().Text(tree, "message") // nothing of an invalid tree
				fmt.Fprintln(s.Shown, words)
			}
			return true
		})
	})
	group.Go(func() error {
		return v.follow(ctx, "/v1/agent", func(f frame) bool {
			for _, i := range f.Outcome.Interrupts {
				fmt.Fprintln(s.Shown, i.ID, i.Message)
			}
			return true
		})
	})
	go func() { // until the person's input is closed
		for lines := input.NewLines(s.Person, input.MaxTyped); ; {
			line, err := lines.Next()
			if err != nil {
				return
			}
			word, id, _ := strings.Cut(strings.TrimSpace(string(line)), " ")
			if err := v.answer(ctx, id, word == "yes"); err != nil {
				fmt.Fprintln(s.Shown, err)
			}
		}
	}()
	return group.Wait()
}
