//go:build linux

package check

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/json"
	"sigs.k8s.io/yaml"
)

// decodeManifest decodes as the API server does with strict field validation, and
// checks that all selectors match the pods.
func decodeManifest(t *testing.T) (set apps.StatefulSet) {
	var peers, clients core.Service
	var budget policy.PodDisruptionBudget
	documents := strings.Split(read(t, "packaging/kubernetes.yaml"), "\n---\n")
	objects := []any{&peers, &clients, &budget, &set}
	if len(documents) != len(objects) {
		t.Fatalf("%d documents, want %d", len(documents), len(objects))
	}
	for i, object := range objects {
		text, err := yaml.YAMLToJSONStrict([]byte(documents[i]))
		if err != nil {
			t.Fatal(err)
		}
		if unknown, err := json.UnmarshalStrict(text, object); err != nil || len(unknown) > 0 {
			t.Fatal(err, unknown)
		}
	}
	kinds := []meta.TypeMeta{peers.TypeMeta, clients.TypeMeta, budget.TypeMeta, set.TypeMeta}
	if got := fmt.Sprint(kinds); got != "[{Service v1} {Service v1} {PodDisruptionBudget policy/v1} {StatefulSet apps/v1}]" {
		t.Errorf("the kinds are %s", got)
	}
	for _, selector := range []labels.Set{peers.Spec.Selector, clients.Spec.Selector, budget.Spec.Selector.MatchLabels, set.Spec.Selector.MatchLabels} {
		if len(selector) == 0 || !selector.AsSelector().Matches(labels.Set(set.Spec.Template.Labels)) {
			t.Errorf("%v selects no pod", selector)
		}
	}
	if set.Spec.ServiceName != peers.Name || peers.Spec.ClusterIP != core.ClusterIPNone || !peers.Spec.PublishNotReadyAddresses || set.Spec.PodManagementPolicy != apps.ParallelPodManagement {
		t.Error("the pods must start together, and have DNS names before they are ready")
	}
	return set
}

// pod returns the spec and the command of a pod in the namespace lab, with $(NAME) expanded.
func pod(m *machine, set apps.StatefulSet, name string) (spec, []string) {
	template, security := set.Spec.Template.Spec.Containers[0], set.Spec.Template.Spec.SecurityContext
	s := spec{name: name, hostname: name + "." + set.Spec.ServiceName + ".lab.svc", user: fmt.Sprint(*security.RunAsUser, ":", *security.RunAsGroup)}
	var variables []string
	expand := func(text string) string { return strings.NewReplacer(variables...).Replace(text) }
	for _, e := range template.Env {
		value := expand(e.Value)
		if e.ValueFrom != nil {
			value = map[string]string{"metadata.name": name, "metadata.namespace": "lab"}[e.ValueFrom.FieldRef.FieldPath]
		}
		s.env, variables = append(s.env, e.Name+"="+value), append(variables, "$("+e.Name+")", value)
	}
	for _, v := range template.VolumeMounts {
		volume := v.Name
		if v.Name == set.Spec.VolumeClaimTemplates[0].Name {
			volume += name
		}
		path := m.volume(volume, v.MountPath)
		sh(m.T, `chown "0:$1" "$2"; chmod 2775 "$2"`, fmt.Sprint(*security.FSGroup), path)
		s.mounts = append(s.mounts, mount{path, v.MountPath, v.ReadOnly})
	}
	command := slices.Concat(template.Command, template.Args)
	for i := range command {
		command[i] = expand(command[i])
	}
	return s, command
}

// A spread constraint would not do: it puts two voters on a machine if there are too few.
func TestNoTwoVotersMayShareAMachine(t *testing.T) {
	pod := decodeManifest(t).Spec.Template
	if pod.Spec.Affinity == nil || pod.Spec.Affinity.PodAntiAffinity == nil {
		t.Fatal("the pods have no anti-affinity")
	}
	separates := func(term core.PodAffinityTerm) bool {
		selector, err := meta.LabelSelectorAsSelector(term.LabelSelector)
		return err == nil && term.TopologyKey == core.LabelHostname && selector.Matches(labels.Set(pod.Labels))
	}
	if terms := pod.Spec.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution; !slices.ContainsFunc(terms, separates) {
		t.Errorf("no term of %v keeps the pods on different machines", terms)
	}
}

func TestTheStatefulSetRunsFourVoters(t *testing.T) {
	set := decodeManifest(t)
	m := newMachine(t)
	commands := map[string][]string{}
	for i := range *set.Spec.Replicas {
		s, command := pod(m, set, fmt.Sprint(set.Name, "-", i))
		commands[m.create(s).name] = command
	}
	start := func(c *container) { c.start(commands[c.name]) }
	m.connect()
	for _, c := range m.containers {
		start(c)
	}
	template := set.Spec.Template.Spec.Containers[0]
	probe := func(c *container, probes ...*core.Probe) {
		for _, p := range probes {
			i := slices.IndexFunc(template.Ports, func(port core.ContainerPort) bool { return port.Name == p.HTTPGet.Port.StrVal })
			c.await("true", "sh", "-c", fmt.Sprintf(`wget -qO- "http://$(awk '$2 == "%s" {print $1}' /etc/hosts):%d%s"`, c.hostname, template.Ports[i].ContainerPort, p.HTTPGet.Path))
		}
	}
	probe(m.containers[0], template.ReadinessProbe)
	secret := set.Spec.Template.Spec.Volumes[0]
	for _, c := range m.containers[1:] {
		file := m.volume(secret.Name, "") + "/" + c.name
		if err := os.WriteFile(file+".new", []byte(m.containers[0].await("", "deliberd", "invite")), os.FileMode(*secret.Secret.DefaultMode)); err != nil {
			t.Fatal(err)
		}
		sh(t, `mv "$1.new" "$1"`, file)
	}
	for _, c := range m.containers {
		probe(c, template.StartupProbe, template.LivenessProbe, template.ReadinessProbe)
	}
	m.checkCluster(m.containers, start)
}
