package main

import (
	"encoding/binary"
	"encoding/json"
	"os"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
	"github.com/deliberd/deliberd/store"
)

// writeFiles has the release's commands write exports and proofs to files/PROTOCOL/NAME.
func (c *cluster) writeFiles() {
	c.exportRounds()
	c.cli("bounce", "export", c.record.Finished["bounce/converged"], "--run-dir", "files/bounce/converged", "--as", "ada")
	check(os.Mkdir(c.path("files", "coalition"), 0o700))
	for _, member := range must(os.ReadDir(c.path("members"))) {
		c.cli("coalition", "export", "--in", "members/"+member.Name(), "--out", "files/coalition/"+member.Name()+".jsonl")
	}
	c.writeProofs()
}

func (c *cluster) exportRounds() {
	check(os.MkdirAll(c.path("files", "deliberatic"), 0o700))
	for name, id := range c.record.Finished {
		if strings.HasPrefix(name, "deliberatic/") {
			c.cli("evidence", "export", id, "--out", "files/"+name+".json", "--as", "ada")
		}
	}
}

// writeProofs proves the first and the last verdict from the genesis and under a
// checkpoint, and the answer to the last action from the genesis. It also writes a trust file.
func (c *cluster) writeProofs() {
	const note = "files/proofs/head.note"
	check(os.Mkdir(c.path("files", "proofs"), 0o700))
	check(os.WriteFile(c.path(note), []byte(c.cli("proof", "note", "--as", "ada")+"\n"), 0o600))
	c.cli("proof", "trust", "--out", releases.TrustFile, "--as", "ada")
	var verdicts []string
	for _, event := range c.record.Events {
		if session.Field(event, "type") == "deliberatic.decided" {
			verdicts = append(verdicts, session.Field(event, "index"))
		}
	}
	for _, leaf := range []string{verdicts[0], verdicts[len(verdicts)-1]} {
		c.cli("proof", "get", leaf, "--out", "files/proofs/"+leaf+".genesis.proof", "--as", "ada")
		c.cli("proof", "get", leaf, "--under", note, "--out", "files/proofs/"+leaf+".note.proof", "--as", "ada")
	}
	last := c.Acknowledged[len(c.Acknowledged)-1].Action
	c.cli("proof", "get", session.Field(last, "id"), "--out", "files/proofs/answer.genesis.proof", "--as", session.Field(last, "actor"))
}

// writeBackup has the first node serve a backup.
func (c *cluster) writeBackup() {
	c.cli("backup", releases.BackupFile, "--admin-token-file", c.adminToken())
}

// writeRaftLog writes the entries that the first node of a stopped cluster has stored.
func (c *cluster) writeRaftLog() {
	entries := readEntries(c.path(c.nodes[0].Data()), 1)
	check(os.WriteFile(c.path(releases.RaftLogFile), c.recording(entries), 0o600))
}

// recording has the framing of standard.EncodeRecording, around the genesis as the release wrote it.
func (c *cluster) recording(entries [][]byte) (recording []byte) {
	for _, part := range append([][]byte{must(os.ReadFile(c.path(c.nodes[0].Data(), "genesis.json")))}, entries...) {
		recording = append(binary.AppendUvarint(recording, uint64(len(part))), part...)
	}
	return recording
}

// writeRecord writes the record of a stopped cluster.
func (c *cluster) writeRecord() {
	c.record.Cluster, c.record.FrozenMS, c.record.Actions = c.Cluster, time.Now().UnixMilli(), c.Acknowledged
	for _, p := range c.nodes {
		c.record.Nodes = append(c.record.Nodes, p.record)
	}
	file := must(os.Create(c.path(releases.RecordFile)))
	out := json.NewEncoder(file)
	out.SetEscapeHTML(false) // signed actions must keep their bytes
	check(out.Encode(c.record))
	check(file.Close())
}

// readEntries returns the entries in a data directory's store, from a sequence number on;
// its Raft log has only those of the latest epoch. It reads a copy, because opening the
// store may change it.
func readEntries(dir string, from uint64) (entries [][]byte) {
	scratch := dir + ".copy"
	check(os.CopyFS(scratch, os.DirFS(dir)))
	defer os.RemoveAll(scratch)
	s := must(store.Open(scratch))
	defer s.Close()
	for seq := from; ; seq++ {
		entry := must(s.Record(seq))
		if entry == nil {
			return entries
		}
		entries = append(entries, entry)
	}
}
