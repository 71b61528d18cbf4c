package main

import (
	"crypto/ecdh"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	mathrand "math/rand/v2"
	"net"
	"net/http"
	"os"

	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// makeRestored takes a backup, replaces the operator's key twice, and restores the backup with the
// last key, so that the new genesis has a key succession. Then kim subscribes to push messages.
// The restore voids a request of ada's. The stopped first cluster stays in node1.
func (c *cluster) makeRestored() {
	c.found()
	c.register()
	c.playAgora()
	c.request("ada", "voided", object{"voters": []string{"ben"}})
	mkdir(c.path("files"))
	c.writeBackup()
	for range 2 {
		c.cli("agent", "rotate", "--as", "operator")
	}
	c.stop()

	p := c.newProcess("restored")
	c.configure(p, "restore", releases.BackupFile, "--as", "keys/operator.json")
	c.nodes = []*process{p}
	c.Session = c.newCluster(c.Ctx, c.dir).Session // the clients and actions were those of the first cluster
	c.startFounders()
	for _, who := range append([]string{"kim"}, session.Agents...) {
		c.cli("genesis", "accept", p.Data()+"/genesis.json", "keys/"+who+".json")
	}
	if session.Field(must(os.ReadFile(c.path(p.Data(), "genesis.json"))), "succession", "operator", "records", 1) == "" {
		fatalf("the restored genesis has no succession of two keys")
	}
	c.record.Push = c.subscribe()
	c.awaitRequest("ada", "voided", "unknown")
	c.ask("ada", "gate.request", object{"id": "voided"})
	c.askAboutDecisions()
	c.ask("kim", "webhook.list", nil)
	c.ask("operator", "membership.operators", nil)
	c.record.Head = c.agree(p).Head
	c.stop()
	c.writeRecord()
}

// subscribe adds a push subscription of kim's, at a service that takes every message.
//
// A test must listen on the stored port, so it is below those that systems hand out by themselves.
func (c *cluster) subscribe() *releases.Push {
	var listener net.Listener
	c.Await(func() (err error) {
		listener, err = net.Listen("tcp", fmt.Sprint("127.0.0.1:", 21000+mathrand.N(1000)))
		return err
	})
	service := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusCreated)
	})}
	go service.Serve(listener)
	c.Cleanup(func() { service.Close() })

	browser, vapid := must(ecdh.P256().GenerateKey(rand.Reader)), must(ecdh.P256().GenerateKey(rand.Reader))
	push := &releases.Push{
		Address: listener.Addr().String(),
		Path:    "/send/kim",
		Key:     browser.Bytes(),
		Auth:    []byte(rand.Text()[:16]),
		VAPID:   vapid.PublicKey().Bytes(),
	}
	encode := base64.RawURLEncoding.EncodeToString
	c.Do("kim", "webhook.add_push", object{
		"url":  "http://" + push.Address + push.Path,
		"keys": object{"p256dh": encode(browser.PublicKey().Bytes()), "auth": encode(push.Auth), "vapid": encode(vapid.Bytes())},
	})
	return push
}
