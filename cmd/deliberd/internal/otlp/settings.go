package otlp

import (
	"cmp"
	"crypto/tls"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/http/httpguts"

	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

// FromEnvironment, in place of a URL, selects the endpoint that the environment names.
const FromEnvironment = "env"

const prefix = "OTEL_EXPORTER_OTLP_"

// environment looks up variables, as os.Getenv does.
type environment func(string) string

// get is a setting and the variable that holds it. The one for traces comes before the general one.
func (env environment) get(setting string) (value, variable string) {
	for _, variable = range []string{prefix + "TRACES_" + setting, prefix + setting} {
		if value = strings.TrimSpace(env(variable)); value != "" {
			break
		}
	}
	return value, variable
}

// New makes an exporter for a collector's URL or [FromEnvironment]. caFile, if any, has certificates
// to trust unless the environment names others. It refuses with bad_otlp_setting.
func New(address, caFile string, getenv func(string) string) (e *Exporter, err error) {
	env := environment(getenv)
	e = &Exporter{}
	if e.url, err = env.endpoint(address); err != nil {
		return nil, err
	}
	if e.header, err = env.headers(); err != nil {
		return nil, err
	}
	if e.tls, err = env.tls(caFile); err != nil {
		return nil, err
	}
	compression, variable := env.get("COMPRESSION")
	if e.gzip = strings.EqualFold(compression, "gzip"); !e.gzip && compression != "" && !strings.EqualFold(compression, "none") {
		return nil, machine.Refuse(CodeBadSetting, "set it to gzip or none", "%s is %.40q", variable, compression)
	}
	timeout, variable := env.get("TIMEOUT")
	ms, err := strconv.ParseUint(cmp.Or(timeout, "0"), 10, 31)
	if err != nil {
		return nil, machine.Refuse(CodeBadSetting, "give milliseconds, such as 10000", "%s is %.40q", variable, timeout)
	}
	e.Timeout = time.Duration(ms) * time.Millisecond
	return e, nil
}

func (env environment) endpoint(address string) (*url.URL, error) {
	source := "the URL"
	if address == FromEnvironment {
		if address, source = env.get("ENDPOINT"); address == "" {
			return nil, machine.Refuse(CodeBadSetting, "set it, or give the collector's URL", "%s is not set", source)
		}
	}
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, badURL(source, address)
	}
	if source == prefix+"TRACES_ENDPOINT" || strings.HasSuffix(strings.TrimSuffix(u.Path, "/"), "/v1/traces") {
		return u, nil
	}
	return u.JoinPath("v1", "traces"), nil
}

func badURL(source, address string) error {
	return machine.Refuse(CodeBadSetting, "give the address of a collector, such as http://127.0.0.1:4318", "%s is %.200q, which is no http or https URL", source, httpout.MaskURL(address))
}

// headers reads name=value pairs, separated by commas, with percent-encoded values.
func (env environment) headers() (http.Header, error) {
	header := http.Header{"User-Agent": {"deliberd"}}
	list, variable := env.get("HEADERS")
	for i, pair := range strings.Split(list, ",") {
		if strings.TrimSpace(pair) == "" {
			continue
		}
		name, value, found := strings.Cut(pair, "=")
		value, err := url.PathUnescape(strings.TrimSpace(value))
		if name = strings.TrimSpace(name); !found || err != nil || !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value) {
			return nil, machine.Refuse(CodeBadSetting, "write it like Authorization=Bearer%20TOKEN,X-Tenant=a, with %2C for a comma and %25 for a percent sign", "entry %d of %s is not NAME=VALUE", i+1, variable)
		}
		header.Set(name, value)
	}
	return header, nil
}

func (env environment) tls(caFile string) (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	named, _ := env.get("CERTIFICATE")
	if caFile = cmp.Or(named, caFile); caFile != "" {
		var err error
		if config.RootCAs, _, err = input.Authorities(caFile); err != nil {
			return nil, machine.Refuse(CodeBadSetting, "name a readable file with the authority's certificate", "no PEM certificate can be read from %s", caFile)
		}
	}
	certificate, certificateVariable := env.get("CLIENT_CERTIFICATE")
	key, keyVariable := env.get("CLIENT_KEY")
	if certificate+key != "" {
		pair, err := input.KeyPair(certificate, key)
		if err != nil {
			return nil, machine.Refuse(CodeBadSetting, "set both to PEM files", "%s and %s: %v", certificateVariable, keyVariable, err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}
