// Command write replaces package surface's list with that of a release's program. Run it from the module's root:
//
//	go run ./internal/testkit/releases/surface/write PROGRAM
package main

import (
	"context"
	"log"
	"os"

	"github.com/deliberd/deliberd/internal/testkit/releases/surface"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 {
		log.Fatal("usage: write PROGRAM")
	}
	s, err := surface.Read(context.Background(), surface.Binary(os.Args[1]))
	if err != nil {
		log.Fatal(err)
	}
	if err := os.WriteFile(surface.ReleasedFile, []byte(s.Compact().String()), 0o644); err != nil {
		log.Fatal(err)
	}
}
