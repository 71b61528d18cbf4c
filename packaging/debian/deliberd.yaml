# Configuration of deliberd.service. /usr/share/doc/deliberd/docs/reference/configuration.md lists all settings.
# To validate the file, run `deliberd config check /etc/deliberd/deliberd.yaml`.

data: /var/lib/deliberd/data
keys: /var/lib/deliberd/keys

# For a cluster on several machines, set these before `deliberd init` or `deliberd join`.
# listen: ["/ip4/0.0.0.0/tcp/7701"]
# announce: ["/dns4/a.example/tcp/7701"]

# For clients on other machines. The group deliberd must be able to read both files.
# http: "0.0.0.0:7700"
# tls_cert: /etc/deliberd/cert.pem
# tls_key: /etc/deliberd/key.pem
# node: ["https://a.example:7700"]
