package doctor

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/service/health"
)

// askNode reads the status, the certificate and the public metrics at the node's own HTTP address.
func (e *exam) askNode(ctx context.Context) error {
	host, port, err := net.SplitHostPort(e.Node.HTTP)
	if err != nil || port == "0" {
		return errors.New("it has no HTTP API at a fixed port")
	}
	url := "http://" + dialable(host, port)
	if e.Node.TLSCert != "" {
		url = "https://" + dialable(host, port)
	}
	// No credential is sent, and checkCertificate judges the certificate, which need not name this address.
	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	defer transport.CloseIdleConnections()
	direct := &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := e.readMetrics(ctx, direct, url); err != nil {
		return err
	}
	c, err := client.New([]string{url}, client.WithHTTP(direct))
	if err != nil {
		return err
	}
	status, err := c.Status(ctx)
	if err == nil && status.NodeID != e.NodeID {
		e.metrics, e.served = nil, nil
		err = fmt.Errorf("node %s responds at %s instead", health.Short(status.NodeID), url)
	}
	if err == nil {
		e.status = &status
	}
	return err
}

func (e *exam) readMetrics(ctx context.Context, direct *http.Client, url string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/metrics", nil)
	if err != nil {
		return err
	}
	response, err := direct.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.TLS != nil {
		e.served = response.TLS.PeerCertificates[0].Raw
	}
	if response.StatusCode == http.StatusOK { // otherwise they need a token
		e.metrics, err = io.ReadAll(io.LimitReader(response.Body, 8<<20))
	}
	return err
}

// dialable is the address at which this machine reaches a listener.
func dialable(host, port string) string {
	switch host {
	case "", "0.0.0.0":
		host = "127.0.0.1"
	case "::":
		host = "::1"
	}
	return net.JoinHostPort(host, port)
}
