package pbft

import "testing"

func TestOnlyAVoterThatHasStoredNothingVotesEarly(t *testing.T) {
	c := testCommittee(testKeys(4), 1)
	fresh := Config{Instance: testInstance(c, "early"), Committee: c, Expected: valueOf("A")}
	for fresh.Self = range c.N() {
		e, err := New(fresh)
		if err != nil {
			t.Fatal(err)
		}
		if v, ok := fresh.EarlyVote(); !ok || v.Hash() != e.Ready().Votes[0].Hash() {
			t.Errorf("the early vote of member %d is not its engine's first: %s, %t", fresh.Self, describe(v), ok)
		}
	}
	for name, change := range map[string]func(*Config){
		"an observer":  func(c *Config) { c.Self = Observer },
		"no committee": func(c *Config) { c.Committee = nil },
		"no value":     func(c *Config) { c.Expected, c.Validate = Digest{}, anything },
		"a later view": func(c *Config) { c.Restored.Frames = []*Frame{{votes: []Vote{viewChange(1, nil)}}} },
		"a decision":   func(c *Config) { c.Restored.Certificate = &Certificate{} },
	} {
		cfg := fresh
		change(&cfg)
		if v, ok := cfg.EarlyVote(); ok {
			t.Errorf("%s: casts %s", name, describe(v))
		}
	}
}
