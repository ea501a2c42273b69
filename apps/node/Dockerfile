# An image with node, gateway, the dbcluster command and rqlited, for x64 and ARM64. See docs/containers.md.
# Build it in the installed package, not in the repository:
#   docker build -t dbcluster .

# A Debian or Ubuntu with Node.js and the user `node` (1000). rqlite's own image is no source of rqlited, because it uses musl.
ARG BASE_IMAGE=node:24-bookworm-slim
FROM ${BASE_IMAGE}

RUN apt-get update && apt-get install --yes --no-install-recommends tini wget && rm -rf /var/lib/apt/lists/*

COPY package.json /opt/dbcluster/
COPY dist /opt/dbcluster/dist
RUN ln -s /opt/dbcluster/dist/dbcluster.js /usr/local/bin/dbcluster \
 && ln -s /opt/dbcluster/dist/node.js /usr/local/bin/dbcluster-node \
 && ln -s /opt/dbcluster/dist/gateway.js /usr/local/bin/dbcluster-gateway \
 && chmod -R a+rX /opt/dbcluster && chmod 755 /opt/dbcluster/dist/*.js \
 && install -d -o node -g node -m 700 /var/lib/dbcluster /mnt/backups

# The options --from and --sha256 of this command. By default, it downloads the official release for this processor.
ARG RQLITE_FROM
ARG RQLITE_SHA256
RUN dbcluster rqlite install ${RQLITE_FROM:+--from "$RQLITE_FROM"} ${RQLITE_SHA256:+--sha256 "$RQLITE_SHA256"}

# The settings of `dbcluster init`. DBCLUSTER_... variables override them, and a file that you mount here replaces them.
# `init` measures the machine for max_databases. It would choose this value with 5 GB of free disk space.
# Both programs listen on the container's own network. Other machines reach them only through a port that you publish.
RUN install -d /etc/dbcluster && echo 'gateway: { listen: "0.0.0.0:8080" }' >/etc/dbcluster/gateway.yaml && printf '%s\n' \
    'node: { data_dir: /var/lib/dbcluster }' \
    'http: { listen: "0.0.0.0:8080" }' \
    'database: { create_on_majority: true, hibernation_timeout: 15m, max_databases: 10000 }' \
    'limits: { databases_per_app: 200000 }' \
    >/etc/dbcluster/node.yaml

ENV NODE_ENV=production \
    DBCLUSTER_NODE__DATA_DIR=/var/lib/dbcluster \
    DBCLUSTER_GATEWAY__MEMBERS_FILE=/var/lib/dbcluster/gateway-members.json \
    DBCLUSTER_METRICS__LISTEN=0.0.0.0:9100
# A number, so that Kubernetes can see that it is not root.
USER 1000:1000
WORKDIR /var/lib
VOLUME /var/lib/dbcluster
EXPOSE 4001 8080 9100
# For a node. A gateway has its /readyz on port 8080.
# An emptied node is ready only after its rebuild, which may take hours. The start period ends with the first success.
HEALTHCHECK --interval=5s --timeout=5s --start-period=24h \
  CMD ["wget", "-q", "-O", "-", "--content-on-error", "--no-proxy", "http://127.0.0.1:9100/readyz"]
# tini collects the processes that have lost their parent. With -s, it does so below another init too.
ENTRYPOINT ["tini", "-s", "--"]
# For a gateway: docker run dbcluster dbcluster-gateway --config /etc/dbcluster/gateway.yaml
CMD ["dbcluster-node", "--config", "/etc/dbcluster/node.yaml"]
