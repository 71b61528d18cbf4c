package member

import (
	"bytes"
	"strings"

	"github.com/deliberd/deliberd/coalition"
)

// Hosted is a seat that a deliberd cluster keeps for its participant. It replaces the file
// member.json. The member and the host are then one party, so the journal keeps no
// receipts: only an envelope that still waits for its answer.
type Hosted struct {
	Coalition, Participant, Token string
	CardURL                       string // of the agent
	AgentSeed                     []byte // of its Ed25519 key
	HostCard                      string // URL
	HostKey                       coalition.OwnerKey
	Joined                        bool
}

func (h *Hosted) seat() seat {
	return seat{
		HostCard: h.HostCard, HostKey: h.HostKey, Endpoint: strings.TrimSuffix(h.HostCard, "/.well-known/agent-card.json") + "/a2a",
		CardURL: h.CardURL, Agent: secretKey{"agent", h.AgentSeed}, Coalition: h.Coalition, Participant: h.Participant, Token: h.Token, hosted: true,
	}
}

// Card is the agent's signed card. It needs only CardURL and AgentSeed.
func (h *Hosted) Card() ([]byte, error) {
	s := h.seat()
	key, err := coalition.NewKey(s.Agent.Seed, s.Agent.KID)
	if err != nil {
		return nil, err
	}
	return s.card(key)
}

func (cfg Config) loadSeat(s *seat) error {
	if cfg.Hosted == nil {
		return cfg.load(seatFile, s)
	}
	*s = cfg.Hosted.seat()
	return nil
}

// unanswered stores a journal's last line if that is a sent envelope, and otherwise nothing.
type unanswered struct{ Storage }

func (u unanswered) Put(name string, journal []byte) error {
	last := journal[bytes.LastIndexByte(bytes.TrimSuffix(journal, []byte("\n")), '\n')+1:]
	if !bytes.HasPrefix(last, []byte(`{"sent":`)) {
		return u.Delete(name)
	}
	return u.Storage.Put(name, bytes.Clone(last))
}
