package modeltest

import (
	"os"
	"testing"
)

// Real returns NAME@BASE_URL of the models that .ci/models serves: a small and a larger one on Ollama,
// and the small one on llama.cpp. Their windows have at most 8,192 tokens. Without them it skips the test.
func Real(t testing.TB) (ollama, larger, llamaCpp string) {
	first, second := os.Getenv("DELIBERD_OLLAMA"), os.Getenv("DELIBERD_LLAMA_CPP")
	if first == "" || second == "" {
		t.Skip("run .ci/models, which starts the servers")
	}
	return "smollm2:135m@" + first, "smollm2:360m@" + first, "smollm2@" + second
}
