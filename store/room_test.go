//go:build e2e

package store

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/smalldisk"
	"github.com/deliberd/deliberd/machine"
)

// noise does not compress.
func noise(n int) []byte {
	b := make([]byte, n)
	rand.Read(b)
	return b
}

func put(s *Store, key string, n int) error {
	return s.Update(func(tx machine.Tx) error { return tx.Put([]byte(key), noise(n)) })
}

func TestAFolderOnAFullDiskStillOpensAndTakesWhatMustBeWritten(t *testing.T) {
	dir := filepath.Join(smalldisk.Mount(t, 4*Reserve), "data")
	s, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { s.Close() }()
	if err := errors.Join(put(s, "before", 1000), s.KeepReserve()); err != nil {
		t.Fatal(err)
	}
	if s.Room() != Enough {
		t.Fatalf("%d bytes are free on an empty disk", s.Free())
	}
	empty := smalldisk.Fill(t, filepath.Dir(dir), 0)
	if s.space.read(true); s.Room() != Full {
		t.Fatalf("%d bytes are free on a full disk", s.Free())
	}
	if err := put(s, "big", 1<<20); err == nil || !IsFull(err) {
		t.Fatalf("a full disk takes a megabyte: %v", err)
	}
	if err := s.Insist(context.Background(), func() error { return put(s, "vital", 1<<20) }); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(s.KeepReserve(), s.Close()); err != nil {
		t.Fatal(err)
	}
	if s, err = Open(dir); err != nil {
		t.Fatalf("the folder does not open on a full disk: %v", err)
	}
	err = s.View(func(tx machine.Tx) error {
		for key, n := range map[string]int{"before": 1000, "big": 0, "vital": 1 << 20} {
			if v, err := tx.Get([]byte(key)); err != nil || len(v) != n {
				t.Errorf("%s: %d bytes, %v", key, len(v), err)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	empty()
	if err := s.KeepReserve(); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(filepath.Join(dir, reserveName)); err != nil || info.Size() != Reserve {
		t.Errorf("the reserve is not filled up again: %v, %v", info, err)
	}
}

func TestAProgramThatKeepsFillingTheDiskDoesNotGetTheWholeReserve(t *testing.T) {
	disk := smalldisk.Mount(t, 4*Reserve)
	s, err := Open(filepath.Join(disk, "data"))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if err := s.KeepReserve(); err != nil {
		t.Fatal(err)
	}
	// insist writes a file to the full disk, and counts the attempts.
	insist := func(name string, bytes int) (attempts int) {
		t.Helper()
		smalldisk.Fill(t, disk, 0)
		write := func() error {
			attempts++
			return os.WriteFile(filepath.Join(disk, name), make([]byte, bytes), 0o600)
		}
		if err := s.Insist(t.Context(), write); err != nil {
			t.Fatal(err)
		}
		return attempts
	}
	insist("vote", 100)
	insist("term", 100)
	if drawn := s.Drawn(); drawn != 2*headroom {
		t.Fatalf("two small writes have released %d bytes", drawn)
	}
	if attempts := insist("state", Reserve-2*headroom); attempts > 5 || s.Drawn() != Reserve {
		t.Errorf("a write that needs all the rest took %d attempts, and %d bytes are released", attempts, s.Drawn())
	}
}

func TestAWriteThatMustHappenWaitsForRoomUntilItsCallerGivesUp(t *testing.T) {
	disk := smalldisk.Mount(t, 4*Reserve)
	s, err := Open(filepath.Join(disk, "data"))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	empty := smalldisk.Fill(t, disk, 0)
	ctx, cancel := context.WithTimeout(context.Background(), 2*againFull)
	defer cancel()
	if err := s.Insist(ctx, func() error { return put(s, "a", 1<<20) }); !IsFull(err) {
		t.Fatalf("the write ended with %v", err)
	}
	time.AfterFunc(againFull, empty)
	if err := s.Insist(context.Background(), func() error { return put(s, "a", 1<<20) }); err != nil {
		t.Fatal(err)
	}
}

func TestAStateThatTheDiskHasNoRoomForIsRefusedAndTheOldOneStays(t *testing.T) {
	from, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer from.Close()
	err = from.Update(func(tx machine.Tx) error {
		for i := range 2*loadBatch + 1 {
			if err := tx.Put([]byte{byte(i >> 16), byte(i >> 8), byte(i)}, noise(1000)); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	snapshot, err := from.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	defer snapshot.Release()
	var stream bytes.Buffer
	if _, err := snapshot.Stream(&stream); err != nil {
		t.Fatal(err)
	}
	s, err := Open(filepath.Join(smalldisk.Mount(t, Reserve+(24<<20)), "data"))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if err := put(s, "old", 1); err != nil {
		t.Fatal(err)
	}
	_, err = s.Replace(&stream, nil)
	if r, ok := machine.IsRefusal(err); !ok || r.Code != CodeDiskFull {
		t.Fatalf("refused with %v", err)
	}
	if err := s.View(func(tx machine.Tx) error {
		if v, _ := tx.Get([]byte("old")); len(v) != 1 {
			t.Error("the old state is gone")
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}
