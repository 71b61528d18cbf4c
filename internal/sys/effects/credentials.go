package effects

var credentials = []program{
	{names: "vault bao", depth: 1, groups: "kv token", forms: []form{
		{"read|write|login|unwrap|print", Secrets},
		{"kv|token !list", Secrets},
		{"... delete|destroy", Destroy},
	}},
	{names: "op bw lpass doppler infisical keyring secret-tool", depth: 1, groups: "item document secrets", runs: "run",
		forms: []form{
			{"... read|get|show|inject|export|lookup|set|store|create|edit|delete|download|unlock|signin", Secrets},
			{"secrets", Secrets},
		}},
	{names: "pass gopass", depth: 1, forms: []form{{"*", Secrets}}},
	{names: "security", depth: 1, forms: []form{{"*-password|dump-keychain|export|unlock-keychain|delete-*", Secrets}}},
	{names: "sops age ansible-vault", depth: noAction, forms: []form{
		{"-d|--decrypt", Secrets},
		{"decrypt|view|edit|exec-env", Secrets},
	}},
	{names: "gpg gpg2", depth: noAction, forms: []form{
		{"-d|--decrypt|--export-secret-keys|--export-secret-subkeys !--export", Secrets},
		{"--send-keys", Publish},
		{"--delete-secret-keys", Secrets | Destroy},
	}},
}
