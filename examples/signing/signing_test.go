//go:build e2e

package signing_test

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api/apitest"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/token"
)

// body has the numbers and names that a language's own JSON writes otherwise than RFC 8785.
const body = `{"n":[1.0,100.0,-0.0,0.00001,1e-6,1.5e-7,1e21,-0.1,7,true,null],"\ufb33":"gr\u00f6\u00dfer\n\u007f","\ud83d\ude00":{"10":1,"9":2}}`

const (
	python = `import json, sys, sign
me, body = json.load(sys.stdin)
print(sign.token(me), json.dumps(sign.sign(me, "test.say", body)))`
	node = `import { json } from "node:stream/consumers"; import { sign, token } from "./sign.mjs";
const [me, body] = await json(process.stdin);
console.log(token(me), JSON.stringify(sign(me, "test.say", { ...body, absent: undefined })))`
)

func TestWhatTheHelpersSignVerifies(t *testing.T) {
	for name, line := range map[string][]string{
		"Python":                  {"python3", "-B", "-c", python},
		"Python without packages": {"python3", "-B", "-S", "-c", python},
		"Node":                    {"node", "--input-type=module", "-e", node},
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := exec.LookPath(line[0]); err != nil {
				t.Skip(err)
			}
			backend := apitest.New()
			me, err := client.IdentityOf(apitest.Cluster, "ada", backend.AddKey(t, "ada")).Encode()
			if err != nil {
				t.Fatal(err)
			}
			cmd := exec.Command(line[0], line[1:]...)
			cmd.Stdin, cmd.Stderr = strings.NewReader(fmt.Sprintf("[%s,%s]", me, body)), t.Output()
			out, err := cmd.Output()
			if err != nil {
				t.Fatal(err)
			}
			bearer, text, _ := strings.Cut(string(out), " ")
			if _, err := (token.Verifier{Cluster: apitest.Cluster, Authenticate: backend.Authenticate, Now: time.Now}).Verify(t.Context(), bearer); err != nil {
				t.Error(err)
			}
			action, err := canon.Canonicalize([]byte(text))
			if err == nil {
				_, err = backend.Submit(t.Context(), action)
			}
			if err != nil {
				t.Errorf("%v: %s", err, text)
			}
		})
	}
}
