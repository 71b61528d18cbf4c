package rehearsal

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/mint"
)

const deviceID = "device"

func businessID(i int) string { return "business-" + strconv.Itoa(i) }

// askAbsent asks an absent member's vault whether its first free slot is feasible, or else
// the first need. No owner key signs anything.
func (j *journey) askAbsent(step string) error {
	want := j.Expect.Distinguishing.Absent
	a, answer := j.actor(want.Member), "no"
	subject := []rune(append(a.vault.Free(), j.needs[0].Description)[0])
	if slices.Contains(a.vault.Free(), string(subject)) {
		answer = "yes"
	}
	scope, id := coalition.Scope{Audience: coalition.Participants, Participants: []string{a.id}}, j.newID()
	if _, err := j.announce(coalition.TypeQuery, &scope, coalition.Query{QueryID: id, Kind: "feasible", Subject: string(subject[:min(len(subject), 128)])}); err != nil {
		return err
	}
	_, err := j.send(a, scope, coalition.Answer{QueryID: id, Result: coalition.Result{Word: answer}})
	if err == nil {
		j.check(step, answer == want.Answer, "the agent of %s answered %s from its vault; expected %s", a.id, answer, want.Answer)
	}
	return err
}

// mintFor makes a thing of a template for an actor's owner, who approves it if it passes the
// attack suite and its own tests.
func (j *journey) mintFor(a *actor, t *pack.MintTemplate) (*mint.Thing, error) {
	config, _ := mintconfig.Parse(t.Config) // the loader has checked both
	tests, _ := mintconfig.ParseTests(t.Tests)
	thing, err := mint.New(config, tests, a.owner.Public(), a.id)
	if err == nil {
		var report mint.Report
		report, err = thing.Approve(j.ctx, mint.SignedBy(a.owner))
		j.heard.add("the Mint's attack suite", report)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", t.Name, err)
	}
	return thing, nil
}

func (j *journey) attack(step string) error {
	for i := range j.pack.Mint {
		if _, err := j.mintFor(j.actors[0], &j.pack.Mint[i]); err != nil {
			return err
		}
	}
	j.check(step, true, "each template passed the attack suite and its own tests")
	return nil
}

// serve starts a thing's MCP server, and returns a way to it that records every exchange.
func (j *journey) serve(thing *mint.Thing, a *actor) (sdk.Transport, error) {
	client, server := sdk.NewInMemoryTransports()
	_, err := mint.NewServer(thing).Connect(j.ctx, server, nil)
	return &sdk.LoggingTransport{Transport: client, Writer: tap{&j.heard, a.channel()}}, err
}

// counter is the resource that a scripted business books.
func counter() *pack.MintTemplate {
	return &pack.MintTemplate{Name: "the business's schedule", Config: rawJSON(mintconfig.Config{
		Template: mintconfig.Resource, Name: "Counter", Windows: []mintconfig.Window{{Start: 0, End: mintconfig.Day}}, Duration: 60, Limit: 2,
	})}
}

// hold has a business hold a slot at its own minted server, and tell those who see the need.
func (j *journey) hold(step string) error {
	want := j.Expect.Distinguishing.BusinessHolds
	a := j.actor(businessID(want.Business))
	thing, err := j.mintFor(a, counter())
	if err != nil {
		return err
	}
	transport, err := j.serve(thing, a)
	if err != nil {
		return err
	}
	client, err := thing.Connect(j.ctx, transport)
	if err != nil {
		return err
	}
	defer client.Close()
	free, err := client.Schedule(j.ctx)
	if err != nil || len(free.Slots) == 0 {
		return cmp.Or(err, errors.New("the business has no free slot"))
	}
	held, err := client.Hold(j.ctx, mint.Span{Window: free.Slots[0]}, mint.SignedBy(a.owner))
	if err != nil {
		return err
	}
	said := rawJSON(map[string]string{"need": j.needs[want.Need].Description, "held": mint.Clock(held.Window)})
	if _, err := j.send(a, j.scopeOf(want.Need), coalition.Observe{Source: "chat", Content: string(said)}); err != nil {
		return err
	}
	after, err := client.Schedule(j.ctx)
	if err == nil {
		j.check(step, held.Status == mint.Held && !slices.Contains(after.Slots, held.Window), "%s holds %s for need %d", a.name, mint.Clock(held.Window), want.Need)
	}
	return err
}

// rolesToSee are roles with which a device sees those of the needs that are scoped to roles.
func (j *journey) rolesToSee(needs []int) (roles []string) {
	for n, t := range j.pack.Templates {
		if t.Scope != nil && len(t.Scope.Roles) > 0 && slices.Contains(needs, n) && !slices.Contains(roles, t.Scope.Roles[0]) {
			roles = append(roles, t.Scope.Roles[0])
		}
	}
	return roles
}

// reading records a value for the first field of a device. Its seat reports the value and, if
// that is above the threshold, reopens its needs, which are then planned again.
func (j *journey) reading(step string) error {
	want, a := j.Expect.Distinguishing.MintedReading, j.actor(deviceID)
	thing, err := j.mintFor(j.actors[0], j.pack.MintTemplate(want.Template))
	if err != nil {
		return err
	}
	transport, err := j.serve(thing, a)
	if err != nil {
		return err
	}
	seat, err := thing.Seat(j.ctx, transport)
	if err != nil {
		return err
	}
	defer seat.Close()
	seat.Participant, seat.Needs = a.id, j.ids(want.Changes)
	seat.Send = func(_ context.Context, scope coalition.Scope, body any) error {
		_, err := j.send(a, scope, body)
		return err
	}
	before, err := j.tasks()
	var tasks []mint.Task
	for n, t := range before {
		tasks = append(tasks, mint.Task{Need: j.needs[n], Scope: t.Scope, Status: t.Status})
	}
	value, _ := want.Number()
	field := thing.Config.Fields[0]
	if err := cmp.Or(err, thing.Record(map[string]float64{field.ID: value}), seat.Step(j.ctx, tasks)); err != nil {
		return err
	}
	changed, err := j.changed(before)
	if _, unplanned := j.plan(); err != nil || unplanned != nil {
		return cmp.Or(err, unplanned)
	}
	above := map[bool]string{true: "above", false: "not above"}[field.Over(value)]
	if field.Under(value) {
		above = "below"
	}
	j.check(step, slices.Equal(changed, sorted(want.Changes)), "%s %g is %s its threshold, and reopened the needs %v; expected %v", field.ID, value, above, changed, sorted(want.Changes))
	return nil
}
