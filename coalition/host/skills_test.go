package host_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/pack"
)

func TestLessonsOutliveATokenAndDoNotFollowAReissuedSeat(t *testing.T) {
	w := packWorld(t)
	viewer := canonHash("viewer")
	hostedRoom := func(name string) string {
		id := w.open(fairCharter("1.0.0", "lead"), name)
		w.Must(w.nodes[0], host.KindSeatKey, host.SeatKey{Coalition: id, Hash: canonHash("key")})
		w.Must(w.nodes[0], host.KindRedeemHosted, host.RedeemHosted{
			Redeem: w.redeem(w.person(name), secret(t, "invitation of "+name)),
			Viewer: viewer, SeatKey: canonHash("key"), Keys: "keys",
		})
		w.must(id, name, coalition.Join{RolesRequested: []string{"lead"}, Surfaces: []string{}, Vault: "hosted"})
		return id
	}
	w.originate(hostedRoom("p1"), coalition.TypeDissolve, map[string]any{"reason": "cancelled"}, nil)
	w.Advance(host.OpenAfterEnd + 1)

	id := hostedRoom("p2")
	gets := func(lessons int, earlier ...string) {
		t.Helper()
		if all, err := w.read().SkillsWith(id, "p2", earlier); err != nil || len(all) != 1+lessons {
			t.Errorf("got %v, want a skill and %d lessons: %v", all, lessons, err)
		}
	}
	gets(2)
	if all, err := w.read().SkillsWithin(id, "p2"); err != nil || len(all) != 1 {
		t.Errorf("a client of this Coalition alone gets %v: %v", all, err)
	}
	gets(2, viewer)
	w.makeRoom(id, feature.Latest, false)
	w.Must(w.nodes[0], host.KindReissueSeat, host.ReissueSeat{
		Coalition: id, From: viewer, Viewer: canonHash("new"), Token: canonHash("token"),
		Keys: "keys", Revision: 1, Vault: "vault",
	})
	gets(2, viewer)
	gets(0)
	gets(0, canonHash("a stranger"))
}

func TestAPublicLessonReachesNewcomersAndCountsOnlyOpenDecisions(t *testing.T) {
	w := packWorld(t)
	publishing := func(list string) host.InstallPack {
		edit := strings.NewReplacer(`"1.0.0"`, `"2.0.0", "public_lessons": `+list, "{{tasks}}", "{{decisions}} decided")
		return host.InstallPack{Pack: []byte(edit.Replace(fairPack))}
	}
	w.Version = 3
	for _, list := range []string{`["b.md"]`, `[]`, `null`} {
		w.Refused(pack.CodeInvalid, "op", host.KindInstallPack, publishing(list))
	}
	w.Version = feature.Latest
	w.Refused(pack.CodeInvalid, "op", host.KindInstallPack, publishing(`["a.md"]`)) // it quotes the goal
	w.Refused(pack.CodeInvalid, "op", host.KindInstallPack, publishing(`["c.md"]`))
	w.Must("op", host.KindInstallPack, publishing(`["b.md"]`))

	id := w.open(fairCharter("2.0.0", "lead"), "p2", "p3")
	w.joinAs(id, "p2", "lead")
	w.joinAs(id, "p3", "lead")
	w.must(id, "p2", w.consent(id, coalition.SubjectCharter, id, 1))
	w.must(id, "p3", w.consent(id, coalition.SubjectCharter, id, 1), only("p2", "p3"))
	w.originate(id, coalition.TypeDissolve, map[string]any{"reason": "cancelled"}, nil)

	next := w.open(fairCharter("2.0.0", "lead"), "p4")
	w.joinAs(next, "p4", "lead")
	if got := w.skills(next, "p4"); !slices.Equal(got, []string{"Be early.", "1 decided"}) {
		t.Errorf("a newcomer gets %q", got)
	}
}
