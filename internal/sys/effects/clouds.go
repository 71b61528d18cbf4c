package effects

import "slices"

const composeOptions = "-f< -p= --file< --project-name= --profile= --env-file< --project-directory<"

var containers = []program{
	{names: "docker podman nerdctl buildah skopeo", depth: 1, refine: describeContainer,
		groups:  "compose container image volume network system buildx builder stack service secret manifest context",
		options: "-H= --host= --context= --file< --project-name= --profile= --env-file< --project-directory<", forms: []form{
			{"push", Publish}, {"image|manifest|compose push", Publish}, {"--push", Publish}, {"copy * docker:*", Publish},
			{"volume rm|remove|prune", Destroy}, {"system|container prune|reset", Destroy},
			{"compose ... down|rm -v|--volumes", Destroy}, {"rm -v|--volumes", Destroy},
			{"stack|service deploy|create|update|scale|rollback|rm", Deploy}, {"login", Secrets}, {"secret create|rm", Secrets},
			{"... up|down|run|rm|stop|restart -H|--host|--context", Deploy},
		}},
	{names: "docker-compose podman-compose", depth: 1, options: composeOptions, refine: describeContainer, forms: []form{
		{"push", Publish}, {"down|rm -v|--volumes", Destroy},
	}},
	{names: "kubectl oc k", depth: 1, groups: "rollout config", refine: describeContainer,
		options: "-A -nolc= -f< --namespace= --context= --cluster= --kubeconfig< --output= --selector= --filename<", forms: []form{
			{"apply|create|replace|patch|edit|scale|autoscale|set|label|annotate|taint|expose|run|exec|cp|debug", Deploy},
			{"cordon|uncordon|drain", Deploy}, {"rollout restart|undo|pause|resume", Deploy}, {"delete", Deploy | Destroy},
			{"apply|replace --prune|--force", Destroy}, {"config view --raw|--flatten", Secrets},
			{"get|edit|create secret|secrets|secret_*|secrets_*|secret,*|secrets,*|*,secret*|token", Secrets},
		}},
	{names: "helm helmfile", depth: 1, groups: "repo get", options: "-ne= -f< --namespace= --kube-context= --set=",
		code: "--post-renderer", forms: []form{
			{"install|upgrade|rollback|apply|sync", Deploy}, {"uninstall|delete|del|un|destroy", Deploy | Destroy}, {"push", Publish},
		}},
	{names: "argocd flux skaffold istioctl eksctl kops kind minikube k3d nomad consul vagrant tilt", depth: 1,
		groups: "app job kv", forms: []form{
			{"... sync|rollback|reconcile|bootstrap|deploy|install|apply|upgrade|suspend|resume", Deploy},
			{"job run|stop", Deploy}, {"kv put", Deploy}, {"... delete|destroy|uninstall", Deploy | Destroy},
		}},
	{names: "systemctl launchctl supervisorctl pm2", depth: 1, options: "--user --now -HM=", forms: []form{
		{"start|stop|restart|reload|*-restart|enable|disable|mask|kill|reboot|poweroff|delete|deploy", Deploy},
		{"load|unload|bootstrap|bootout|kickstart", Deploy},
	}},
	{names: "service", depth: 2, forms: []form{{"* start|stop|restart|reload", Deploy}}},
	{names: "reboot shutdown poweroff halt", forms: []form{{"", Deploy}}},
	{names: "crontab", depth: noAction, options: "-u=", forms: []form{{"*", Deploy}, {"-r", Destroy}}},
}

// describeContainer leaves the command that runs in a container to the caller.
func describeContainer(c *call) {
	if c.fits("compose") {
		c.arguments = parse("* "+composeOptions, c.args)
		c.act(2)
	}
	if anyAmong(c.operands[:min(2, len(c.operands))], "exec run debug") {
		c.Action, c.scripted = nil, true
	}
}

// The verbs of the clouds' programs, which follow the names of a service and a resource.
const (
	cloudChanges = `deploy|redeploy|update|set|add|apply|start|stop|restart|reboot|reset|resize|scale|rollback|promote|enable|` +
		`disable|attach|detach|import|restore|submit|execute|invoke|patch|ssh|add-*|set-*|remove-*|update-*|upload*|up`
	cloudDeletes = "delete|destroy|purge|remove|rm|rb|delete-*"
)

var clouds = []program{
	{names: "terraform tofu terragrunt", depth: 1, groups: "state workspace run-all", options: "~ --chdir< --var= --target=",
		forms: []form{
			{"apply|import|taint|untaint|force-unlock|refresh", Deploy}, {"run-all|run apply", Deploy}, {"state mv|push", Deploy},
			{"destroy", Deploy | Destroy}, {"run-all|run destroy", Deploy | Destroy}, {"apply --destroy", Destroy},
			{"state|workspace rm|delete", Deploy | Destroy}, {"state pull", Secrets}, {"output --raw|--json", Secrets},
		}},
	{names: "pulumi cdk cdktf sam serverless sls sst amplify copilot eb kamal cap packer dokku", depth: 1,
		groups: "stack config state secret", options: "-s= -C< --stack= --stage= --profile=", forms: []form{
			{"... up|update|deploy|redeploy|bootstrap|sync|push|publish|rollback|import|deploy:*", Deploy},
			{"... destroy|down|remove|delete|terminate", Deploy | Destroy}, {"stack rm", Destroy},
			{"--show-secrets", Secrets}, {"secret|secrets", Secrets},
		}},
	{names: "aws", depth: 2, options: "--profile= --region= --output= --query= --endpoint-url= --no-cli-pager", refine: describeCopy,
		forms: []form{
			{"* create-*|run-instances|allocate-*|purchase-*|request-spot-*|register-domain|mb", Deploy | Spend},
			{"* put-*|update-*|modify-*|start-*|stop-*|reboot-*|attach-*|detach-*|associate-*|authorize-*|revoke-*|set-*", Deploy},
			{"* deploy|invoke|run-task|execute-*|register-*|change-*|restore-*|enable-*|disable-*|add-*|tag-*|batch-write-*", Deploy},
			{"* delete-*|terminate-*|remove-*|deregister-*|purge-*|batch-delete-*|rm|rb", Deploy | Destroy},
			{"* publish*|send-*|upload-*", Publish}, {"s3 sync --delete", Destroy}, {"--with-decryption", Secrets},
			{"* *-secret-value|get-login*|get-*-token|get-token|assume-role*|create-access-key|decrypt|export-credentials", Secrets},
			{"configure get|set *secret*|*token*|*key*", Secrets},
		}},
	{names: "gcloud gsutil az doctl hcloud linode-cli oci scw ibmcloud openstack bq s3cmd rclone mc azcopy", depth: 1,
		options: "-mq --project= --region= --zone= --format= --subscription= --name= --resource-group= --query=",
		refine:  describeCloud, forms: []form{
			{"!account|config|configure|components|extension ... " + cloudChanges, Deploy}, {"ssh", Deploy},
			{"... create|mb|mk|launch", Deploy | Spend}, {"... " + cloudDeletes, Deploy | Destroy},
			{"... print-*-token|get-access-token|get-credentials|access|create-for-rbac|show-connection-string", Secrets},
			{"... secret|keys|credential show|list|set|create|download|reset", Secrets},
		}},
	{names: "fly flyctl vercel vc netlify ntl wrangler firebase heroku railway render supabase surge convex", depth: 1,
		groups:  "apps env secrets secret db functions pages d1 r2 kv machine machines volumes migration migrations",
		options: "-a= --app= --project= --token= --scope= --env= --cwd< --command=", refine: describeHost, forms: []form{
			{"... deploy|publish|up|launch|promote|rollback|redeploy|restart|scale|ssh|put|*:deploy|*:restart|*:scale|*:rollback", Deploy},
			{"--prod !build|logs|pull|ls|list", Deploy}, {"db push", Deploy}, {"migration|d1 ... apply|repair", Deploy},
			{"... destroy|delete|remove|rm|down|*:destroy|*:delete|*:reset", Deploy | Destroy}, {"db reset", Destroy},
			{"!migration|migrations|functions create|*:create", Deploy | Spend}, {"create|*:create", Deploy | Spend},
			{"secret|secrets|env|auth !list|ls|whoami", Secrets}, {"config !*", Secrets}, {"config:*|env:*|variables|auth:token|*:secrets:*", Secrets},
		}},
	{names: "ansible-playbook", options: "-i< -el=", trial: "--check -C --syntax-check --list-hosts --list-tasks", forms: []form{{"*", Deploy}}},
	{names: "ansible salt", depth: noAction, trial: "--check -C --list-hosts", forms: []form{{"*", Deploy}}},
	{names: "stripe", depth: 2, options: "-d= --api-key=", forms: []form{
		{"post|trigger", Spend}, {"... create|update|confirm|capture|pay|cancel|refund|finalize_invoice", Spend},
		{"... delete|del", Spend | Destroy}, {"config --list", Secrets},
	}},
}

// describeCloud takes all the words before the verb for the action, because their number varies.
func describeCloud(c *call) {
	verbs := "list|describe|show|get|read|ls|cat|cp|copy|sync|create|" + cloudChanges + "|" + cloudDeletes
	at := slices.IndexFunc(c.operands, func(word string) bool { return among(word, verbs) })
	if c.act(at + 1); at < 0 {
		c.Action = nil
	}
	if describeCopy(c); c.name == "rclone" && c.fits("sync|move") {
		c.Does |= Destroy
	}
	if c.fits("query") {
		c.Does |= ofSQL(c.Input) | ofSQL(wordAt(c.operands, len(c.operands)-1))
	}
}

// describeCopy finds a copy to a bucket.
func describeCopy(c *call) {
	if c.fits("... cp|copy|copyto|mv|move|sync|rsync|put") && isRemote(wordAt(c.sure, len(c.sure)-1)) {
		c.Does |= Publish
	}
}

func describeHost(c *call) {
	if among(c.name, "vercel vc surge") && (len(c.sure) == 0 || among(c.sure[0], ". ._* _*")) && !c.has("-v -h --version") {
		c.Does |= Deploy
	}
	if c.fits("d1 execute --file") || c.name == "heroku" && c.fits("run") {
		c.Does |= Deploy
	}
	if c.Does |= ofSQL(c.last("--command")); c.fits("run|ssh") {
		c.Action = nil
		c.Does |= c.hidden(c.args)
	}
	if c.has("--local") {
		c.Does &= Destroy
	}
}

var credentials = []program{
	{names: "vault bao", depth: 1, groups: "kv token", forms: []form{
		{"read|write|login|unwrap|print", Secrets}, {"kv|token !list", Secrets}, {"... delete|destroy", Destroy},
	}},
	{names: "op bw lpass doppler infisical keyring secret-tool", depth: 1, groups: "item document secrets", runs: "run", forms: []form{
		{"... read|get|show|inject|export|lookup|set|store|create|edit|delete|download|unlock|signin", Secrets}, {"secrets", Secrets},
	}},
	{names: "pass gopass", depth: 1, forms: []form{{"*", Secrets}}},
	{names: "security", depth: 1, forms: []form{{"*-password|dump-keychain|export|unlock-keychain|delete-*", Secrets}}},
	{names: "sops age ansible-vault", depth: noAction, forms: []form{{"-d|--decrypt", Secrets}, {"decrypt|view|edit|exec-env", Secrets}}},
	{names: "gpg gpg2", depth: noAction, forms: []form{
		{"-d|--decrypt|--export-secret-keys|--export-secret-subkeys !--export", Secrets}, {"--send-keys", Publish},
		{"--delete-secret-keys", Secrets | Destroy},
	}},
}
