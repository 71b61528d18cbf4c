package llm

import (
	"cmp"
	"net"
	"net/url"
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/machine"
)

// KeysVariable holds API keys for any endpoint, as BASE_URL=KEY separated by commas or white space.
const KeysVariable = "DELIBERD_API_KEYS"

const (
	openAI     = "https://api.openai.com/v1"
	openRouter = "https://openrouter.ai/api/v1"
)

// endpointOf is the server that a Spec names, or else the environment's default.
func endpointOf(spec Spec, getenv func(string) string) (endpoint, error) {
	switch {
	case spec.BaseURL != "":
		return parseEndpoint(spec.BaseURL, "the URL of "+spec.Name)
	case getenv("OPENAI_BASE_URL") != "" || getenv("OPENAI_API_KEY") != "":
		return parseEndpoint(cmp.Or(getenv("OPENAI_BASE_URL"), openAI), "OPENAI_BASE_URL")
	}
	return parseEndpoint(ollamaURL(getenv("OLLAMA_HOST")), "OLLAMA_HOST")
}

// ollamaURL reads OLLAMA_HOST as Ollama does: without a scheme, it is http and the port defaults to 11434.
func ollamaURL(setting string) string {
	if strings.Contains(setting, "://") {
		return setting
	}
	host, port, err := net.SplitHostPort(strings.TrimRight(setting, "/"))
	if err != nil {
		host, port = strings.Trim(setting, "[]/"), "11434"
	}
	if host == "" || host == "0.0.0.0" || host == "::" {
		host = "127.0.0.1"
	}
	return "http://" + net.JoinHostPort(host, port)
}

// keyEntry matches BASE_URL=KEY. The URL may have a query, as in Azure's ?api-version=2024-10-21, and the key may contain =.
var keyEntry = lazyregexp.New(`^([^=?]*(?:\?(?:[^=&]*=[^=&]*&)*[^=&]*=[^=&]*)?)=(.*)$`)

// keyFor finds the key that the environment binds to an endpoint, and the variable that holds it.
func keyFor(at endpoint, getenv func(string) string) (key, variable string, err error) {
	entries := strings.FieldsFunc(getenv(KeysVariable), func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
	for i, entry := range entries {
		m := keyEntry.FindStringSubmatch(entry)
		if m == nil {
			m = make([]string, 3) // no URL
		}
		bound, err := parseEndpoint(m[1], "")
		if err != nil {
			return "", "", machine.Refuse(CodeBadModel, "write BASE_URL=KEY, and separate entries with commas", "entry %d of %s is not BASE_URL=KEY", i+1, KeysVariable)
		}
		if bound.same(at) && bound.query == at.query {
			return m[2], KeysVariable, nil
		} else if bound.same(at) {
			key = cmp.Or(key, m[2])
		}
	}
	if key != "" {
		return key, KeysVariable, nil
	}
	for _, known := range [][2]string{{"OPENROUTER_API_KEY", openRouter}, {"OPENAI_API_KEY", cmp.Or(getenv("OPENAI_BASE_URL"), openAI)}} {
		if bound, err := parseEndpoint(known[1], ""); err == nil && bound.same(at) && getenv(known[0]) != "" {
			return getenv(known[0]), known[0], nil
		}
	}
	return "", "", nil
}

func secretsOf(key string, at endpoint) httpout.Secrets {
	return httpout.SecretsOf(&url.URL{User: at.user, RawQuery: at.query}, nil).With(key)
}
