package httpapi_test

import (
	"net/http"
	"testing"

	"github.com/deliberd/deliberd/internal/service/httpapi"
)

func TestOnlyTheBearerSchemeGivesAToken(t *testing.T) {
	t.Parallel()
	for header, want := range map[string]string{
		"Bearer abc": "abc", "bEARER  abc ": "abc",
		"": "", "Bearer": "", "Bearer ": "", "Bearerabc": "", "Basic abc": "", "abc": "", "Bearer a b": "a b",
	} {
		if got := httpapi.Bearer(&http.Request{Header: http.Header{"Authorization": {header}}}); got != want {
			t.Errorf("%q gives the token %q, want %q", header, got, want)
		}
	}
}
