package cli

import "testing"

func FuzzParseSettings(f *testing.F) {
	f.Add([]byte("http: 127.0.0.1:1\n"))
	f.Add([]byte(ConfigText(Defaults())))
	f.Add([]byte("a: &a [*a]\n"))
	f.Add([]byte("listen: {a: b}"))
	f.Fuzz(func(t *testing.T, text []byte) {
		s := Defaults()
		if err := s.Parse("x.yaml", text); err == nil {
			_ = s.Check() // must not panic on whatever parses
		} else if Describe(err).Code != "usage" {
			t.Fatalf("%v", err)
		}
	})
}

func TestSettingsFromTheEnvironmentFollowTheRulesOfFlags(t *testing.T) {
	t.Parallel()
	s := Defaults()
	env := map[string]string{"DELIBERD_LOG_LEVEL": "INFO\r", "DELIBERD_AUTOSTART": "Yes", "DELIBERD_NODE": "http://a, http://b", "DELIBERD_ELECTION_TIMEOUT": "2 sec", "DELIBERD_SNAPSHOT_ENTRIES": "0100"}
	err := s.readEnv(func(name string) (string, bool) { return env[name], env[name] != "" })
	s.foldCase()
	if timing := s.Timing(); err != nil || s.Check() != nil || !s.Autostart || s.Node[1] != "http://b" || timing.Election.Seconds() != 2 || timing.SnapshotThreshold != 100 {
		t.Errorf("%+v: %v, %v", s, err, s.Check())
	}
}

func TestAFileCannotClaimWhereASettingCameFrom(t *testing.T) {
	t.Parallel()
	s := Defaults()
	if err := s.Parse("deliberd.yaml", []byte("source: {http: flag}\n")); err == nil || len(s.Source) > 0 {
		t.Errorf("got the sources %v and the error %v, want an unknown key", s.Source, err)
	}
}
