package main

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestAnAmountThatIsNotPositiveIsRefusedBeforeTheClusterIsAsked(t *testing.T) {
	for _, cents := range []string{"-125000", "-1", "0", "0.5", ""} {
		req := httptest.NewRequest(http.MethodPut, "/refunds/17?cents="+cents, nil)
		if _, err := serve(nil, req); !errors.Is(err, errAmount) {
			t.Errorf("cents=%s: %v", cents, err)
		}
	}
}
