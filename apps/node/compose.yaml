# Three nodes and a gateway on this machine, to try dbcluster:
#   docker compose up --build --wait
#   docker compose exec node1 dbcluster keys create --app myapp
# The gateway listens on 127.0.0.1:8080. The first node makes the keys of the network. The others read them, and its peer
# id, from its volume.
x-node: &node
  image: dbcluster
  # node1 builds it for all.
  pull_policy: never
  init: true
  restart: unless-stopped
  stop_grace_period: 180s

x-joining-node: &joining-node
  <<: *node
  depends_on: { node1: { condition: service_healthy } }
  entrypoint: ["sh", "-c"]
  command:
    - exec dbcluster-node --config /etc/dbcluster/node.yaml
      --set network.key_file=/first/keys/network.key
      --set network.cluster_key_file=/first/keys/cluster.key
      --set discovery.bootstrap_peers=/dns4/node1/tcp/4001/p2p/$$(dbcluster keys show --data-dir /first | sed -n 's/^peer id *//p')

services:
  node1:
    <<: *node
    build: .
    environment: { DBCLUSTER_NODE__ADVERTISE_ADDRESS: node1 }
    volumes: ["node1:/var/lib/dbcluster"]
  node2:
    <<: *joining-node
    environment: { DBCLUSTER_NODE__ADVERTISE_ADDRESS: node2 }
    volumes: ["node2:/var/lib/dbcluster", "node1:/first:ro"]
  node3:
    <<: *joining-node
    environment: { DBCLUSTER_NODE__ADVERTISE_ADDRESS: node3 }
    volumes: ["node3:/var/lib/dbcluster", "node1:/first:ro"]

  gateway:
    <<: *joining-node
    command:
      - exec dbcluster-gateway --config /etc/dbcluster/gateway.yaml
        --set gateway.network_key_file=/first/keys/network.key
        --set gateway.bootstrap_peers=/dns4/node1/tcp/4001/p2p/$$(dbcluster keys show --data-dir /first | sed -n 's/^peer id *//p')
    environment: {}
    volumes: ["gateway:/var/lib/dbcluster", "node1:/first:ro"]
    ports: ["127.0.0.1:8080:8080"]
    healthcheck: { test: ["CMD", "wget", "-q", "-O", "/dev/null", "http://127.0.0.1:8080/readyz"] }

volumes: { node1: {}, node2: {}, node3: {}, gateway: {} }
