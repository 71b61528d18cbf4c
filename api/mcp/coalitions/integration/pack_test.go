package integration

import (
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/service/packdir"
)

func TestAMemberGetsItsPacksSkillsAndSchemasAndCannotSendAPrivateField(t *testing.T) {
	r := open(t, "ada")
	r.seated("ada").snapshot().lacks(`"pack"`)

	p, err := packdir.Load("../../../../examples/packs/on-call-handover")
	check(t, err)
	operator, err := r.cluster.Client(r.cluster.Operator())
	check(t, err)
	_, _, err = client.Do(t.Context(), operator, host.KindInstallPack, host.InstallPack{Pack: p.Text})
	check(t, err)
	made, err := r.operator.Create(t.Context(), coalition.Charter{Goal: "Hand over", Pack: p.Ref(), Rules: []string{}, Deadline: hours(9), Deciders: []string{"raj", "ana"}})
	check(t, err)
	r.id, r.links = made.CoalitionID, map[string]string{"raj": made.Invitations[0].Link}

	const skill = "Handing over an on-call shift"
	raj := r.viewer("raj")
	agent := raj.mcp()
	agent.does("join_coalition", obj{"invite": r.id, "roles": []string{"incoming"}}).has(skill)
	agent.reads("skills").has(skill)
	raj.snapshot().is("snapshot.pack.vocabulary.task.one", "duty").is("snapshot.pack.schemas.offer.properties.why_unavailable.x-private", "true")
	task := r.need("Watch the migration")
	agent.does("make_offer", with(offer(task), "ext", obj{"note": "I wrote it"}))
	raj.gets(422, postOffer, obj{"need_id": task, "ext": obj{"why_unavailable": "dentist"}}).has("is private")
	raj.snapshot().has("I wrote it").lacks("dentist")
}
