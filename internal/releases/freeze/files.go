package main

import (
	"encoding/binary"
	"encoding/json"
	"os"
	"strings"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/deliberd/deliberd/internal/releases"
	"github.com/deliberd/deliberd/internal/releases/session"
)

// writeFiles has the release's commands write exports and proofs to files/PROTOCOL/NAME.
func (c *cluster) writeFiles() {
	check(os.MkdirAll(c.path("files", "deliberatic"), 0o700))
	for name, id := range c.record.Finished {
		if strings.HasPrefix(name, "deliberatic/") {
			c.cli("evidence", "export", id, "--out", "files/"+name+".json", "--as", "ada")
		}
	}
	if c.first {
		return
	}
	c.cli("bounce", "export", c.record.Finished["bounce/converged"], "--run-dir", "files/bounce/converged", "--as", "ada")
	check(os.Mkdir(c.path("files", "coalition"), 0o700))
	for _, member := range must(os.ReadDir(c.path("members"))) {
		c.cli("coalition", "export", "--in", "members/"+member.Name(), "--out", "files/coalition/"+member.Name()+".jsonl")
	}
	c.writeProofs()
}

// writeProofs proves the first and the last verdict from the genesis and under a
// checkpoint, and the answer to the last action from the genesis.
func (c *cluster) writeProofs() {
	const note = "files/proofs/head.note"
	check(os.Mkdir(c.path("files", "proofs"), 0o700))
	check(os.WriteFile(c.path(note), []byte(c.cli("proof", "note", "--as", "ada")+"\n"), 0o600))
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

// writeRecord writes the record and the Raft log of a stopped cluster.
func (c *cluster) writeRecord() {
	c.record.Cluster, c.record.FrozenMS, c.record.Actions = c.Cluster, time.Now().UnixMilli(), c.Acknowledged
	for i, p := range c.nodes {
		var commands [][]byte
		commands, p.Stored = readRaftLog(c.path(p.Dir, "raft-0", "raft.db"))
		c.record.Nodes = append(c.record.Nodes, p.Node)
		if i > 0 {
			continue
		}
		// The framing of standard.EncodeRecording, around the genesis as the release wrote it.
		var recording []byte
		for _, part := range append([][]byte{must(os.ReadFile(c.path(p.Dir, "genesis.json")))}, commands...) {
			recording = append(binary.AppendUvarint(recording, uint64(len(part))), part...)
		}
		check(os.WriteFile(c.path(releases.RaftLogFile), recording, 0o600))
	}
	file := must(os.Create(c.path(releases.RecordFile)))
	out := json.NewEncoder(file)
	out.SetEscapeHTML(false) // signed actions must keep their bytes
	check(out.Encode(c.record))
	check(file.Close())
}

// readRaftLog returns the commands and the last index of a Raft log. It reads a copy,
// because opening the file may change it.
func readRaftLog(file string) (commands [][]byte, last uint64) {
	scratch := file + ".copy"
	check(os.WriteFile(scratch, must(os.ReadFile(file)), 0o600))
	defer os.Remove(scratch)
	logs := must(raftboltdb.NewBoltStore(scratch))
	defer logs.Close()
	last = must(logs.LastIndex())
	for i := must(logs.FirstIndex()); i <= last; i++ {
		var entry raft.Log
		if logs.GetLog(i, &entry) == nil && entry.Type == raft.LogCommand { // a node that joined has a gap
			commands = append(commands, entry.Data)
		}
	}
	return commands, last
}
