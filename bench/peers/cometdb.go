package main

import (
	"errors"
	"sync"

	dbm "github.com/cometbft/cometbft-db"
	"github.com/cometbft/cometbft/config"
)

// stores are the databases of one validator. CometBFT's gossip goroutines outlive their
// node by seconds and panic if a read fails, so a closed database reads as an empty one.
type stores []*lingeringDB

func (s *stores) open(ctx *config.DBContext) (dbm.DB, error) {
	db, err := config.DefaultDBProvider(ctx)
	if err != nil {
		return nil, err
	}
	lingering := &lingeringDB{DB: db}
	*s = append(*s, lingering)
	return lingering, nil
}

func (s stores) close() (err error) {
	for _, db := range s {
		err = errors.Join(err, db.Close())
	}
	return err
}

type lingeringDB struct {
	dbm.DB
	mu     sync.RWMutex
	closed bool
}

func (d *lingeringDB) Get(key []byte) ([]byte, error) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	if d.closed {
		return nil, nil
	}
	return d.DB.Get(key)
}

func (d *lingeringDB) Close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.closed {
		return nil
	}
	d.closed = true
	return d.DB.Close()
}
