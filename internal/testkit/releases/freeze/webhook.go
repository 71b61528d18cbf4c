package main

import (
	"net/http"
	"net/http/httptest"
)

// addWebhook subscribes a receiver that takes every delivery.
func (c *cluster) addWebhook() {
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	c.Cleanup(receiver.Close)
	c.Do("ada", "webhook.add", object{"url": receiver.URL, "types": []string{"agora.*"}})
}
