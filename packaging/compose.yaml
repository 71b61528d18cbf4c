# Four voters on one machine, for trying deliberd: see docs/guide/install.md.
# Not tested with a container engine. packaging/check runs these services in chroots instead.
name: deliberd

x-container: &container
  image: deliberd
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *container
  entrypoint: [deliberd-member]
  restart: unless-stopped
  stop_grace_period: 30s
  ulimits: {nofile: 65536}
  healthcheck:
    test: [CMD, deliberd, status]
    interval: 10s

# Plain HTTP is acceptable only because the ports are published on loopback.
x-environment: &environment
  DELIBERD_HTTP: 0.0.0.0:7700
  DELIBERD_INSECURE_HTTP: "true"
  DELIBERD_HTTP_NAMES: node1,node2,node3,node4
  DELIBERD_PUBLIC_URL: http://127.0.0.1:7700

services:
  node1:
    <<: *node
    command: [node1, node1]
    environment: {<<: *environment, DELIBERD_ANNOUNCE: /dns4/node1/tcp/7701}
    ports: ["127.0.0.1:7700:7700"]
    volumes: ["node1:/var/lib/deliberd", "invitations:/invitations:ro"]
  node2:
    <<: *node
    command: [node2, node1]
    environment: {<<: *environment, DELIBERD_ANNOUNCE: /dns4/node2/tcp/7701}
    ports: ["127.0.0.1:7710:7700"]
    volumes: ["node2:/var/lib/deliberd", "invitations:/invitations:ro"]
  node3:
    <<: *node
    command: [node3, node1]
    environment: {<<: *environment, DELIBERD_ANNOUNCE: /dns4/node3/tcp/7701}
    ports: ["127.0.0.1:7720:7700"]
    volumes: ["node3:/var/lib/deliberd", "invitations:/invitations:ro"]
  node4:
    <<: *node
    command: [node4, node1]
    environment: {<<: *environment, DELIBERD_ANNOUNCE: /dns4/node4/tcp/7701}
    ports: ["127.0.0.1:7730:7700"]
    volumes: ["node4:/var/lib/deliberd", "invitations:/invitations:ro"]

  # Invites the other nodes with the operator's key in node1's volume. No node depends on this
  # service: after a restart it needs a quorum of them.
  invite:
    <<: *container
    entrypoint: [sh, -ec]
    command: ['for node in node2 node3 node4; do deliberd invite --out /invitations/$$node --reuse; done']
    environment: {DELIBERD_NODE: "http://node1:7700"}
    restart: on-failure
    depends_on:
      node1: {condition: service_healthy}
    volumes: ["node1:/var/lib/deliberd:ro", "invitations:/invitations"]

volumes: {node1: {}, node2: {}, node3: {}, node4: {}, invitations: {}}
