package a2a_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
)

func TestTheSchemasAndTheCatalogAreServedWithoutAToken(t *testing.T) {
	mux := http.NewServeMux()
	for pattern, handler := range a2a.New(a2a.Config{}).Routes() {
		mux.Handle(pattern, handler)
	}
	get := func(path string, status int) map[string]any {
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		body, err := jsonschema.UnmarshalJSON(w.Body)
		if err != nil || w.Code != status {
			t.Fatalf("%s: status %d, %v", path, w.Code, err)
		}
		return body.(map[string]any)
	}
	index := get("/schemas/coalition/v0", http.StatusOK)
	compiler := jsonschema.NewCompiler()
	for _, file := range index["schemas"].([]any) {
		schema := get("/schemas/coalition/v0/"+file.(string), http.StatusOK)
		if err := compiler.AddResource(schema["$id"].(string), schema); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range coalition.Names() {
		if _, err := compiler.Compile(coalition.SchemaBase + name + ".json"); err != nil {
			t.Fatal(err)
		}
	}
	say := compiler.MustCompile(coalition.SchemaBase + "say.json")
	for intent, valid := range map[string]bool{"ask": true, "shout": false} {
		if err := say.Validate(map[string]any{"to": "room", "text": "Hi", "intent": intent}); valid != (err == nil) {
			t.Errorf("the intent %s: %v", intent, err)
		}
	}
	get("/schemas/coalition/v0/shout.json", http.StatusNotFound)
	if n := len(get(index["catalog"].(string), http.StatusOK)["components"].([]any)); n != 201 {
		t.Errorf("the catalog has %d components", n)
	}
}
