# Three equal nodes, and a gateway on 127.0.0.1:8080. docs/containers.md has the guide, also for volumes of release 0.5.
#   docker build -t dbcluster .
#   test -e .env || (umask 077; docker run --rm dbcluster dbcluster keys secret >.env)
#   docker compose up --wait
#   docker compose exec node1 dbcluster keys create --app myapp
# Keep a copy of .env elsewhere. For five nodes: docker compose --profile five up --wait
x-container: &container
  image: dbcluster
  # Somebody else may own that name in a registry.
  pull_policy: never
  restart: unless-stopped
  stop_grace_period: 180s
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: [no-new-privileges]

x-settings: &settings
  DBCLUSTER_NETWORK__SECRET: ${DBCLUSTER_NETWORK__SECRET:?write the output of `dbcluster keys secret` to .env, as docs/containers.md shows}
  # This list stays the same when you add or remove nodes.
  DBCLUSTER_DISCOVERY__FOUNDERS: node1,node2,node3
  # The volume `backups` is on the same disk as the data. For data that matters, use another disk or a bucket.
  DBCLUSTER_BACKUP__DIRECTORY: /mnt/backups

services:
  node1:
    <<: *container
    build: .
    environment: { <<: *settings, DBCLUSTER_NODE__NAME: node1, DBCLUSTER_NODE__ADVERTISE_ADDRESS: node1 }
    volumes: ["node1:/var/lib/dbcluster", "backups:/mnt/backups"]
  node2:
    <<: *container
    environment: { <<: *settings, DBCLUSTER_NODE__NAME: node2, DBCLUSTER_NODE__ADVERTISE_ADDRESS: node2 }
    volumes: ["node2:/var/lib/dbcluster", "backups:/mnt/backups"]
  node3:
    <<: *container
    environment: { <<: *settings, DBCLUSTER_NODE__NAME: node3, DBCLUSTER_NODE__ADVERTISE_ADDRESS: node3 }
    volumes: ["node3:/var/lib/dbcluster", "backups:/mnt/backups"]
  node4:
    <<: *container
    profiles: [five]
    environment: { <<: *settings, DBCLUSTER_NODE__NAME: node4, DBCLUSTER_NODE__ADVERTISE_ADDRESS: node4 }
    volumes: ["node4:/var/lib/dbcluster", "backups:/mnt/backups"]
  node5:
    <<: *container
    profiles: [five]
    environment: { <<: *settings, DBCLUSTER_NODE__NAME: node5, DBCLUSTER_NODE__ADVERTISE_ADDRESS: node5 }
    volumes: ["node5:/var/lib/dbcluster", "backups:/mnt/backups"]

  # The gateway uses whichever nodes are up. It does not get the secret.
  gateway:
    <<: *container
    command: [dbcluster-gateway, --config, /etc/dbcluster/gateway.yaml]
    environment:
      DBCLUSTER_GATEWAY__NETWORK_KEY: ${DBCLUSTER_GATEWAY__NETWORK_KEY:?write the output of `dbcluster keys secret` to .env, as docs/containers.md shows}
      DBCLUSTER_GATEWAY__PUBLIC_KEY: ${DBCLUSTER_GATEWAY__PUBLIC_KEY:?write the output of `dbcluster keys secret` to .env, as docs/containers.md shows}
      DBCLUSTER_GATEWAY__BOOTSTRAP_PEERS: node1,node2,node3
    volumes: ["gateway:/var/lib/dbcluster"]
    ports: ["127.0.0.1:8080:8080"]
    healthcheck:
      test: [CMD, wget, -q, -O, "-", --content-on-error, --no-proxy, "http://127.0.0.1:8080/readyz"]
      interval: 5s
      start_period: 60s

volumes: { node1: {}, node2: {}, node3: {}, node4: {}, node5: {}, gateway: {}, backups: {} }
