package constitution

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

// document is the one value that a YAML text of at most so many bytes holds.
func document(text []byte, limit int) (*yaml.Node, error) {
	if len(text) > limit {
		return nil, machine.Refuse(CodeTooLarge, "shorten it", "the file has %d bytes, more than %d", len(text), limit)
	}
	dec := yaml.NewDecoder(bytes.NewReader(text))
	var doc, more yaml.Node
	err := dec.Decode(&doc)
	if errors.Is(err, io.EOF) {
		return nil, machine.Refuse(machine.CodeMalformed, "write the members that the documentation lists", "the file is empty")
	}
	if err == nil {
		if err = dec.Decode(&more); errors.Is(err, io.EOF) {
			return doc.Content[0], nil
		}
		if err == nil {
			return nil, fault(&more, "keep one", "a second document begins")
		}
	}
	return nil, machine.Refuse(machine.CodeMalformed, "correct the YAML there", "the file is no YAML: %s", strings.TrimPrefix(err.Error(), "yaml: "))
}

func fault(n *yaml.Node, fix, format string, args ...any) error {
	return located(n.Line, n.Column, machine.Refuse(machine.CodeMalformed, fix, format, args...))
}

// located puts a place, both counted from 1, before the message and into the data.
func located(line, column int, r *machine.Refusal) error {
	r.Message = "line " + strconv.Itoa(line) + ", column " + strconv.Itoa(column) + ": " + r.Message
	return r.With("line", line).With("column", column)
}

// member is one that an object may have.
type member struct {
	name     string
	required bool
	read     func(*yaml.Node) error
}

// object reads an object whose members are all among these.
func object(n *yaml.Node, members ...member) error { return upcoming{}.object(n, members...) }

// upcoming has the members that only a later state-machine version accepts, each with that version.
type upcoming map[string]uint64

// object is like the function [object], but advises an upgrade when it refuses an upcoming member.
func (u upcoming) object(n *yaml.Node, members ...member) error {
	var names []string
	for _, m := range members {
		names = append(names, m.name)
	}
	var seen []string
	err := pairs(n, func(key, value *yaml.Node) error {
		i := slices.Index(names, key.Value)
		if i < 0 {
			fix := "its members are " + strings.Join(names, ", ")
			if since, ok := u[key.Value]; ok {
				fix = ucd.Sprintf("leave %s out, or upgrade the cluster to state-machine version %d", key.Value, since)
			}
			return fault(key, fix, "there is no member %q here", key.Value)
		}
		seen = append(seen, key.Value)
		return members[i].read(value)
	})
	if err != nil {
		return err
	}
	for _, m := range members {
		if m.required && !slices.Contains(seen, m.name) {
			return fault(n, "add it", "%s is missing", m.name)
		}
	}
	return nil
}

// pairs calls read with each key and value of an object, in their order.
func pairs(n *yaml.Node, read func(key, value *yaml.Node) error) error {
	if n.Kind != yaml.MappingNode {
		return fault(n, "write `name: value` lines", "here must be an object")
	}
	seen := map[string]bool{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key := n.Content[i]
		if key.Kind != yaml.ScalarNode || key.Tag == "!!merge" {
			return fault(key, "write a plain name", "a member's name must be a text")
		}
		if seen[key.Value] {
			return fault(key, "keep one of them", "%q is there twice", key.Value)
		}
		seen[key.Value] = true
		if err := noAlias(n.Content[i+1]); err != nil {
			return err
		}
		if err := read(key, n.Content[i+1]); err != nil {
			return err
		}
	}
	return nil
}

// list reads a list of at most so many items.
func list(limit int, read func(*yaml.Node) error) func(*yaml.Node) error {
	return func(n *yaml.Node) error {
		if n.Kind != yaml.SequenceNode {
			return fault(n, "write `- item` lines, or [item, item]", "here must be a list")
		}
		if len(n.Content) > limit {
			return located(n.Line, n.Column, machine.Refuse(CodeTooLarge, "shorten it", "the list has %d items, more than %d", len(n.Content), limit))
		}
		for _, item := range n.Content {
			if err := noAlias(item); err != nil {
				return err
			}
			if err := read(item); err != nil {
				return err
			}
		}
		return nil
	}
}

func noAlias(n *yaml.Node) error {
	if n.Kind == yaml.AliasNode {
		return fault(n, "write the value out", "an alias stands here")
	}
	return nil
}

// text reads a text of one line with at most so many bytes, not empty.
func text(into *string, limit int) func(*yaml.Node) error {
	return func(n *yaml.Node) error {
		if n.Kind != yaml.ScalarNode || n.Tag != "!!str" && n.Tag != "!!timestamp" {
			return fault(n, "put it in quotes", "here must be a text")
		}
		value := ucd.TrimSpace(n.Value)
		switch {
		case value == "" || !schema.Line.Match(value):
			return fault(n, "write one line without control characters", "here must be a text of one line")
		case len(value) > limit:
			return located(n.Line, n.Column, machine.Refuse(CodeTooLarge, "shorten it", "the text has %d bytes, more than %d", len(value), limit))
		}
		*into = value
		return nil
	}
}
