//go:build e2e

package embedded_test

import (
	"bytes"
	"encoding/json"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/proof"
	proven "github.com/deliberd/deliberd/proof/evidence"
	"github.com/deliberd/deliberd/registry"
)

func (l *lab) retention() retention.Status {
	l.Helper()
	s, err := client.Query(l.ctx, l.as(embedded.OperatorID, l.urls...), retention.QueryStatus, retention.StatusParams{})
	l.must(err)
	return s
}

func (l *lab) operate(kind string, body any) {
	l.Helper()
	_, err := l.as(embedded.OperatorID, l.urls...).Do(l.ctx, kind, body)
	l.must(err)
}

// verifiedArchives waits for the files of a node's first segments, and verifies them offline.
func (l *lab) verifiedArchives(dir string, segments uint64) (files []*archivefile.File) {
	l.Helper()
	var names []string
	l.await("the archive files of "+dir, func() bool {
		names, _ = filepath.Glob(filepath.Join(dir, "archive", "*.archive"))
		return uint64(len(names)) >= segments
	})
	genesis, err := node.LoadGenesis(dir)
	l.must(err)
	trust, err := proof.NewTrust(genesis)
	l.must(err)
	for _, name := range names {
		text, err := os.ReadFile(name)
		l.must(err)
		f, err := archivefile.Read(bytes.NewReader(text))
		l.must(err)
		_, err = f.Verify(trust.Check)
		l.must(err)
		files = append(files, f)
	}
	return files
}

func TestAnArchivedRoundIsProvenByANodeThatJoinsLater(t *testing.T) {
	l := newLabOf(t, 2, quick, nil)
	round := l.freeze(l.urls...)
	l.verdict(l.urls[0], round)
	l.operate("deliberatic.outcome", object{"round": round, "answer": "south"})
	l.operate("membership.retain", archive.Policy{AfterMS: 1000})
	l.write(3, l.urls...).wait()
	l.await("13 archived decisions", func() bool { return l.retention().Decisions == 13 })

	late := l.join(membership.RoleObserver, &progress{})
	l.agree(append(l.living(), late)...)
	c := l.as("eve", late.URL())
	var export json.RawMessage
	l.await("the archives at the new node", func() bool {
		return c.Query(l.ctx, string(deliberatic.QueryExport), deliberatic.RoundParams{Round: round}, &export) == nil && bytes.Contains(export, []byte(`"signed"`))
	})
	genesis, err := node.LoadGenesis(l.dir(0))
	l.must(err)
	r, err := proven.Verify(export, genesis)
	if l.must(err); r.Certificate == nil || len(r.Outcomes) != 1 {
		t.Errorf("got %+v, want the certificate and the outcome", r)
	}
	p, err := c.Prove(l.ctx, api.Wanted{Leaf: &r.Leaf})
	l.must(err)
	trust, err := proof.NewTrust(genesis)
	l.must(err)
	if checked, err := trust.Check(p); err != nil || checked.Record == nil || checked.Record.Subject != round {
		t.Errorf("got %+v (%v), want the verdict's leaf", checked, err)
	}

	segments := l.retention().Segments
	l.verifiedArchives(l.dir(1), segments)
	l.must(l.Kill(1))
	l.must(os.RemoveAll(filepath.Join(l.dir(1), "archive")))
	l.must(l.Revive(l.ctx, 1))
	l.agree(l.living()...)
	err = l.as("eve", l.urls[1]).Query(l.ctx, string(deliberatic.QueryGet), deliberatic.RoundParams{Round: round}, new(json.RawMessage))
	if client.CodeOf(err) != archive.CodeArchived {
		t.Errorf("without the files: got %v, want archived", err)
	}
}

// filesWith lists the files under a directory that hold a text, plainly or under Zstandard. The
// state's blocks are compressed too, but the first occurrence of a random text in each is a literal.
func (l *lab) filesWith(dir, text string) (names []string) {
	l.Helper()
	l.must(filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || e.Name() == "reserve" {
			return nil // it may have been deleted meanwhile
		}
		content, _ := os.ReadFile(path)
		if z, err := zstd.NewReader(bytes.NewReader(content), zstd.WithDecoderConcurrency(1)); err == nil {
			unpacked, _ := io.ReadAll(z)
			content = append(content, unpacked...)
			z.Close()
		}
		if bytes.Contains(content, []byte(text)) {
			names = append(names, strings.TrimPrefix(path, dir))
		}
		return nil
	}))
	return names
}

func TestErasedTextIsInNoFileOfAnyNode(t *testing.T) {
	const name, text, away = "Qz7~Xw#Jv9^Kp2", "Zq8!Wx$Vj6%Pk3", 3
	l := newLab(t, quick, nil)
	observer := l.join(membership.RoleObserver, &progress{})
	pat, err := client.NewIdentity("pat")
	l.must(err)
	l.cast["pat"], pat.Cluster = pat, l.Operator().Cluster
	body, err := registry.NewRegister(pat.Cluster, embedded.OperatorID, "pat", machine.Human, name, pat.Key())
	l.must(err)
	l.operate("registry.register", body)
	secret, err := l.as("ada", l.urls...).Do(l.ctx, "acp.submit", object{"type": "observation", "domain": "ops.storage", "payload": object{"note": text}})
	l.must(err)
	l.operate("membership.retain", archive.Policy{AfterMS: 1000})
	l.await("the archived proposal", func() bool { return l.retention().Decisions == 1 })
	l.operate("membership.retain", archive.Policy{})
	l.verifiedArchives(l.dir(away), 1)

	opened, err := l.as("pat", l.urls...).Do(l.ctx, "deliberatic.open", object{"title": "?", "participants": []string{"ada", "ben", "cyd"}, "windows": object{"collect_ms": 1, "evidence_ms": 1}})
	l.must(err)
	l.verdict(l.urls[0], opened.ActionID)
	l.agree(l.living()...)
	l.must(l.Kill(away))
	l.must(os.WriteFile(filepath.Join(l.dir(away), "state.damaged.db"), []byte(name), 0o600))
	// Raft's log is a fourth file, unless the node led and has begun a new group as it resigned.
	if with := l.filesWith(l.dir(away), name); len(with) < 3 || !strings.Contains(strings.Join(l.filesWith(l.dir(away), text), " "), "/archive/0000000001-") {
		t.Fatalf("before the erasure the name is in %v and the text in %v", with, l.filesWith(l.dir(away), text))
	}

	l.operate("membership.erase", archive.Subject{Kind: "principal", ID: "pat"})
	l.operate("membership.erase", archive.Subject{Kind: "acp", ID: secret.ActionID})
	l.await("the erasures on the running nodes", func() bool { return len(l.retention().Erasures[1].Waiting) == 1 })
	if l.retention().Erasures[0].Complete {
		t.Error("it is complete although a voter is away")
	}
	l.must(l.Revive(l.ctx, away))
	l.await("complete erasures", func() bool { return l.retention().Erasures[1].Complete })
	for _, dir := range []string{l.cfg.Dir, filepath.Dir(l.joined[0])} {
		if with := append(l.filesWith(dir, name), l.filesWith(dir, text)...); len(with) > 0 {
			t.Errorf("erased text is still in %v", with)
		}
	}
	l.verifiedArchives(l.dir(away), 1)
	l.write(2, l.urls...).wait()
	l.agree(append(l.living(), observer)...)

	genesis, err := node.LoadGenesis(l.dir(0))
	l.must(err)
	r, err := proven.Verify(l.export(opened.ActionID), genesis)
	if l.must(err); len(r.Erased) != 1 || r.Erased[0].Principal != "pat" {
		t.Errorf("the export says that %+v was erased, want pat's names", r.Erased)
	}
	l.must(l.Kill(0))
	l.must(l.Revive(l.ctx, 0))
	l.agree(l.living()...)
}

// An erasure takes several entries, so it can remove a response between its entry and its proof.
func TestAResponseGetsItsProofAlthoughAnErasureHasRemovedIt(t *testing.T) {
	l := newLabOf(t, 1, quick, nil)
	action, err := l.as("ada", l.urls...).Sign(l.ctx, "acp.submit", object{"type": "observation", "domain": "ops.storage", "payload": object{}})
	l.must(err)
	text, err := action.Encode()
	l.must(err)
	answer, err := l.Node(0).Submit(l.ctx, text)
	l.must(err)
	l.operate("membership.erase", archive.Subject{Kind: "acp", ID: action.ID})
	l.await("the erasure", func() bool { return l.retention().Erasures[0].Complete })
	_, err = l.Node(0).Prove(l.ctx, "ada", api.Wanted{Action: action.ID})
	l.refused(err, machine.CodeNotFound, "")

	for _, answer.Finality = range []api.Finality{api.Attested, api.Ordered} {
		attested := l.Node(0).Attest(l.ctx, "ada", answer)
		if attested.Proof == nil {
			t.Fatalf("the %s response has no proof", answer.Finality)
		}
		got, err := l.trust().Check(attested.Proof)
		if l.must(err); !bytes.Equal(got.Answer.Result, answer.Result) || got.Answer.Seq != answer.Seq {
			t.Errorf("proven: %+v, answered: %+v", got.Answer, answer)
		}
	}
	answer.Result = json.RawMessage(`{"other":1}`)
	if p := l.Node(0).Attest(l.ctx, "ada", answer).Proof; p != nil {
		t.Errorf("another result is proven by %s", p.Answer.Text)
	}
}

// After a change of voters, a new client needs a second request for the links of a response's proof.
func TestAClientGetsTheLinksOfAResponseThatIsErasedMeanwhile(t *testing.T) {
	l := newLabOf(t, 2, quick, nil)
	l.operate(string(membership.KindRemove), membership.Remove{Node: l.Node(1).ID()})
	l.urls = l.urls[:1]
	action, err := l.as("ada", l.urls...).Sign(l.ctx, "acp.submit", object{"type": "observation", "domain": "ops.storage", "payload": object{}})
	l.must(err)
	late := l.lying(func(method string, honest rpcReply) rpcReply {
		if method == "acp.submit" {
			l.operate("membership.erase", archive.Subject{Kind: "acp", ID: action.ID})
			l.await("the erasure", func() bool { return l.retention().Erasures[0].Complete })
		}
		return honest
	})
	answer, err := l.proven(late).Submit(l.ctx, action)
	l.must(err)
	if got, err := l.trust().Check(answer.Proof); err != nil || got.Epoch != 2 || got.Answer == nil {
		t.Errorf("the proof shows %+v: %v", got, err)
	}
}
