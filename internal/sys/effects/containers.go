package effects

const composeOptions = "-f< -p= --file< --project-name= --profile= --env-file< --project-directory<"

// Without these options, compose config prints the values of the variables in .env files.
const composeSummaries = "!-q|--quiet|--services|--volumes|--profiles|--images|--networks|--hash"

var containers = []program{
	{names: "docker podman nerdctl buildah skopeo", depth: 1, refine: describeContainer,
		groups:  "compose container image volume network system buildx builder stack service secret manifest context",
		options: "-H= --host= --context= --file< --project-name= --profile= --env-file< --project-directory<",
		forms: []form{
			{"push", Publish},
			{"image|manifest|compose push", Publish},
			{"--push", Publish},
			{"copy * docker:*", Publish},
			{"volume rm|remove|prune", Destroy},
			{"system|container prune|reset", Destroy},
			{"compose ... down|rm -v|--volumes", Destroy},
			{"rm -v|--volumes", Destroy},
			{"stack|service deploy|create|update|scale|rollback|rm", Deploy},
			{"login", Secrets},
			{"secret create|rm", Secrets},
			{"... up|down|run|rm|stop|restart -H|--host|--context", Deploy},
		}},
	{names: "docker-compose podman-compose", depth: 1, options: composeOptions, refine: describeContainer, forms: []form{
		{"push", Publish},
		{"down|rm -v|--volumes", Destroy},
		{"config " + composeSummaries, Secrets},
	}},
	{names: "kubectl oc k", depth: 1, groups: "rollout config", refine: describeContainer,
		options: "-A -nolc= -f< --namespace= --context= --cluster= --kubeconfig< --output= --selector= --filename<",
		forms: []form{
			{"apply|create|replace|patch|edit|scale|autoscale|set|label|annotate|taint|expose|run|exec|cp|debug", Deploy},
			{"cordon|uncordon|drain", Deploy},
			{"rollout restart|undo|pause|resume", Deploy},
			{"delete", Deploy | Destroy},
			{"apply|replace --prune|--force", Destroy},
			{"config view --raw|--flatten", Secrets},
			{"get|edit|create secret|secrets|secret_*|secrets_*|secret,*|secrets,*|*,secret*|token", Secrets},
		}},
	{names: "helm helmfile", depth: 1, groups: "repo get", options: "-ne= -f< --namespace= --kube-context= --set=",
		code: "--post-renderer", forms: []form{
			{"install|upgrade|rollback|apply|sync", Deploy},
			{"uninstall|delete|del|un|destroy", Deploy | Destroy},
			{"push", Publish},
		}},
	{names: "argocd flux skaffold istioctl eksctl kops kind minikube k3d nomad consul vagrant tilt", depth: 1,
		groups: "app job kv", forms: []form{
			{"... sync|rollback|reconcile|bootstrap|deploy|install|apply|upgrade|suspend|resume", Deploy},
			{"job run|stop", Deploy},
			{"kv put", Deploy},
			{"... delete|destroy|uninstall", Deploy | Destroy},
		}},
	{names: "systemctl launchctl supervisorctl pm2", depth: 1, options: "--user --now -HM=", forms: []form{
		{"start|stop|restart|reload|*-restart|enable|disable|mask|kill|reboot|poweroff|delete|deploy", Deploy},
		{"load|unload|bootstrap|bootout|kickstart", Deploy},
	}},
	{names: "service", depth: 2, forms: []form{{"* start|stop|restart|reload", Deploy}}},
	{names: "reboot shutdown poweroff halt", forms: []form{{"", Deploy}}},
	{names: "crontab", depth: noAction, options: "-u=", forms: []form{
		{"*", Deploy},
		{"-r", Destroy},
	}},
}

// describeContainer leaves the command that runs in a container to the caller.
func describeContainer(c *call) {
	if c.fits("compose") {
		c.arguments = parse("* "+composeOptions, c.args)
		c.act(2)
		if c.fits("compose config " + composeSummaries) {
			c.Does |= Secrets
		}
	}
	outputs := parse("* -o= --output= --cache-to=", c.args).values("-o --output --cache-to")
	if anyAmong(c.operands, "build") && anyAmong(outputs, "*type=registry* *push=true*") {
		c.Does |= Publish
	}
	if anyAmong(c.operands[:min(2, len(c.operands))], "exec run debug") {
		c.Action, c.scripted = nil, true
	}
}
