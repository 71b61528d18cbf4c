package tasks

import (
	"encoding/json"
	"net/http/httptest"
	"reflect"
	"testing"

	a2apb "github.com/a2aproject/a2a-go/v2/a2apb/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
)

// agrees checks that a text means here what it means to protobuf's own reader.
func agrees(t *testing.T, text string, message proto.Message) {
	t.Helper()
	var got, want request
	theirs := protojson.UnmarshalOptions{DiscardUnknown: true}.Unmarshal([]byte(text), message)
	if ours := readParams([]byte(text), &got); (ours == nil) != (theirs == nil) {
		t.Errorf("%s: %v, but protojson says %v", text, ours, theirs)
	} else if ours == nil {
		usual, _ := protojson.Marshal(message)
		if err := json.Unmarshal(usual, &want); err != nil || !got.After.Equal(want.After) {
			t.Fatalf("%s: %v, %s", usual, err, got.After)
		}
		if got.After = want.After; !reflect.DeepEqual(got, want) {
			t.Errorf("%s is read as %s, want %s", text, marshal(got), marshal(want))
		}
	}
}

func TestParametersAreReadInEverySpellingOfProtoJSON(t *testing.T) {
	t.Parallel()
	for number := range a2apb.TaskState_name {
		agrees(t, string(marshal(object{"status": number})), new(a2apb.ListTasksRequest))
	}
	for _, text := range []string{
		`{"page_size":"5","history_length":1e1,"include_artifacts":true,"context_id":"c","page_token":"p"}`,
		`{"pageSize":5.0,"historyLength":"2.0","status":3.0,"other":1}`,
		`{"pageSize":null,"status":null,"historyLength":null,"statusTimestampAfter":null}`,
		`{"status_timestamp_after":"2026-01-02T03:04:05.678+01:00"}`,
		`{"pageSize":5.5}`, `{"pageSize":"five"}`, `{"pageSize":""}`, `{"pageSize":1e99}`, `{"status":true}`, `{"includeArtifacts":"true"}`,
	} {
		agrees(t, text, new(a2apb.ListTasksRequest))
	}
	for _, text := range []string{
		`{"message":{"message_id":"m","role":1,"reference_task_ids":["t"],"parts":[{"raw":"-_8","media_type":"a/b"},{"raw":"+/8="},{"raw":"YQ"},{"raw":"YWJj"}]}}`,
		`{"message":{"role":2,"metadata":{"page_size":"5"},"parts":[{"text":"a","metadata":{"role":1}}]}}`,
		`{"configuration":{"return_immediately":true,"history_length":"0","task_push_notification_config":{"task_id":"t","url":"u"}}}`,
		`{"message":{"parts":[{"raw":"a"}]}}`, `{"message":{"parts":{}}}`,
	} {
		agrees(t, text, new(a2apb.SendMessageRequest))
	}
	r := httptest.NewRequest("GET", RESTPath+"/tasks?A2A-Version=1.0&status=3&page_size=7&include_artifacts=true", nil)
	if q, err := (rest{}).read(r, nil); err != nil || q.Status != Completed || q.PageSize != 7 || !q.IncludeArtifacts {
		t.Errorf("a query is read as %+v, %v", q, err)
	}
}

func TestDataStaysAsWrittenWhenOtherFieldsAreRespelled(t *testing.T) {
	t.Parallel()
	const data = `{"page_size": "5", "role":1.0,"role":2}`
	var q request
	if err := readParams([]byte(`{"message":{"role":1,"parts":[{"data":`+data+`}]}}`), &q); err != nil || string(q.Message.Parts[0].Data) != data {
		t.Errorf("got %s, %v", marshal(q), err)
	}
}

func FuzzRespellingKeepsJSONValid(f *testing.F) {
	f.Add([]byte(`{"message":{"role":1,"parts":[{"raw":"-_8"},null]},"page_size":"5","pageSize":1,"_":{}}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		if json.Valid(text) && checkBody(text) == nil {
			if out := respell(nil, "params", text, 4); !json.Valid(out) {
				t.Errorf("got %s", out)
			}
		}
	})
}
