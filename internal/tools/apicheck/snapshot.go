package main

import (
	"fmt"
	"go/constant"
	"go/types"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A snapshot is a module's API as one Go file of declarations with empty bodies.
//
// All packages share that file, because apidiff follows a type within one package only: it
// would take an alias of a moved type for a break, and miss changes to internal types that
// public signatures use. The name node/embedded.Start is spelled P_node_embedded__Start. A type
// that is unexported, or in a package that the docs do not show, is hidden and begins with h_.
type snapshot struct {
	documented string // the documented names, and the types that they need
	// whole has the other names of the documented packages too. Among them is the alias that
	// a moved type leaves, even if no signature uses it.
	whole   string
	unnamed []string // internal types that documented names need and no public alias names, sorted
}

var (
	mangled   = regexp.MustCompile(`\b[Ph]_([a-z0-9_]*?)__`)
	reference = regexp.MustCompile(`«([^»]+)»\.([\pL\pN_]+)`) // what writer.qualify leaves in a type's text
	imported  = regexp.MustCompile(`(?m)^import \w+ "(.+)"`)
	separator = regexp.MustCompile(`\W`)
)

// demangle turns the snapshot's names in a text back into those of the module.
func demangle(text string) string {
	return mangled.ReplaceAllStringFunc(text, func(prefix string) string {
		return strings.ReplaceAll(prefix[2:len(prefix)-2], "_", "/") + "."
	})
}

// snapshotImports lists the packages of other modules that a snapshot's text imports.
func snapshotImports(text string) []string {
	var paths []string
	for _, match := range imported.FindAllStringSubmatch(text, -1) {
		paths = append(paths, match[1])
	}
	return paths
}

type writer struct {
	m       *module
	names   documented
	decls   map[string]string // by mangled name
	imports map[string]bool

	internal map[*types.TypeName]bool // the internal types that have been reached
}

const header = `// The documented Go API of the last release, written by "go run ./internal/tools/apicheck -write".
// Edit it only for a deliberate break whose upgrade step is in CHANGELOG.md.

package snapshot

`

func takeSnapshot(m *module, names documented) (s snapshot) {
	w := &writer{
		m: m, names: names,
		decls: map[string]string{}, imports: map[string]bool{}, internal: map[*types.TypeName]bool{},
	}
	for obj := range m.exported {
		if names.has(m.dir(obj.Pkg()), obj.Name()) {
			w.declare(obj)
		}
	}
	s.unnamed = w.declareAliases()
	s.documented = w.file()
	for obj := range m.exported {
		if !w.isHidden(obj) {
			w.declare(obj)
		}
	}
	s.whole = w.file()
	return s
}

// file is the text of all that has been declared.
func (w *writer) file() string {
	var b strings.Builder
	b.WriteString(header)
	for _, path := range slices.Sorted(maps.Keys(w.imports)) {
		fmt.Fprintf(&b, "import %s %q\n", importName(path), path)
	}
	for _, name := range slices.Sorted(maps.Keys(w.decls)) {
		b.WriteString(w.decls[name])
	}
	return b.String()
}

// declareAliases adds the public aliases of the internal types that have been reached, because a program has no other
// name for them. It returns the types that have none.
func (w *writer) declareAliases() (unnamed []string) {
	aliases := map[*types.TypeName][]types.Object{}
	for obj := range w.m.exported {
		if _, isType := obj.(*types.TypeName); !isType {
			continue
		}
		if target, ok := types.Unalias(obj.Type()).(*types.Named); ok {
			aliases[target.Obj()] = append(aliases[target.Obj()], obj)
		}
	}
	for _, target := range slices.Collect(maps.Keys(w.internal)) {
		if aliases[target] == nil {
			unnamed = append(unnamed, w.m.dir(target.Pkg())+"."+target.Name())
		}
		for _, alias := range aliases[target] {
			w.declare(alias)
		}
	}
	slices.Sort(unnamed)
	return unnamed
}

func (w *writer) isHidden(obj types.Object) bool {
	return !obj.Exported() || w.names[w.m.dir(obj.Pkg())] == nil
}

func importName(path string) string { return separator.ReplaceAllString(path, "_") }

// declare adds an object of the module, with all that it refers to, and returns its name.
func (w *writer) declare(obj types.Object) string {
	name := "P_"
	if w.isHidden(obj) {
		name = "h_"
	}
	name += importName(w.m.dir(obj.Pkg())) + "__" + obj.Name()
	if _, done := w.decls[name]; done {
		return name
	}
	w.decls[name] = "" // ends the recursion of a type that refers to itself
	var decl string
	switch obj := obj.(type) {
	case *types.Const:
		decl = w.constDecl(name, obj)
	case *types.Var:
		decl = fmt.Sprintf("var %s %s\n", name, w.text(obj.Type()))
	case *types.Func:
		decl = fmt.Sprintf("func %s%s {}\n", name, w.signature(obj))
	case *types.TypeName:
		decl = w.typeDecl(name, obj)
	}
	w.decls[name] = decl
	return name
}

func (w *writer) qualify(p *types.Package) string { return "«" + p.Path() + "»" }

// text spells a type, and declares or imports the names in it.
func (w *writer) text(t types.Type) string {
	return reference.ReplaceAllStringFunc(types.TypeString(t, w.qualify), func(ref string) string {
		match := reference.FindStringSubmatch(ref)
		path, name := match[1], match[2]
		if w.m.owns(path) {
			return w.declare(w.m.loaded[path].Scope().Lookup(name))
		}
		w.imports[path] = true
		return importName(path) + "." + name
	})
}

func (w *writer) signature(f *types.Func) string { return strings.TrimPrefix(w.text(f.Type()), "func") }

func (w *writer) constDecl(name string, c *types.Const) string {
	value := c.Val().ExactString()
	basic := c.Type().Underlying().(*types.Basic)
	switch {
	case basic.Info()&types.IsFloat != 0:
		value = fmt.Sprintf("%s.0 / %s", constant.Num(c.Val()).ExactString(), constant.Denom(c.Val()).ExactString())
	case basic.Kind() == types.UntypedRune:
		value = `'\x00' + ` + value
	}
	if basic.Info()&types.IsUntyped != 0 {
		return fmt.Sprintf("const %s = %s\n", name, value)
	}
	return fmt.Sprintf("const %s %s = %s\n", name, w.text(c.Type()), value)
}

func (w *writer) typeDecl(name string, obj *types.TypeName) string {
	if alias, ok := obj.Type().(*types.Alias); ok {
		return fmt.Sprintf("type %s%s = %s\n", name, w.typeParams(alias.TypeParams()), w.text(alias.Rhs()))
	}
	named := obj.Type().(*types.Named)
	if obj.Exported() && isInternal(obj.Pkg().Path()) {
		w.internal[obj] = true
	}
	var body string
	if s, ok := named.Underlying().(*types.Struct); ok {
		body = w.structBody(s)
	} else {
		body = w.text(named.Underlying())
	}
	var methods []string
	for m := range named.Methods() {
		if m.Exported() || sealsInterface(m) {
			methods = append(methods, fmt.Sprintf("func (%s) %s%s {}\n", w.text(m.Signature().Recv().Type()), m.Name(), w.signature(m)))
		}
	}
	slices.Sort(methods)
	return fmt.Sprintf("type %s%s %s\n%s", name, w.typeParams(named.TypeParams()), body, strings.Join(methods, ""))
}

func (w *writer) typeParams(list *types.TypeParamList) string {
	if list.Len() == 0 {
		return ""
	}
	var params []string
	for p := range list.TypeParams() {
		params = append(params, p.Obj().Name()+" "+w.text(p.Constraint()))
	}
	return "[" + strings.Join(params, ", ") + "]"
}

// sealsInterface reports whether an interface of the method's package has a method of its name.
func sealsInterface(m *types.Func) bool {
	scope := m.Pkg().Scope()
	return slices.ContainsFunc(scope.Names(), func(name string) bool {
		t := scope.Lookup(name).Type()
		if !types.IsInterface(t) {
			return false
		}
		found, _, _ := types.LookupFieldOrMethod(t, false, m.Pkg(), m.Name())
		return found != nil
	})
}

// structBody keeps what other packages can observe: the exported and the embedded fields,
// their encoding tags, and whether the struct is comparable.
func (w *writer) structBody(s *types.Struct) string {
	var b strings.Builder
	b.WriteString("struct {\n")
	uncomparable := false
	for i := range s.NumFields() {
		f := s.Field(i)
		if !f.Exported() && !f.Embedded() {
			uncomparable = uncomparable || !types.Comparable(f.Type())
			continue
		}
		t, tags := w.text(f.Type()), encodingTags(s.Tag(i))
		if f.Embedded() {
			fmt.Fprintf(&b, "\t%s%s\n", t, tags)
		}
		// An embedded type of the module gives the field its mangled name, so the real name gets a field of its own.
		if f.Exported() && (!f.Embedded() || isMangled(strings.TrimPrefix(t, "*"))) {
			fmt.Fprintf(&b, "\t%s %s%s\n", f.Name(), t, tags)
		}
	}
	if uncomparable {
		b.WriteString("\t_ func()\n")
	}
	return b.String() + "}"
}

func isMangled(name string) bool {
	at := mangled.FindStringIndex(name)
	return at != nil && at[0] == 0
}

// encodings are the tags that are part of the promise.
var encodings = []string{"json", "yaml"}

func encodingTags(tag string) string {
	var kept []string
	for _, key := range encodings {
		if value, ok := reflect.StructTag(tag).Lookup(key); ok {
			kept = append(kept, key+":"+strconv.Quote(value))
		}
	}
	if kept == nil {
		return ""
	}
	return " `" + strings.Join(kept, " ") + "`"
}
