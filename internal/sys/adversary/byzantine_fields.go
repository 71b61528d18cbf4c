//go:build byzantine

package adversary

import (
	"encoding/binary"
	"encoding/json"
	"math"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"time"
)

// fields lists the numbers, flags, strings, arrays and slices in a message, unexported ones too.
func fields(v reflect.Value) (all []reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			return fields(v.Elem())
		}
	case reflect.Struct:
		for i := 0; i < v.NumField() && v.Type() != reflect.TypeFor[time.Time](); i++ {
			all = append(all, fields(reflect.NewAt(v.Field(i).Type(), v.Field(i).Addr().UnsafePointer()))...)
		}
	case reflect.Slice:
		all = append(all, v)
		for i := 0; i < v.Len() && !isBytes(v); i++ {
			all = append(all, fields(v.Index(i))...)
		}
	default:
		all = append(all, v)
	}
	return all
}

func isBytes(v reflect.Value) bool {
	return (v.Kind() == reflect.Slice || v.Kind() == reflect.Array) && v.Type().Elem().Kind() == reflect.Uint8
}

// Near returns a neighbor of n, or a value at which limits and overflows are likely.
func Near(r *rand.Rand, n uint64) uint64 {
	return pick(r, n+1, n+1, n+1, n-1, n+2, n+1000, n+1<<20, n/2, 0, 1<<40, 1<<62, math.MaxUint64)
}

// changeField changes one field of the message that a pointer refers to.
func changeField(r *rand.Rand, message any) {
	all := fields(reflect.ValueOf(message))
	if len(all) == 0 {
		return
	}
	switch v := pick(r, all...); {
	case v.CanUint():
		v.SetUint(Near(r, v.Uint()))
	case v.CanInt():
		v.SetInt(int64(Near(r, uint64(v.Int()))))
	case v.Kind() == reflect.Bool:
		v.SetBool(!v.Bool())
	case v.Kind() == reflect.String:
		v.SetString(string(changeBytes(r, []byte(v.String()))))
	case isBytes(v) && v.Kind() == reflect.Slice:
		v.SetBytes(changeBytes(r, v.Bytes()))
	case isBytes(v):
		v.Bytes()[r.IntN(v.Len())] ^= byte(1 + r.IntN(255))
	case v.Kind() == reflect.Slice:
		v.Set(pick(r, v.Slice(0, v.Len()/2), v.Slice(v.Len()/2, v.Len()), reflect.AppendSlice(v, v)))
	}
}

// growField appends filler to one byte string of a message, and reports whether it has one.
func growField(r *rand.Rand, message any, filler []byte) bool {
	strings := slices.DeleteFunc(fields(reflect.ValueOf(message)), func(v reflect.Value) bool { return !isBytes(v) || v.Kind() == reflect.Array })
	if len(strings) == 0 {
		return false
	}
	v := pick(r, strings...)
	v.SetBytes(slices.Concat(v.Bytes(), filler))
	return true
}

var jsonNumber = regexp.MustCompile(`[:,\[](\d+)`)

// changeBytes changes a number in data of unknown structure, or else one bit.
func changeBytes(r *rand.Rand, b []byte) []byte {
	if json.Valid(b) {
		if found := jsonNumber.FindAllSubmatchIndex(b, 64); len(found) > 0 {
			at := pick(r, found...)
			n, _ := strconv.ParseUint(string(b[at[2]:at[3]]), 10, 64) // too large: the maximum
			return slices.Concat(b[:at[2]], strconv.AppendUint(nil, Near(r, n), 10), b[at[3]:])
		}
	}
	b = slices.Clone(b)
	if len(b) >= 8 && r.IntN(2) == 0 {
		word := b[r.IntN(min(len(b)-7, 64)):]
		binary.BigEndian.PutUint64(word, Near(r, binary.BigEndian.Uint64(word)))
		return b
	}
	if len(b) == 0 {
		return []byte{byte(r.Uint32())}
	}
	b[r.IntN(len(b))] ^= 1 << r.IntN(8)
	return b
}
