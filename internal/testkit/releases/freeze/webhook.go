package main

import (
	"net/http"
	"net/http/httptest"
)

// receiver starts a server that takes every delivery, and returns its URL.
func (c *cluster) receiver() string {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	c.Cleanup(server.Close)
	return server.URL
}

func (c *cluster) addWebhook() {
	c.Do("ada", "webhook.add", object{"url": c.receiver(), "types": []string{"agora.*"}})
}
