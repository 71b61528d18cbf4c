package pack

import (
	"cmp"
	"errors"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// violation is one way in which a value fails a schema.
type violation struct {
	at      pointer
	message string
	unknown bool // a property that the schema does not allow
}

// violations lists the causes of a failed validation in a fixed order and in this package's
// words: a node may store them, and the library's order and texts can change.
func violations(err error) (all []violation) {
	var collect func(e *jsonschema.ValidationError)
	collect = func(e *jsonschema.ValidationError) {
		at := pointer("").key(e.InstanceLocation...)
		switch k := e.ErrorKind.(type) {
		case *kind.Schema, *kind.Group, *kind.Reference, *kind.AllOf:
			for _, cause := range e.Causes {
				collect(cause)
			}
		case *kind.Required:
			for _, name := range k.Missing {
				all = append(all, violation{at: at.key(name), message: "is required"})
			}
		case *kind.AdditionalProperties:
			for _, name := range k.Properties {
				all = append(all, violation{at.key(name), "is not a known key", true})
			}
		case *kind.PropertyNames: // the library overwrites its location
			all = append(all, violation{message: "has a key that propertyNames refuses"})
		default:
			all = append(all, violation{at: at, message: describe(k)})
		}
	}
	var failed *jsonschema.ValidationError
	if errors.As(err, &failed) {
		collect(failed)
	}
	if err != nil && all == nil {
		all = []violation{{message: "does not fit the schema"}}
	}
	slices.SortFunc(all, func(a, b violation) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.message, b.message)) })
	return slices.Compact(all)
}

// describe says what a keyword asks for, without the value that failed it.
func describe(k jsonschema.ErrorKind) string {
	switch k := k.(type) {
	case *kind.Type:
		if slices.Equal(k.Want, []string{"string"}) && (k.Got == "number" || k.Got == "boolean") {
			return "must be a string; put it in quotes"
		}
		return "must be of type " + strings.Join(k.Want, " or ") + ", not " + k.Got
	case *kind.Enum:
		text, _ := canon.Marshal(k.Want) // it was read from JSON
		return ucd.Sprintf("must be one of %.400s", string(text))
	case *kind.Pattern:
		return ucd.Sprintf("must match %.200s", k.Want)
	case *kind.Format:
		return "must have the format " + k.Want
	case *kind.MinLength:
		return ucd.Sprintf("must have at least %d characters", k.Want)
	case *kind.MaxLength:
		return ucd.Sprintf("must have at most %d characters", k.Want)
	case *kind.MinItems:
		return ucd.Sprintf("must have at least %d items", k.Want)
	case *kind.MaxItems:
		return ucd.Sprintf("must have at most %d items", k.Want)
	case *kind.UniqueItems:
		return "must not repeat an item"
	case *kind.Minimum:
		return "must be at least " + decimal(k.Want)
	case *kind.Maximum:
		return "must be at most " + decimal(k.Want)
	case *kind.ExclusiveMinimum:
		return "must be greater than " + decimal(k.Want)
	}
	if path := k.KeywordPath(); len(path) > 0 {
		return "does not satisfy " + path[0]
	}
	return "is not allowed"
}

func decimal(r *big.Rat) string {
	f, _ := r.Float64()
	return strconv.FormatFloat(f, 'f', -1, 64)
}
