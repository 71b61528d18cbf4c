package main

import (
	"fmt"
	"go/token"
	"go/types"
	"path"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
)

// compare lists the incompatible changes from one snapshot to another, sorted by name.
func compare(old, current *types.Package) []string {
	pairHidden(old, current)
	tags := tagWalk{seen: map[[2]types.Type]bool{}}
	for _, name := range old.Scope().Names() {
		if was, is := old.Scope().Lookup(name), current.Scope().Lookup(name); was.Exported() && is != nil {
			tags.walk(name, was.Type(), is.Type())
		}
	}
	messages := tags.messages
	for _, change := range apidiff.Changes(old, current).Changes {
		if !change.Compatible {
			messages = append(messages, change.Message)
		}
	}
	var out []string
	for _, message := range messages {
		subject, detail, _ := strings.Cut(message, ": ")
		subject, _, _ = strings.Cut(subject, ", ")
		if _, field, _ := strings.Cut(subject, "."); isMangled(field) {
			continue // an embedded field, which is also compared under its real name
		}
		name := strings.NewReplacer("(*", "", ")", "", " ", "").Replace(demangle(subject))
		out = append(out, name+": "+demangle(detail))
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// pairHidden makes apidiff compare each hidden type with its namesake. Left alone it pairs
// the type with whatever replaces it in the first signature that has changed. It visits
// exported types in the order of their names, so a pointer type named A… comes first.
func pairHidden(old, current *types.Package) {
	for _, name := range old.Scope().Names() {
		was, ok := old.Scope().Lookup(name).Type().(*types.Named)
		if !ok || was.Obj().Name() != name || was.Obj().Exported() || was.TypeParams().Len() > 0 {
			continue
		}
		is := namesake(current, name)
		if is == nil {
			continue
		}
		for _, obj := range []types.Object{was.Obj(), is} {
			anchor := types.NewTypeName(token.NoPos, obj.Pkg(), "A"+name, nil)
			types.NewNamed(anchor, types.NewPointer(obj.Type()), nil)
			obj.Pkg().Scope().Insert(anchor)
		}
	}
}

// namesake finds a hidden type in the current snapshot. Its package may have
// moved to another directory, so the package's name and the type's suffice.
func namesake(current *types.Package, hidden string) types.Object {
	if obj := current.Scope().Lookup(hidden); obj != nil {
		return obj
	}
	short := path.Base(demangle(hidden))
	for _, name := range current.Scope().Names() {
		if strings.HasPrefix(name, "h_") && path.Base(demangle(name)) == short {
			return current.Scope().Lookup(name)
		}
	}
	return nil
}

// A tagWalk follows an old and a new type side by side and compares the encoding tags of
// their fields, which apidiff ignores. Where the types differ it stops: apidiff reports that.
type tagWalk struct {
	seen     map[[2]types.Type]bool
	messages []string
}

func (w *tagWalk) walk(name string, old, current types.Type) {
	old, current = types.Unalias(old), types.Unalias(current)
	switch was := old.(type) {
	case *types.Named:
		if is, ok := current.(*types.Named); ok {
			w.named(was, is)
		}
	case *types.Struct:
		if is, ok := current.(*types.Struct); ok {
			w.fields(name, was, is)
		}
	case *types.Signature:
		if is, ok := current.(*types.Signature); ok {
			w.tuples(name, was.Params(), is.Params())
			w.tuples(name, was.Results(), is.Results())
		}
	case container:
		if is, ok := current.(container); ok {
			w.walk(name, was.Elem(), is.Elem())
		}
	}
}

// A container is a pointer, slice, array, map or channel type.
type container interface{ Elem() types.Type }

func (w *tagWalk) named(was, is *types.Named) {
	name := was.Obj().Name()
	for i := range min(was.TypeArgs().Len(), is.TypeArgs().Len()) {
		w.walk(name, was.TypeArgs().At(i), is.TypeArgs().At(i))
	}
	was, is = was.Origin(), is.Origin()
	pair := [2]types.Type{was, is}
	if !isMangled(name) || !isMangled(is.Obj().Name()) || w.seen[pair] {
		return
	}
	if was.Obj().Exported() {
		if successor := is.Obj().Pkg().Scope().Lookup(name); successor == nil || !sameOrigin(successor.Type(), is) {
			return
		}
	}
	w.seen[pair] = true
	w.walk(name, was.Underlying(), is.Underlying())
	for method := range was.Methods() {
		if now, _, _ := types.LookupFieldOrMethod(is, true, nil, method.Name()); now != nil {
			w.walk(name, method.Type(), now.Type())
		}
	}
}

func sameOrigin(t types.Type, origin *types.Named) bool {
	named, ok := types.Unalias(t).(*types.Named)
	return ok && named.Origin() == origin
}

func (w *tagWalk) tuples(name string, was, is *types.Tuple) {
	for i := range min(was.Len(), is.Len()) {
		w.walk(name, was.At(i).Type(), is.At(i).Type())
	}
}

func (w *tagWalk) fields(name string, was, is *types.Struct) {
	for i := range was.NumFields() {
		field := was.Field(i)
		for j := range is.NumFields() {
			if is.Field(j).Name() != field.Name() {
				continue
			}
			for _, key := range encodings {
				if a, b := reflect.StructTag(was.Tag(i)).Get(key), reflect.StructTag(is.Tag(j)).Get(key); a != b {
					w.messages = append(w.messages, fmt.Sprintf("%s.%s: tag changed from %s:%q to %s:%q", name, field.Name(), key, a, key, b))
				}
			}
			w.walk(name+"."+field.Name(), field.Type(), is.Field(j).Type())
		}
	}
}
