package effects

import "slices"

// The verbs of the clouds' programs, which follow the names of a service and a resource.
const (
	cloudChanges = `deploy|redeploy|update|set|add|apply|start|stop|restart|reboot|reset|resize|` +
		`scale|rollback|promote|enable|disable|attach|detach|import|restore|submit|execute|invoke|patch|ssh|` +
		`add-*|set-*|remove-*|update-*|upload*|up`
	cloudDeletes = "delete|destroy|purge|remove|rm|rb|delete-*"
)

var clouds = []program{
	{names: "terraform tofu terragrunt", depth: 1, groups: "state workspace run-all",
		options: "~ --chdir< --var= --target=",
		forms: []form{
			{"apply|import|taint|untaint|force-unlock|refresh", Deploy},
			{"run-all|run apply", Deploy},
			{"state mv|push", Deploy},
			{"destroy", Deploy | Destroy},
			{"run-all|run destroy", Deploy | Destroy},
			{"apply --destroy", Destroy},
			{"state|workspace rm|delete", Deploy | Destroy},
			{"state pull", Secrets},
			{"output --raw|--json", Secrets},
		}},
	{names: "pulumi cdk cdktf sam serverless sls sst amplify copilot eb kamal cap packer dokku", depth: 1,
		groups: "stack config state secret", options: "-s= -C< --stack= --stage= --profile=", forms: []form{
			{"... up|update|deploy|redeploy|bootstrap|sync|push|publish|rollback|import|deploy:*", Deploy},
			{"... destroy|down|remove|delete|terminate", Deploy | Destroy},
			{"stack rm", Destroy},
			{"--show-secrets", Secrets},
			{"secret|secrets", Secrets},
		}},
	{names: "aws", depth: 2, options: "--profile= --region= --output= --query= --endpoint-url= --no-cli-pager",
		refine: describeCopy,
		forms: []form{
			{"* create-*|run-instances|allocate-*|purchase-*|request-spot-*|register-domain|mb", Deploy | Spend},
			{"* put-*|update-*|modify-*|start-*|stop-*|reboot-*|set-*|add-*|tag-*", Deploy},
			{"* attach-*|detach-*|associate-*|authorize-*|revoke-*|enable-*|disable-*", Deploy},
			{"* deploy|invoke|run-task|execute-*|register-*|change-*|restore-*|batch-write-*", Deploy},
			{"* delete-*|terminate-*|remove-*|deregister-*|purge-*|batch-delete-*|rm|rb", Deploy | Destroy},
			{"* publish*|send-*|upload-*", Publish},
			{"codecommit merge-*|create-commit|put-file|delete-file|delete-branch|update-default-branch", Shared},
			{"s3 sync --delete", Destroy},
			{"--with-decryption", Secrets},
			{"* *-secret-value|get-login*|get-*-token|get-token", Secrets},
			{"* assume-role*|create-access-key|decrypt|export-credentials", Secrets},
			{"configure get|set *secret*|*token*|*key*", Secrets},
		}},
	{names: "gcloud gsutil az doctl hcloud linode-cli oci scw ibmcloud openstack bq s3cmd rclone mc azcopy", depth: 1,
		options: "-mq --project= --region= --zone= --format= --subscription= --name= --resource-group= --query=",
		refine:  describeCloud, forms: []form{
			{"!account|config|configure|components|extension ... " + cloudChanges, Deploy},
			{"ssh", Deploy},
			{"repos pr create|update --status|--auto-complete", Shared},
			{"repos ref create|delete", Shared},
			{"... create|mb|mk|launch", Deploy | Spend},
			{"... " + cloudDeletes, Deploy | Destroy},
			{"... print-*-token|get-access-token|get-credentials|access|create-for-rbac|show-connection-string", Secrets},
			{"... secret|keys|credential show|list|set|create|download|reset", Secrets},
		}},
	{names: "fly flyctl vercel vc netlify ntl wrangler firebase heroku railway render supabase surge convex", depth: 1,
		groups:  "apps env secrets secret db functions pages d1 r2 kv machine machines volumes migration migrations",
		options: "-a= --app= --project= --token= --scope= --env= --cwd< --command=", refine: describeHost, forms: []form{
			{"... deploy|publish|up|launch|promote|rollback|redeploy|restart|scale|ssh|put", Deploy},
			{"*:deploy|*:restart|*:scale|*:rollback", Deploy},
			{"--prod !build|logs|pull|ls|list", Deploy},
			{"db push", Deploy},
			{"migration|d1 ... apply|repair", Deploy},
			{"... destroy|delete|remove|rm|down|*:destroy|*:delete|*:reset", Deploy | Destroy},
			{"db reset", Destroy},
			{"!migration|migrations|functions create|*:create", Deploy | Spend},
			{"create|*:create", Deploy | Spend},
			{"secret|secrets|env|auth !list|ls|whoami", Secrets},
			{"config !*", Secrets},
			{"config:*|env:*|variables|auth:token|*:secrets:*", Secrets},
		}},
	{names: "ansible-playbook", options: "-i< -el=", trial: "--check -C --syntax-check --list-hosts --list-tasks",
		forms: []form{{"*", Deploy}}},
	{names: "ansible salt", depth: noAction, trial: "--check -C --list-hosts", forms: []form{{"*", Deploy}}},
	{names: "stripe", depth: 2, options: "-d= --api-key=", forms: []form{
		{"post|trigger", Spend},
		{"... create|update|confirm|capture|pay|cancel|refund|finalize_invoice", Spend},
		{"... delete|del", Spend | Destroy},
		{"config --list", Secrets},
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
		c.Statements = true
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
