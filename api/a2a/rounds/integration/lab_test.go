package integration

import (
	"crypto/rand"
	"flag"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/api/a2a/tasks/taskstest"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // collects garbage less often
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/registry"
)

func TestMain(m *testing.M) {
	_ = flag.Set("test.parallel", "8") // most of the time, tests wait for an election
	goleak.VerifyTestMain(m, goleak.IgnoreTopFunction("github.com/libp2p/go-libp2p/p2p/net/swarm.init.func1"))
}

type O = taskstest.O

// Paths in answers.
const (
	code  = "error.data.0.metadata.code"
	state = "task.status.state"
	facts = "status.message.parts.1.data."
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// lab is a cluster with three agents, whose keys its first node hosts.
type lab struct {
	*embedded.Cluster
	t             *testing.T
	dir           string // of the first node
	ada, ben, cyd agent
}

type agent struct {
	taskstest.Client
	me      *client.Identity
	tokenID string
}

func start(t *testing.T, nodes int) *lab {
	t.Parallel()
	l := &lab{t: t}
	l.Cluster = testcluster.Start(t, embedded.Config{Nodes: nodes, Tune: func(i int, n *node.Config) {
		if i == 0 {
			l.dir = n.Dir
		}
	}})
	l.ada, l.ben, l.cyd = l.register("ada"), l.register("ben"), l.register("cyd")
	return l
}

func (l *lab) operate(kind string, body any) {
	must(must(client.New(l.URLs(), client.As(l.Operator()), client.WithPatience(time.Minute))).Do(l.t.Context(), kind, body))
}

func (l *lab) identity(name string, kind machine.PrincipalKind) *client.Identity {
	me := must(client.NewIdentity(name))
	me.Cluster = l.Operator().Cluster
	l.operate("registry.register", must(registry.NewRegister(me.Cluster, embedded.OperatorID, name, kind, name, me.Key())))
	if _, _, err := l.Agree(l.t.Context()); err != nil {
		l.t.Fatal(err)
	}
	return me
}

func (l *lab) register(name string) agent {
	me := l.identity(name, machine.Agent)
	issued := must(l.Node(0).Tokens().Issue(l.t.Context(), name, me, 0))
	return agent{taskstest.Client{T: l.t, URL: l.Node(0).URL() + "/a2a", Version: "1.0", Token: issued.Token}, me, issued.ID}
}

// Call repeats a call for which the cluster is not available, as clients are told to.
func (a agent) Call(method string, params O) (answer taskstest.Answer) {
	taskstest.Eventually(a.T, "an answer to "+method, func() bool {
		answer = a.Client.Call(method, params)
		return answer.At("error.code").String() != "-32000" && answer.StatusCode != 503
	})
	return answer
}

// reader is the agent with its own key, at any node.
func (a agent) reader(node string) agent {
	a.URL, a.Token = node+"/a2a", must(a.me.Token(time.Hour))
	return a
}

// message has one data part; more are pairs of further members.
func message(task, data any, more ...any) O {
	m := O{"messageId": "m-" + rand.Text(), "role": "ROLE_USER", "taskId": task, "parts": []O{{"data": data}}}
	for i := 0; i < len(more); i += 2 {
		m[more[i].(string)] = more[i+1]
	}
	return m
}

func (a agent) send(task, data any, more ...any) taskstest.Answer {
	return a.Call("SendMessage", O{"message": message(task, data, more...), "configuration": O{"returnImmediately": true}})
}

func round(participants ...string) O {
	return O{"type": "deliberation_round", "title": "Which pump?", "participants": participants, "minimum": 1, "windows": O{"collect_ms": 3600_000, "confirm_ms": 3600_000}}
}

func (a agent) open(participants ...string) any {
	return a.send(nil, round(participants...)).Want("error", "null").At("task.id").V
}

func position(answer string, value float64) O {
	return O{"type": "position", "answer": answer, "final": true, "evidence": []O{{"type": "performance", "value": value, "confidence": 0.05, "n": 500}}}
}
