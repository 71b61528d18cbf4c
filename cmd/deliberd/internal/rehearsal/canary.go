package rehearsal

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/deliberd/deliberd/coalition"
)

// transcript keeps all texts that passed through each channel. It is safe for concurrent use.
type transcript struct {
	mu    sync.Mutex
	texts map[string][]string
}

// add records a value as JSON, and each of its strings as a reader would get it.
func (t *transcript) add(channel string, value any) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.texts == nil {
		t.texts = map[string][]string{}
	}
	t.texts[channel] = unescaped(t.texts[channel], string(rawJSON(value)))
}

// unescaped appends a text and the strings of any JSON in it, at every depth: escapes would
// otherwise hide a canary, and an observation's content is often JSON again.
func unescaped(all []string, text string) []string {
	all = append(all, text)
	start := strings.IndexAny(text, `{["`)
	if start < 0 || !strings.Contains(text, `\`) {
		return all
	}
	for dec := json.NewDecoder(strings.NewReader(text[start:])); ; {
		token, err := dec.Token()
		if err != nil {
			return all
		}
		if inner, ok := token.(string); ok {
			all = unescaped(all, inner)
		}
	}
}

// where lists the channels in which a text appears.
func (t *transcript) where(canary string) (channels []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(t.texts)) {
		if slices.ContainsFunc(t.texts[name], func(text string) bool { return strings.Contains(text, canary) }) {
			channels = append(channels, name)
		}
	}
	return channels
}

// tap records what is written to it as one channel.
type tap struct {
	into    *transcript
	channel string
}

func (t tap) Write(text []byte) (int, error) {
	t.into.add(t.channel, string(text))
	return len(text), nil
}

// collect adds what can be read from the host at the end: its log and state, and each
// participant's replay, feed metadata and skills. It verifies each replay as a member would.
func (s *stage) collect() error {
	if s.id == "" {
		return nil
	}
	r, key := s.read(), speaker(s.key).Public()
	replay := func(viewer, channel string) error {
		var log bytes.Buffer
		err := r.Export(&log, s.id, viewer, s.voice, nil)
		s.heard.add(channel, log.String())
		if err == nil {
			_, err = coalition.CheckExport(&log, coalition.Check{Host: &key})
		}
		return err
	}
	failed := errors.Join(replay(coalition.HostParticipant, "the log"), s.state.Range(nil, nil, func(k, v []byte) (bool, error) {
		s.heard.add("the host's state", []string{string(k), string(v)})
		return true, nil
	}))
	for _, a := range s.actors {
		metadata, noMetadata := r.PackMetadata(s.id, a.id)
		skills, noSkills := r.Skills(s.id, a.id)
		s.heard.add("the view of "+a.id, []any{metadata, skills})
		failed = errors.Join(failed, noMetadata, noSkills, replay(a.id, "the view of "+a.id))
	}
	return failed
}

// leaks says of each canary that was found whose it is and where, without repeating it.
func (s *stage) leaks() (found []string) {
	for _, a := range s.actors {
		if canary := a.vault.Canary(); canary != "" && s.heard.where(canary) != nil {
			found = append(found, fmt.Sprintf("the canary of %s is in %s", a.id, strings.Join(s.heard.where(canary), ", ")))
		}
	}
	return found
}
