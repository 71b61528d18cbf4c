package clientconfig

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tailscale/hujson"
)

// jsonFormat is JSON with comments. Of repeated names the last counts, as in JavaScript.
type jsonFormat struct{}

func parseJSON(text string) (hujson.Value, error) {
	root, err := hujson.Parse([]byte(text + "\n")) // a comment may end the file
	if err != nil {
		return root, errors.New(strings.TrimPrefix(err.Error(), "hujson: "))
	}
	return root, nil
}

func (jsonFormat) decode(text string) (values map[string]any, _ error) {
	if strings.Trim(text, " \t\r\n") == "" {
		return nil, nil
	}
	root, err := parseJSON(text)
	if err != nil {
		return nil, err
	}
	if root.Value.Kind() != '{' {
		return nil, errors.New("it is not a JSON object")
	}
	for v := range root.All() {
		if _, last := lastItem(v); last != nil && last.AfterExtra != nil {
			return nil, fmt.Errorf("line %d: a comma follows the last item", 1+strings.Count(text[:last.EndOffset], "\n"))
		}
	}
	root.Standardize()
	dec := json.NewDecoder(bytes.NewReader(root.Pack()))
	dec.UseNumber()
	return values, dec.Decode(&values)
}

// lastItem is the start and the value of the last item of an object or an array, or nil.
func lastItem(v *hujson.Value) (start, value *hujson.Value) {
	if object, ok := v.Value.(*hujson.Object); ok && len(object.Members) > 0 {
		member := &object.Members[len(object.Members)-1]
		return &member.Name, &member.Value
	}
	if array, ok := v.Value.(*hujson.Array); ok && len(array.Elements) > 0 {
		value = &array.Elements[len(array.Elements)-1]
	}
	return value, value
}

// jsonPlace is the deepest value that exists on the way to some keys.
type jsonPlace struct {
	*hujson.Value
	text    string
	missing []string // the keys below it
	indent  string   // of one level, in this file
}

func findJSON(text string, keys []string) (jsonPlace, error) {
	root, err := parseJSON(text)
	if err != nil {
		return jsonPlace{}, err
	}
	p := jsonPlace{Value: &root, text: text, missing: keys, indent: "  "}
	if item, _ := lastItem(&root); item != nil {
		p.indent = cmp.Or(p.margin(item.StartOffset), p.indent)
	}
	for len(p.missing) > 0 && p.descend() {
		p.missing = p.missing[1:]
	}
	return p, nil
}

func (p *jsonPlace) descend() bool {
	if object, ok := p.Value.Value.(*hujson.Object); ok {
		for i, member := range slices.Backward(object.Members) {
			if member.Name.Value.(hujson.Literal).String() == p.missing[0] {
				p.Value = &object.Members[i].Value
				return true
			}
		}
	}
	return false
}

// margin is the indentation of the line that has this offset.
func (p jsonPlace) margin(offset int) string {
	line := p.text[strings.LastIndexByte(p.text[:offset], '\n')+1:]
	return line[:len(line)-len(strings.TrimLeft(line, " \t"))]
}

func (jsonFormat) set(text string, keys []string, value any) (string, error) {
	if strings.TrimSpace(text) == "" {
		text = "{}\n"
	}
	p, err := findJSON(text, keys)
	if err != nil {
		return "", err
	}
	for _, key := range slices.Backward(p.missing) {
		value = map[string]any{key: value}
	}
	if len(p.missing) > 0 && p.Value.Value.Kind() == '{' {
		return p.insert(encode(p.missing[0], "", "")+": ", lookUp(value, p.missing[0])), nil
	}
	return splice(text, p.StartOffset, p.EndOffset, encode(value, p.margin(p.StartOffset), p.indent)), nil
}

func (jsonFormat) add(text string, keys []string, _ []any, item any) (string, error) {
	p, err := findJSON(text, keys)
	if err != nil {
		return "", err
	}
	return p.insert("", item), nil
}

func (jsonFormat) setItem(text string, keys []string, i int, item any) (string, error) {
	p, err := findJSON(text, keys)
	if err != nil {
		return "", err
	}
	switch items := p.Value.Value.(*hujson.Array).Elements; {
	case item != nil:
		return splice(text, items[i].StartOffset, items[i].EndOffset, encode(item, p.margin(items[i].StartOffset), p.indent)), nil
	case i > 0:
		return splice(text, items[i-1].EndOffset, items[i].EndOffset, ""), nil
	case len(items) > 1:
		return splice(text, items[0].StartOffset, items[1].StartOffset, ""), nil
	}
	return splice(text, p.StartOffset, p.EndOffset, "[]"), nil
}

// remove deletes a member that exists from its object.
func (jsonFormat) remove(text string, keys []string) (string, error) {
	p, err := findJSON(text, keys[:len(keys)-1])
	if err != nil {
		return "", err
	}
	members := p.Value.Value.(*hujson.Object).Members
	switch i := slices.IndexFunc(members, func(m hujson.ObjectMember) bool {
		return m.Name.Value.(hujson.Literal).String() == keys[len(keys)-1]
	}); {
	case i > 0:
		return splice(text, members[i-1].Value.EndOffset, members[i].Value.EndOffset, ""), nil
	case len(members) > 1:
		return splice(text, members[0].Name.StartOffset, members[1].Name.StartOffset, ""), nil
	}
	return splice(text, p.StartOffset, p.EndOffset, "{}"), nil
}

// insert adds a last item to an object or an array, after the comments that end it.
func (p jsonPlace) insert(name string, value any) string {
	closing, outer := p.EndOffset-1, p.margin(p.StartOffset)
	start, last := lastItem(p.Value)
	margin := outer + p.indent
	if last != nil {
		if !strings.Contains(p.text[p.StartOffset:closing], "\n") {
			return splice(p.text, last.EndOffset, last.EndOffset, ", "+name+encode(value, "", ""))
		}
		margin = p.margin(start.StartOffset)
	}
	at := len(strings.TrimRight(p.text[:closing], " \t\r\n"))
	item := "\n" + margin + name + encode(value, margin, p.indent)
	if !strings.Contains(p.text[at:closing], "\n") {
		item += "\n" + outer
	}
	text := splice(p.text, at, at, item)
	if last != nil {
		text = splice(text, last.EndOffset, last.EndOffset, ",")
	}
	return text
}
