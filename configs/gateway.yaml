# yaml-language-server: $schema=./schema/gateway.schema.json
#
# Configuration of a dbcluster gateway. Lines that are commented out show the defaults. Every key can also be set by
# the environment (DBCLUSTER_GATEWAY__LISTEN=127.0.0.1:8080) or by an option (--set gateway.listen=127.0.0.1:8080).

gateway:
  # host:port that serves HTTP. Default: 127.0.0.1:8080, or 0.0.0.0:8080 if tls_cert_file and tls_key_file are set.
  # Without them, any other host gets plain HTTP, so choose one only on a private network or behind a proxy with TLS.
  # listen: "127.0.0.1:8080"
  # Addresses of nodes. One that answers is enough. Replace the placeholder by the address that a node logs
  # when it is ready.
  bootstrap_peers: ["/ip4/127.0.0.1/tcp/4001/p2p/..."]
  # A copy of data_dir/keys/network.key of a node. A relative path starts from the directory in which the
  # command was typed.
  network_key_file: "./data/keys/network.key"
  # Where the gateway keeps the addresses of all nodes, so that it starts when its bootstrap peers are gone.
  # Default: a file in the cache directory of the systemd unit, else none.
  # members_file: "./data/gateway-members.json"
  # Maximum size of a request body, up to 20MiB.
  # max_body: 8MiB
  # How long one statement may take, including the time to wake the database.
  # query_timeout: 30s
  # How long one transaction or batch may take.
  # transaction_timeout: 60s
  # Origins whose pages may call the gateway, or "*". Default: none.
  # cors_origins: ["https://app.example.com"]

# log:
#   # error, warn, info or debug.
#   level: info
#   # logfmt or json.
#   format: logfmt
