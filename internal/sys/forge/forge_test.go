package forge

import "testing"

func FuzzAQueryHidesNoEndpoint(f *testing.F) {
	f.Add("repos/a/b/pulls/1/merge", "x=/comments")
	f.Add("repos/a/b/issues", "x=/repos/a/b/merges")
	f.Fuzz(func(t *testing.T, endpoint, query string) {
		if EndpointMoves(endpoint) != EndpointMoves(endpoint+"?"+query) {
			t.Error("the query changes the answer")
		}
	})
}
