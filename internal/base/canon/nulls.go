package canon

import (
	"reflect"
	"strconv"
	"strings"
)

// EachNull visits the nulls of a text that decodes into a t, with the offset, a path such as
// costs[2].minutes and the type that stands there. It skips values of no declared type.
func EachNull(raw []byte, t reflect.Type, visit func(offset int, path string, t reflect.Type)) {
	w := Walk(raw)
	var walk func(t reflect.Type, path string)
	walk = func(t reflect.Type, path string) {
		for t != nil && t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		switch shape := shapeOf(t); {
		case w.Peek() == '{' && shape.fields != nil:
			for w.Next('}') {
				name := string(w.Name())
				walk(shape.fields[name], path+"."+name)
			}
		case w.Peek() == '{' && shape.elem != nil:
			for w.Next('}') {
				walk(shape.elem, path+"."+string(w.Name()))
			}
		case w.Peek() == '[' && shape.elem != nil:
			for i := 0; w.Next(']'); i++ {
				walk(shape.elem, path+"["+strconv.Itoa(i)+"]")
			}
		case w.Peek() == 'n' && t != nil:
			visit(w.at, strings.TrimPrefix(path, "."), t)
			fallthrough
		default:
			w.skip()
		}
	}
	walk(t, "")
}
