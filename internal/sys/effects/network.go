package effects

import (
	"cmp"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/forge"
)

// The programs that reach other hosts have no action, because the host matters as much as the program.
var network = []program{
	{names: "curl", depth: noAction, refine: describeCurl, options: `-AbCdeFHmruUwxXyYz= -cDEKoT< --request= --header=
		--data= --data-raw= --data-binary= --data-ascii= --data-urlencode= --json= --form= --form-string= --upload-file<
		--url= --user= --user-agent= --cookie= --output< --write-out= --max-time= --connect-timeout= --retry=
		--retry-delay= --proxy= --cacert< --cert< --key< --resolve= --unix-socket< --noproxy= --referer= --cookie-jar<
		--dump-header< --output-dir< --get`},
	{names: "wget", depth: noAction,
		options: "-OoPi< -tTU= --post-data= --post-file< --body-data= --body-file< --method= --header= " +
			"--directory-prefix< --output-document<",
		refine: func(c *call) {
			c.request(c.operands, c.last("--method"), c.has("--post-data --post-file --body-data --body-file"))
		}},
	{names: "http https xh xhs", depth: noAction, options: "-aAp= -o< --auth= --raw= --timeout=", trial: "--offline",
		refine: describeHTTPie},
	{names: "ssh mosh", depth: noAction, options: "+ -bcDeJLlmOopRSWw= -EFi<", trial: "-G -V", refine: func(c *call) {
		// A forge's account has no shell, so connecting only tests the key.
		if c.Files = c.files; len(c.operands) > 0 && !strings.HasPrefix(c.operands[0], "git@") {
			c.Does = Deploy
		}
	}},
	{names: "scp", depth: noAction, refine: describeTransfer},
	{names: "rsync", depth: noAction, options: rsyncOptions, trial: "-n --dry-run --list-only", refine: describeTransfer},
	{names: "sftp ftp lftp ssh-copy-id", depth: noAction, forms: []form{{"*", Deploy}}},
	{names: "mail mailx sendmail mutt msmtp swaks", depth: noAction, options: "-s=", forms: []form{
		{"*", Publish},
		{"-t|--to", Publish},
	}},
	{names: "ngrok cloudflared", depth: 1, forms: []form{{"http|tcp|start|tunnel", Publish}}},
}

func describeCurl(c *call) {
	data := c.values("-d -F --data --data-raw --data-binary --data-ascii --data-urlencode --json --form --form-string")
	c.Files = c.files
	for _, value := range slices.Concat(data, c.values("-H --header")) {
		if at := strings.IndexAny(value, "@<"); at == 0 || at > 0 && value[at-1] == '=' {
			name, _, _ := strings.Cut(value[at+1:], ";")
			c.Files = append(c.Files, name)
		}
	}
	addresses := slices.Concat(c.operands, c.values("--url"))
	for _, address := range addresses {
		if name, local := strings.CutPrefix(address, "file://"); local {
			c.Files = append(c.Files, name)
		}
	}
	c.request(addresses, c.last("-X --request"), len(data) > 0 && !c.has("-G --get") || c.has("-T --upload-file"))
	c.Class = c.plainFetch()
}

// fetchOptions neither send a body, nor choose the method or the host, nor read further options.
const fetchOptions = `-fiILsSv -AHmw= -o< --silent --show-error --fail --include --head --location --verbose --compressed
	--user-agent= --header= --write-out= --max-time= --connect-timeout= --retry= --retry-delay= --output<`

// webAddress has no user name before the host, and none of curl's patterns.
var webAddress = lazyregexp.New(`^((?:https?://)?[A-Za-z0-9][A-Za-z0-9.-]*(?::[0-9]+)?)(/[^{}\[\]]*)?$`)

// plainFetch is the class of a curl command that gets one address, or else nil.
func (c *call) plainFetch() *Class {
	a := parse(fetchOptions, c.args)
	address := webAddress.FindStringSubmatch(wordAt(a.operands, 0))
	reaches := func(o option) bool {
		value := strings.ToLower(o.value)
		return among(value, "@* *%output* *method* host:*") || strings.ContainsAny(value, "\r\n")
	}
	if a.refused || len(a.operands) != 1 || address == nil || slices.ContainsFunc(a.options, reaches) {
		return nil
	}
	rest := slices.Clone(c.args)
	rest[a.at[0]] = cmp.Or(address[2], "/")
	return &Class{Fetches, []string{c.spelling(), address[1]}, rest}
}

func describeHTTPie(c *call) {
	method, words := "", c.operands
	if among(strings.ToUpper(wordAt(words, 0)), "GET HEAD OPTIONS POST PUT PATCH DELETE") {
		method, words = words[0], words[1:]
	}
	data := slices.ContainsFunc(from(words, 1), func(item string) bool {
		at := strings.IndexAny(item, ":=@")
		return at >= 0 && !strings.HasPrefix(item[at:], "==") && (item[at] != ':' || strings.HasPrefix(item[at:], ":="))
	})
	if len(words) > 0 && !strings.HasPrefix(words[0], ":") { // :3000 is on this machine
		c.Statements = method == "" && !data && !isLoopback(hostOf(words[0])) // any input makes the request a POST
		c.request(words[:1], method, data || c.Piped || c.Input != "" || c.has("--raw"))
	}
}

// request adds the effects of an HTTP request.
func (c *call) request(addresses []string, method string, data bool) {
	method = strings.ToUpper(method)
	if !data && (method == "" || among(method, "GET HEAD OPTIONS")) {
		return
	}
	for _, address := range addresses {
		host := hostOf(address)
		if isLoopback(host) || len(address) < 6 && strings.Trim(address, "0123456789") == "" { // an unlisted option's value
			continue
		}
		c.Does |= sharedIf(forge.RequestMoves(address, c.args, c.Input))
		if c.Does |= Publish; method == "DELETE" {
			c.Does |= Destroy
		}
		if among(host, "api.stripe.com api*.paypal.com") {
			c.Does |= Spend
		}
	}
}

func isLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return among(host, "localhost *.localhost") || err == nil && (ip.IsLoopback() || ip.IsUnspecified())
}

// hostOf also reads an address whose port or path is a variable.
func hostOf(address string) string {
	if scheme, rest, found := strings.Cut(address, "://"); found && !strings.ContainsAny(scheme, "/?#") {
		address = rest
	}
	if end := strings.IndexAny(address, "/?#"); end >= 0 {
		address = address[:end]
	}
	address, _, _ = strings.Cut(address[strings.LastIndexByte(address, '@')+1:], ":$")
	return strings.ToLower((&url.URL{Host: address}).Hostname())
}

// isRemote reports whether a word is HOST:PATH or a URL.
func isRemote(word string) bool {
	host, _, found := strings.Cut(word, ":")
	return found && host != "" && !strings.Contains(host, "/")
}

// rsyncOptions has the options with a value, which would otherwise count as a source or as the target.
const rsyncOptions = `-eBM@= -fT< --rsh= --exclude= --include= --filter= --exclude-from< --include-from< --files-from<
	--backup-dir< --partial-dir< --temp-dir< --compare-dest< --copy-dest< --link-dest< --log-file< --password-file<
	--early-input< --write-batch< --only-write-batch< --read-batch< --info= --debug= --stderr= --suffix= --chmod= --chown=
	--usermap= --groupmap= --copy-as= --checksum-choice= --checksum-seed= --block-size= --rsync-path= --remote-option=
	--max-delete= --max-size= --min-size= --max-alloc= --timeout= --contimeout= --modify-window= --compress-choice=
	--compress-level= --skip-compress= --address= --port= --sockopts= --outbuf= --out-format= --log-file-format=
	--bwlimit= --stop-after= --stop-at= --protocol= --iconv= --cc= --zc= --zl= --log-format=`

func describeTransfer(c *call) {
	if len(c.operands) < 2 {
		return
	}
	target := c.operands[len(c.operands)-1]
	if isRemote(target) {
		c.Does = Deploy
	}
	deletes := slices.ContainsFunc(c.options, func(o option) bool { return among(o.name, "--del --delete*") })
	if deletes && (isRemote(target) || !c.disposable(target)) {
		c.Does |= Destroy
	}
}
