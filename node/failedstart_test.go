package node

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/freeport"
)

func TestAFailedStartFreesTheHTTPPort(t *testing.T) {
	t.Parallel()
	s := founded(t)
	s.cfg.HTTP = fmt.Sprint("127.0.0.1:", freeport.Find(t))
	obstacle := filepath.Join(s.cfg.Dir, "dumps") // this directory is made after the port is opened
	s.Must(os.WriteFile(obstacle, nil, 0o600))
	if n, err := Start(s.Ctx, s.cfg); err == nil {
		s.Node = n
		t.Fatal("the node started without a directory for dumps")
	}
	s.Must(os.Remove(obstacle))
	s.start()
}
