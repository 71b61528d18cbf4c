package node

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/sys/token"
)

func TestAStreamBeyondTheEndOfTheLogIsRefused(t *testing.T) {
	t.Parallel()
	y := &fixture{solo: founded(t)}
	y.start()
	size := y.head().Size
	bearer, err := token.Make(y.Who("op").Key(), y.Node.Cluster(), "op", time.Now(), time.Minute)
	y.Must(err)
	for since, want := range map[uint64]int{size - 1: http.StatusOK, size: http.StatusOK, size + 1: http.StatusConflict} {
		req, err := http.NewRequestWithContext(y.Ctx, http.MethodGet, fmt.Sprintf("%s/events?since=%d", y.Node.URL(), since), nil)
		y.Must(err)
		req.Header.Set("Authorization", "Bearer "+bearer)
		res, err := http.DefaultClient.Do(req)
		y.Must(err)
		if y.Must(res.Body.Close()); res.StatusCode != want {
			t.Errorf("since=%d in a log of %d leaves: got %s, want %d", since, size, res.Status, want)
		}
	}
	var end error
	for _, end = range y.As(y.Who("op")).Events(y.Ctx, 5000, false) {
	}
	if e, ok := client.AsError(end); !ok || e.Code != api.CodeBeyondLog || e.Fix == "" || fmt.Sprint(e.Data["size"]) != fmt.Sprint(size) {
		t.Errorf("the client got %#v, want beyond_log with advice and the size %d", end, size)
	}
}
