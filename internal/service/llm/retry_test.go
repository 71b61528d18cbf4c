package llm

import "testing"

func FuzzFailureIn(f *testing.F) {
	f.Add(200, `{"choices":[{"error":{"code":502,"message":["x"],"metadata":{"raw":{}}}}]}`)
	f.Add(429, `{"error":{"code":{},"type":[],"message":{}}}`)
	f.Add(429, `[{"error":{"message":"retry in 1m2.5s","details":[{"retryDelay":"25s"}]}}]`)
	f.Fuzz(func(t *testing.T, status int, body string) {
		failed := failureIn(status, nil, []byte(body))
		if failed == nil && status >= 300 || failed != nil && explanations[failed.code][0] == "" {
			t.Fatalf("%d %s gives %+v", status, body, failed)
		}
	})
}
