package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestACommandBeginsAtANodeOfTheLatestVoters(t *testing.T) {
	home, cluster := t.TempDir(), strings.Repeat("c", 64)
	t.Setenv("XDG_DATA_HOME", home)
	inEpoch := func(epoch int) string {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var request struct{ ID json.RawMessage }
			_ = json.NewDecoder(r.Body).Decode(&request)
			fmt.Fprintf(w, `{"jsonrpc":"2.0","id":%s,"result":{"cluster_id":%q,"epoch":%d}}`, request.ID, cluster, epoch)
		}))
		t.Cleanup(node.Close)
		return node.URL
	}
	if err := os.MkdirAll(filepath.Join(home, "deliberd", "epochs", cluster, "2-9-"+cluster), 0o700); err != nil {
		t.Fatal(err)
	}
	defer func(was time.Duration) { epochWait = was }(epochWait)
	epochWait = time.Minute
	old, current := inEpoch(1), inEpoch(2)
	var warnings strings.Builder
	a := &App{Err: &warnings, Cfg: Settings{Node: []string{old, current}}}
	if got := a.currentNodes(); !slices.Equal(got, []string{current, old}) || !strings.Contains(warnings.String(), old) {
		t.Errorf("got %v, want %s first; warnings: %s", got, current, &warnings)
	}
}
