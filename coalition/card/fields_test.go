package card

import (
	"crypto/ed25519"
	"encoding/base64"
	"testing"

	a2apb "github.com/a2aproject/a2a-go/v2/a2apb/v1"
	"google.golang.org/genproto/googleapis/api/annotations"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/deliberd/deliberd/internal/base/sign"
)

// signWith signs a text under any header.
func signWith(k sign.Key, header string, text []byte) signature {
	protected := base64.RawURLEncoding.EncodeToString([]byte(header))
	sig := ed25519.Sign(k.Private(), []byte(protected+"."+base64.RawURLEncoding.EncodeToString(text)))
	return signature{protected, base64.RawURLEncoding.EncodeToString(sig)}
}

func TestTheFieldsAreThoseOfTheA2ADefinition(t *testing.T) {
	compare(t, agentCard, (&a2apb.AgentCard{}).ProtoReflect().Descriptor())
}

func compare(t *testing.T, ours message, theirs protoreflect.MessageDescriptor) {
	t.Helper()
	fields := theirs.Fields()
	known := 0
	for i := range fields.Len() {
		f := fields.Get(i)
		if theirs.Name() == "AgentCard" && f.JSONName() == "signatures" {
			continue
		}
		known++
		got, ok := ours[f.JSONName()]
		if want := memberOf(f); !ok || got.kind != want.kind || got.presence != want.presence {
			t.Errorf("%s.%s is %+v, want %+v", theirs.Name(), f.JSONName(), got, want)
			continue
		}
		switch got.kind {
		case object, objects:
			compare(t, got.of, f.Message())
		case named:
			compare(t, got.of, f.MapValue().Message())
		}
	}
	if known != len(ours) {
		t.Errorf("%s has %d fields, we know %d", theirs.Name(), known, len(ours))
	}
}

func memberOf(f protoreflect.FieldDescriptor) member {
	var m member
	behaviour, _ := proto.GetExtension(f.Options(), annotations.E_FieldBehavior).([]annotations.FieldBehavior)
	switch {
	case len(behaviour) == 1 && behaviour[0] == annotations.FieldBehavior_REQUIRED:
		m.presence = required
	case f.HasPresence():
		m.presence = optional
	}
	switch {
	case f.IsMap() && f.MapValue().Message() != nil:
		m.kind = named
	case f.IsMap():
		m.kind = labels
	case f.Message() != nil && f.Message().Name() == "Struct":
		m.kind = free
	case f.Message() != nil && f.IsList():
		m.kind = objects
	case f.Message() != nil:
		m.kind = object
	case f.Kind() == protoreflect.BoolKind:
		m.kind = flag
	case f.IsList():
		m.kind = texts
	}
	return m
}
